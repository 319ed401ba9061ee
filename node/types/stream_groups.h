// Consumer groups of a stream: how far each has read, and which entries are delivered but not yet
// acknowledged (pending), by whom.
//
// A group's pending entries stand in one map by id, with what is known of each; each consumer has
// the set of ids that are its own. An entry that a consumer gave back stays pending and is nobody's
// until somebody claims it. Names are bytes; groups and consumers are in the order of their names.
//
// Thread-compatible. A group owns its consumers, which only Relocate() moves.
// Invariants: each pending entry either belongs to one consumer of the group and stands in that
// consumer's set, or was given back; nothing else stands in either place. Cost: O(log n) per entry.
#ifndef SLOTMESH_NODE_TYPES_STREAM_GROUPS_H_
#define SLOTMESH_NODE_TYPES_STREAM_GROUPS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/container/btree_map.h"
#include "absl/container/btree_set.h"
#include "node/data/memory_mover.h"
#include "node/types/stream_id.h"

namespace slotmesh::node {

struct StreamConsumer {
  static constexpr int64_t kNever = -1;

  std::string name;
  int64_t seen_ms = 0;         // When it last asked for anything (Unix time).
  int64_t active_ms = kNever;  // When it last got an entry.
  absl::btree_set<StreamId> pending;
};

// An entry that was delivered and is not acknowledged.
struct StreamPending {
  static constexpr uint64_t kDeliveriesMax = INT64_MAX;

  StreamConsumer* consumer = nullptr;  // Null: it was given back.
  int64_t delivered_ms = 0;            // If so, its place among those instead, which is below 0.
  uint64_t deliveries = 0;

  bool given_back() const { return consumer == nullptr; }
  // Empty if it was given back.
  std::string_view owner() const {
    return given_back() ? std::string_view() : std::string_view(consumer->name);
  }
  // The time since its delivery is at least that; one that was given back has waited long enough.
  bool IsIdleFor(int64_t idle_ms, int64_t now_ms) const {
    return idle_ms <= 0 || given_back() || now_ms - delivered_ms >= idle_ms;
  }
  uint64_t OneMoreDelivery() const { return std::min(deliveries, kDeliveriesMax - 1) + 1; }
};

class StreamGroup {
 public:
  static constexpr int64_t kReadUnknown = -1;
  using Pending = absl::btree_map<StreamId, StreamPending>;
  using Consumers = absl::btree_map<std::string, std::unique_ptr<StreamConsumer>, std::less<>>;
  using ByTime = absl::btree_set<std::pair<int64_t, StreamId>>;

  StreamGroup(StreamId last, int64_t read) : last_id(last), entries_read(read) {}
  StreamGroup(const StreamGroup&) = delete;
  StreamGroup& operator=(const StreamGroup&) = delete;

  StreamId last_id;  // The last that was delivered.
  // How many entries of all that were ever added it has been past, or kReadUnknown.
  int64_t entries_read = kReadUnknown;
  // When those who wait for entries to claim look again (Unix time); no part of the value.
  int64_t next_look_ms = 0;

  const Pending& pending() const { return pending_; }
  const Consumers& consumers() const { return consumers_; }

  // Null if there is none.
  StreamConsumer* FindConsumer(std::string_view name) const;
  // REQUIRES: there is none of this name.
  StreamConsumer* AddConsumer(std::string_view name, int64_t now_ms);
  // Forgets the consumer and what is pending for it; says how much that was.
  size_t RemoveConsumer(StreamConsumer* consumer);

  // Null if it is not pending.
  const StreamPending* FindPending(StreamId id) const;
  // The entry is the consumer's, whosever it was. REQUIRES: delivered_ms is not below 0.
  void Assign(StreamId id, StreamConsumer* consumer, int64_t delivered_ms, uint64_t deliveries);
  // The entry is pending and nobody's, as the last of those.
  void GiveBack(StreamId id, uint64_t deliveries);
  // What was given back, with the places in which it was.
  const ByTime& given_back() const { return given_back_; }
  // What consumers have, with the times of its delivery. The first call costs O(n log n), and from
  // then on each change of a pending entry a little more.
  const ByTime& ByDelivery();
  // False if it was not pending.
  bool RemovePending(StreamId id);

  std::unique_ptr<StreamGroup> Copy() const;
  // Defragmentation of the group and its consumers. Returns where the group is now. O(n log n).
  StreamGroup* Relocate(MemoryMover& mover);
  // Bytes allocated. Looks at `samples` consumers (0: all).
  size_t MemoryUsage(size_t samples) const;
  void CheckInvariants() const;

 private:
  void Put(StreamId id, const StreamPending& pending);
  // Where such an entry stands by its time; null: nowhere.
  ByTime* TimesWith(const StreamPending& pending);

  Pending pending_;
  Consumers consumers_;
  ByTime given_back_;
  std::optional<ByTime> by_delivery_;  // Once somebody has asked.
};

using StreamGroups = absl::btree_map<std::string, std::unique_ptr<StreamGroup>, std::less<>>;

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TYPES_STREAM_GROUPS_H_
