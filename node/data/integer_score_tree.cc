#include "node/data/integer_score_tree.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "node/data/size_class.h"
#include "slots/base/check.h"

namespace slotmesh::node {

size_t IntegerScoreTree::Node::OwnBytes() const {
  return scores.MemoryUsage() + RoundToSizeClass(children.capacity() * sizeof(Node));
}

size_t IntegerScoreTree::Node::AllBytes() const {
  size_t bytes = OwnBytes();
  for (const Node& child : children) bytes += child.AllBytes();
  return bytes;
}

size_t IntegerScoreTree::Node::ChildFor(const IntegerScore& member) const {
  const auto behind =
      std::partition_point(children.begin() + 1, children.end(),
                           [&](const Node& child) { return !(member < child.first); });
  return behind - children.begin() - 1;
}

size_t IntegerScoreTree::Node::ChildAt(uint64_t* rank) const {
  size_t at = 0;
  for (; *rank >= children[at].members; ++at) *rank -= children[at].members;
  return at;
}

void IntegerScoreTree::Node::Summarise() {
  first = is_leaf() ? scores.At(0) : children[0].first;
  members = scores.size();
  for (const Node& child : children) members += child.members;
}

IntegerScoreTree::IntegerScoreTree(const IntegerScoreTree& other)
    : root_(other.root_), bytes_(root_.AllBytes()) {}

IntegerScoreTree::IntegerScoreTree(IntegerScores members) : bytes_(members.MemoryUsage()) {
  root_.scores = std::move(members);
  root_.Summarise();
  SplitRoot();
}

IntegerScore IntegerScoreTree::At(uint64_t rank) const {
  const Node* node = &root_;
  while (!node->is_leaf()) node = &node->children[node->ChildAt(&rank)];
  return node->scores.At(static_cast<uint32_t>(rank));
}

uint64_t IntegerScoreTree::CountBefore(Before before) const {
  uint64_t count = 0;
  const Node* node = &root_;
  while (!node->is_leaf()) {
    const auto behind =
        std::partition_point(node->children.begin() + 1, node->children.end(),
                             [&](const Node& child) { return before(child.first); });
    const Node* const last = &*std::prev(behind);
    for (const Node* child = node->children.data(); child != last; ++child) count += child->members;
    node = last;
  }
  return count + node->scores.CountBefore(before);
}

void IntegerScoreTree::VisitBelow(const Node& node, uint64_t begin, uint64_t end, bool reverse,
                                  Visitor visit) {
  if (node.is_leaf()) {
    for (uint64_t i = 0; i < end - begin; ++i)
      visit(node.scores.At(static_cast<uint32_t>(reverse ? end - 1 - i : begin + i)));
    return;
  }
  uint64_t last = end - 1;
  const size_t first_child = node.ChildAt(&begin);
  const size_t last_child = node.ChildAt(&last);
  for (size_t i = 0; i <= last_child - first_child; ++i) {
    const size_t at = reverse ? last_child - i : first_child + i;
    const Node& child = node.children[at];
    VisitBelow(child, at == first_child ? begin : 0, at == last_child ? last + 1 : child.members,
               reverse, visit);
  }
}

void IntegerScoreTree::Regroup(Node& parent, size_t at, size_t old_count) {
  std::vector<Node>& siblings = parent.children;
  const size_t items_max = siblings[at].items_max();
  IntegerScores::Rows rows;
  std::vector<Node> children;
  bytes_ -= parent.OwnBytes();
  for (Node& old : std::span(siblings).subspan(at, old_count)) {
    bytes_ -= old.OwnBytes();
    old.scores.AppendTo(&rows);
    std::ranges::move(old.children, std::back_inserter(children));
  }
  const size_t items = rows.size() + children.size();
  const size_t new_count = (items + items_max - 1) / items_max;
  const auto place = siblings.begin() + static_cast<ptrdiff_t>(at);
  if (new_count > old_count) siblings.insert(place, new_count - old_count, Node());
  if (new_count < old_count) siblings.erase(place);
  for (size_t i = 0; i < new_count; ++i) {
    const size_t begin = items * i / new_count;
    const size_t count = items * (i + 1) / new_count - begin;
    Node& node = siblings[at + i] = Node();
    if (children.empty()) {
      node.scores = IntegerScores(std::span(rows).subspan(begin, count));
    } else {
      node.children.reserve(count);
      std::ranges::move(std::span(children).subspan(begin, count),
                        std::back_inserter(node.children));
    }
    node.Summarise();
    bytes_ += node.OwnBytes();
  }
  bytes_ += parent.OwnBytes();
}

void IntegerScoreTree::InsertBelow(Node& node, const IntegerScore& added) {
  if (node.members++ == 0 || added < node.first) node.first = added;
  if (node.is_leaf()) {
    bytes_ -= node.scores.MemoryUsage();
    node.scores.Insert(added);
    bytes_ += node.scores.MemoryUsage();
    return;
  }
  const size_t at = node.ChildFor(added);
  Node& child = node.children[at];
  InsertBelow(child, added);
  if (child.items() > child.items_max()) Regroup(node, at, 1);
}

void IntegerScoreTree::SplitRoot() {
  while (root_.items() > root_.items_max()) {
    Node old_root = std::exchange(root_, Node());
    root_.children.push_back(std::move(old_root));
    root_.Summarise();
    bytes_ += root_.OwnBytes();
    Regroup(root_, 0, 1);
  }
}

void IntegerScoreTree::Insert(const IntegerScore& added) {
  InsertBelow(root_, added);
  SplitRoot();
}

void IntegerScoreTree::EraseBelow(Node& node, const IntegerScore& erased) {
  --node.members;
  if (node.is_leaf()) {
    const uint32_t rank = node.scores.LowerBound(erased);
    bytes_ -= node.scores.MemoryUsage();
    node.scores.Erase(rank);
    bytes_ += node.scores.MemoryUsage();
    if (rank == 0 && node.members > 0) node.first = node.scores.At(0);
    return;
  }
  const size_t at = node.ChildFor(erased);
  Node& child = node.children[at];
  EraseBelow(child, erased);
  if (child.items() < child.items_max() / 4) Regroup(node, at > 0 ? at - 1 : 0, 2);
  node.first = node.children[0].first;
}

void IntegerScoreTree::Erase(const IntegerScore& erased) {
  EraseBelow(root_, erased);
  if (root_.children.size() != 1) return;
  bytes_ -= root_.OwnBytes();
  Node only_child = std::move(root_.children[0]);
  root_ = std::move(only_child);
}

bool IntegerScoreTree::RelocateLeaf(uint64_t* rank, MemoryMover& mover) {
  if (*rank >= size()) return true;
  uint64_t within = *rank;
  Node* node = &root_;
  while (!node->is_leaf()) {
    if (within == 0) RebuildIfSmall(node->children);
    node = &node->children[node->ChildAt(&within)];
  }
  node->scores.Relocate(mover);
  *rank += node->members - within;
  return *rank >= size();
}

int IntegerScoreTree::Check(const Node& node) {
  CHECK_LE(node.items(), node.items_max());
  uint64_t members = node.scores.size();
  int height = 0;
  for (const Node& child : node.children) {
    CHECK_GE(child.items(), child.items_max() / 4);
    const int below = Check(child);
    CHECK(height == 0 || height == below + 1);
    height = below + 1;
    members += child.members;
  }
  CHECK_EQ(members, node.members);
  if (members > 0)
    CHECK(node.first.row() == (node.is_leaf() ? node.scores.At(0) : node.children[0].first).row());
  return height;
}

void IntegerScoreTree::CheckInvariants() const {
  Check(root_);
  CHECK_EQ(root_.AllBytes(), bytes_);
  std::optional<IntegerScore> previous;
  Visit(0, size(), /*reverse=*/false, [&](const IntegerScore& member) {
    CHECK(!previous.has_value() || *previous < member);
    previous = member;
  });
}

}  // namespace slotmesh::node
