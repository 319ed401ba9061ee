#include "node/sketches/valkey_bloom_format.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include "node/records/record_loader.h"
#include "node/sketches/packed.h"

namespace slotmesh::node {
namespace {

struct [[gnu::packed]] ValkeyDumpHeader {
  static constexpr uint8_t kVersion = 1;

  uint8_t version;
  uint32_t expansion;
  double error;
  double tightening;
  uint8_t random_seed;
  uint64_t layers;
};

// Returns null for invalid numbers.
std::unique_ptr<BloomFilter> ValkeyBloomWithoutLayers(uint64_t layers,
                                                      const BloomScaling& scaling) {
  if (layers == 0 || scaling.expansion > BloomFilter::kExpansionMax) return nullptr;
  if (!IsProperFraction(scaling.error) || !IsProperFraction(scaling.tightening)) return nullptr;
  return std::make_unique<BloomFilter>(SketchKind::kValkeyBloom, scaling);
}

bool WriteValkeyBloomRecord(const Object& sketch, uint64_t index, RecordWriter& out) {
  const auto& filter = static_cast<const BloomFilter&>(sketch);
  const size_t layers = filter.layers().size();
  if (index == layers) return false;
  if (index == 0) {
    out.Unsigned(layers);
    out.Unsigned(filter.scaling().expansion);
    out.Double(filter.scaling().error);
    out.Double(filter.scaling().tightening);
    out.Unsigned(1);  // The seed is random.
  }
  const BloomLayer& layer = filter.layers()[index];
  out.Unsigned(layer.info.capacity);
  if (index + 1 == layers) out.Unsigned(layer.info.items);
  out.FinalString(layer.block.view());
  return true;
}

class ValkeyBloomLoader : public RecordLoader {
 public:
  ValkeyBloomLoader() {
    Expect({&layers_, &scaling_.expansion, &scaling_.error, &scaling_.tightening, &random_seed_},
           &ValkeyBloomLoader::OnHeader);
  }

 private:
  bool OnHeader() {
    filter_ = ValkeyBloomWithoutLayers(layers_, scaling_);
    return filter_ != nullptr && Continue();
  }
  bool OnFullLayer() {
    return filter_->AdoptValkeyLayer(capacity_, capacity_, std::move(bitmap_)) && Continue();
  }
  bool OnLastLayer() {
    return filter_->AdoptValkeyLayer(capacity_, items_, std::move(bitmap_)) &&
           Finish(std::move(filter_));
  }
  bool Continue() {
    if (filter_->layers().size() + 1 < layers_)
      return Expect({&capacity_, &bitmap_}, &ValkeyBloomLoader::OnFullLayer);
    return Expect({&capacity_, &items_, &bitmap_}, &ValkeyBloomLoader::OnLastLayer);
  }

  uint64_t layers_ = 0, random_seed_ = 0, capacity_ = 0, items_ = 0;
  BloomScaling scaling_;
  Block bitmap_;
  std::unique_ptr<BloomFilter> filter_;
};

bool TakeDumpedLayer(std::string_view* dump, BloomFilter& filter) {
  uint64_t size = 0;
  if (!TakePacked(dump, &size) || size > dump->size()) return false;
  Block bitmap;
  bitmap.Resize(size);
  dump->remove_prefix(dump->copy(bitmap.data(), size));
  uint64_t items = 0;
  uint64_t capacity = 0;
  return TakePacked(dump, &items) && TakePacked(dump, &capacity) &&
         filter.AdoptValkeyLayer(capacity, items, std::move(bitmap));
}

}  // namespace

RecordFormat ValkeyBloomFormat() {
  return {"bloomfltr", 1, WriteValkeyBloomRecord, RecordLoader::New<ValkeyBloomLoader>};
}

std::unique_ptr<BloomFilter> BloomFromValkeyDump(std::string_view dump) {
  ValkeyDumpHeader header;
  if (!TakePacked(&dump, &header) || header.version != ValkeyDumpHeader::kVersion) return nullptr;
  std::unique_ptr<BloomFilter> filter =
      ValkeyBloomWithoutLayers(header.layers, {header.expansion, header.error, header.tightening});
  if (filter == nullptr) return nullptr;
  while (filter->layers().size() < header.layers) {
    if (!TakeDumpedLayer(&dump, *filter)) return nullptr;
  }
  return dump.empty() ? std::move(filter) : nullptr;
}

}  // namespace slotmesh::node
