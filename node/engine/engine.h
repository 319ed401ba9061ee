// One engine: the objects that belong to one engine thread, tied together by the composition root.
//
// Borrowed references only; node/app owns what they point to. A later split of a node's slots over
// several threads makes one Engine a thread, so nothing here may be shared between two of them.
#ifndef SLOTMESH_NODE_ENGINE_ENGINE_H_
#define SLOTMESH_NODE_ENGINE_ENGINE_H_

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "absl/random/bit_gen_ref.h"
#include "node/acl/user.h"
#include "node/clients/blocked_clients.h"
#include "node/clients/held_keys.h"
#include "node/clients/key_waiters.h"
#include "node/clients/messages.h"
#include "node/clients/parking_lot.h"
#include "node/clients/pause.h"
#include "node/clients/slow_lane.h"
#include "node/clients/watch_table.h"
#include "node/config/config.h"
#include "node/data/shared_names.h"
#include "node/engine/load_progress.h"
#include "node/engine/notify.h"
#include "node/engine/replication_state.h"
#include "node/engine/shard_role.h"
#include "node/journal/journal.h"
#include "node/keyspace/keyspace.h"
#include "node/registry/registry.h"
#include "node/stats/latency_monitor.h"
#include "node/stats/server_stats.h"
#include "node/stats/slot_stats.h"
#include "node/stats/slow_log.h"
#include "node/types/type_settings.h"
#include "slots/base/clock.h"
#include "slots/base/time_units.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {

class AccessControl;
class AllNodes;
class ClientLimit;
class CommandContext;
class HotKeys;
class RequestFilter;
class ServerObserver;
class SinglePort;
class UnitEnd;
class MemoryLimit;
struct Certificates;
struct ScriptRun;

// A key with its hash, and in cluster mode its slot.
inline HashedKey HashKey(const Keyspace& keyspace, std::string_view key) {
  return keyspace.Hash(key, keyspace.cluster() ? slots::HashSlot(key) : 0);
}

// What a client has the engine do at this moment.
struct RunningCommand {
  const Client* client = nullptr;  // Null: nothing.
  Args args;
  const RunningCommand* outer = nullptr;  // What runs it: a script's, a module's, EXEC.
  CommandContext* context = nullptr;
  uint64_t reply_begin = 0;  // Where its reply starts in the client's output.
};

struct Engine {
  Registry& registry;
  Keyspace& keyspace;
  Journal& journal;
  const Config& config;  // Changed by ConfigStore alone.
  ServerStats& stats;
  SlowLog& slow_log;
  WatchTable& watches;
  ParkingLot& parking;
  BlockedClients& blocked;
  KeyWaiters& key_waiters;
  Messages& messages;
  Notifier& notifier;
  Pause& pause;
  AccessControl& access;
  Clock& clock;
  double micros_per_tick;  // 1 / clock.ticks_per_micro()
  absl::BitGenRef random;
  StandaloneRole standalone = {};
  ShardRole* role = &standalone;  // Never null. A cluster member sets its own role while it exists.
  // Both are null outside cluster mode.
  SinglePort* single_port = nullptr;
  AllNodes* all_nodes = nullptr;
  // Null: nothing is kept.
  LatencyMonitor* latency_monitor = nullptr;
  SlowLog* large_requests = nullptr;  // COMMANDLOG's other two; their amounts are bytes.
  SlowLog* large_replies = nullptr;
  // DEBUG SET-DISABLE-DENY-SCRIPTS: scripts may call what they may not otherwise. For tests.
  bool scripts_unrestricted = false;
  // DEBUG ENABLE-KEYMETA-RUNTIME-REGISTRATION: modules may create metadata classes after loading.
  bool late_metadata_classes = false;
  // DEBUG SLOTMIGRATION PREVENT-PAUSE: slot moves from this node stop short of their fence.
  bool holds_slot_moves = false;
  ScriptRun* script = nullptr;  // The script or function that runs; null if none does.
  // Null: nobody changes requests, nothing is put off to the end of units.
  RequestFilter* request_filter = nullptr;
  UnitEnd* unit_end = nullptr;
  ServerObserver* observer = nullptr;  // Null: nobody listens.
  bool reports_results = false;        // To the observer, of every request.
  SharedNames shared_names{keyspace.hash_seed()};
  TypeSettings type_settings;
  HeldKeys held_keys;
  SlowLane slow_lane{clock};
  bool in_exec = false;    // A transaction's commands run.
  RunningCommand running;  // For reports of a crash.
  // Null: there are no limits.
  MemoryLimit* memory_limit = nullptr;
  ClientLimit* client_limit = nullptr;
  // The memory of the search indexes of ordinary databases, by hash slot. Null without search.
  std::function<std::vector<uint64_t>()> index_bytes_by_slot;
  // Bytes in use, refreshed by the composition root's timer.
  uint64_t used_memory_bytes = 0;
  // Why writes are refused while what they change cannot be saved; empty: they are not.
  std::string_view disk_refusal;
  SlotStats* slot_stats = nullptr;  // Null outside cluster mode.
  HotKeys* hot_keys = nullptr;      // Null: nobody looks for them.
  // The loaded TLS certificates (node/tls/certificates.h); a reload updates them. Null in tests.
  const Certificates* certificates = nullptr;
  ReplicationState replication;
  LoadProgress loading;
  int64_t turn_ns = 0;  // Monotonic time at the turn's begin.
  int64_t now_ms = 0;   // Wall time, refreshed at least once a loop turn and per slow command.
};

// Refreshes the time that commands see.
inline void ReadClock(Engine& engine) {
  engine.now_ms = engine.clock.WallMicros() / kMicrosPerMilli;
  engine.turn_ns = engine.clock.MonotonicNanos();
}

// The client's replies wait for the replicas that are in sync (write-safety).
inline bool IsSynced(const Engine& engine, const Client& client) {
  if (client.write_safety == SafetyChoice::kServers) {
    return engine.config.write_safety == WriteSafety::kSynced ||
           (client.user != nullptr && client.user->synced_writes());
  }
  return client.write_safety == SafetyChoice::kSynced;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_ENGINE_H_
