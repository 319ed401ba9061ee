#include "node/search/indexes/graph_restorer.h"

#include <algorithm>

#include "slots/base/check.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

// With more than one vacant node in so many, the repaired graph would find noticeably less.
constexpr size_t kNodesPerVacantMin = 3;
// A fingerprint, a level and a count of links.
constexpr size_t kStoredNodeBytesMin = 10;
constexpr int64_t kRestoreNodeNanos = 1000;

}  // namespace

GraphRestorer::~GraphRestorer() {
  if (index_ != nullptr) index_->restorer_ = nullptr;
}

void GraphRestorer::Attach(VectorIndex& index) {
  CHECK(index.has_graph_ && index.vector_count() == 0);
  index_ = &index;
  index.restorer_ = this;
  zero_vector_.resize(index.shape().vector_bytes());
  // The table would otherwise stall the engine whenever it doubles.
  std::vector<VectorNode*> table;
  table.reserve(std::min<size_t>(stored_->nodes, stored_->bytes / kStoredNodeBytesMin));
  index.graph_.set_table(std::move(table));
}

bool GraphRestorer::AddNodes(Budget& budget) {
  while (phase_ == Phase::kAdd) {
    if (reader_.done()) {
      phase_ = Phase::kClaim;
    } else if (!AddNode()) {
      is_damaged_ = true;
      phase_ = Phase::kClaim;
    } else if (!budget.Spend(kRestoreNodeNanos + index_->NanosOf(1))) {
      return false;
    }
  }
  return true;
}

bool GraphRestorer::AddNode() {
  if (!reader_.ReadNode(&read_)) return false;
  VectorNode* const node =
      index_->NewNode({.bytes = zero_vector_.data(), .norm = 1, .scale = 0}, read_.level);
  node->set_label(VectorIndex::kVacant);
  index_->garbage_bytes_ += node->MemoryUsage(index_->shape());
  ++vacant_;
  VectorGraph& graph = index_->graph_;
  graph.Append(node);
  TableOf(read_.fingerprint).emplace(read_.fingerprint, node);
  return std::ranges::all_of(read_.links, [&](const GraphReader::Link& link) {
    return graph.TryLink(node->number, link.to, link.level);
  });
}

VectorNode* GraphRestorer::Claim(DocId doc, const VectorView& vector) {
  if (phase_ != Phase::kClaim || is_damaged_) return nullptr;
  const VectorShape& shape = index_->shape();
  const uint64_t fingerprint = FingerprintOf(shape, vector);
  const NodeTable& table = TableOf(fingerprint);
  const auto found = table.find(fingerprint);
  if (found == table.end()) return nullptr;
  VectorNode* const node = found->second;
  if (node->label() == VectorIndex::kVacant) {
    node->set_vector(shape, vector);
    node->set_label(doc);
    index_->garbage_bytes_ -= node->MemoryUsage(shape);
    --vacant_;
    return node;
  }
  if (node->label() == VectorIndex::kRemoved || !index_->HasVector(*node, vector)) return nullptr;
  index_->duplicates_.emplace(node, doc);
  return node;
}

bool GraphRestorer::Finish(Budget& budget) {
  if (phase_ == Phase::kClaim) phase_ = Phase::kFreeTables;
  for (bool has_time = true; has_time && phase_ != Phase::kDone;) {
    has_time = budget.Spend(phase_ == Phase::kFreeTables     ? StepFreeTables()
                            : phase_ == Phase::kRemoveVacant ? StepRemoveVacant()
                                                             : StepDissolve());
  }
  return phase_ == Phase::kDone;
}

int64_t GraphRestorer::StepFreeTables() {
  const size_t entries = std::exchange(tables_[position_], {}).size();
  if (++position_ == tables_.size()) Judge();
  return static_cast<int64_t>(entries);
}

void GraphRestorer::Judge() {
  const size_t nodes = index_->graph_.size();
  position_ = 0;
  if (!is_damaged_ && vacant_ * kNodesPerVacantMin <= nodes) {
    phase_ = Phase::kRemoveVacant;
    return report_(StrCat("is restored with ", nodes - vacant_, " distinct vectors. ", vacant_,
                          " are gone, and ", index_->link_backlog(), " are new."));
  }
  phase_ = Phase::kDissolve;
  index_->released_ = index_->graph_.Release();
  report_(is_damaged_ ? "is linked again, because the stored one is damaged or incomplete."
                      : StrCat("is linked again, because ", vacant_, " of its ", nodes,
                               " stored vectors are gone."));
}

int64_t GraphRestorer::StepRemoveVacant() {
  if (vacant_ == 0) {
    phase_ = Phase::kDone;
    return 0;
  }
  const VectorGraph& graph = index_->graph_;
  VectorNode& node = graph.at(position_++);
  if (node.label() != VectorIndex::kVacant) return kRestoreNodeNanos / 10;
  // Until its removal, the node guides walks. A neighbour's vector is about where its own was.
  for (const uint32_t number : node.links(graph.shape(), /*level=*/0)) {
    if (graph.at(number).label() == VectorIndex::kVacant) continue;
    node.set_vector(graph.shape(), graph.at(number).vector());
    if (graph.at(number).label() != VectorIndex::kRemoved) break;
  }
  node.set_label(VectorIndex::kRemoved);
  index_->removed_.push_back(&node);
  --vacant_;
  return kRestoreNodeNanos;
}

int64_t GraphRestorer::StepDissolve() {
  if (!index_->StepDissolution()) phase_ = Phase::kDone;
  return kRestoreNodeNanos;
}

size_t GraphRestorer::MemoryUsage() const {
  constexpr size_t kTableBytesPerNode = 26;  // The mean of a table that is 44% to 88% full.
  return stored_->bytes + (index_ == nullptr ? 0 : index_->graph_.size() * kTableBytesPerNode);
}

}  // namespace slotmesh::node::search
