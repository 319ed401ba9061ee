#include "node/search/matching/plan.h"

#include <algorithm>
#include <utility>

#include "node/search/text/stemmer.h"
#include "node/search/text/words.h"

namespace slotmesh::node::search {
namespace {

// Such a clause costs less among the few documents that the other clauses have left.
bool RunsLate(const PlanNode& node) {
  const Clause::Type type = node.clause->type;
  return type != Clause::Type::kWord && type != Clause::Type::kTags && type != Clause::Type::kOr;
}

class Planner {
 public:
  Planner(const Index& index, const Query& query, Plan& plan)
      : index_(index), query_(query), groups_(plan.groups) {}

  std::optional<PlanNode> Build(const Clause& clause, double weight) {
    weight *= clause.type == Clause::Type::kNot ? 0 : clause.weight;
    PlanNode node = {.clause = &clause, .first_group = groups_.size()};
    for (const Pattern& pattern : clause.patterns) {
      clause.type == Clause::Type::kTags ? AddTag(clause, pattern)
                                         : AddWord(clause, pattern, weight);
    }
    for (const Clause& child : clause.children) {
      if (auto built = Build(child, weight)) node.children.push_back(*std::move(built));
    }
    node.end_group = groups_.size();
    if (clause.type == Clause::Type::kWord && node.first_group == node.end_group)
      return std::nullopt;
    if (!clause.children.empty() && node.children.empty()) return std::nullopt;
    if (clause.type == Clause::Type::kAnd && !clause.slop.has_value())
      std::ranges::sort(node.children, {}, RunsLate);
    return node;
  }

 private:
  void AddTag(const Clause& clause, Pattern tag) {
    if (!index_.definition().fields[clause.fields[0]].case_sensitive) tag.text = FoldCase(tag.text);
    groups_.push_back({clause.fields, std::move(tag)});
  }

  void AddWord(const Clause& clause, Pattern word, double weight) {
    word.text = FoldCase(word.text);
    const bool is_exact = word.form == Pattern::Form::kExact;
    if (is_exact && !query_.keeps_stop_words && index_.stop_words().Contains(word.text)) return;
    const Definition& definition = index_.definition();
    const auto has_stems = [&](FieldId field) { return !definition.fields[field].no_stem; };
    if (is_exact && !clause.verbatim && std::ranges::any_of(clause.fields, has_stems)) {
      if (!stemmer_)
        stemmer_.emplace(query_.language.empty() ? definition.language : query_.language);
      const Pattern stem = {std::string(stemmer_->Stem(word.text))};
      groups_.push_back({clause.fields, stem, /*means_inflections=*/true, weight});
      if (stem.text != word.text)
        groups_.push_back({.fields = clause.fields, .pattern = stem, .weight = weight});
    }
    groups_.push_back({.fields = clause.fields, .pattern = std::move(word), .weight = weight});
  }

  const Index& index_;
  const Query& query_;
  decltype(Plan::groups)& groups_;
  std::optional<Stemmer> stemmer_;
};

}  // namespace

Plan::Plan(const Index& index, const Query& query)
    : root(Planner(index, query, *this).Build(query.filter, 1)) {}

}  // namespace slotmesh::node::search
