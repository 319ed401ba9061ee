// The reports in which a node describes its load to the tool, the console and the rebalancer.
//
// An encoded report has two parts: the positional form of release c9ba4b86, which never changes,
// and a message of admin/load/reports.proto with its length. That release reads only the first
// part, and later ones prefer the second. Plain values. Every rate is per second.
#ifndef SLOTMESH_ADMIN_LOAD_REPORTS_H_
#define SLOTMESH_ADMIN_LOAD_REPORTS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "slots/whole_slots.h"

namespace slotmesh::admin {

// Reports cut longer names of keys, and longer texts.
inline constexpr size_t kReportedTextBytesMax = 256;
inline constexpr uint32_t kReportedRowsMax = 1000;
// The limit of the slow commands and the clients that the tool lists.
inline constexpr uint32_t kListedRowsMax = 100'000;

enum class ReportForm : uint8_t {
  kBoth,
  kProtobuf,  // The positional part is blank, because the receiver is known to ignore it.
};

// A node's numbers over one second, or over one step of its history.
struct NodeLoad {
  uint64_t unix_seconds = 0;  // The end of that time.
  bool primary = false;
  uint64_t requests = 0;  // Of clients. These six are rates.
  uint64_t hits = 0;
  uint64_t misses = 0;
  uint64_t bytes_in = 0;
  uint64_t bytes_out = 0;
  uint64_t cpu_micros = 0;  // Of the engine thread.
  uint64_t p50_micros = 0;  // The run times of commands.
  uint64_t p99_micros = 0;
  uint64_t memory_bytes = 0;
  uint64_t maxmemory_bytes = 0;
  uint64_t keys = 0;
  uint64_t clients = 0;
  // These two rates are absent if the node runs an older release.
  std::optional<uint64_t> millierrors;  // Error replies, apart from redirects.
  std::optional<uint64_t> millievictions;
  // The greatest lag of one of its replicas during that time. Absent if none was online.
  std::optional<uint64_t> lag_bytes;
  std::optional<uint64_t> lag_seconds;
};

struct LoadHistory {
  static constexpr int64_t kStepSeconds = 10;
  static constexpr uint32_t kStepsMax = 360;

  std::vector<NodeLoad> steps;  // Oldest first.
};

// The cost of a hash slot, or of a whole database.
struct SlotLoad {
  slots::Slot slot = 0;
  uint64_t keys = 0;
  uint64_t bytes = 0;
  uint64_t millirequests = 0;
  uint64_t cpu_nanos = 0;        // In commands, unless AddOverhead() has run.
  uint64_t cpu_error_nanos = 0;  // The standard error of `cpu_nanos`.
};

// A primary's slots. One that is not listed is empty and idle.
struct SlotLoads {
  // Present while a measurement that was asked for is running. The report then lists no slot.
  std::optional<uint8_t> percent_measured;
  // The age of the last measurement. Without one, `bytes` assumes that all keys are equally large.
  std::optional<uint64_t> measured_seconds_ago;
  bool samples_requests = false;  // load-sampling.
  uint64_t millirequests = 0;     // Of all slots, and of requests without a slot.
  uint64_t samples = 0;           // The number of requests on which the rates are based.
  uint64_t overhead_nanos = 0;    // The engine's CPU time outside commands, mostly in the network.
  uint64_t memory_bytes = 0;
  uint64_t maxmemory_bytes = 0;
  std::vector<SlotLoad> slots;  // Ascending.
  // Present while the last measurement is missing or outdated: the progress of the next one.
  std::optional<uint8_t> percent_refreshed;
};

// One key, or all keys of a database that have one prefix.
struct KeyLoad {
  bool whole() const { return slots::IsWholeSlot(slot); }

  std::string name;
  slots::DatabaseName database;
  slots::Slot slot = 0;  // 0 for a standalone node, and for a prefix of an ordinary database.
  std::string type;
  uint64_t keys = 0;
  uint64_t bytes = 0;
  uint64_t millirequests = 0;
  uint64_t cpu_nanos = 0;  // In commands.
  std::string node;        // Not sent. The receiver fills it in.
};

// A place in a walk over all keys of a node. Any value is safe.
struct KeyCursor {
  uint32_t database = 0;
  uint32_t slot = 0;
  uint64_t position = 0;
};

// Asks for one short step of a search for the biggest keys, or of a tally of prefixes.
struct KeyQuestion {
  std::optional<KeyCursor> cursor;  // Absent: the node looks at up to `samples` random keys.
  uint64_t samples = 0;
  uint32_t biggest = 0;  // The number of keys to report.
  // If not 0, the node reports prefixes instead. A prefix ends after this many separators.
  uint32_t depth = 0;
  std::string separators;
  ReportForm answer_form = ReportForm::kBoth;  // Not sent. Decoding sets it.
};

// The result of a node's last walk over all its keys. A replica's is empty.
struct CensusReport {
  std::optional<uint64_t> measured_seconds_ago;  // Both are as in SlotLoads.
  std::optional<uint8_t> percent_refreshed;
  uint64_t keys = 0;
  uint64_t bytes = 0;
  std::vector<KeyLoad> prefixes;  // The largest ones.
};

struct KeyReport {
  std::vector<KeyLoad> rows;
  uint64_t seen = 0;   // The keys that this step has looked at.
  uint64_t total = 0;  // All keys of the node.
  uint64_t busy_micros = 0;
  std::optional<KeyCursor> next;       // Absent at the end of a walk.
  std::optional<CensusReport> census;  // In the answer to kNotableKeys, unless the node is older.
};

struct SlowCommand {
  uint64_t unix_seconds = 0;
  uint64_t micros = 0;
  std::vector<std::string> words;
  std::string client;
  std::string client_name;
  std::string node;  // Not sent.
};

struct SlowReport {
  std::vector<SlowCommand> rows;
  uint64_t total = 0;
};

// The role of the peer on a connection between nodes. A later release may send other numbers.
enum class ClientLink : uint8_t { kNone = 0, kReplica = 1, kPrimary = 2, kRelay = 3, kModule = 4 };

// Some fields of a line of CLIENT LIST.
struct ClientLoad {
  uint64_t id = 0;
  std::string address;
  std::string name;
  std::string user;
  std::string library;
  std::string flags;
  std::string command;
  uint64_t age_seconds = 0;
  uint64_t idle_seconds = 0;
  uint64_t memory_bytes = 0;
  uint64_t commands = 0;
  ClientLink link = ClientLink::kNone;
  std::string node;  // Not sent.
};

struct ClientReport {
  std::vector<ClientLoad> rows;
  uint64_t total = 0;
  std::optional<uint64_t> links;  // The links among `total`. Absent if the node is older.
};

// The runs of a function, or of a cached script, since it was loaded.
struct FunctionLoad {
  std::string user;     // Empty unless an isolated user owns it.
  std::string library;  // Empty for a script.
  std::string name;     // A script's is its SHA-1.
  std::string id;       // As the directive blocked-scripts names it.
  bool blocked = false;
  uint64_t calls = 0;
  uint64_t errors = 0;
  uint64_t micros = 0;
  uint64_t longest_micros = 0;
  uint64_t commands = 0;
  uint64_t error_unix_millis = 0;  // These three describe the last error. 0 if there is none.
  std::string error;
  std::string traceback;
  std::string node;  // Not sent. In a merged row, the node of the last error.
};

struct FunctionReport {
  std::vector<FunctionLoad> rows;
  uint64_t total = 0;
};

// A user's usage and limits on a node. The numbers from `requests` to `delayed_micros` are per
// second.
struct UserLoad {
  std::string name;
  std::string limits;  // As in the directive user-limits. Empty if it has none.
  uint64_t connections = 0;
  uint64_t requests = 0;
  uint64_t errors = 0;
  uint64_t cpu_micros = 0;  // Of the engine thread.
  uint64_t bytes_in = 0;
  uint64_t bytes_out = 0;
  uint64_t delayed_micros = 0;            // In which a limit has delayed at least one request.
  uint64_t last_request_unix_millis = 0;  // 0 if the node has had none since its start.
  // These two are not sent. In a merged row, the node on which the user takes most time.
  std::string node;
  uint64_t node_cpu_micros = 0;
};

struct UserReport {
  std::vector<UserLoad> rows;
  uint64_t total = 0;
};

// A member asks all members this for the console or the planner. The bus carries `kind` as its
// number.
struct LoadQuestion {
  enum class Kind : uint8_t {
    kHistory = 1,  // Its last `count` steps.
    // These three get SlotLoads. The first one takes the bytes as they are known, the second one
    // starts to measure them, and the third one waits for that.
    kSlots = 2,
    kMeasureSlots = 3,
    kMeasuredSlots = 4,
    kNotableKeys = 5,  // A KeyReport with the hottest keys, and the biggest that are known.
    kSlowLog = 6,      // The latest `count` entries.
    kClients = 7,      // The `count` clients with most memory, and as many with most commands.
    // These two get the copies that a member keeps of the last `count` steps of other members.
    kAbsentHistories = 8,  // Of all but the members whose ids follow the question.
    kCallersHistory = 9,
    kFunctions = 10,  // The `count` with most time, and as many with the latest errors.
    kUsers = 11,      // The `count` with most time.
  };

  Kind kind = Kind::kHistory;
  uint32_t count = 0;
  ReportForm answer_form = ReportForm::kBoth;  // Not sent. Decoding sets it.

  friend auto operator<=>(const LoadQuestion&, const LoadQuestion&) = default;
};

struct MemberAnswer {
  std::string node;  // Its id in hex. Empty for a standalone node.
  std::string report;
  bool copied = false;  // Another member has kept this part of the node's history.
};
using MemberAnswers = std::vector<MemberAnswer>;

// These two exist for the questions and the whole reports above.
template <typename Report>
std::string EncodeReport(const Report& report, ReportForm form = ReportForm::kBoth);
// Absent if `bytes` are malformed.
template <typename Report>
std::optional<Report> DecodeReport(std::string_view bytes);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_LOAD_REPORTS_H_
