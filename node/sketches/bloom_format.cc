#include "node/sketches/bloom_format.h"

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

// The bits of a stored filter's options.
constexpr uint32_t kUnroundedSizes = 1;
constexpr uint32_t kWideHashes = 4;
constexpr uint32_t kNonScaling = 8;

struct [[gnu::packed]] BloomChunkHeader {
  uint64_t items;
  uint32_t layers;
  uint32_t options;
  uint32_t expansion;
};

struct [[gnu::packed]] BloomChunkLayer {
  uint64_t bytes;
  uint64_t bits;
  uint64_t items;
  double error;
  double bits_per_item;
  uint32_t hashes;
  uint64_t capacity;
  uint8_t exponent;
};

uint32_t StoredOptions(const BloomFilter& filter) {
  return kUnroundedSizes | kWideHashes | (filter.scales() ? 0 : kNonScaling);
}

// Redis stores its default for a non-scaling filter, and never uses it.
uint32_t StoredExpansion(const BloomFilter& filter) {
  return filter.scales() ? static_cast<uint32_t>(filter.scaling().expansion) : 2;
}

// Returns null for invalid numbers.
std::unique_ptr<BloomFilter> BloomWithoutLayers(uint64_t layers, uint64_t options,
                                                uint64_t expansion) {
  if ((options & ~uint64_t{kUnroundedSizes | kNonScaling}) != kWideHashes) return nullptr;
  if (layers == 0 || expansion > BloomFilter::kExpansionMax) return nullptr;
  if ((options & kNonScaling) != 0) expansion = 0;
  return std::make_unique<BloomFilter>(SketchKind::kBloom, BloomScaling{.expansion = expansion});
}

// A layer whose bit count is a power of two may also state the exponent.
bool ExponentFits(uint64_t exponent, uint64_t bits) {
  return exponent == 0 || (exponent < 64 && bits == uint64_t{1} << exponent);
}

bool WriteBloomRecord(const Object& sketch, uint64_t index, RecordWriter& out) {
  const auto& filter = static_cast<const BloomFilter&>(sketch);
  if (index / 2 == filter.layers().size()) return false;
  if (index == 0) {
    out.Unsigned(filter.Items());
    out.Unsigned(filter.layers().size());
    out.Unsigned(StoredOptions(filter));
    out.Unsigned(StoredExpansion(filter));
  }
  const BloomLayer& layer = filter.layers()[index / 2];
  if (index % 2 == 0) {
    out.Unsigned(layer.info.capacity);
    out.Double(layer.info.error);
    out.Unsigned(layer.info.hashes);
    out.Double(layer.info.bits_per_item);
    out.Unsigned(layer.bits.divisor());
    out.Unsigned(0);  // The exponent.
    out.FinalString(layer.block.view());
  } else {
    out.Unsigned(layer.info.items);
  }
  return true;
}

class BloomLoader : public RecordLoader {
 public:
  BloomLoader() { Expect({&items_, &layers_, &options_, &expansion_}, &BloomLoader::OnHeader); }

 private:
  bool OnHeader() {
    filter_ = BloomWithoutLayers(layers_, options_, expansion_);
    return filter_ != nullptr && Continue();
  }
  bool OnLayer() {
    return ExponentFits(exponent_, bits_) &&
           filter_->AdoptLayer(info_, bits_, std::move(bitmap_)) && Continue();
  }
  bool Continue() {
    if (filter_->layers().size() == layers_)
      return filter_->Items() == items_ && Finish(std::move(filter_));
    return Expect({&info_.capacity, &info_.error, &info_.hashes, &info_.bits_per_item, &bits_,
                   &exponent_, &bitmap_, &info_.items},
                  &BloomLoader::OnLayer);
  }

  uint64_t items_ = 0, layers_ = 0, options_ = 0, expansion_ = 0, bits_ = 0, exponent_ = 0;
  BloomLayerInfo info_;
  Block bitmap_;
  std::unique_ptr<BloomFilter> filter_;
};

absl::Status MalformedBloomHeader() { return absl::InvalidArgumentError("malformed header"); }

}  // namespace

RecordFormat RedisBloomFormat() {
  return {"MBbloom--", 4, WriteBloomRecord, RecordLoader::New<BloomLoader>};
}

std::string ChunkHeaderOf(const BloomFilter& filter) {
  std::string header(
      PackedBytes(BloomChunkHeader{filter.Items(), static_cast<uint32_t>(filter.layers().size()),
                                   StoredOptions(filter), StoredExpansion(filter)}));
  for (const auto& [block, bits, info] : filter.layers()) {
    header += PackedBytes(BloomChunkLayer{block.size(), bits.divisor(), info.items, info.error,
                                          info.bits_per_item, static_cast<uint32_t>(info.hashes),
                                          info.capacity});
  }
  return header;
}

absl::StatusOr<std::unique_ptr<BloomFilter>> BloomFromChunkHeader(std::string_view header,
                                                                  AdmitBytes admit) {
  BloomChunkHeader head;
  BloomChunkLayer layer;
  if (!TakePacked(&header, &head) || header.size() != head.layers * sizeof(layer))
    return MalformedBloomHeader();
  std::unique_ptr<BloomFilter> filter =
      BloomWithoutLayers(head.layers, head.options, head.expansion);
  if (filter == nullptr) return MalformedBloomHeader();
  double bytes = 0;
  for (std::string_view rest = header; TakePacked(&rest, &layer);) {
    if (layer.bytes > layer.bits / 8 + 8 || !ExponentFits(layer.exponent, layer.bits))
      return MalformedBloomHeader();
    bytes += static_cast<double>(layer.bytes);
  }
  RETURN_IF_ERROR(CheckSketchGrowth(0, bytes, admit));
  while (TakePacked(&header, &layer)) {
    ASSIGN_OR_RETURN(Block bitmap, Block::Zeroed(layer.bytes));
    const BloomLayerInfo info = {layer.hashes, layer.items, layer.capacity, layer.error,
                                 layer.bits_per_item};
    if (!filter->AdoptLayer(info, layer.bits, std::move(bitmap))) return MalformedBloomHeader();
  }
  if (filter->Items() != head.items) return MalformedBloomHeader();
  return filter;
}

}  // namespace slotmesh::node
