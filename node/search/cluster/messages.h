// The calls of a query's coordinator, the shards' answers, and their frames. Plain values.
//
// A frame is PubSubTag::kSearch, the position of its type in Frame::Body, the CallId, and the
// body's fields as in slots/encoding.h. Texts and lists may have any length.
#ifndef SLOTMESH_NODE_SEARCH_CLUSTER_MESSAGES_H_
#define SLOTMESH_NODE_SEARCH_CLUSTER_MESSAGES_H_

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/search/parser/request.h"
#include "slots/ids.h"
#include "slots/slot_set.h"

namespace slotmesh::node::search {

// The numbers of these enums are sent between nodes.
enum class Purpose : uint8_t { kResults = 0, kStatistics = 1, kDeletion = 2 };

// A call for kLeaving or kCopied counts only together with a second call, which goes to its peer.
enum class Share : uint8_t {
  kOwned = 0,      // Slots that have all their keys on this primary.
  kLeaving = 1,    // The source's keys of slots that move key by key.
  kArrived = 2,    // The target's keys of those slots, without the ones that the source has served.
  kCopied = 3,     // A replica's copy of slots.
  kConfirmed = 4,  // No keys. The primary confirms that no move has affected that copy.
};

enum class CallOutcome : uint8_t {
  kServed = 0,
  kRefused = 1,      // A later call may succeed.
  kInterrupted = 2,  // A document moved away while the shard read it.
  kFailed = 3,
};

// What all calls of a round have in common.
struct Order {
  Purpose purpose = Purpose::kResults;
  RequestKind kind = RequestKind::kSearch;
  uint32_t database = 0;
  uint8_t default_dialect = 1;
  bool synced = false;
  uint64_t digest = 0;                  // Of the definition.
  std::vector<std::string> words = {};  // From the index's name on. Never empty in a frame.
  std::string statistics = {};          // The encoded sum of an earlier round, or empty.
};

// When a node has frozen its index.
struct Moment {
  uint64_t map_sequence = 0;
  uint64_t replication_offset = 0;
};

struct Assignment {
  Share share = Share::kOwned;
  slots::SlotSet slots = {};
  slots::NodeId peer = {};                      // For kLeaving and kCopied.
  std::vector<std::string> excluded_keys = {};  // For kArrived.
  Moment first_half = {};                       // For kArrived and kConfirmed.
};

struct Answer {
  CallOutcome outcome = CallOutcome::kServed;
  std::string reason = {};  // A clause, or with kFailed the whole error.
  slots::SlotSet served = {};
  std::vector<std::string> keys = {};  // For kLeaving: all documents of the served slots.
  Moment moment = {};
  std::vector<std::string> parts = {};  // They travel ahead, as PartFrames.
};

struct CallId {
  auto operator<=>(const CallId&) const = default;

  uint64_t round = 0;
  uint64_t call = 0;
};

struct CallFrame {
  Order order;
  Assignment assignment;
  uint32_t timeout_ms = 0;
};
// Frames can be lost. A shard that does not know the probed call refuses it.
struct ProbeFrame {};
struct CancelFrame {};
struct PartFrame {
  std::string bytes;
  bool ends_window = false;  // The shard sends nothing more until it gets a probe.
};
struct AnswerFrame {
  Answer answer;
  uint64_t part_count = 0;
};

struct Frame {
  using Body = std::variant<CallFrame, ProbeFrame, CancelFrame, PartFrame, AnswerFrame>;

  CallId id;
  Body body;
};

std::string EncodeFrame(const Frame& frame);
// Any bytes are safe.
std::optional<Frame> DecodeFrame(std::string_view bytes);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_MESSAGES_H_
