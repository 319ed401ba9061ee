#include "node/sketches/top_k.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "node/data/memory_mover.h"
#include "node/data/murmur_hash.h"
#include "node/sketches/packed.h"
#include "node/sketches/portable_math.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node {
namespace {

uint32_t TopKFingerprint(std::string_view item) {
  constexpr uint32_t kSeed = 1919;
  return MurmurHash32(item, kSeed);
}

uint32_t DecayingCountMax(double decay) {
  constexpr double kNegligible = 0x1p-44;
  if (decay == 1) return UINT32_MAX;
  return static_cast<uint32_t>(
      std::min<double>(PortableLog(kNegligible) / PortableLog(decay), UINT32_MAX));
}

}  // namespace

absl::StatusOr<std::unique_ptr<TopK>> TopK::Create(const TopKOptions& options, AdmitBytes admit) {
  if (options.k > kLeadersMax) return SketchLimitError(kLeadersMax, "top items");
  const uint64_t heap_bytes = options.k * (sizeof(TopKLeader) + sizeof(uint32_t));
  const auto admit_with_heap = [&](uint64_t bytes) { return admit(bytes + heap_bytes); };
  ASSIGN_OR_RETURN(Grid grid, Grid::Create(options.shape, admit_with_heap));
  auto top = std::make_unique<TopK>(std::move(grid), options.decay, 0);
  for (uint64_t i = 0; i < options.k; ++i) top->leaders_.Append({}, 0);
  return top;
}

TopK::TopK(Grid grid, double decay, uint32_t draws)
    : grid_(std::move(grid)),
      decay_(decay),
      decaying_count_max_(DecayingCountMax(decay)),
      draws_(draws) {}

// Returns a uniform number in [0, 1).
double TopK::Draw(uint32_t fingerprint) {
  const uint64_t draw = draws_++;
  return static_cast<double>(MurmurHash64A(PackedBytes(draw), fingerprint) >> 11) * 0x1p-53;
}

// Applies occurrences of another item to the bucket. Returns how many count for that item, which is
// 0 unless the bucket is now empty. One geometric draw skips all occurrences up to the next decay.
uint32_t TopK::Decay(Bucket& bucket, uint32_t fingerprint, uint32_t occurrences) {
  if (bucket.count > decaying_count_max_) return 0;
  for (; occurrences > 0; --occurrences) {
    const double chance = PortablePower(decay_, bucket.count);
    const double draw = Draw(fingerprint);
    if (draw >= chance * occurrences) return 0;  // This bound spares most calls the logarithms.
    if (draw >= chance) {
      const double skipped = PortableLog(1 - draw) / PortableLog(1 - chance);
      if (skipped >= occurrences) return 0;
      occurrences -= static_cast<uint32_t>(skipped);
    }
    if (--bucket.count == 0) break;
  }
  return occurrences;
}

bool TopK::Add(std::string_view item, uint32_t increment,
               absl::FunctionRef<void(std::string_view)> on_expelled) {
  const uint32_t fingerprint = TopKFingerprint(item);
  uint32_t count = 0;
  grid_.VisitCells(item, [&](Bucket& bucket) {
    uint32_t gained = increment;
    if (bucket.count > 0 && bucket.fingerprint != fingerprint) {
      gained = Decay(bucket, fingerprint, increment);
      if (gained == 0) return;
    }
    bucket = {fingerprint, SaturatedCount(bucket.count, gained)};
    count = std::max(count, bucket.count);
  });
  if (count < leaders_[0].count) return false;
  if (const std::optional<size_t> place = leaders_.Find(item, fingerprint)) {
    leaders_.SetCount(*place, count);
    return false;
  }
  const bool expels = !leaders_[0].vacant();
  if (expels) on_expelled(leaders_[0].name());
  leaders_.ReplaceLowest(item, fingerprint, count);
  return expels;
}

uint32_t TopK::Count(std::string_view item) const {
  const uint32_t fingerprint = TopKFingerprint(item);
  uint32_t count = 0;
  grid_.VisitCells(item, [&](Bucket bucket) {
    count = std::max(count, bucket.fingerprint == fingerprint ? bucket.count : 0);
  });
  return count > 0 && count < leaders_[0].count && leaders_.Find(item, fingerprint) ? 0 : count;
}

bool TopK::IsLeader(std::string_view item) const {
  return leaders_.Find(item, TopKFingerprint(item)).has_value();
}

bool TopK::Relocate(MemoryMover& mover, uint64_t* next) {
  if (*next == 0) grid_.Relocate(mover);
  return leaders_.Relocate(mover, next);
}

}  // namespace slotmesh::node
