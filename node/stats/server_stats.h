// Counters that INFO, the metrics endpoint and CONFIG RESETSTAT share. Engine thread only.
#ifndef SLOTMESH_NODE_STATS_SERVER_STATS_H_
#define SLOTMESH_NODE_STATS_SERVER_STATS_H_

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "node/stats/rate_meter.h"

namespace slotmesh::node {

// Scripts make up codes of errors: once there are so many, new ones of theirs count under
// kOtherErrorCodes. The server's own are few.
inline constexpr size_t kErrorCodesMax = 128;
inline constexpr std::string_view kOtherErrorCodes = "ERRORSTATS_OVERFLOW";

// Turns of the event loop: those in which sockets were served, and the timer's.
struct LoopStats {
  uint64_t turns = 0;
  uint64_t micros = 0;        // In turns, waiting not counted.
  uint64_t timer_micros = 0;  // Of these in the timer's.
  uint64_t aof_micros = 0;    // Spent writing the append-only file and waiting for its syncs.
  uint64_t longest_micros = 0;
  uint64_t most_commands = 0;  // In one turn.

  void AddTurn(uint64_t turn_micros, uint64_t commands) {
    ++turns;
    micros += turn_micros;
    longest_micros = std::max(longest_micros, turn_micros);
    most_commands = std::max(most_commands, commands);
  }
};

// Active defragmentation: allocations that were moved or stood well, and keys of which something
// was moved or nothing.
struct DefragStats {
  uint64_t moved = 0;
  uint64_t stayed = 0;
  uint64_t keys_moved = 0;
  uint64_t keys_stayed = 0;
  int64_t total_ms = 0;          // Of past rounds.
  int64_t running_percent = 0;   // Of the time; 0: no round is under way.
  int64_t running_since_ms = 0;  // REQUIRES: one is.

  int64_t current_ms(int64_t now_ms) const {
    return running_percent == 0 ? 0 : now_ms - running_since_ms;
  }
};

struct ServerStats {
  // What users were refused, by what it was that they may not.
  struct AclDenials {
    uint64_t auth = 0;
    uint64_t command = 0;
    uint64_t key = 0;
    uint64_t channel = 0;
    uint64_t database = 0;
    uint64_t certificate = 0;
  };
  // Messages between the modules of different nodes.
  struct ModuleTraffic {
    uint64_t messages = 0;
    uint64_t bytes = 0;
  };
  // The links to other nodes, sampled once a second.
  struct BusUsage {
    uint64_t connections = 0;
    uint64_t queued_bytes = 0;
  };
  BusUsage bus;
  uint64_t bus_overflows = 0;  // Backlogs of messages to one node that have reached their limit.
  ModuleTraffic module_sent;
  ModuleTraffic module_received;
  uint64_t connections_received = 0;
  uint64_t connections_rejected = 0;
  uint64_t commands_processed = 0;
  uint64_t net_input_bytes = 0;
  uint64_t net_output_bytes = 0;
  uint64_t replica_output_bytes = 0;  // To replicas, and
  uint64_t primary_input_bytes = 0;   // from the primary: not in the two above.
  uint64_t full_syncs = 0;            // Of replicas.
  uint64_t partial_syncs = 0;
  uint64_t partial_syncs_refused = 0;
  uint64_t error_replies = 0;
  uint64_t replayed_errors = 0;     // Commands of the primary or the append-only file that failed.
  uint64_t sanitized_payloads = 0;  // Payloads that RESTORE has checked in depth.
  uint64_t protocol_errors = 0;
  uint64_t query_buffer_limit_disconnections = 0;
  uint64_t output_buffer_limit_disconnections = 0;
  uint64_t timed_out_clients = 0;
  uint64_t forks = 0;
  int64_t latest_fork_micros = 0;
  uint64_t module_fork_cow_bytes = 0;  // The private memory of a module's last child at its exit.
  AclDenials acl_denials;
  uint64_t peak_memory_bytes = 0;
  uint64_t startup_memory_bytes = 0;  // In use when the node was ready.
  uint64_t keyspace_changes = 0;      // rdb_changes_since_last_save
  uint64_t reads = 0;                 // System calls on sockets.
  uint64_t writes = 0;
  uint64_t threaded_reads = 0;  // The reads and writes that I/O threads made.
  uint64_t threaded_writes = 0;
  uint64_t prefetch_batches = 0;   // Of requests that ran together (Lookahead),
  uint64_t prefetch_entries = 0;   // and the keys of theirs that were fetched ahead.
  uint64_t expired_fields = 0;     // Of hashes.
  uint64_t expiry_slices_cut = 0;  // Slices of active expiry that ran out of time.
  int64_t expiry_micros = 0;       // Time spent on active expiry.
  std::map<std::string, uint64_t, std::less<>> errors;  // By error code: "ERR", "WRONGTYPE", ...
  uint64_t migrate_cached_sockets = 0;
  DefragStats defrag;
  LoopStats loop;
  RateMeter command_rate;
  RateMeter input_rate;
  RateMeter output_rate;
  RateMeter primary_input_rate;
  RateMeter replica_output_rate;
  RateMeter loop_turn_rate;
  RateMeter loop_micros_rate;

  // `made_up`: a script may have chosen the code.
  void CountError(std::string_view code, bool made_up) {
    ++error_replies;
    const size_t room = made_up ? kErrorCodesMax : 2 * kErrorCodesMax;
    if (errors.size() >= room && !errors.contains(code)) code = kOtherErrorCodes;
    ++errors.try_emplace(std::string(code), 0).first->second;
  }

  // From a timer.
  void SampleRates(int64_t now_ms) {
    if (!command_rate.IsDue(now_ms)) return;
    command_rate.Sample(commands_processed, now_ms);
    input_rate.Sample(net_input_bytes, now_ms);
    output_rate.Sample(net_output_bytes, now_ms);
    primary_input_rate.Sample(primary_input_bytes, now_ms);
    replica_output_rate.Sample(replica_output_bytes, now_ms);
    loop_turn_rate.Sample(loop.turns, now_ms);
    loop_micros_rate.Sample(loop.micros, now_ms);
  }

  // CONFIG RESETSTAT: all but what describes the present.
  void Reset() {
    ServerStats fresh;
    fresh.bus = bus;
    fresh.module_fork_cow_bytes = module_fork_cow_bytes;
    fresh.peak_memory_bytes = peak_memory_bytes;
    fresh.startup_memory_bytes = startup_memory_bytes;
    fresh.keyspace_changes = keyspace_changes;
    fresh.migrate_cached_sockets = migrate_cached_sockets;
    fresh.defrag.running_percent = defrag.running_percent;
    fresh.defrag.running_since_ms = defrag.running_since_ms;
    *this = std::move(fresh);
  }
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_STATS_SERVER_STATS_H_
