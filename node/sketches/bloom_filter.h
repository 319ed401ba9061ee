// A scalable Bloom filter (Almeida et al., "Scalable Bloom Filters", 2007).
//
// Items enter the newest layer. Each layer has a lower error rate than the one before, which bounds
// their sum. RedisBloom and valkey-bloom hash items and size layers differently, so a filter keeps
// its kind for life. Thread-compatible.
#ifndef SLOTMESH_NODE_SKETCHES_BLOOM_FILTER_H_
#define SLOTMESH_NODE_SKETCHES_BLOOM_FILTER_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/sketches/layered_filter.h"
#include "node/sketches/modulus.h"
#include "node/sketches/sip_hash.h"

namespace slotmesh::node {

using BloomSeed = std::array<char, 2 * kSipKeyBytes>;

// The start of each layer's block in a filter of Valkey's kind.
struct [[gnu::packed]] ValkeyBitmapHeader {
  static constexpr uint8_t kVersion = 1;

  uint8_t version;
  uint64_t bytes;  // Without this header.
  uint32_t hashes;
  BloomSeed seed;
};

struct BloomScaling {
  uint64_t expansion = 0;   // The ratio of two layers' capacities, or 0 if the filter never grows.
  double error = 0;         // Redis's kind uses this rate only to size its first layer.
  double tightening = 0.5;  // The ratio of two layers' error rates.
};

struct BloomOptions {
  uint64_t capacity = 0;
  BloomScaling scaling;
  std::optional<BloomSeed> seed;  // A seed selects Valkey's kind.
};

struct BloomLayerInfo {
  uint64_t hashes = 0;
  uint64_t items = 0;
  uint64_t capacity = 0;
  double error = 0;
  double bits_per_item = 0;  // Only Redis's format needs it.
};

struct BloomLayer {
  Block block;
  Modulus bits;
  BloomLayerInfo info;
};

class BloomFilter : public LayeredFilter<BloomLayer, SketchKind::kBloom, SketchKind::kValkeyBloom> {
 public:
  struct Hash {
    uint64_t start;
    uint64_t step;
  };

  static constexpr uint64_t kExpansionMax = UINT32_MAX;
  // The sum of all layers' capacities fits into an int64.
  static constexpr uint64_t kLayerCapacityMax = uint64_t{1} << 48;
  // The smallest double as an error rate needs about half of these.
  static constexpr uint64_t kHashesMax = 2048;

  // REQUIRES: a positive capacity, proper fractions, and at most kExpansionMax.
  static absl::StatusOr<std::unique_ptr<BloomFilter>> Create(const BloomOptions& options,
                                                             AdmitBytes admit);

  // A filter without layers, for loaders.
  BloomFilter(SketchKind kind, const BloomScaling& scaling)
      : LayeredFilter(kind), of_valkey_(kind == SketchKind::kValkeyBloom), scaling_(scaling) {}
  // Each appends a stored layer, or returns false if it is invalid. REQUIRES: the matching kind.
  bool AdoptLayer(const BloomLayerInfo& info, uint64_t bits, Block block);
  bool AdoptValkeyLayer(uint64_t capacity, uint64_t items, Block block);

  Hash HashOf(std::string_view item) const;
  void PrefetchFor(Hash hash) const;
  bool Contains(Hash hash) const;
  // Changes nothing unless it returns kAdded.
  FilterAdd AddIfAbsent(Hash hash);
  // Adds a layer, or changes nothing. REQUIRES: scales().
  absl::Status Grow(AdmitBytes admit);

  bool of_valkey() const { return of_valkey_; }
  bool scales() const { return scaling_.expansion > 0; }
  const BloomScaling& scaling() const { return scaling_; }
  uint64_t Capacity() const;
  uint64_t Items() const;

 private:
  absl::Status AddLayer(double capacity, std::string_view seed, AdmitBytes admit);
  double NextError() const;
  size_t header_bytes() const { return of_valkey_ ? sizeof(ValkeyBitmapHeader) : 0; }
  std::string_view seed() const;
  uint64_t BitOfProbe(const BloomLayer& layer, Hash hash, uint64_t probe) const;
  bool LayerContains(const BloomLayer& layer, Hash hash) const;

  bool of_valkey_;
  BloomScaling scaling_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_SKETCHES_BLOOM_FILTER_H_
