#include "node/search/matching/plan.h"

#include <algorithm>
#include <utility>

#include "node/search/text/stemmer.h"
#include "node/search/text/words.h"

namespace slotmesh::node::search {
namespace {

// Words, tags and their unions read all their postings, whatever the candidates are. Other clauses
// can cost less among the few candidates that those have left.
bool IsEvaluatedLast(const PlanNode& node) {
  const Clause::Type type = node.clause->type;
  return type != Clause::Type::kWord && type != Clause::Type::kTags && type != Clause::Type::kOr;
}

class Planner {
 public:
  Planner(const Definition& definition, const StopWords& stop_words, const Query& query, Plan& plan)
      : definition_(definition), stop_words_(stop_words), query_(query), groups_(plan.groups) {}

  // Returns nothing for a clause that has only stop words. Its parent then ignores it.
  std::optional<PlanNode> Build(const Clause& clause, double weight) {
    // Weights multiply down the tree. A negated word adds nothing to a score.
    weight *= clause.type == Clause::Type::kNot ? 0 : clause.weight;
    PlanNode node = {.clause = &clause, .first_group = groups_.size()};
    for (const Pattern& pattern : clause.patterns) {
      if (clause.type == Clause::Type::kTags) {
        AddTag(clause, pattern);
      } else {
        AddWord(clause, pattern, weight);
      }
    }
    for (const Clause& child : clause.children) {
      if (auto built = Build(child, weight)) node.children.push_back(*std::move(built));
    }
    node.end_group = groups_.size();
    if (clause.type == Clause::Type::kWord && node.first_group == node.end_group)
      return std::nullopt;
    // An intersection without children stands for a word of only punctuation.
    if ((!clause.children.empty() || clause.type == Clause::Type::kAnd) && node.children.empty())
      return std::nullopt;
    // With a slop, the order of the children is the order of the words in the text.
    if (clause.type == Clause::Type::kAnd && !clause.slop.has_value())
      std::ranges::sort(node.children, {}, IsEvaluatedLast);
    return node;
  }

 private:
  void AddTag(const Clause& clause, Pattern tag) {
    if (!definition_.fields[clause.fields[0]].case_sensitive) tag.text = ToLowerCase(tag.text);
    groups_.push_back({clause.fields, std::move(tag)});
  }

  void AddWord(const Clause& clause, Pattern word, double weight) {
    word.text = FoldCase(word.text, CasingOf(definition_.language));
    const bool is_exact = word.form == Pattern::Form::kExact;
    if (is_exact && !query_.keeps_stop_words && stop_words_.Contains(word.text)) return;
    const auto has_stems = [&](FieldId field) { return !definition_.fields[field].no_stem; };
    if (is_exact && !clause.verbatim && std::ranges::any_of(clause.fields, has_stems)) {
      if (!stemmer_)
        stemmer_.emplace(query_.language.empty() ? definition_.language : query_.language);
      // The index does not list a stem among its own inflections, so it needs a group of its own.
      const Pattern stem = {std::string(stemmer_->Stem(word.text))};
      groups_.push_back({clause.fields, stem, /*means_inflections=*/true, weight});
      if (stem.text != word.text)
        groups_.push_back({.fields = clause.fields, .pattern = stem, .weight = weight});
    }
    groups_.push_back({.fields = clause.fields, .pattern = std::move(word), .weight = weight});
  }

  const Definition& definition_;
  const StopWords& stop_words_;
  const Query& query_;
  decltype(Plan::groups)& groups_;
  std::optional<Stemmer> stemmer_;
};

}  // namespace

Plan::Plan(const Definition& definition, const StopWords& stop_words, const Query& query)
    : root(Planner(definition, stop_words, query, *this).Build(query.filter, 1)) {}

}  // namespace slotmesh::node::search
