// The calls of a query's coordinator, the shards' answers, and their frames. Plain values.
//
// The coordinator sends a CallFrame. The shard replies with its result in PartFrames, and then with
// an AnswerFrame. Meanwhile the coordinator may probe or cancel the call.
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

// The numbers of the following three enums are sent between nodes.

// What a round asks of the shards.
enum class Purpose : uint8_t {
  kResults = 0,
  kStatistics = 1,
  kDeletion = 2,
  kSeries = 3,  // A query of time series by label, from protocol 9 on.
};

// The role in which a node is called. The answer to kMoveSource or kReplica counts only together
// with a second call, which goes to Assignment::peer (SAFETY 58).
enum class CallKind : uint8_t {
  // A primary serves slots that have all their keys on it.
  kOwned = 0,
  // The source of a key-by-key move serves the keys that it still has, and lists them.
  kMoveSource = 1,
  // The target of that move then serves its keys, without the listed ones.
  kMoveTarget = 2,
  // A replica serves its copy of the slots.
  kReplica = 3,
  // Its primary then confirms that no move has affected that copy, and reads no keys.
  kConfirmReplica = 4,
};

enum class CallOutcome : uint8_t {
  kServed = 0,
  kRefused = 1,      // A later call may succeed.
  kInterrupted = 2,  // A document moved away while the shard read it.
  kFailed = 3,       // The whole request fails with the shard's error.
};

// The query as the shards get it, which is the same in all calls of a round. Each shard parses the
// words itself, so a Request needs no encoding.
struct QueryCall {
  Purpose purpose = Purpose::kResults;
  RequestKind kind = RequestKind::kSearch;
  uint32_t database = 0;
  uint8_t default_dialect = 1;  // The coordinator's, because a shard's directive may differ.
  bool synced = false;
  uint64_t digest = 0;                  // LiveIndex::digest(). Equal definitions parse alike.
  std::vector<std::string> words = {};  // From the index's name on. Never empty in a frame.
  std::string statistics = {};          // The encoded sum of an earlier round, or empty.
  std::string user = {};                // Pays for the work. Empty before kUserLimitsProtocol.
};

// The state of a node's map and data when it took its snapshot for a call.
struct IndexVersion {
  uint64_t map_sequence = 0;
  uint64_t replication_offset = 0;
};

// The part of a call that differs between the called nodes.
struct Assignment {
  CallKind kind = CallKind::kOwned;
  slots::SlotSet slots = {};
  slots::NodeId peer = {};  // Gets the second call after kMoveSource or kReplica.
  std::vector<std::string> excluded_keys = {};  // For kMoveTarget: the source's Answer::keys.
  IndexVersion first_version = {};              // In a second call: Answer::version of the first.
};

struct Answer {
  CallOutcome outcome = CallOutcome::kServed;
  std::string reason = {};  // Follows "because" in an error. With kFailed, it is the whole error.
  slots::SlotSet served = {};          // A subset of the assignment's slots.
  std::vector<std::string> keys = {};  // For kMoveSource: all documents of the served slots.
  IndexVersion version = {};
  std::vector<std::string> parts = {};  // Of the ShardResult. PartFrames carry them.
};

struct CallId {
  auto operator<=>(const CallId&) const = default;

  uint64_t round = 0;
  uint64_t call = 0;
};

struct CallFrame {
  QueryCall query_call;
  Assignment assignment;
  uint32_t timeout_ms = 0;
};
// Asks whether the call is still running, and lets it send its next window of parts. A shard that
// does not know the call refuses it, which tells the coordinator that a frame was lost.
struct ProbeFrame {};
struct CancelFrame {};
// The running calls together send about this much ahead of their coordinators, so that they cannot
// fill the link. A call's first window is smaller, because only then does the coordinator learn
// that it must leave room.
inline constexpr size_t kWindowBytes = size_t{256} << 10;
inline constexpr size_t kFirstWindowBytes = size_t{32} << 10;
struct PartFrame {
  std::string bytes;
  bool ends_window = false;  // The shard sends nothing more until it gets a probe.
};
struct AnswerFrame {
  Answer answer;
  uint64_t part_count = 0;  // Reveals a lost PartFrame.
};

struct Frame {
  using Body = std::variant<CallFrame, ProbeFrame, CancelFrame, PartFrame, AnswerFrame>;

  CallId id;
  Body body;
};

std::string EncodeFrame(Frame frame);
// Returns nothing for malformed bytes.
std::optional<Frame> DecodeFrame(std::string_view bytes);

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_CLUSTER_MESSAGES_H_
