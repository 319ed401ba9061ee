#include "node/sketches/bloom_filter.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <numbers>
#include <span>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/data/murmur_hash.h"
#include "node/data/prefetch.h"
#include "node/sketches/packed.h"
#include "node/sketches/portable_math.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node {
namespace {

using std::numbers::ln2;

struct BloomSize {
  double bytes;
  double hashes;
  double bits_per_item = 0;
};

BloomSize RedisLayerSize(double capacity, double error) {
  // Redis's stored values show this precision. It decides the hash count at powers of two.
  constexpr double kLn2Squared = 0.480453013918201;
  const double bits_per_item = -PortableLog(error) / kLn2Squared;
  const double bits = std::max(1.0, std::floor(capacity * bits_per_item));
  return {std::ceil(bits / 64) * 8, std::ceil(bits_per_item * ln2), bits_per_item};
}

BloomSize ValkeyLayerSize(double capacity, double error) {
  const double bytes = std::ceil(capacity * PortableLog(error) / (-8 * ln2 * ln2));
  return {bytes, std::max(1.0, std::round(bytes * 8 / capacity * ln2))};
}

}  // namespace

absl::StatusOr<std::unique_ptr<BloomFilter>> BloomFilter::Create(const BloomOptions& options,
                                                                 AdmitBytes admit) {
  auto filter = std::make_unique<BloomFilter>(
      options.seed ? SketchKind::kValkeyBloom : SketchKind::kBloom, options.scaling);
  const std::string_view seed = options.seed ? PackedBytes(*options.seed) : "";
  RETURN_IF_ERROR(filter->AddLayer(static_cast<double>(options.capacity), seed, admit));
  return filter;
}

absl::Status BloomFilter::Grow(AdmitBytes admit) {
  const auto capacity = static_cast<double>(layers_.back().info.capacity);
  return AddLayer(capacity * static_cast<double>(scaling_.expansion), seed(), admit);
}

double BloomFilter::NextError() const {
  constexpr double kRedisErrorMax = 0.25;
  if (of_valkey_) return scaling_.error * PortablePower(scaling_.tightening, layers_.size());
  if (layers_.size() > 0) return layers_.back().info.error * scaling_.tightening;
  return std::min(scaling_.error, kRedisErrorMax) * (scales() ? scaling_.tightening : 1);
}

absl::Status BloomFilter::AddLayer(double capacity, std::string_view seed, AdmitBytes admit) {
  if (capacity > kLayerCapacityMax) return SketchLimitError(kLayerCapacityMax, "items in a layer");
  const double error = NextError();
  if (error == 0) return absl::OutOfRangeError("the error rate of the next layer would be 0");
  const BloomSize size =
      of_valkey_ ? ValkeyLayerSize(capacity, error) : RedisLayerSize(capacity, error);
  ASSIGN_OR_RETURN(Block block,
                   AllocateLayer(size.bytes + static_cast<double>(header_bytes()), admit));
  const auto bytes = static_cast<uint64_t>(size.bytes);
  const auto hashes = static_cast<uint32_t>(size.hashes);
  if (of_valkey_) {
    ValkeyBitmapHeader header = {ValkeyBitmapHeader::kVersion, bytes, hashes};
    seed.copy(header.seed.data(), header.seed.size());
    block.As<ValkeyBitmapHeader>().front() = header;
  }
  const BloomLayerInfo info = {.hashes = hashes,
                               .capacity = static_cast<uint64_t>(capacity),
                               .error = error,
                               .bits_per_item = size.bits_per_item};
  layers_.Append({std::move(block), Modulus(bytes * 8), info});
  return absl::OkStatus();
}

bool BloomFilter::AdoptLayer(const BloomLayerInfo& info, uint64_t bits, Block block) {
  if (layers_.size() == kFilterLayersMax || !IsProperFraction(info.error)) return false;
  if (info.capacity == 0 || info.capacity > kLayerCapacityMax || info.items > info.capacity)
    return false;
  if (info.hashes == 0 || info.hashes > kHashesMax) return false;
  if (bits == 0 || bits > (block.size() - header_bytes()) * 8) return false;
  layers_.Append({std::move(block), Modulus(bits), info});
  return true;
}

bool BloomFilter::AdoptValkeyLayer(uint64_t capacity, uint64_t items, Block block) {
  std::string_view bitmap = block.view();
  ValkeyBitmapHeader header;
  if (!TakePacked(&bitmap, &header) || header.version != ValkeyBitmapHeader::kVersion) return false;
  if (header.bytes != bitmap.size()) return false;
  if (layers_.size() > 0) {
    const BloomLayerInfo& previous = layers_.back().info;
    if (PackedBytes(header.seed) != seed() || previous.items != previous.capacity) return false;
  }
  return AdoptLayer({header.hashes, items, capacity, NextError()}, bitmap.size() * 8,
                    std::move(block));
}

std::string_view BloomFilter::seed() const {
  return of_valkey_ ? PackedBytes(layers_.back().block.As<ValkeyBitmapHeader>().front().seed) : "";
}

BloomFilter::Hash BloomFilter::HashOf(std::string_view item) const {
  if (of_valkey_) {
    return {SipHashOfSlice(seed().substr(0, kSipKeyBytes), item),
            SipHashOfSlice(seed().substr(kSipKeyBytes), item)};
  }
  const uint64_t start = MurmurHash64A(item, kMurmurMultiplier64);
  return {start, MurmurHash64A(item, start)};
}

// The result counts from the start of the layer's block.
inline uint64_t BloomFilter::BitOfProbe(const BloomLayer& layer, Hash hash, uint64_t probe) const {
  constexpr uint64_t kLargestPrime = UINT64_MAX - 58;
  uint64_t position = hash.start + probe * hash.step;
  if (!of_valkey_) return layer.bits.Reduce(position);
  if (probe == 1) position = hash.step;
  if (probe > 1) position %= kLargestPrime;
  return header_bytes() * 8 + layer.bits.Reduce(position);
}

void BloomFilter::PrefetchFor(Hash hash) const {
  constexpr size_t kCachedBytes = 512 << 10;
  const BloomLayer& layer = layers_.back();
  if (layer.block.size() <= kCachedBytes) return;
  for (uint64_t probe = 0; probe < layer.info.hashes; ++probe) {
    Prefetch(layer.block.data() + BitOfProbe(layer, hash, probe) / 8);
  }
}

// Half of a full layer's bits are set, so a branch after each probe would be unpredictable.
bool BloomFilter::LayerContains(const BloomLayer& layer, Hash hash) const {
  constexpr uint64_t kProbesPerBranch = 4;
  const std::span bytes = layer.block.As<uint8_t>();
  unsigned all_set = 1;
  for (uint64_t probe = 0; probe < layer.info.hashes && all_set != 0;) {
    for (const uint64_t end = std::min(probe + kProbesPerBranch, layer.info.hashes); probe < end;
         ++probe) {
      const uint64_t bit = BitOfProbe(layer, hash, probe);
      all_set &= bytes[bit / 8] >> bit % 8;
    }
  }
  return all_set != 0;
}

bool BloomFilter::Contains(Hash hash) const {
  for (size_t i = layers_.size(); i-- > 0;) {
    if (LayerContains(layers_[i], hash)) return true;
  }
  return false;
}

FilterAdd BloomFilter::AddIfAbsent(Hash hash) {
  if (Contains(hash)) return FilterAdd::kPresent;
  BloomLayer& layer = layers_.back();
  if (layer.info.items == layer.info.capacity) return FilterAdd::kFull;
  const std::span bytes = layer.block.As<uint8_t>();
  for (uint64_t probe = 0; probe < layer.info.hashes; ++probe) {
    const uint64_t bit = BitOfProbe(layer, hash, probe);
    bytes[bit / 8] |= 1 << bit % 8;
  }
  ++layer.info.items;
  return FilterAdd::kAdded;
}

uint64_t BloomFilter::Capacity() const {
  uint64_t capacity = 0;
  for (const BloomLayer& layer : layers_) capacity += layer.info.capacity;
  return capacity;
}

uint64_t BloomFilter::Items() const {
  uint64_t items = 0;
  for (const BloomLayer& layer : layers_) items += layer.info.items;
  return items;
}

}  // namespace slotmesh::node
