#include "node/search/indexes/vector_search.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

#include "absl/container/inlined_vector.h"

namespace slotmesh::node::search {
namespace {

// A step of a scan prefetches and measures this many vectors.
constexpr size_t kVectorsPerStep = 16;
using VectorBatch = absl::InlinedVector<std::pair<DocId, const VectorNode*>, kVectorsPerStep>;

// A walk takes about as many steps as its effort, and this many to approach the query.
constexpr double kApproachSteps = 16;
// At this size the hits get room for all documents, because further copies would take too long.
constexpr size_t kCopiedVectorHitsMax = 1 << 16;

float ClampToFloat(double number) {
  return static_cast<float>(std::min<double>(number, std::numeric_limits<float>::max()));
}

}  // namespace

VectorSearch::VectorSearch(const VectorIndex& index, const VectorQuery& query,
                           const DocSet* allowed)
    : index_(index),
      allowed_(allowed),
      query_(index.Encode(query.vector, &numbers_)),
      count_(query.count),
      radius_(count_ ? INFINITY : ClampToFloat(query.radius)),
      margin_(count_ ? 0 : std::abs(radius_) * ClampToFloat(query.epsilon)),
      bound_(radius_) {
  const size_t docs = std::min(index.doc_count_, allowed == nullptr ? SIZE_MAX : allowed->Count());
  if (docs == 0 || count_ == 0) {
    phase_ = Phase::kDone;
    return;
  }
  // The walk passes through all nodes, so its length grows as the share of allowed ones shrinks.
  const size_t linked = index.vector_count() - index.unlinked_.size();
  const size_t candidates = linked * docs / index.doc_count_;
  if (query.exact || candidates == 0) return;
  const auto effort = std::max<uint64_t>({query.ef_runtime, count_.value_or(0), 1});
  const double selectivity =
      static_cast<double>(candidates) / static_cast<double>(linked + index.removed_.size());
  const double steps = kApproachSteps + static_cast<double>(effort) / selectivity;
  // Each step measures a node's neighbours, while a scan measures each candidate once.
  if (steps * index.shape().room(0) >= static_cast<double>(candidates)) return;
  phase_ = Phase::kWalk;
  walked_max_ = candidates;
  walk_.emplace(index.graph_, query_, /*level=*/0, effort);
  ++index.walks_;
}

bool VectorSearch::Run(Budget& budget) {
  do {
    switch (phase_) {
      case Phase::kWalk:
        StepWalk();
        break;
      case Phase::kScanUnlinked:
        StepScanUnlinked();
        break;
      case Phase::kScanAll:
        StepScanAll();
        break;
      case Phase::kDone:
        return true;
    }
  } while (budget.Spend(index_.NanosOf(1 + std::exchange(uncharged_distances_, 0))));
  return phase_ == Phase::kDone;
}

void VectorSearch::StepWalk() {
  if (!duplicate_hits_.empty()) return StepDuplicates();
  const auto offer = [this](const VectorGraph::Hit& hit) {
    const VectorNode& node = index_.graph_.at(hit.number);
    if (const auto first = index_.FirstDuplicate(&node); first != index_.duplicates_.end()) {
      duplicate_hits_.push_back({*first, hit.distance});
    }
    if (!IsAllowed(node.label())) return false;
    Offer({node.label(), hit.distance});
    walk_->set_reach(bound_ + margin_);
    return true;
  };
  const VectorGraph::Walk::Accepts accepts = offer;
  uncharged_distances_ += index_.shape().room(0);
  if (walk_->measured() == 0) {
    walk_->Start({index_.graph_.Descend(query_, 0)}, &accepts);
  } else if (!walk_->Step(&accepts)) {
    phase_ = Phase::kScanUnlinked;
  } else if (walk_->measured() > walked_max_) {
    RestartAsScan();
  }
}

void VectorSearch::StepDuplicates() {
  DuplicateHit& hit = duplicate_hits_.back();
  const auto [node, doc] = hit.next;
  if (IsAllowed(doc)) Offer({doc, hit.distance});
  const auto next = index_.duplicates_.upper_bound(hit.next);
  if (hit.distance > bound_ || next == index_.duplicates_.end() || next->first != node) {
    duplicate_hits_.pop_back();
  } else {
    hit.next = *next;
  }
}

void VectorSearch::StepScanUnlinked() {
  VectorBatch batch;
  const size_t end = std::min(index_.unlinked_.size(), position_ + kVectorsPerStep);
  for (; position_ < end; ++position_) {
    const VectorNode* const node = index_.unlinked_[position_];
    if (IsAllowed(node->label())) batch.emplace_back(node->label(), node);
  }
  Measure(batch);
  if (position_ < index_.unlinked_.size()) return;
  phase_ = Phase::kDone;
  EndWalk();
  // The graph may not lead to all allowed vectors, but KNN must return its full count.
  if (hits_.size() < count_.value_or(0)) RestartAsScan();
}

void VectorSearch::StepScanAll() {
  VectorBatch batch;
  const size_t end = index_.pages_.size() * VectorIndex::kPageDocs;
  for (size_t i = 0; i < kVectorsPerStep && batch.size() < kVectorsPerStep; ++i) {
    if (allowed_ != nullptr) position_ = allowed_->Next(position_).value_or(end);
    if (position_ >= end) {
      phase_ = Phase::kDone;
      break;
    }
    for (const VectorNode* node : index_.NodesOf(position_)) batch.emplace_back(position_, node);
    const size_t page = position_ / VectorIndex::kPageDocs;
    position_ =
        index_.pages_[page] == nullptr ? (page + 1) * VectorIndex::kPageDocs : position_ + 1;
  }
  Measure(batch);
}

void VectorSearch::RestartAsScan() {
  phase_ = Phase::kScanAll;
  EndWalk();
  position_ = 0;
  hits_.clear();
  bound_ = radius_;
  offered_ = {};
}

void VectorSearch::EndWalk() {
  if (walk_) --index_.walks_;
  walk_.reset();
}

bool VectorSearch::IsAllowed(DocId doc) const {
  return doc != VectorIndex::kRemoved && (allowed_ == nullptr || allowed_->Contains(doc));
}

void VectorSearch::Measure(absl::Span<const std::pair<DocId, const VectorNode*>> batch) {
  // Prefetching the whole batch lets its cache misses overlap.
  for (const auto& [doc, node] : batch) node->Prefetch(index_.shape());
  for (const auto& [doc, node] : batch) {
    Offer({doc, VectorDistance(index_.shape(), query_, node->vector())});
  }
  uncharged_distances_ += batch.size();
}

// `hit` has the distance of any one vector of the document. The nearest of them counts.
void VectorSearch::Offer(VectorHit hit) {
  if (hit.distance > bound_) return;
  // The first condition saves a cache miss in most indexes.
  if (index_.vector_count() > index_.doc_count_ && index_.NodesOf(hit.doc).size() > 1) {
    if (offered_.Contains(hit.doc)) return;
    offered_.Add(hit.doc);
    for (const VectorNode* node : index_.NodesOf(hit.doc)) {
      hit.distance = std::min(hit.distance, VectorDistance(index_.shape(), query_, node->vector()));
      ++uncharged_distances_;
    }
  }
  Keep(hit);
}

// REQUIRES: the hit is within the bound.
void VectorSearch::Keep(VectorHit hit) {
  if (hits_.size() == kCopiedVectorHitsMax) hits_.reserve(index_.doc_count_);
  hits_.push_back(hit);
  if (!count_) return;
  const auto nearer = [](VectorHit a, VectorHit b) { return a.distance < b.distance; };
  if (hits_.size() <= *count_) {
    std::push_heap(hits_.begin(), hits_.end(), nearer);
  } else if (hit.distance < bound_) {
    // The farthest of the heap joins the ties. They stay only if the new farthest equals them.
    const auto heap_end = hits_.begin() + static_cast<ptrdiff_t>(*count_);
    std::pop_heap(hits_.begin(), heap_end, nearer);
    std::swap(heap_end[-1], hits_.back());
    std::push_heap(hits_.begin(), heap_end, nearer);
    if (hits_.front().distance < bound_) hits_.resize(*count_);
  }
  if (hits_.size() >= *count_) bound_ = hits_.front().distance;
}

}  // namespace slotmesh::node::search
