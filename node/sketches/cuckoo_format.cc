#include "node/sketches/cuckoo_format.h"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/records/record_loader.h"
#include "node/sketches/packed.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node {
namespace {

struct [[gnu::packed]] CuckooChunkHeader {
  uint64_t items;
  uint64_t buckets;
  uint64_t deletions;
  uint64_t layers;
  uint16_t bucket_size;
  uint16_t evictions;
  uint16_t expansion;
};

// Returns null for invalid numbers.
std::unique_ptr<CuckooFilter> CuckooWithoutLayers(uint64_t layers, const CuckooShape& shape,
                                                  const CuckooCounts& counts) {
  const uint64_t layers_max = shape.expansion == 0 ? 1 : kFilterLayersMax;
  if (!shape.IsValid() || layers == 0 || layers > layers_max) return nullptr;
  return std::make_unique<CuckooFilter>(shape, counts);
}

bool WriteCuckooRecord(const Object& sketch, uint64_t index, RecordWriter& out) {
  const auto& filter = static_cast<const CuckooFilter&>(sketch);
  if (index == filter.layers().size()) return false;
  if (index == 0) {
    out.Unsigned(filter.layers().size());
    out.Unsigned(filter.shape().buckets);
    out.Unsigned(filter.counts().items);
    out.Unsigned(filter.counts().deletions);
    out.Unsigned(filter.shape().bucket_size);
    out.Unsigned(filter.shape().evictions);
    out.Unsigned(filter.shape().expansion);
  }
  out.Unsigned(filter.layers()[index].buckets);
  out.FinalString(filter.layers()[index].block.view());
  return true;
}

class CuckooLoader : public RecordLoader {
 public:
  CuckooLoader() {
    Expect({&layers_, &shape_.buckets, &counts_.items, &counts_.deletions, &shape_.bucket_size,
            &shape_.evictions, &shape_.expansion},
           &CuckooLoader::OnHeader);
  }

 private:
  bool OnHeader() {
    filter_ = CuckooWithoutLayers(layers_, shape_, counts_);
    return filter_ != nullptr && Continue();
  }
  bool OnLayer() { return filter_->AdoptLayer(std::move(layer_)) && Continue(); }
  bool Continue() {
    if (filter_->layers().size() == layers_) return Finish(std::move(filter_));
    return Expect({&layer_.buckets, &layer_.block}, &CuckooLoader::OnLayer);
  }

  uint64_t layers_ = 0;
  CuckooShape shape_;
  CuckooCounts counts_;
  CuckooLayer layer_ = {};
  std::unique_ptr<CuckooFilter> filter_;
};

}  // namespace

RecordFormat CuckooFormat() {
  return {"MBbloomCF", 4, WriteCuckooRecord, RecordLoader::New<CuckooLoader>};
}

std::string ChunkHeaderOf(const CuckooFilter& filter) {
  const CuckooShape& shape = filter.shape();
  return std::string(PackedBytes(CuckooChunkHeader{
      filter.counts().items, shape.buckets, filter.counts().deletions, filter.layers().size(),
      static_cast<uint16_t>(shape.bucket_size), static_cast<uint16_t>(shape.evictions),
      static_cast<uint16_t>(shape.expansion)}));
}

absl::StatusOr<std::unique_ptr<CuckooFilter>> CuckooFromChunkHeader(std::string_view header,
                                                                    AdmitBytes admit) {
  CuckooChunkHeader head;
  if (!TakePacked(&header, &head) || !header.empty())
    return absl::InvalidArgumentError("wrong size");
  const CuckooShape shape = {head.buckets, head.bucket_size, head.evictions, head.expansion};
  std::unique_ptr<CuckooFilter> filter =
      CuckooWithoutLayers(head.layers, shape, {head.items, head.deletions});
  if (filter == nullptr) return absl::InvalidArgumentError("invalid shape");
  double bytes = 0;
  for (uint64_t i = 0; i < head.layers; ++i) bytes += shape.BytesOfLayer(i);
  RETURN_IF_ERROR(CheckSketchGrowth(0, bytes, admit));
  while (filter->layers().size() < head.layers) RETURN_IF_ERROR(filter->Grow(admit));
  return filter;
}

}  // namespace slotmesh::node
