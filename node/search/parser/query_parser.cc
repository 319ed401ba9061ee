#include "node/search/parser/query_parser.h"

#include <algorithm>
#include <cfloat>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "node/resp/numbers.h"
#include "node/search/parser/field_syntax.h"
#include "node/search/parser/limits.h"
#include "node/search/parser/schema.h"
#include "node/search/parser/word_reader.h"
#include "node/search/text/words.h"

namespace slotmesh::node::search {
namespace {

constexpr uint32_t kAnySlop = INT32_MAX;

// A union without children matches nothing.
Clause NoDocuments() { return {.type = Clause::Type::kOr}; }

// A level of parentheses can hold a union of intersections, which makes two levels of clauses.
constexpr size_t kClauseHeightMax = 2 * (kNestingMax + 1);

void AddChild(Clause& parent, Clause child) {
  parent.height = std::max(parent.height, child.height + 1);
  parent.children.push_back(std::move(child));
}

Clause Wrapped(Clause::Type type, Clause child) {
  Clause parent = {.type = type};
  parent.children.reserve(2);
  AddChild(parent, std::move(child));
  return parent;
}

// Begins a union or an intersection. A first operand of the same type is continued instead, so
// that ((a | b) | c) is as flat as a | b | c.
Clause Flattened(Clause::Type type, Clause first) {
  if (first.type == type && !first.children.empty() && first.weight == 1 && !first.slop)
    return first;
  return Wrapped(type, std::move(first));
}

// The fields that "@a|b:" names for the clauses behind it.
struct NamedFields {
  std::vector<FieldId> ids;
  size_t offset = 0;
};

// A recursive descent parser. The dialects share its rules, and nest them in different orders.
class QueryParser {
 public:
  QueryParser(std::string_view text, const Definition& definition, const QueryOptions& options,
              Query& query, FirstError& error)
      : in_(text, options.parameters, error),
        definition_(definition),
        options_(options),
        query_(query),
        error_(error) {}

  void Parse() {
    query_.filter = Next() == '\0' ? NoDocuments() : LowestPrecedence();
    if (!is_dialect_1() && in_.Take("=>")) Knn();
    if (Next() != '\0') in_.FailSyntax();
    // The options FILTER and GEOFILTER are intersected with the query.
    if (options_.number_filters.empty() && options_.circle_filters.empty()) return;
    query_.filter = Wrapped(Clause::Type::kAnd, std::move(query_.filter));
    for (const Args words : options_.number_filters) AddFilter(words, FieldType::kNumeric);
    for (const Args words : options_.circle_filters) AddFilter(words, FieldType::kGeo);
  }

 private:
  using Rule = Clause (QueryParser::*)();

  bool is_dialect_1() const { return options_.dialect == 1; }

  // Skips the punctuation that has no meaning. Returns the next character, or NUL at the end.
  char Next() {
    constexpr std::string_view kOperators = "\"$%()*-:;@[]{|}~";
    for (; !in_.SkipBlanks().empty(); in_.Seek(in_.offset() + 1)) {
      const char c = in_.rest()[0];
      if (c == '\0') continue;
      if (!SeparatesWords(c) || kOperators.contains(c)) return c;
      if (in_.Sees("=>") || (!is_dialect_1() && Scanner(in_).Quoted('\''))) return c;
    }
    return '\0';
  }

  bool SeesClause() {
    const char c = Next();
    return c != '\0' && c != ')' && c != '|' && c != '=';
  }

  bool SeesPlainWord() {
    Next();
    const size_t size = std::max(in_.WordSize(), in_.NumberSize());
    return size > 0 && !in_.rest().substr(size).starts_with('*');
  }

  // --- Operators. ---

  Clause LowestPrecedence() {
    return is_dialect_1() ? Intersection(&QueryParser::TightUnion)
                          : Union(&QueryParser::TightIntersection);
  }
  Clause TightUnion() { return Union(&QueryParser::Unary); }
  Clause TightIntersection() { return Intersection(&QueryParser::Unary); }

  Clause Union(Rule operand) {
    Clause first = (this->*operand)();
    if (Next() != '|') return first;
    Clause any = Flattened(Clause::Type::kOr, std::move(first));
    while (Next() == '|' && in_.Take("|")) AddChild(any, (this->*operand)());
    return any;
  }

  Clause Intersection(Rule operand, bool (QueryParser::*continues)() = &QueryParser::SeesClause) {
    Clause first = (this->*operand)();
    if (!(this->*continues)()) return first;
    Clause all = Flattened(Clause::Type::kAnd, std::move(first));
    while ((this->*continues)()) AddChild(all, (this->*operand)());
    // Only an intersection with a slop checks positions, so INORDER alone gets an unlimited one.
    all.in_order = options_.in_order;
    all.slop = all.in_order ? options_.slop.value_or(kAnySlop) : options_.slop;
    return all;
  }

  Clause Unary() {
    const Scanner::Level level(in_);
    const char c = Next();
    // A minus before digits is the sign of a number, and negates nothing.
    if (!closed_ && ((c == '-' && in_.NumberSize() == 0) || c == '~')) {
      in_.Seek(in_.offset() + 1);
      CountClause();
      // In dialect 1, the operator applies to all that follows it.
      return Wrapped(c == '-' ? Clause::Type::kNot : Clause::Type::kOptional,
                     is_dialect_1() ? LowestPrecedence() : Unary());
    }
    Clause clause = Primary();
    Attributes([&](std::string_view name, std::string_view value) {
      return SetAttribute(name, value, clause);
    });
    return clause;
  }

  // Libraries join long lists pairwise, as in (((a | b) | c) | d). A run of opening parentheses is
  // therefore read by a loop: each closed group becomes the first operand of the group around it.
  Clause Parenthesized() {
    size_t open = 0;
    while (in_.Take("(") && error_.CheckLimit(++open, kClausesMax, "levels of nesting")) continue;
    while (true) {
      Clause group = LowestPrecedence();
      Next();
      in_.Expect(")");
      if (group.height > kClauseHeightMax)
        error_.Fail("Too many levels of nesting: the limit is ", kNestingMax);
      if (--open == 0 || !error_.ok()) return group;
      closed_ = std::move(group);
    }
  }

  Clause Primary() {
    if (closed_) return *std::exchange(closed_, std::nullopt);
    if (in_.Sees("(")) return Parenthesized();
    if (in_.Sees("@")) return WithinFields();
    if (named_ != nullptr && in_.Take("{")) return Tags();
    if (named_ != nullptr && in_.Take("[")) return Bracket();
    if (named_ == nullptr && TakeLoneStar()) return {};
    // In dialect 1, a run of plain words binds more tightly than |.
    if (is_dialect_1() && SeesPlainWord())
      return Intersection(&QueryParser::Word, &QueryParser::SeesPlainWord);
    // The next two forms begin like a word, so the scanner goes back if they do not match.
    const size_t start = in_.offset();
    if (in_.TakeKeyword("ismissing") && in_.Take("(") && in_.Sees("@")) return Missing();
    in_.Seek(start);
    const std::optional<std::string_view> quoted = in_.Quoted(in_.Sees("'") ? '\'' : '"');
    if (quoted && !in_.TakeAdjacent("*")) return Phrase(*quoted);
    in_.Seek(start);
    return Word();
  }

  // A star matches all documents, unless it begins a pattern such as *fix.
  bool TakeLoneStar() {
    Scanner ahead = in_;
    if (!ahead.Take("*") || ahead.WordSize("$\"'") > 0) return false;
    CountClause();
    return in_.Take("*");
  }

  void CountClause() { error_.CheckLimit(++clauses_, kClausesMax, "clauses"); }

  // Reads "=>{$name: value; ...}" if it follows.
  template <typename Set>
  void Attributes(const Set& set) {
    const size_t start = in_.offset();
    if (!in_.Take("=>") || !in_.Take("{")) return in_.Seek(start);
    while (in_.Take("$")) {
      const std::string name = in_.Word();
      in_.Expect(":");
      if (!set(name, in_.Argument())) error_.Fail("Invalid attribute ", name);
      if (!in_.Take(";")) break;
    }
    in_.Expect("}");
  }

  bool SetAttribute(std::string_view name, std::string_view value, Clause& clause) {
    const std::string_view words[] = {name, value};
    WordReader in(words, error_);
    if (in.Take("weight")) {
      clause.weight = in.Number(0, FLT_MAX);
    } else if (in.Take("slop")) {
      clause.slop = in.Take("-1") ? kAnySlop : in.Integer(0, kAnySlop);
    } else if (in.Take("inorder")) {
      clause.in_order = in.Choice({"false", "true", "0", "1"}) % 2 == 1;
      if (clause.in_order) clause.slop = clause.slop.value_or(kAnySlop);
    } else if (in.Take("phonetic")) {
      in.Choice({"false", "0"});
    } else {
      return clause.type == Clause::Type::kVectorRange &&
             SetVectorAttribute(name, value, query_.vectors[clause.vector_query], error_);
    }
    // Any clause accepts a slop, but only an intersection has words that it could apply to.
    if (clause.type != Clause::Type::kAnd) clause.slop.reset();
    return true;
  }

  // --- Fields. ---

  NamedFields FieldNames() {
    in_.SkipBlanks();
    NamedFields named = {.offset = in_.offset()};
    in_.Expect("@");
    do {
      in_.SkipBlanks();
      const std::string name = in_.Word(".");
      error_.CheckLimit(++field_names_, kClausesMax, "clauses");
      const std::optional<FieldId> id = FindField(definition_, name);
      if (!id && !is_dialect_1())
        error_.Fail("Unknown field at offset ", named.offset, " near ", name);
      if (id && std::count(named.ids.begin(), named.ids.end(), *id) == 0) named.ids.push_back(*id);
    } while (in_.Take("|"));
    return named;
  }

  // Returns false if the field can match nothing.
  bool CheckType(const NamedFields& named, FieldId id, FieldType type) {
    const Field& field = definition_.fields[id];
    if (field.type != type && !is_dialect_1()) {
      error_.Fail("Expected a ", KeywordOf(type), " field at offset ", named.offset, " near ",
                  field.name);
    }
    return field.type == type && !field.no_index;
  }

  // Completes a clause that concerns exactly one field.
  Clause OfOneField(const NamedFields& named, FieldType type, Clause clause) {
    CountClause();
    if (named.ids.size() > 1) in_.FailSyntax();
    if (named.ids.empty() || !CheckType(named, named.ids[0], type)) return NoDocuments();
    clause.fields = named.ids;
    CheckEmptyPatterns(clause);
    return clause;
  }

  void CheckEmptyPatterns(const Clause& clause) {
    const auto is_empty = [](const Pattern& pattern) { return pattern.text.empty(); };
    const auto has_empty = [&](FieldId id) { return definition_.fields[id].index_empty; };
    if (std::ranges::any_of(clause.patterns, is_empty) &&
        std::ranges::none_of(clause.fields, has_empty)) {
      error_.Fail(
          "Use `INDEXEMPTY` in field creation in order to index and query for empty strings");
    }
  }

  Clause WithinFields() {
    const NamedFields named = FieldNames();
    if (!in_.Take(":")) return Comparison(named);
    const NamedFields* const outer = std::exchange(named_, &named);
    Clause clause = is_dialect_1() && !in_.Sees("{") && !in_.Sees("[") ? TightUnion() : Unary();
    named_ = outer;
    return clause;
  }

  Clause Comparison(const NamedFields& named) {
    if (in_.Take("!=")) {
      const double number = in_.Number();
      return Wrapped(Clause::Type::kNot, Numbers(named, {number, number}));
    }
    const std::optional<NumberRange> range = ScanComparison(in_);
    if (!range) in_.FailSyntax();
    return Numbers(named, range.value_or(NumberRange()));
  }

  Clause Numbers(const NamedFields& named, NumberRange range) {
    Clause clause =
        OfOneField(named, FieldType::kNumeric, {.type = Clause::Type::kNumbers, .numbers = range});
    if (range.min > range.max) return NoDocuments();
    return clause;
  }

  Clause Places(const NamedFields& named, Circle circle) {
    return OfOneField(named, FieldType::kGeo, {.type = Clause::Type::kCircle, .circle = circle});
  }

  Clause Tags() {
    Clause clause = {.type = Clause::Type::kTags};
    do {
      error_.CheckLimit(++tags_, kQueryTagsMax, "tags");
      clause.patterns.push_back(ScanTag(in_));
    } while (in_.Take("|"));
    in_.Expect("}");
    return OfOneField(*named_, FieldType::kTag, std::move(clause));
  }

  Clause Bracket() {
    const bool is_geo =
        !named_->ids.empty() && definition_.fields[named_->ids[0]].type == FieldType::kGeo;
    Clause clause;
    if (!is_dialect_1() && in_.TakeKeyword("VECTOR_RANGE")) {
      clause = VectorRange();
    } else {
      clause = is_geo ? Places(*named_, ScanCircle(in_)) : Numbers(*named_, ScanNumberRange(in_));
    }
    in_.Expect("]");
    return clause;
  }

  Clause Missing() {
    const NamedFields named = FieldNames();
    in_.Expect(")");
    if (named.ids.empty()) return NoDocuments();
    const Field& field = definition_.fields[named.ids[0]];
    if (!field.index_missing) {
      error_.Fail("'ismissing' requires defining the field with 'INDEXMISSING' at offset ",
                  named.offset, " near ", field.name);
    }
    return OfOneField(named, field.type, {.type = Clause::Type::kMissing});
  }

  void AddFilter(Args words, FieldType type) {
    const std::optional<FieldId> id = FindField(definition_, words[0]);
    if (!id) return error_.Fail("Unknown field `", words[0], "`");
    std::string text;
    for (const std::string_view word : words.subspan(1)) text.append(word).append(" ");
    Scanner in(text, options_.parameters, error_);
    const NamedFields named = {.ids = {*id}};
    query_.filter.children.push_back(type == FieldType::kGeo ? Places(named, ScanCircle(in))
                                                             : Numbers(named, ScanNumberRange(in)));
    if (!in.SkipBlanks().empty()) in.FailSyntax();
  }

  // --- Text. ---

  // The TEXT fields that INFIELDS allows, in ascending order.
  const std::vector<FieldId>& SearchedFields() {
    if (searched_) return *searched_;
    const Args allowed = options_.text_fields;
    searched_.emplace();
    for (FieldId id = 0; id < definition_.fields.size(); ++id) {
      const Field& field = definition_.fields[id];
      if (field.type != FieldType::kText || field.no_index) continue;
      if (allowed.empty() || std::count(allowed.begin(), allowed.end(), field.name) > 0)
        searched_->push_back(id);
    }
    return *searched_;
  }

  // A word without fields matches nothing, but is not replaced by NoDocuments(). It may be a stop
  // word, which the plan must drop so that the rest of the query can match.
  Clause WordOf(Pattern pattern, bool verbatim) {
    CountClause();
    Clause clause = {.type = Clause::Type::kWord, .verbatim = verbatim};
    clause.patterns.push_back(std::move(pattern));
    const std::vector<FieldId>& searched = SearchedFields();
    clause.fields = named_ == nullptr ? searched : named_->ids;
    if (named_ != nullptr) {
      std::erase_if(clause.fields, [&](FieldId id) {
        return !CheckType(*named_, id, FieldType::kText) ||
               !std::binary_search(searched.begin(), searched.end(), id);
      });
    }
    CheckEmptyPatterns(clause);
    return clause;
  }

  Clause Word() {
    Pattern pattern = ScanWordPattern(in_, options_.dialect);
    const bool is_ascii = std::ranges::all_of(pattern.text, absl::ascii_isascii);
    if (is_ascii || pattern.form == Pattern::Form::kWildcard ||
        pattern.form == Pattern::Form::kFuzzy)
      return WordOf(std::move(pattern), options_.verbatim);
    return WordsOf(pattern);
  }

  // The scanner knows only the separators of ASCII. The others divide a pattern here, as they
  // divide the indexed texts. A star stays with the piece at its end.
  Clause WordsOf(const Pattern& pattern) {
    using Form = Pattern::Form;
    const std::vector<std::string_view> pieces = SplitAtUnicodeSeparators(pattern.text);
    if (pieces.size() == 1)
      return WordOf({std::string(pieces[0]), pattern.form}, options_.verbatim);
    const bool is_infix = pattern.form == Form::kInfix;
    Clause all = {.type = Clause::Type::kAnd};
    for (size_t i = 0; i < pieces.size() && error_.ok(); ++i) {
      Form form = Form::kExact;
      if (i == 0 && (is_infix || pattern.form == Form::kSuffix)) form = Form::kSuffix;
      if (i + 1 == pieces.size() && (is_infix || pattern.form == Form::kPrefix))
        form = Form::kPrefix;
      AddChild(all, WordOf({std::string(pieces[i]), form}, options_.verbatim));
    }
    if (pieces.empty()) CountClause();
    return all;
  }

  Clause Phrase(std::string_view text) {
    Clause phrase = {.type = Clause::Type::kAnd, .slop = 0, .in_order = true};
    ForEachWord(text, CasingOf(definition_.language), [&](std::string_view word, std::string_view) {
      if (error_.ok()) AddChild(phrase, WordOf({std::string(word)}, /*verbatim=*/true));
    });
    if (phrase.children.size() > 1) return phrase;
    if (phrase.children.size() == 1) return std::move(phrase.children[0]);
    // A text without words stays one term, so that "" finds the empty values of INDEXEMPTY.
    return WordOf({std::string(text)}, /*verbatim=*/true);
  }

  // --- Vectors. ---

  // Reads the vector. After an error, the result has none.
  VectorQuery& AddVectorQuery(const NamedFields& named) {
    OfOneField(named, FieldType::kVector, {});  // Only its checks of the field matter.
    error_.CheckLimit(query_.vectors.size() + 1, kVectorQueriesMax, "vector queries");
    in_.Expect("$");
    const std::string_view blob = in_.Parameter();
    return query_.vectors.emplace_back(
        error_.ok() ? VectorQueryOf(blob, definition_, named.ids[0], error_) : VectorQuery());
  }

  Clause VectorRange() {
    const double radius = in_.Number();
    if (radius < 0) error_.Fail("Error parsing vector similarity query: negative radius");
    AddVectorQuery(*named_).radius = radius;
    return {.type = Clause::Type::kVectorRange,
            .fields = named_->ids,
            .vector_query = query_.vectors.size() - 1};
  }

  // Reads "[KNN count @field $vector name value ...]".
  void Knn() {
    in_.Expect("[");
    if (!in_.TakeKeyword("KNN")) in_.FailSyntax();
    const std::optional<uint64_t> count = ParseUint64(in_.Argument());
    if (!count) in_.FailSyntax();
    error_.CheckLimit(count.value_or(0), kRowsMax, "neighbours");
    VectorQuery& nearest = AddVectorQuery(FieldNames());
    nearest.count = count;
    nearest.distance_name = StrCat("__", definition_.fields[nearest.field].name, "_score");
    const auto set = [&](std::string_view name, std::string_view value) {
      return SetVectorAttribute(name, value, nearest, error_);
    };
    while (error_.ok() && !in_.Take("]")) {
      const std::string name = in_.Word();
      if (!set(name, in_.Argument())) error_.Fail("Invalid attribute ", name);
    }
    Attributes(set);
  }

  Scanner in_;
  const Definition& definition_;
  const QueryOptions& options_;
  Query& query_;
  FirstError& error_;
  const NamedFields* named_ = nullptr;
  std::optional<Clause> closed_;  // The next operand, if Parenthesized() has read it already.
  std::optional<std::vector<FieldId>> searched_;
  size_t clauses_ = 0;
  size_t field_names_ = 0;
  size_t tags_ = 0;
};

}  // namespace

void ParseQuery(std::string_view text, const Definition& definition, const QueryOptions& options,
                Query* query, FirstError& error) {
  QueryParser(text, definition, options, *query, error).Parse();
}

}  // namespace slotmesh::node::search
