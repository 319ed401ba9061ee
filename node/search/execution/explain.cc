#include "node/search/execution/explain.h"

#include <algorithm>
#include <utility>

#include "node/resp/numbers.h"
#include "node/search/matching/plan.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

std::string TextOfPattern(const Pattern& pattern) {
  switch (pattern.form) {
    case Pattern::Form::kExact:
      break;
    case Pattern::Form::kPrefix:
      return StrCat("PREFIX{", pattern.text, "*}");
    case Pattern::Form::kSuffix:
      return StrCat("SUFFIX{*", pattern.text, "}");
    case Pattern::Form::kInfix:
      return StrCat("INFIX{*", pattern.text, "*}");
    case Pattern::Form::kWildcard:
      return StrCat("WILDCARD{", pattern.text, "}");
    case Pattern::Form::kFuzzy:
      return StrCat("FUZZY{", pattern.text, "}");
  }
  return pattern.text;
}

class Outliner {
 public:
  Outliner(const Definition& definition, const Query& query)
      : definition_(definition),
        query_(query),
        plan_(definition, StopWords(definition.stop_words, CasingOf(definition.language)), query) {}

  PlanOutline Whole() const {
    PlanOutline filter = plan_.root ? Of(*plan_.root) : PlanOutline{"EMPTY", "<empty>"};
    if (!query_.has_knn()) return filter;
    const VectorQuery& nearest = query_.vectors.back();
    PlanOutline knn = {"VECTOR", StrCat("VECTOR {K=", *nearest.count, " nearest vectors in @",
                                        NameOf(nearest.field), "}")};
    if (query_.filter.type != Clause::Type::kAll) knn.children.push_back(std::move(filter));
    return knn;
  }

 private:
  const std::string& NameOf(FieldId field) const { return definition_.fields[field].name; }

  PlanOutline Of(const PlanNode& node) const {
    PlanOutline outline = OperatorOf(node);
    for (const PlanNode& child : node.children) outline.children.push_back(Of(child));
    return outline;
  }

  PlanOutline OperatorOf(const PlanNode& node) const {
    const Clause& clause = *node.clause;
    const std::string field = clause.fields.empty() ? "" : NameOf(clause.fields[0]);
    switch (clause.type) {
      case Clause::Type::kAll:
        break;
      case Clause::Type::kAnd:
        return {"INTERSECT", clause.slop == 0 && clause.in_order ? "EXACT" : "INTERSECT"};
      case Clause::Type::kOr:
        if (node.children.empty()) return {"EMPTY", "<empty>"};
        return {"UNION", "UNION"};
      case Clause::Type::kNot:
        return {"NOT", "NOT"};
      case Clause::Type::kOptional:
        return {"OPTIONAL", "OPTIONAL"};
      case Clause::Type::kWord:
        return OfWord(node);
      case Clause::Type::kTags:
        return {"UNION", StrCat("TAG:@", field), TermsOf(node, "TAG")};
      case Clause::Type::kNumbers:
        return {"NUMERIC", StrCat("NUMERIC {", DoubleText(clause.numbers.min), " <= @", field,
                                  " <= ", DoubleText(clause.numbers.max), "}")};
      case Clause::Type::kCircle:
        return {"GEO", StrCat("GEO ", field, ":{", clause.circle.longitude, ",",
                              clause.circle.latitude, " --> ", clause.circle.radius_meters, " m}")};
      case Clause::Type::kMissing:
        return {"MISSING", StrCat("ISMISSING{", field, "}")};
      case Clause::Type::kVectorRange:
        return {"VECTOR", StrCat("VECTOR {vectors within ",
                                 query_.vectors[clause.vector_query].radius, " in @", field, "}")};
    }
    return {"WILDCARD", "<WILDCARD>"};
  }

  // A plus marks the words that have this stem.
  std::vector<PlanOutline> TermsOf(const PlanNode& node, std::string_view type) const {
    std::vector<PlanOutline> terms;
    for (const TermGroup& group : plan_.GroupsOf(node)) {
      terms.push_back({type, group.means_inflections ? StrCat("+", group.pattern.text, "(expanded)")
                                                     : TextOfPattern(group.pattern)});
    }
    return terms;
  }

  PlanOutline OfWord(const PlanNode& node) const {
    std::vector<PlanOutline> terms = TermsOf(node, "TEXT");
    std::ranges::reverse(terms);  // The plan has the word itself last.
    PlanOutline word =
        terms.size() == 1 ? std::move(terms[0]) : PlanOutline{"UNION", "UNION", std::move(terms)};
    word.text.insert(0, FieldsOf(*node.clause));
    return word;
  }

  // Empty for a word in all TEXT fields.
  std::string FieldsOf(const Clause& word) const {
    constexpr size_t kShownMax = 8;  // Each word of the query repeats the list.
    const auto is_searched = [](const Field& field) {
      return field.type == FieldType::kText && !field.no_index;
    };
    if (std::ssize(word.fields) == std::ranges::count_if(definition_.fields, is_searched))
      return "";
    std::string names = "@";
    for (size_t i = 0; i < std::min(word.fields.size(), kShownMax); ++i)
      names.append(i == 0 ? "" : "|").append(NameOf(word.fields[i]));
    return names + (word.fields.size() > kShownMax ? "|...:" : ":");
  }

  const Definition& definition_;
  const Query& query_;
  const Plan plan_;
};

void AppendLines(const PlanOutline& outline, size_t depth, std::vector<std::string>& lines) {
  const std::string indent(2 * depth, ' ');
  lines.push_back(StrCat(indent, outline.text, outline.children.empty() ? "" : " {"));
  for (const PlanOutline& child : outline.children) AppendLines(child, depth + 1, lines);
  if (!outline.children.empty()) lines.push_back(indent + "}");
}

}  // namespace

PlanOutline OutlineOf(const Definition& definition, const Query& query) {
  return Outliner(definition, query).Whole();
}

std::vector<std::string> ExplainedLines(const PlanOutline& outline) {
  std::vector<std::string> lines;
  AppendLines(outline, 0, lines);
  return lines;
}

void ReplyWithOutline(const PlanOutline& outline, Reply& reply) {
  reply.Map(outline.children.empty() ? 2 : 3);
  reply.Simple("Type");
  reply.Simple(outline.type);
  reply.Simple(outline.children.empty() ? "Term" : "Query type");
  reply.Bulk(outline.text);
  if (outline.children.empty()) return;
  reply.Simple("Child iterators");
  reply.Array(outline.children.size());
  for (const PlanOutline& child : outline.children) ReplyWithOutline(child, reply);
}

}  // namespace slotmesh::node::search
