#include "node/json/path.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "node/json/limits.h"
#include "node/json/text_parser.h"
#include "slots/base/strings.h"

namespace slotmesh::node::json {
namespace {

// RFC 9535 allows no larger integer. The parser clamps to it, so that sums cannot overflow.
constexpr int64_t kIndexMax = int64_t{1} << 53;

constexpr std::string_view kBlanks = " \t\n\r";

constexpr auto kEndsName = [] {
  std::array<bool, 256> ends = {};
  std::fill_n(ends.begin(), ' ' + 1, true);
  for (const char c : std::string_view(".[](),*?@'\"\\<>=!&|")) ends[c] = true;
  return ends;
}();

// Longer signs precede their prefixes.
constexpr std::pair<std::string_view, Expression::Type> kComparisons[] = {
    {"==", Expression::Type::kEqual},       {"!=", Expression::Type::kNotEqual},
    {"<=", Expression::Type::kLessOrEqual}, {">=", Expression::Type::kGreaterOrEqual},
    {"<", Expression::Type::kLess},         {">", Expression::Type::kGreater},
    {"=~", Expression::Type::kRegex},
};

struct Function {
  std::string_view opening;
  Expression::Type type;
  int arity;
  bool needs_query = false;
};
constexpr Function kFunctions[] = {
    {"length(", Expression::Type::kLength, 1},     {"count(", Expression::Type::kCount, 1, true},
    {"value(", Expression::Type::kValue, 1, true}, {"match(", Expression::Type::kMatch, 2},
    {"search(", Expression::Type::kSearch, 2},
};

// The JSON text for the content of a string in either kind of quotes.
std::string InDoubleQuotes(std::string_view content) {
  std::string text = "\"";
  for (size_t i = 0; i < content.size(); ++i) {
    const bool is_escaped = content[i] == '\\';
    i += is_escaped;
    if (content[i] == '"' || (is_escaped && content[i] != '\'')) text += '\\';
    text += content[i];
  }
  return text + '"';
}

}  // namespace

// Recursive descent. A fault ends the input, so the callers unwind without checking for it.
class PathParser {
 public:
  PathParser(std::string_view text, Path& path) : text_(text), rest_(text), path_(path) {}

  absl::Status Parse() {
    if (text_ == ".") return absl::OkStatus();
    if (!Path::IsLegacy(text_)) {
      rest_.remove_prefix(1);
    } else if (Peek() != '.') {
      ParseSegment(path_.query_);
    }
    ParseSegments(path_.query_);
    if (!rest_.empty()) Fail("'.' or '['");
    return std::move(status_);
  }

 private:
  using Type = Expression::Type;

  [[gnu::cold]] void Fail(std::string_view expected) {
    status_.Update(absl::InvalidArgumentError(StrCat(
        "invalid path: expected ", expected, " at position ", text_.size() - rest_.size() + 1)));
    rest_ = {};
  }

  // Skips blanks. Returns NUL at the end.
  char Peek() {
    while (!rest_.empty() && rest_[0] <= ' ' && kBlanks.contains(rest_[0])) rest_.remove_prefix(1);
    return rest_.empty() ? '\0' : rest_[0];
  }

  bool Skip(std::string_view token) {
    if (Peek() != token[0] || !rest_.starts_with(token)) return false;
    rest_.remove_prefix(token.size());
    return true;
  }

  void Expect(std::string_view token) {
    if (!Skip(token)) Fail(StrCat("'", token, "'"));
  }

  std::string_view Take(size_t size) {
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }

  size_t NameSize() const {
    const auto ends_name = [](uint8_t c) { return kEndsName[c]; };
    return std::find_if(rest_.begin(), rest_.end(), ends_name) - rest_.begin();
  }

  void ParseSegments(Query& query) {
    while (Peek() == '.' || Peek() == '[') {
      const bool descends = Skip(".") && Skip(".");
      const size_t first = query.size();
      ParseSegment(query);
      query[first].descends = descends;
    }
  }

  // The part behind the dots. It adds at least one selector.
  void ParseSegment(Query& query) {
    if (Skip("*")) return query.push_back({Selector::Type::kWildcard});
    if (!Skip("[")) {
      query.emplace_back().name = Take(NameSize());
      if (query.back().name.empty()) Fail("a name, '*' or '['");
      return;
    }
    const size_t first = query.size();
    do {
      query.push_back(ParseSelector());
    } while (Skip(","));
    query[first].segment_size = query.size() - first;
    Expect("]");
  }

  bool AtString() { return Peek() == '"' || Peek() == '\''; }

  Selector ParseSelector() {
    if (AtString()) return {.name = ParseString()};
    if (Skip("*")) return {Selector::Type::kWildcard};
    if (Skip("?")) return {.type = Selector::Type::kFilter, .filter = &ParseOr()};
    const std::optional<int64_t> start = ParseInteger();
    if (!Skip(":")) {
      if (!start.has_value()) Fail("a quoted name, an index, a slice, '*' or '?'");
      return {.type = Selector::Type::kIndex, .index = start.value_or(0)};
    }
    const std::optional<int64_t> end = ParseInteger();
    const int64_t step = Skip(":") ? ParseInteger().value_or(1) : 1;
    const int64_t far_end = step < 0 ? -kIndexMax : kIndexMax;
    return {.type = Selector::Type::kSlice,
            .index = start.value_or(-far_end),
            .end = end.value_or(far_end),
            .step = step};
  }

  std::optional<int64_t> ParseInteger() {
    int64_t value = Peek() == '-' ? -kIndexMax : kIndexMax;  // It stays after an overflow.
    const char* const end = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value).ptr;
    const std::string_view text = Take(end - rest_.data());
    if (text.empty()) return std::nullopt;
    const std::string_view digits = text.substr(text[0] == '-');
    if (digits.size() > 1 && digits[0] == '0') Fail("an index without leading zeros");
    return std::clamp(value, -kIndexMax, kIndexMax);
  }

  std::string_view ParseString() {
    const std::string_view quote = Take(1);
    size_t size = 0;
    while (size < rest_.size() && rest_[size] != quote[0]) size += rest_[size] == '\\' ? 2 : 1;
    const std::string_view content = Take(std::min(size, rest_.size()));
    Expect(quote);
    if (!status_.ok() || !content.contains('\\')) return content;
    Value name = ParseJson(InDoubleQuotes(content), "a string with the escapes of JSON");
    if (!status_.ok()) return content;
    return path_.unescaped_names_.emplace_front(std::move(name)).view().string();
  }

  Value ParseJson(std::string_view text, std::string_view expected) {
    absl::StatusOr<Value> value = ParseText(text);
    if (!value.ok()) Fail(expected);
    return std::move(value).value_or(Value());
  }

  Expression& New(Type type, std::initializer_list<const Expression*> operands = {}) {
    Expression& expression = path_.expressions_.emplace_front();
    expression.type = type;
    expression.operands = operands;
    return expression;
  }

  using Rule = const Expression& (PathParser::*)();

  // Each cycle of the grammar passes here.
  const Expression& Nested(Rule rule) {
    if (++nesting_ > kPathNestingMax) Fail(StrCat("at most ", kPathNestingMax, " nested parts"));
    const Expression& expression = (this->*rule)();
    --nesting_;
    return expression;
  }

  const Expression& ParseChain(Type type, std::string_view sign, Rule rule) {
    const Expression& first = (this->*rule)();
    if (Peek() != sign[0]) return first;
    Expression& chain = New(type, {&first});
    while (Skip(sign)) chain.operands.push_back(&(this->*rule)());
    return chain;
  }
  const Expression& ParseOr() { return ParseChain(Type::kOr, "||", &PathParser::ParseAnd); }
  const Expression& ParseAnd() { return ParseChain(Type::kAnd, "&&", &PathParser::ParseNot); }
  const Expression& ParseNot() {
    const bool negates = Skip("!");
    const Expression& test = Nested(&PathParser::ParseTest);
    return negates ? New(Type::kNot, {&test}) : test;
  }

  const Expression& ParseTest() {
    if (Skip("(")) {
      const Expression& inner = ParseOr();
      Expect(")");
      return inner;
    }
    const Expression& left = ParseTerm();
    if (left.is_logical()) return left;
    for (const auto& [sign, type] : kComparisons) {
      if (Skip(sign)) return New(type, {&left, &ParseOperand()});
    }
    if (!left.is_query() && left.type != Type::kLiteral) Fail("a comparison");
    return left;
  }

  const Expression& ParseOperand() {
    const Expression& operand = ParseTerm();
    if (operand.is_logical()) Fail("a value instead of a test");
    return operand;
  }

  const Expression& ParseTerm() {
    if (Peek() == '@' || Peek() == '$') {
      Expression& term = New(Take(1) == "@" ? Type::kRelativeQuery : Type::kRootQuery);
      if (NameSize() > 0) ParseSegment(term.query);
      ParseSegments(term.query);
      return term;
    }
    for (const Function& function : kFunctions) {
      if (Skip(function.opening)) return ParseArguments(function);
    }
    Expression& term = New(Type::kLiteral);
    const auto in_literal = [](char c) {
      return absl::ascii_isalnum(c) || c == '-' || c == '+' || c == '.';
    };
    const size_t size = std::find_if_not(rest_.begin(), rest_.end(), in_literal) - rest_.begin();
    term.literal = AtString() ? Value::OfString(ParseString())
                              : ParseJson(Take(size), "'@', '$', a literal or a function");
    return term;
  }

  const Expression& ParseArguments(const Function& function) {
    Expression& call = New(function.type);
    for (int i = 0; i < function.arity; ++i) {
      if (i > 0) Expect(",");
      const Expression& argument = Nested(&PathParser::ParseOperand);
      if (function.needs_query && !argument.is_query()) Fail("a query");
      if (!function.needs_query && !IsSingular(argument.query)) Fail("a query for one value");
      call.operands.push_back(&argument);
    }
    Expect(")");
    return call;
  }

  const std::string_view text_;
  std::string_view rest_;
  Path& path_;
  int nesting_ = 0;
  absl::Status status_;
};

bool IsSingular(const Query& query) {
  return std::all_of(query.begin(), query.end(), [](const Selector& selector) {
    return selector.type <= Selector::Type::kIndex && !selector.descends &&
           selector.segment_size == 1;
  });
}

// "$a" is the legacy path of the member "$a".
bool Path::IsLegacy(std::string_view text) {
  return !text.starts_with('$') || (text.size() > 1 && !kEndsName[static_cast<uint8_t>(text[1])]);
}

absl::Status Path::Parse(std::string_view text) {
  if (text.size() > kPathBytesMax)
    return absl::InvalidArgumentError("invalid path: it is longer than 1 MiB");
  if (!IsUtf8(text)) return absl::InvalidArgumentError("invalid path: it is not UTF-8");
  return PathParser(text, *this).Parse();
}

}  // namespace slotmesh::node::json
