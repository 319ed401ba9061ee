// The history of a cluster's changes: failovers, moves, members, users and settings.
//
// Each member derives the events from the maps that it sees, and members merge their histories. An
// event therefore names the versions of the map between which it happened, so that two members
// recognise the same event whatever their clocks say. Plain values and pure functions.
#ifndef SLOTMESH_ADMIN_LOAD_EVENTS_H_
#define SLOTMESH_ADMIN_LOAD_EVENTS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/time/time.h"
#include "slots/ids.h"

namespace slotmesh::admin {

// The numbers are stored and sent.
enum class EventKind : uint8_t {
  kFailover = 1,
  kMove = 2,
  kJoin = 3,
  kRemoval = 4,
  kRole = 5,
  kRestart = 6,
  kUser = 7,
  kSetting = 8,
};
// "failover", "move" and so on. "other" for a kind of a later release.
std::string_view NameOf(EventKind kind);

// The events that an operation may explain.
enum class CauseScope : uint8_t { kLayout, kFailover, kConfig };

// Who has asked for a change. Both are empty if the cluster has acted by itself.
struct Actor {
  std::string user;  // Empty for a caller that has only proved the cluster's secret.
  std::string address;

  friend bool operator==(const Actor&, const Actor&) = default;
};

struct ClusterEvent {
  // The better source of a cause wins when histories merge. The numbers are stored and sent.
  enum class Source : uint8_t { kPresumed = 0, kInitiator = 1, kObserved = 2 };

  // `text`, behind the number of slots if there is one.
  std::string Sentence() const;

  absl::Time time;  // By the clock of the member that has seen it first.
  EventKind kind = EventKind::kMove;
  std::string subject;  // With `kind`, it says what has changed, such as a shard's id.
  std::string text;
  uint32_t slots = 0;
  std::string cause;
  Source source = Source::kPresumed;
  // The change is in the map of this generation with `sequence`, and not in the one with `after`.
  uint64_t generation = 0;
  uint64_t after = 0;
  uint64_t sequence = 0;

  friend bool operator==(const ClusterEvent&, const ClusterEvent&) = default;
};

struct EventHistory {
  static constexpr size_t kEventsMax = 1000;

  // Adds the events that are missing, improves the causes of the others, and drops the oldest ones
  // beyond kEventsMax. Ignores the history of another log. Returns true if this one has changed.
  bool Merge(const EventHistory& other);
  // Newest first. Consecutive moves between the same shards with the same cause become one event.
  std::vector<ClusterEvent> Condensed() const;

  slots::LogId log;
  std::vector<ClusterEvent> events;  // Oldest first.

  friend bool operator==(const EventHistory&, const EventHistory&) = default;
};

// The same bytes serve for the file and for messages. They have a version and a checksum.
std::string EncodeEvents(const EventHistory& history);
// Absent if `bytes` are damaged or of a later version.
std::optional<EventHistory> DecodeEvents(std::string_view bytes);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_LOAD_EVENTS_H_
