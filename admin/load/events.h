// The history of a cluster: its changes, its outages, and the requests of its administrators.
//
// Each member records what it sees, and members merge their histories. Two members recognise the
// same event whatever their clocks say. A change names the versions of the map between which it
// happened. Any other event names a process and a serial number. Plain values and pure functions.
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
  // The kinds below are not derived from maps.
  kNodeDown = 9,
  kNodeUp = 10,
  kShardDown = 11,
  kShardUp = 12,
  kMajorityLost = 13,
  kMajorityBack = 14,
  kRequest = 15,
  kStop = 16,  // A process has shut down. Users see it only as the cause of other events.
};
constexpr bool IsMapChange(EventKind kind) { return kind <= EventKind::kSetting; }
// The kind that begins the outage which `kind` begins or ends. Absent for all other kinds.
std::optional<EventKind> OutageOf(EventKind kind);
// "failover", "move" and so on. "other" for a kind of a later release.
std::string_view NameOf(EventKind kind);

// The events that an operation may explain.
enum class CauseScope : uint8_t { kLayout, kFailover, kConfig, kStop };

// The user and address behind a change. Both are empty if the cluster has acted by itself.
struct Actor {
  std::string user;  // Empty for a caller that has only proved the cluster's secret.
  std::string address;

  friend bool operator==(const Actor&, const Actor&) = default;
};

struct ClusterEvent {
  // When histories merge, the initiator's cause wins, and a presumed one loses. An outage is
  // presumed while its witness may itself be cut off, and confirmed afterwards. The numbers are
  // stored and sent.
  enum class Source : uint8_t { kPresumed = 0, kInitiator = 1, kObserved = 2, kConfirmed = 3 };

  // `text`, with the number of slots or repeats if there is one.
  std::string Sentence() const;
  // True if both are records of one event, perhaps by different members.
  bool IsSameAs(const ClusterEvent& other) const;

  absl::Time time;  // By the clock of the member that has seen it first.
  EventKind kind = EventKind::kMove;
  std::string subject;  // With `kind`, it says what has changed, such as a shard's id.
  std::string text;
  uint32_t slots = 0;
  std::string cause;
  Source source = Source::kPresumed;
  // The change is in the map of this generation with `sequence`, and not in the one with `after`.
  // For other events, the three only give the place in the history.
  uint64_t generation = 0;
  uint64_t after = 0;
  uint64_t sequence = 0;
  // Version 1 of the encoding lacks the fields below.
  Actor actor = {};
  slots::BootId boot = 0;  // The process that has failed, has ended, or has run the request.
  // Numbers the outages or the requests of that process, or the steps of a rotation.
  uint64_t serial = 0;
  std::string command = {};  // The name of a request.
  uint64_t repeats = 0;      // If not 0, the event stands for so many requests that are not listed.

  friend bool operator==(const ClusterEvent&, const ClusterEvent&) = default;
};

struct EventHistory {
  static constexpr size_t kEventsMax = 1000;

  // Adds the events that are missing, and improves the causes of the others. Beyond kEventsMax, it
  // drops the oldest events of the most frequent kind and command, so a flood displaces only
  // itself. Ignores the history of another log. Returns true if this one may have changed.
  bool Merge(const EventHistory& other);
  // The events for users, newest first. The parts of one move or rotation become one event, and
  // the effects of a shutdown get its cause.
  std::vector<ClusterEvent> Condensed() const;

  slots::LogId log;
  std::vector<ClusterEvent> events;  // Oldest first.

  friend bool operator==(const EventHistory&, const EventHistory&) = default;
};

// The same bytes serve for the file and for messages. They have a version and a checksum.
std::string EncodeEvents(const EventHistory& history);
// Version 1 for older members. It has only the changes, because they cannot merge other events.
std::string EncodeEventsForOldMembers(EventHistory history);
// Version 1 for older tools, which show the later kinds as "other".
std::string EncodeEventsForOldTools(EventHistory history);
// Absent if `bytes` are damaged or of a later version.
std::optional<EventHistory> DecodeEvents(std::string_view bytes);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_LOAD_EVENTS_H_
