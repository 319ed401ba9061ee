#include "node/search/indexes/vector_index.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <utility>

#include "node/data/size_class.h"
#include "node/search/indexes/graph_restorer.h"
#include "slots/base/check.h"

namespace slotmesh::node::search {
namespace {

// One step copies this many entries of the graph's table. A smaller table grows by itself.
constexpr size_t kTableEntriesPerStep = 1024;
constexpr int64_t kTableStepNanos = 4000;
constexpr int64_t kFreeVectorNanos = 200;

VectorMetric GraphMetricOf(VectorOptions::Metric metric) {
  switch (metric) {
    case VectorOptions::Metric::kCosine:
      break;
    case VectorOptions::Metric::kL2:
      return VectorMetric::kL2;
    case VectorOptions::Metric::kInnerProduct:
      return VectorMetric::kInnerProduct;
  }
  return VectorMetric::kCosine;
}

VectorShape GraphShapeOf(const VectorOptions& options) {
  const uint32_t links =
      options.algorithm == VectorOptions::Algorithm::kFlat
          ? 0
          : std::clamp(options.links, VectorShape::kLinksMin, VectorShape::kLinksMax);
  return {.dimensions = options.dimensions,
          .form = VectorForm::kFloat,
          .metric = GraphMetricOf(options.metric),
          .links = static_cast<uint16_t>(links)};
}

}  // namespace

VectorIndex::VectorIndex(const VectorOptions& options)
    : has_graph_(options.algorithm == VectorOptions::Algorithm::kHnsw),
      ef_construction_(std::max({options.ef_construction, options.links, VectorShape::kLinksMin})),
      graph_(GraphShapeOf(options), VectorGraph::Linking::kSparse) {}

VectorIndex::~VectorIndex() {
  *frozen_ = nullptr;
  for (VectorNode* node : unlinked_) VectorNode::Free(node);
  for (VectorNode* node : released_) VectorNode::Free(node);
}

VectorView VectorIndex::Encode(absl::Span<const float> vector, std::vector<float>* buffer) const {
  CHECK_EQ(vector.size(), shape().dimensions);
  buffer->resize(shape().vector_bytes() / sizeof(float));
  std::copy(vector.begin(), vector.end(), buffer->begin());
  if (shape().metric == VectorMetric::kCosine) {
    // The square of a float neither overflows nor vanishes in a double.
    double squares = 0;
    for (const double number : vector) squares += number * number;
    const double factor = squares == 0 ? 0 : 1 / std::sqrt(squares);
    for (float& number : *buffer) number = static_cast<float>(number * factor);
  }
  return {.bytes = reinterpret_cast<const char*>(buffer->data()), .norm = 1, .scale = 0};
}

// --- Documents ---

void VectorIndex::Put(DocId doc, absl::Span<const float> vectors, std::optional<DocId> previous) {
  Nodes former = previous ? Detach(*previous) : Nodes();
  const size_t dimensions = shape().dimensions;
  Nodes nodes(vectors.size() / dimensions);
  std::vector<float> buffer;
  for (size_t i = 0; i < nodes.size(); ++i) {
    const VectorView vector = Encode(vectors.subspan(i * dimensions, dimensions), &buffer);
    if (i < former.size() && HasVector(*former[i], vector)) {
      // The vector is unchanged, so its node keeps its links.
      std::swap(nodes[i], former[i]);
      Transfer(nodes[i], *previous, doc);
    } else {
      if (restorer_ != nullptr) nodes[i] = restorer_->Claim(doc, vector);
      if (nodes[i] == nullptr) nodes[i] = NewUnlinked(doc, vector);
    }
  }
  for (VectorNode* node : former) {
    if (node != nullptr) Discard(node, *previous);
  }
  if (!nodes.empty()) Attach(doc, std::move(nodes));
}

void VectorIndex::PutBeside(DocId doc, absl::Span<const float> vectors, DocId previous) {
  Put(doc, vectors, std::nullopt);
  const absl::Span<VectorNode* const> former = NodesOf(previous);
  for (size_t i = 0; i < std::min(former.size(), NodesOf(doc).size()); ++i) {
    VectorNode* const copy = NodesOf(doc)[i];
    // As a duplicate of the linked node, the document inherits that node when `previous` goes.
    if (IsUnlinked(former[i]) || !IsUnlinked(copy) || !HasVector(*former[i], copy->vector()))
      continue;
    EraseUnlinked(copy);
    ReplaceWithDuplicate(copy, former[i]);
  }
}

void VectorIndex::Remove(DocId doc) {
  for (VectorNode* node : Detach(doc)) Discard(node, doc);
}

absl::Span<VectorNode* const> VectorIndex::NodesOf(DocId doc) const {
  if (doc / kPageDocs >= pages_.size() || pages_[doc / kPageDocs] == nullptr) return {};
  return pages_[doc / kPageDocs]->docs[doc % kPageDocs];
}

void VectorIndex::Attach(DocId doc, Nodes nodes) {
  CHECK(NodesOf(doc).empty());
  if (doc / kPageDocs >= pages_.size()) pages_.resize(doc / kPageDocs + 1);
  std::unique_ptr<Page>& page = pages_[doc / kPageDocs];
  if (page == nullptr) {
    page = std::make_unique<Page>();
    bytes_ += RoundToSizeClass(sizeof(Page));
  }
  page->docs[doc % kPageDocs] = std::move(nodes);
  ++page->used;
  ++doc_count_;
}

VectorIndex::Nodes VectorIndex::Detach(DocId doc) {
  Nodes nodes;
  if (NodesOf(doc).empty()) return nodes;
  std::unique_ptr<Page>& page = pages_[doc / kPageDocs];
  nodes.swap(page->docs[doc % kPageDocs]);
  --doc_count_;
  if (--page->used == 0) {
    page.reset();
    bytes_ -= RoundToSizeClass(sizeof(Page));
  }
  return nodes;
}

// --- Nodes ---

VectorNode* VectorIndex::NewNode(const VectorView& vector, int level) {
  VectorNode* const node = VectorNode::New(shape(), vector, level, /*name=*/{});
  bytes_ += node->MemoryUsage(shape());
  return node;
}

VectorNode* VectorIndex::NewUnlinked(DocId doc, const VectorView& vector) {
  VectorNode* const node = NewNode(vector, has_graph_ ? graph_.DrawLevel(random_) : 0);
  node->set_label(doc);
  AddUnlinked(node);
  return node;
}

void VectorIndex::AddUnlinked(VectorNode* node) {
  node->number = unlinked_.size();
  unlinked_.push_back(node);
}

bool VectorIndex::IsUnlinked(const VectorNode* node) const {
  return node->number < unlinked_.size() && unlinked_[node->number] == node;
}

void VectorIndex::EraseUnlinked(const VectorNode* node) {
  unlinked_.back()->number = node->number;
  unlinked_[node->number] = unlinked_.back();
  unlinked_.pop_back();
}

bool VectorIndex::HasVector(const VectorNode& node, const VectorView& vector) const {
  return std::memcmp(node.vector().bytes, vector.bytes, shape().vector_bytes()) == 0;
}

VectorIndex::Duplicates::const_iterator VectorIndex::FirstDuplicate(const VectorNode* node) const {
  const auto first = duplicates_.lower_bound({node, 0});
  return first != duplicates_.end() && first->first == node ? first : duplicates_.end();
}

void VectorIndex::Transfer(VectorNode* node, DocId from, DocId to) {
  if (node->label() == from) return node->set_label(to);
  duplicates_.erase(duplicates_.find({node, from}));
  duplicates_.emplace(node, to);
}

void VectorIndex::Discard(VectorNode* node, DocId doc) {
  // An unlinked node can be freed at once. A node of the graph passes to a duplicate if it has one,
  // and otherwise waits for StepRemoval().
  if (IsUnlinked(node)) {
    if (insertion_ && insertion_->node() == node) insertion_.reset();
    EraseUnlinked(node);
    Free(node);
  } else if (node->label() != doc) {
    duplicates_.erase(duplicates_.find({node, doc}));
  } else if (const auto successor = FirstDuplicate(node); successor != duplicates_.end()) {
    node->set_label(successor->second);
    duplicates_.erase(successor);
  } else {
    node->set_label(kRemoved);
    removed_.push_back(node);
    garbage_bytes_ += node->MemoryUsage(shape());
  }
}

// Frees the copy and returns true if one of the nearest nodes can stand for it.
bool VectorIndex::ShareEqualNode(VectorNode* copy, absl::Span<const VectorGraph::Hit> nearest) {
  for (const VectorGraph::Hit& hit : nearest) {
    VectorNode* const node = &graph_.at(hit.number);
    if (node->label() == kRemoved || !HasVector(*node, copy->vector())) continue;
    ReplaceWithDuplicate(copy, node);
    return true;
  }
  return false;
}

// Frees the copy, and gives its document the equal node of the graph.
void VectorIndex::ReplaceWithDuplicate(VectorNode* copy, VectorNode* node) {
  const DocId doc = copy->label();
  ReplaceNodeOf(doc, copy, node);
  duplicates_.emplace(node, doc);
  Free(copy);
}

// A document with equal vectors may have the node several times. This replaces one of them.
void VectorIndex::ReplaceNodeOf(DocId doc, const VectorNode* node, VectorNode* by) {
  *std::ranges::find(pages_[doc / kPageDocs]->docs[doc % kPageDocs], node) = by;
}

void VectorIndex::Free(VectorNode* node) {
  if (node->label() >= kVacant) garbage_bytes_ -= node->MemoryUsage(shape());
  bytes_ -= node->MemoryUsage(shape());
  VectorNode::Free(node);
}

// --- Work in slices. Each step returns its estimated nanoseconds. ---

bool VectorIndex::Maintain(Budget& budget) {
  if (restorer_ != nullptr || frozen_.use_count() > 1) return true;
  const auto is_done = [this] {
    return link_backlog() == 0 && removed_.empty() && larger_table_.empty();
  };
  for (bool has_time = true; has_time && !is_done();) {
    // A removal changes the graph, so it must wait for an insertion or a growth that is under way.
    // A full table grows in steps here, because an insertion would copy it at once.
    if (!removed_.empty() && !insertion_ && larger_table_.empty()) {
      has_time = budget.Spend(StepRemoval());
    } else if (graph_.size() >= std::max(graph_.table().capacity(), kTableEntriesPerStep)) {
      has_time = budget.Spend(StepGrowth());
    } else {
      has_time = budget.Spend(StepInsertion());
    }
  }
  return is_done();
}

int64_t VectorIndex::StepInsertion() {
  const size_t neighbours = shape().room(0);
  // Users often write similar vectors in a row. Linked in that order, such groups would get too few
  // links to each other, and walks would miss whole groups.
  if (!insertion_)
    insertion_.emplace(graph_, unlinked_[random_() % unlinked_.size()], ef_construction_);
  if (insertion_->Step()) return NanosOf(neighbours);
  // The insertion has found the nearest nodes. An equal vector would be among them.
  EraseUnlinked(insertion_->node());
  if (!ShareEqualNode(insertion_->node(), insertion_->nearest())) insertion_->Finish();
  insertion_.reset();
  ++graph_changes_;
  return NanosOf(neighbours * neighbours);
}

int64_t VectorIndex::StepGrowth() {
  larger_table_.reserve(2 * graph_.size());
  const auto part =
      absl::MakeSpan(graph_.table()).subspan(larger_table_.size(), kTableEntriesPerStep);
  larger_table_.insert(larger_table_.end(), part.begin(), part.end());
  if (larger_table_.size() == graph_.size()) graph_.set_table(std::exchange(larger_table_, {}));
  return kTableStepNanos;
}

int64_t VectorIndex::StepRemoval() {
  Free(graph_.Remove(removed_.back()->number));
  removed_.pop_back();
  ++graph_changes_;
  if (graph_.size() == 0) graph_.set_table({});
  const size_t neighbours = shape().room(0);
  return NanosOf(neighbours * neighbours);
}

bool VectorIndex::StepDissolution() {
  // `released_` has these nodes too, and frees them by their label.
  if (!removed_.empty()) {
    removed_.pop_back();
    return true;
  }
  if (released_.empty()) {
    released_.shrink_to_fit();
    return false;
  }
  VectorNode* const node = released_.back();
  // Only a node of the graph can be shared.
  if (const auto duplicate = FirstDuplicate(node); duplicate != duplicates_.end()) {
    ReplaceNodeOf(duplicate->second, node, NewUnlinked(duplicate->second, node->vector()));
    duplicates_.erase(duplicate);
    return true;
  }
  released_.pop_back();
  if (node->label() >= kVacant) {
    Free(node);
  } else {
    node->ClearLinks(shape());
    AddUnlinked(node);
  }
  return true;
}

bool VectorIndex::FreeInSlices(Budget& budget) {
  *frozen_ = nullptr;
  insertion_.reset();
  if (graph_.size() > 0) released_ = graph_.Release();
  do {
    // `released_` has these nodes too, so only their list shrinks here.
    if (!removed_.empty()) removed_.pop_back();
    if (!released_.empty()) {
      Free(released_.back());
      released_.pop_back();
    } else if (!unlinked_.empty()) {
      Free(unlinked_.back());
      unlinked_.pop_back();
    } else if (!duplicates_.empty()) {
      duplicates_.erase(duplicates_.begin());
    } else if (!pages_.empty()) {
      if (pages_.back() != nullptr) bytes_ -= RoundToSizeClass(sizeof(Page));
      pages_.pop_back();
    } else {
      return true;
    }
  } while (budget.Spend(kFreeVectorNanos));
  return false;
}

size_t VectorIndex::MemoryUsage() const {
  const size_t pointers = graph_.table().capacity() + larger_table_.capacity() + unlinked_.size() +
                          removed_.size() + pages_.capacity();
  return sizeof(*this) + bytes_ + pointers * sizeof(void*) +
         duplicates_.size() * sizeof(Duplicates::value_type);
}

void VectorIndex::CheckInvariants() const {
  graph_.CheckInvariants();
  size_t docs = 0;
  size_t vectors = 0;
  for (DocId doc = 0; doc < pages_.size() * kPageDocs; ++doc) {
    docs += NodesOf(doc).empty() ? 0 : 1;
    for (const VectorNode* node : NodesOf(doc)) {
      CHECK(node->label() == doc || duplicates_.contains({node, doc}));
      CHECK(IsUnlinked(node) || &graph_.at(node->number) == node);
      ++vectors;
    }
  }
  CHECK_EQ(docs, doc_count_);
  CHECK_EQ(vectors, vector_count());
}

}  // namespace slotmesh::node::search
