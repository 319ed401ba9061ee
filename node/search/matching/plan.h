// A query as it is evaluated: with folded words, their stems, and no stop words.
//
// A plan depends only on the query and the definition, so all shards number its groups alike.
// Immutable. It borrows the query.
#ifndef SLOTMESH_NODE_SEARCH_MATCHING_PLAN_H_
#define SLOTMESH_NODE_SEARCH_MATCHING_PLAN_H_

#include <cstddef>
#include <optional>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "absl/types/span.h"
#include "node/search/parser/query.h"
#include "node/search/text/stop_words.h"

namespace slotmesh::node::search {

// Terms that count as one for a score. As in RediSearch, a word has up to three groups: itself,
// its stem, and the inflections of its stem. So the exact word scores higher.
struct TermGroup {
  absl::Span<const FieldId> fields;
  Pattern pattern;
  bool means_inflections = false;  // The pattern is their stem.
  double weight = 0;               // 0 for tags and below a negation.
};

struct PlanNode {
  const Clause* clause;
  // Those of a conjunction are in the order of evaluation, unless it has a slop.
  std::vector<PlanNode> children = {};
  // The range of Plan::groups of this node and of all below it.
  size_t first_group = 0;
  size_t end_group = 0;
};

struct Plan {
  Plan(const Definition& definition, const StopWords& stop_words, const Query& query);

  absl::Span<const TermGroup> GroupsOf(const PlanNode& node) const {
    return {groups.data() + node.first_group, node.end_group - node.first_group};
  }

  absl::InlinedVector<TermGroup, 4> groups;
  std::optional<PlanNode> root;  // Absent if the query has only stop words.
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_MATCHING_PLAN_H_
