// Commands of the group server: INFO, CONFIG, FLUSHALL, MEMORY, SLOWLOG, LATENCY, DEBUG, SHUTDOWN
// and their relatives.
#ifndef SLOTMESH_NODE_COMMANDS_SERVER_SERVER_H_
#define SLOTMESH_NODE_COMMANDS_SERVER_SERVER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/types/span.h"
#include "node/clients/client_table.h"
#include "node/commands/generic/generic.h"
#include "node/commands/server/event_classes.h"
#include "node/commands/server/persistence.h"
#include "node/commands/server/replication_view.h"
#include "node/commands/server/shutdown.h"
#include "node/config/config_store.h"
#include "node/dispatch/dispatcher.h"
#include "node/engine/client_limit.h"
#include "node/engine/memory_limit.h"
#include "node/registry/command_spec.h"
#include "node/snapshot/buffer_account.h"
#include "node/stats/buffer_arena.h"
#include "node/stats/hot_keys.h"
#include "node/stats/latency_monitor.h"
#include "node/stats/memory_sampler.h"
#include "node/stats/slow_log.h"
#include "slots/base/log.h"

namespace slotmesh::node {

class BusFaults;
class SharedChanges;
struct Certificates;

// The Valkey whose commands and replies clients may expect.
inline constexpr std::string_view kValkeyVersion = "9.1.0";

// What stays the same from a node's start to its end.
struct ServerIdentity {
  std::string version;     // Of slotmesh.
  std::string executable;  // Absolute path.
  std::string run_id;      // 40 hexadecimal digits.
  int64_t start_ms = 0;
  std::string supervisor = "no";  // What waits to hear that it runs.
};

// What commands ask of the process around the engine. Implemented by node/app.
class ServerControl {
 public:
  virtual ~ServerControl() = default;
  // DEBUG SLEEP: nothing goes on meanwhile.
  virtual void Sleep(int64_t micros) = 0;
  virtual void SetActiveExpiry(bool on) = 0;
  // DEBUG PAUSE-CRON: the timer does nothing.
  virtual void SetTimerPaused(bool paused) = 0;
  // So often a second does the timer do something: what `hz` says, or more.
  virtual int64_t timer_hz() const = 0;
  // Keys that wait to be freed in the background, and those that were.
  virtual uint64_t lazyfree_pending() const = 0;
  virtual uint64_t lazyfreed() const = 0;
  virtual void ResetLazyfreed() = 0;
  // DEBUG REPLYBUFFER: for how long a client must be quiet before its reply buffer becomes small;
  // nothing: as usual; below 0: it never does.
  virtual void SetReplyIdle(std::optional<int64_t> millis) = 0;
  // That the node listens on; 0 if it does not.
  virtual int port() const = 0;
};

// Of scripts and functions, for INFO.
struct ScriptUsage {
  uint64_t eval_vm_bytes = 0;  // What the interpreters hold,
  uint64_t functions_vm_bytes = 0;
  uint64_t eval_cache_bytes = 0;  // and what the server keeps of the scripts and libraries.
  uint64_t libraries_bytes = 0;
  uint64_t cached_scripts = 0;
  uint64_t evicted_scripts = 0;
  uint64_t libraries = 0;
  uint64_t functions = 0;
};

class ScriptUsageSource {
 public:
  virtual ~ScriptUsageSource() = default;
  virtual ScriptUsage Measure() const = 0;
  // One line for each language: "name=...,module=...".
  virtual std::vector<std::string> DescribeEngines() const = 0;
  // What is counted begins anew (CONFIG RESETSTAT).
  virtual void ResetStats() = 0;
};

// Of modules, for INFO.
class ModulesReport {
 public:
  virtual ~ModulesReport() = default;
  // A line each: "name=...,ver=...".
  virtual std::vector<std::string> DescribeModules() const = 0;
  // Their own sections, as text: those named, all if none is named.
  virtual std::string InfoSections(Args names) const = 0;
  // Which there are, and what they know of a crash that is being reported, line by line.
  virtual void DescribeForCrash(absl::FunctionRef<void(std::string_view line)> write) const = 0;
  // A child process of a module's runs.
  virtual bool has_child() const = 0;
  // The password of internal connections; empty if there is none.
  virtual std::string InternalSecret() const = 0;
};

struct ServerFamily {
  Dispatcher& dispatcher;
  ConfigStore& settings;
  ClientTable& clients;
  ServerControl& control;
  Persistence& persistence;
  Log& log;
  MemoryLimit& memory_limit;
  ClientLimit& client_limit;
  ShutdownSequence& shutdown;
  ServerIdentity identity;
  ScriptUsageSource* scripts = nullptr;        // Null: there are none.
  ReplicationView* replication = nullptr;      // Null: there is none.
  const ModulesReport* modules = nullptr;      // Null: there are none.
  GenericFamily* restore = nullptr;            // For DEBUG; null: there is none.
  const Certificates* certificates = nullptr;  // For INFO; null: there are none.
  BusFaults* bus_faults = nullptr;             // For DEBUG; null outside cluster mode.
  SharedChanges* shared = nullptr;             // Null outside cluster mode.
  std::function<void(InfoText&)> write_backup_info = nullptr;    // Null: there are no backups.
  std::function<void(InfoText&)> write_findings_info = nullptr;  // Null in cluster mode.
  std::function<void(InfoText&)> write_search_info = nullptr;    // Null in tests.
  BufferAccount snapshot_buffers = {};
  const BufferArena* bus_buffers = nullptr;  // Null in tests.
  std::unique_ptr<HotKeys> hot_keys = {};    // What HOTKEYS has found; null: it was not asked.
  EventClasses event_classes = {};
  mutable MemorySampler allocator = MemorySampler(bus_buffers);
};

// Handlers expect a ServerFamily as their family's state. Two tables: commands with subcommands
// and those without.
absl::Span<const CommandSpec> ServerContainerCommands();
absl::Span<const CommandSpec> ServerPlainCommands();

// Answers the questions of other nodes for INFO and CONFIG SET. REQUIRES: cluster mode.
void ServeServerToNodes(Engine& engine, ServerFamily& family);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_SERVER_SERVER_H_
