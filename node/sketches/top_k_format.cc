#include "node/sketches/top_k_format.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include "node/records/record_loader.h"
#include "node/sketches/packed.h"
#include "node/sketches/top_k.h"

namespace slotmesh::node {
namespace {

struct StoredLeader {
  uint32_t fingerprint;
  uint32_t name_size;  // Unreliable, because Redis cuts a stored name at its first NUL.
  uint64_t pointer;    // An address in Redis's memory.
  uint32_t count;
  uint32_t padding;
};
static_assert(sizeof(StoredLeader) == 24);

constexpr std::string_view kVacantName("\0", 1);

void WriteHeapPlace(const TopK& top, size_t place, RecordWriter& out) {
  const LeaderHeap& heap = top.leaders();
  StoredLeader stored = {.fingerprint = heap.fingerprint(place), .count = heap[place].count};
  if (!heap[place].vacant()) stored.name_size = static_cast<uint32_t>(heap[place].name().size());
  if (place == 0) {
    out.BeginBytes(heap.size() * sizeof(stored));
    stored.padding = top.draws();
  }
  out.ContinueBytes(PackedBytes(stored));
}

bool WriteTopKRecord(const Object& sketch, uint64_t index, RecordWriter& out) {
  const auto& top = static_cast<const TopK&>(sketch);
  const size_t k = top.leaders().size();
  if (index > 2 * k) return false;
  if (index == 0) {
    out.Unsigned(k);
    out.Unsigned(top.grid().shape().width);
    out.Unsigned(top.grid().shape().depth);
    out.Double(top.decay());
    out.FinalString(top.grid().block().view());
  } else if (index <= k) {
    WriteHeapPlace(top, index - 1, out);
  } else {
    const TopKLeader& leader = top.leaders()[index - 1 - k];
    out.FinalString(leader.vacant() ? kVacantName : leader.block.view());
  }
  return true;
}

class TopKLoader : public RecordLoader {
 public:
  TopKLoader() {
    Expect({&k_, &shape_.width, &shape_.depth, &decay_, &buckets_, &heap_}, &TopKLoader::OnHeap);
  }

 private:
  bool OnHeap() {
    if (k_ == 0 || k_ > TopK::kLeadersMax || heap_.size() != k_ * sizeof(StoredLeader))
      return false;
    if (!TopK::IsValidDecay(decay_) || !TopK::Grid::Fits(shape_, buckets_)) return false;
    top_ = std::make_unique<TopK>(TopK::Grid(shape_, std::move(buckets_)), decay_,
                                  heap_.As<StoredLeader>().front().padding);
    return Continue();
  }
  bool OnName() {
    if (!name_.view().ends_with('\0')) return false;
    const StoredLeader& stored = heap_.As<StoredLeader>()[top_->leaders().size()];
    // The empty item has the name of a vacant place, but another fingerprint.
    const bool vacant = name_.view() == kVacantName && stored.fingerprint == 0 && stored.count == 0;
    top_->leaders().Append({vacant ? Block() : std::move(name_), stored.count}, stored.fingerprint);
    return Continue();
  }
  bool Continue() {
    if (top_->leaders().size() == k_) return Finish(std::move(top_));
    return Expect({&name_}, &TopKLoader::OnName);
  }

  uint64_t k_ = 0;
  GridShape shape_;
  double decay_ = 0;
  Block buckets_, heap_, name_;
  std::unique_ptr<TopK> top_;
};

}  // namespace

RecordFormat TopKFormat() {
  return {"TopK-TYPE", 0, WriteTopKRecord, RecordLoader::New<TopKLoader>};
}

}  // namespace slotmesh::node
