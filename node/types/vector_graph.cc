#include "node/types/vector_graph.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "absl/random/uniform_real_distribution.h"
#include "node/data/prefetch.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

using Hits = absl::InlinedVector<VectorGraph::Hit, 48>;

// Nodes may have thousands of links; with that many, more comparisons are not worth their time.
constexpr size_t kWaysMax = 64;
// Nearer than that, vectors are the same but for rounding.
constexpr float kSameDistance = 1e-3f;
// A walk prefetches so many vectors ahead. More would exceed the processor's outstanding misses.
constexpr size_t kVectorsAhead = 4;
// The table of a graph up to this size stays in the cache.
constexpr size_t kCachedNodesMax = 8192;

// Asks for every second of a node's first cache lines. Processors tend to fetch lines in pairs.
void PrefetchStart(const VectorNode& node, size_t vector_bytes) {
  constexpr size_t kPair = 128;
  const char* const start = reinterpret_cast<const char*>(&node);
  Prefetch(start);
  if (vector_bytes >= kPair) Prefetch(start + kPair);
  if (vector_bytes >= 2 * kPair) Prefetch(start + 2 * kPair);
}

}  // namespace

VectorGraph::~VectorGraph() {
  for (VectorNode* node : nodes_) VectorNode::Free(node);
}

int VectorGraph::DrawLevel(absl::BitGenRef random) const {
  const double drawn = 1 - absl::uniform_real_distribution<double>(0, 1)(random);
  const double level = -std::log(drawn) / std::log(static_cast<double>(shape_.links));
  return static_cast<int>(std::min<double>(level, VectorShape::kLevelMax));
}

// --- Searching ---

VectorGraph::Walk::Walk(const VectorGraph& graph, const VectorView& query, int level, size_t effort)
    : graph_(graph),
      query_(query),
      level_(level),
      effort_(effort),
      seen_(graph.size() / 64 + 1),
      fresh_(graph.shape_.room(level)) {
  found_.reserve(std::min<size_t>(effort, graph.size()));
  open_.reserve(found_.capacity());
}

// True the first time.
inline bool VectorGraph::Walk::See(uint32_t number) {
  uint64_t& word = seen_[number / 64];
  const uint64_t bit = uint64_t{1} << (number % 64);
  return (std::exchange(word, word | bit) & bit) == 0;
}

// One pass down the heap does the work of a pop and a push.
inline void VectorGraph::Walk::ReplaceFarthest(const Hit& hit) {
  size_t at = 0;
  for (size_t child = 1; child < found_.size(); child = 2 * at + 1) {
    if (child + 1 < found_.size()) child += found_[child] < found_[child + 1];
    if (!(hit < found_[child])) break;
    found_[std::exchange(at, child)] = found_[child];
  }
  found_[at] = hit;
}

[[gnu::always_inline]] inline void VectorGraph::Walk::Meet(const Hit& hit, const Accepts* accepts) {
  const bool beyond_found = found_.size() == effort_ && hit.distance >= found_.front().distance;
  if (beyond_found && hit.distance > reach_) return;
  // The links follow the vector.
  const char* const links = graph_.at(hit.number).vector().bytes + graph_.shape_.vector_bytes();
  Prefetch(links);
  Prefetch(links + graph_.shape_.links * sizeof(uint32_t));
  open_.push_back(hit);
  std::push_heap(open_.begin(), open_.end(), std::greater<>());
  if ((accepts != nullptr && !(*accepts)(hit)) || beyond_found) return;
  if (found_.size() == effort_) return ReplaceFarthest(hit);
  found_.push_back(hit);
  if (found_.size() == effort_) std::make_heap(found_.begin(), found_.end());
}

void VectorGraph::Walk::Start(absl::Span<const Hit> from, const Accepts* accepts) {
  for (const Hit& hit : from) {
    if (See(hit.number)) Meet(hit, accepts);
  }
  measured_ = from.size();
}

bool VectorGraph::Walk::Step(const Accepts* accepts) {
  if (open_.empty() || measured_ == graph_.size()) return false;
  const Hit next = open_.front();
  if (found_.size() == effort_ && next > found_.front() && next.distance > reach_) return false;
  const VectorShape shape = graph_.shape_;
  Hit* const fresh = fresh_.data();
  // The processor could not predict a branch on See().
  size_t count = 0;
  for (const uint32_t number : graph_.at(next.number).links(shape, level_)) {
    fresh[count].number = number;
    count += See(number);
  }
  measured_ += count;
  const size_t bytes = shape.vector_bytes();
  for (size_t i = 0; i < count; ++i) PrefetchStart(graph_.at(fresh[i].number), bytes);
  const auto prefetch = [&](size_t i) {
    if (i < count) graph_.at(fresh[i].number).Prefetch(shape);
  };
  for (size_t i = 0; i < kVectorsAhead; ++i) prefetch(i);
  std::pop_heap(open_.begin(), open_.end(), std::greater<>());
  open_.pop_back();
  // The next step will probably follow these links.
  if (!open_.empty() && graph_.size() > kCachedNodesMax) {
    for (const uint32_t number : graph_.at(open_.front().number).links(shape, level_)) {
      Prefetch(&graph_.nodes_[number]);
    }
  }
  for (size_t i = 0; i < count; ++i) {
    prefetch(i + kVectorsAhead);
    fresh[i].distance = graph_.Distance(query_, fresh[i].number);
  }
  // Most neighbours are too far. This drops them without a branch.
  const float bound = found_.size() < effort_ ? INFINITY : std::max(reach_, found_[0].distance);
  size_t near = 0;
  for (const Hit hit : absl::MakeSpan(fresh, count)) {
    fresh[near] = hit;
    near += !(hit.distance > bound);
  }
  for (size_t i = 0; i < near; ++i) Meet(fresh[i], accepts);
  return true;
}

std::vector<VectorGraph::Hit> VectorGraph::Walk::Finish() {
  std::sort(found_.begin(), found_.end());
  return std::move(found_);
}

VectorGraph::Hit VectorGraph::Descend(const VectorView& query, int to_level) const {
  Hit nearest = {Distance(query, entry_), entry_};
  for (int level = top(); level > to_level; --level) {
    for (bool moved = true; moved;) {
      moved = false;
      const auto links = nodes_[nearest.number]->links(shape_, level);
      for (const uint32_t number : links) Prefetch(nodes_[number]);
      for (const uint32_t number : links) {
        const Hit hit = {Distance(query, number), number};
        if (!(hit < nearest)) continue;
        nearest = hit;
        moved = true;
      }
    }
  }
  return nearest;
}

std::vector<VectorGraph::Hit> VectorGraph::Nearest(const VectorView& query, size_t effort,
                                                   const Filter* filter) const {
  if (nodes_.empty() || effort == 0) return {};
  Walk walk(*this, query, 0, std::min(effort, nodes_.size()));
  size_t asked = 0;
  const auto ask = [&](const Hit& hit) {
    ++asked;
    return filter->accepts(at(hit.number));
  };
  const Walk::Accepts asking = ask;
  const Walk::Accepts* const accepts = filter == nullptr ? nullptr : &asking;
  walk.Start({Descend(query, 0)}, accepts);
  while ((filter == nullptr || asked < filter->asked_max) && walk.Step(accepts)) {
  }
  return walk.Finish();
}

std::vector<VectorGraph::Hit> VectorGraph::NearestOfAll(const VectorView& query, size_t count,
                                                        const Filter* filter) const {
  std::vector<Hit> hits;
  for (uint32_t number = 0; number < nodes_.size(); ++number) {
    if (filter != nullptr && !filter->accepts(*nodes_[number])) continue;
    hits.push_back({Distance(query, number), number});
  }
  count = std::min(count, hits.size());
  std::partial_sort(hits.begin(), hits.begin() + static_cast<ptrdiff_t>(count), hits.end());
  hits.resize(count);
  return hits;
}

// --- Linking ---

void VectorGraph::Link(uint32_t a, uint32_t b, int level) {
  nodes_[a]->AddLink(shape_, level, b);
  nodes_[b]->AddLink(shape_, level, a);
}

void VectorGraph::Unlink(uint32_t a, uint32_t b, int level) {
  nodes_[a]->RemoveLink(shape_, level, b);
  nodes_[b]->RemoveLink(shape_, level, a);
}

// The paper's heuristic: a search reaches `hit` through one of the `nearer` nodes if that is nearer
// to it than their common neighbour is. A link into another direction is worth more.
bool VectorGraph::IsCovered(const Hit& hit, absl::Span<const Hit> nearer) const {
  const VectorView vector = nodes_[hit.number]->vector();
  // Only the distances of vector sets have a known scale.
  const bool same = linking_ == Linking::kDense ? hit.distance <= kSameDistance : hit.distance == 0;
  return std::ranges::any_of(nearer.subspan(0, kWaysMax), [&](const Hit& way) {
    return same || Distance(vector, way.number) < hit.distance;
  });
}

// A full node gives up the link that it needs least, so that it can be linked to another, which
// takes over that link if it can: so nothing is cut off. False if it needs the other's least.
// Nobody is left with fewer than `links_left` links, and the other gets no more than `links_max`.
bool VectorGraph::MakeRoom(uint32_t number, int level, uint32_t for_whom, uint32_t links_left,
                           uint32_t links_max) {
  const VectorNode& node = *nodes_[number];
  Hits linked;
  for (const uint32_t to : node.links(shape_, level)) linked.push_back({Distance(number, to), to});
  linked.push_back({Distance(number, for_whom), for_whom});
  std::sort(linked.begin(), linked.end());
  uint32_t least = number;  // None.
  // The node needs its farthest covered link least, or else its farthest link.
  for (size_t at = linked.size(); at-- > 0;) {
    const Hit& hit = linked[at];
    const size_t links = nodes_[hit.number]->links(shape_, level).size();
    if (hit.number != for_whom && links <= links_left) continue;
    const bool covered = IsCovered(hit, {linked.data(), at});
    if (covered || least == number) least = hit.number;
    if (covered) break;
  }
  if (least == for_whom) return false;
  Unlink(number, least, level);
  const auto reaches_least = [&](uint32_t way) { return at(least).IsLinked(shape_, level, way); };
  if (linking_ == Linking::kSparse &&
      std::ranges::any_of(node.links(shape_, level), reaches_least)) {
    return true;
  }
  if (nodes_[for_whom]->links(shape_, level).size() + 2 <= links_max &&
      !nodes_[for_whom]->IsLinked(shape_, level, least)) {
    Link(for_whom, least, level);
  }
  return true;
}

// Links a new node to some of the nearest, which are sorted. In a dense graph it gets as many links
// as the set was made for; on the lowest level later ones may double them.
void VectorGraph::LinkNew(uint32_t number, int level, absl::Span<const Hit> nearest) {
  const bool dense = linking_ == Linking::kDense;
  const uint32_t links_max = dense ? shape_.links : shape_.room(level);
  Hits chosen;
  Hits rest;
  for (const Hit& hit : nearest) {
    (IsCovered(hit, chosen) ? rest : chosen).push_back(hit);
    if (chosen.size() == (shape_.links + links_max) / 2) break;
  }
  for (const Hit& hit : rest) {
    if (!dense || chosen.size() == shape_.links) break;
    chosen.push_back(hit);
  }
  for (const Hit& hit : chosen) {
    // Making room may have linked it already.
    const size_t links = nodes_[number]->links(shape_, level).size();
    if (links == links_max) break;
    if (nodes_[number]->IsLinked(shape_, level, hit.number)) continue;
    // A full node gives up a link, which the new one takes over: with room for one link only,
    // somebody could be cut off.
    if (nodes_[hit.number]->IsFull(shape_, level) &&
        (links + 2 > links_max ||
         !MakeRoom(hit.number, level, number, shape_.links / 2, links_max))) {
      continue;
    }
    Link(number, hit.number, level);
  }
  if (nodes_[number]->links(shape_, level).empty()) LinkAnyhow(number, level, nearest);
}

// For a node that nobody wanted: to one that has room, or else between two that are linked.
void VectorGraph::LinkAnyhow(uint32_t number, int level, absl::Span<const Hit> nearest) {
  for (const Hit& hit : nearest) {
    if (!nodes_[hit.number]->IsFull(shape_, level)) return Link(number, hit.number, level);
  }
  const uint32_t near = nearest[0].number;
  const uint32_t other = nodes_[near]->links(shape_, level)[0];
  Unlink(near, other, level);
  Link(number, near, level);
  Link(number, other, level);
}

VectorGraph::Insertion::Insertion(VectorGraph& graph, VectorNode* node, size_t effort)
    : graph_(graph), node_(node), effort_(effort) {
  if (graph.nodes_.empty()) return;
  level_ = std::min(node->level(), graph.top());
  nearest_by_level_.resize(level_ + 1);
  walk_.emplace(graph, node->vector(), level_, effort);
  walk_->Start({graph.Descend(node->vector(), level_)}, nullptr);
}

bool VectorGraph::Insertion::Step() {
  if (level_ < 0) return false;
  if (walk_->Step(nullptr)) return true;
  nearest_by_level_[level_] = walk_->Finish();
  if (--level_ < 0) return false;
  walk_.emplace(graph_, node_->vector(), level_, effort_);
  walk_->Start(nearest_by_level_[level_ + 1], nullptr);
  return true;
}

void VectorGraph::Insertion::Finish() {
  graph_.Append(node_);
  for (int level = 0; level < std::ssize(nearest_by_level_); ++level) {
    graph_.LinkNew(node_->number, level, nearest_by_level_[level]);
  }
}

void VectorGraph::Insert(VectorNode* node, size_t effort) {
  Insertion insertion(*this, node, effort);
  while (insertion.Step()) {
  }
  insertion.Finish();
}

// --- Removing ---

// Nodes that were linked to one that is gone: links them among each other, first to keep together
// what it held together, then so that each gets one link for the one that it has lost.
void VectorGraph::Reconnect(absl::Span<const uint32_t> bereft, int level) {
  constexpr size_t kPartnersMax = 64;  // Nodes may have thousands of links.
  struct Pair {
    float distance;
    uint32_t a;
    uint32_t b;
  };
  std::vector<uint32_t> group(bereft.size());
  for (uint32_t i = 0; i < group.size(); ++i) group[i] = i;
  const auto group_of = [&](uint32_t i) {
    while (group[i] != i) i = group[i] = group[group[i]];
    return i;
  };
  std::vector<Pair> pairs;
  for (uint32_t a = 0; a < bereft.size(); ++a) {
    const size_t end = std::min(bereft.size(), a + 1 + kPartnersMax);
    for (uint32_t b = a + 1; b < end; ++b) {
      if (nodes_[bereft[a]]->IsLinked(shape_, level, bereft[b])) {
        group[group_of(a)] = group_of(b);
      } else {
        pairs.push_back({Distance(bereft[a], bereft[b]), a, b});
      }
    }
  }
  std::sort(pairs.begin(), pairs.end(),
            [](const Pair& one, const Pair& other) { return one.distance < other.distance; });
  std::vector<bool> has_new(bereft.size());
  const auto link = [&](const Pair& pair) {
    Link(bereft[pair.a], bereft[pair.b], level);
    has_new[pair.a] = has_new[pair.b] = true;
    group[group_of(pair.a)] = group_of(pair.b);
  };
  const auto has_room = [&](uint32_t i, uint32_t for_other) {
    return !nodes_[bereft[i]]->IsFull(shape_, level) ||
           MakeRoom(bereft[i], level, bereft[for_other], 1, shape_.room(level));
  };
  for (const Pair& pair : pairs) {
    if (group_of(pair.a) == group_of(pair.b)) continue;
    if (nodes_[bereft[pair.a]]->IsLinked(shape_, level, bereft[pair.b])) continue;
    if (has_room(pair.a, pair.b) && has_room(pair.b, pair.a)) link(pair);
  }
  for (const Pair& pair : pairs) {
    if (has_new[pair.a] || has_new[pair.b]) continue;
    if (!nodes_[bereft[pair.a]]->IsLinked(shape_, level, bereft[pair.b])) link(pair);
  }
}

// Where searches begin when that node is gone: the highest of those that it is linked to on its
// highest level; all nodes are looked at only if it has no links.
uint32_t VectorGraph::EntryWithout(uint32_t number) const {
  uint32_t highest = number;
  const auto consider = [&](uint32_t other) {
    if (other == number) return;
    if (highest == number || nodes_[other]->level() > nodes_[highest]->level()) highest = other;
  };
  for (int level = nodes_[number]->level(); level >= 0 && highest == number; --level) {
    for (const uint32_t other : nodes_[number]->links(shape_, level)) consider(other);
  }
  for (uint32_t other = 0; highest == number && other < nodes_.size(); ++other) consider(other);
  return highest;
}

VectorNode* VectorGraph::Remove(uint32_t number) {
  VectorNode* const node = nodes_[number];
  if (entry_ == number) entry_ = EntryWithout(number);
  for (int level = node->level(); level >= 0; --level) {
    const auto links = node->links(shape_, level);
    const std::vector<uint32_t> bereft(links.begin(), links.end());
    for (const uint32_t other : bereft) Unlink(number, other, level);
    Reconnect(bereft, level);
  }
  // The last node takes its place.
  const auto last = static_cast<uint32_t>(nodes_.size() - 1);
  if (number != last) {
    VectorNode* const moved = nodes_[last];
    for (int level = moved->level(); level >= 0; --level) {
      for (const uint32_t other : moved->links(shape_, level)) {
        nodes_[other]->ReplaceLink(shape_, level, last, number);
      }
    }
    moved->number = number;
    nodes_[number] = moved;
    if (entry_ == last) entry_ = number;
  }
  nodes_.pop_back();
  if (nodes_.empty()) entry_ = 0;
  return node;
}

// --- Loading and checking ---

bool VectorGraph::LinksAreValid(const std::vector<VectorNode*>& nodes) const {
  size_t up = 0;  // To nodes of higher numbers. As many lead down if all have counterparts.
  size_t down = 0;
  absl::InlinedVector<uint32_t, 64> sorted;
  for (uint32_t number = 0; number < nodes.size(); ++number) {
    const VectorNode& node = *nodes[number];
    for (int level = 0; level <= node.level(); ++level) {
      const auto links = node.links(shape_, level);
      sorted.assign(links.begin(), links.end());
      std::sort(sorted.begin(), sorted.end());
      if (std::adjacent_find(sorted.begin(), sorted.end()) != sorted.end()) return false;
      for (const uint32_t to : sorted) {
        if (to >= nodes.size() || to == number || nodes[to]->level() < level) return false;
        ++(to > number ? up : down);
        if (to > number && !nodes[to]->IsLinked(shape_, level, number)) return false;
      }
    }
  }
  return up == down;
}

bool VectorGraph::Adopt(std::vector<VectorNode*>* nodes) {
  CHECK(nodes_.empty());
  if (!LinksAreValid(*nodes)) return false;
  nodes_ = std::move(*nodes);
  for (uint32_t number = 0; number < nodes_.size(); ++number) {
    nodes_[number]->number = number;
    if (nodes_[number]->level() > nodes_[entry_]->level()) entry_ = number;
  }
  return true;
}

void VectorGraph::Append(VectorNode* node) {
  node->number = static_cast<uint32_t>(nodes_.size());
  if (nodes_.empty() || node->level() > top()) entry_ = node->number;
  nodes_.push_back(node);
}

bool VectorGraph::TryLink(uint32_t a, uint32_t b, int level) {
  const auto has_room = [&](uint32_t number) {
    return number < size() && at(number).level() >= level && !at(number).IsFull(shape_, level);
  };
  if (a == b || !has_room(a) || !has_room(b) || at(a).IsLinked(shape_, level, b)) return false;
  Link(a, b, level);
  return true;
}

size_t VectorGraph::MemoryUsage(size_t samples) const {
  size_t bytes = nodes_.capacity() * sizeof(VectorNode*);
  const size_t looked_at = samples == 0 ? nodes_.size() : std::min(samples, nodes_.size());
  if (looked_at == 0) return bytes;
  size_t of_nodes = 0;
  for (size_t i = 0; i < looked_at; ++i) of_nodes += nodes_[i]->MemoryUsage(shape_);
  return bytes + of_nodes * nodes_.size() / looked_at;
}

void VectorGraph::CheckInvariants() const {
  CHECK(LinksAreValid(nodes_));
  for (uint32_t number = 0; number < nodes_.size(); ++number) {
    CHECK_EQ(nodes_[number]->number, number);
    CHECK_LE(nodes_[number]->level(), top());
  }
}

}  // namespace slotmesh::node
