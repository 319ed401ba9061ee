// The kinds of data loss that an operator can accept with --accept-data-loss. Plain values.
#ifndef SLOTMESH_ADMIN_VIEW_LOSS_H_
#define SLOTMESH_ADMIN_VIEW_LOSS_H_

#include <array>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

namespace slotmesh::admin {

enum class Loss : uint8_t {
  kEvictions,
  kStrandedKeys,     // A primary deletes keys of slots that other shards own.
  kLastCopy,         // A replica discards a copy although no other member has one as good.
  kDeadShard,        // The slots of a dead primary are served empty.
  kRecentWrites,     // A replica takes over although it may lack acknowledged writes.
  kBackupGap,        // The continuous backup lacks a node's last writes.
  kNodeKeys,         // A node discards its own keys in order to join, or to become a replica.
  kUnsavedKeys,      // A primary without a replica and without files restarts.
  kDestinationKeys,  // A mirror deletes what its source lacks.
};

// In the order of Loss. Scripts and requests use these names, so a released one never changes.
inline constexpr std::array<std::string_view, 9> kLossNames = {
    "evictions",  "stranded-keys", "last-copy",    "dead-shard",      "recent-writes",
    "backup-gap", "node-keys",     "unsaved-keys", "destination-keys"};

constexpr std::string_view NameOf(Loss loss) { return kLossNames[static_cast<size_t>(loss)]; }

// The option that accepts only this loss, as a refusal advises it.
inline std::string ConsentTo(Loss loss) {
  return std::string("--accept-data-loss=").append(NameOf(loss));
}

class Losses {
 public:
  constexpr Losses() = default;
  constexpr Losses(std::initializer_list<Loss> losses) {
    for (const Loss loss : losses) bits_ |= BitOf(loss);
  }
  static constexpr Losses All() { return Losses((1U << kLossNames.size()) - 1); }
  // Ignores a name that only a later release knows.
  template <typename Names>
  static Losses Named(const Names& names) {
    Losses losses;
    for (const std::string_view name : names) {
      for (size_t i = 0; i < kLossNames.size(); ++i)
        losses.bits_ |= name == kLossNames[i] ? 1U << i : 0;
    }
    return losses;
  }

  constexpr bool Has(Loss loss) const { return (bits_ & BitOf(loss)) != 0; }
  constexpr bool HasAll(Losses others) const { return (bits_ & others.bits_) == others.bits_; }
  constexpr Losses With(Losses others) const { return Losses(bits_ | others.bits_); }
  constexpr Losses Without(Losses others) const { return Losses(bits_ & ~others.bits_); }
  std::vector<std::string> Names() const {
    std::vector<std::string> names;
    for (size_t i = 0; i < kLossNames.size(); ++i) {
      if (Has(static_cast<Loss>(i))) names.emplace_back(kLossNames[i]);
    }
    return names;
  }

  friend constexpr bool operator==(Losses, Losses) = default;

 private:
  explicit constexpr Losses(uint32_t bits) : bits_(bits) {}
  static constexpr uint32_t BitOf(Loss loss) { return 1U << static_cast<int>(loss); }

  uint32_t bits_ = 0;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_LOSS_H_
