// MIGRATE at work: keys on their way to other servers, while the loop goes on.
//
// A client whose MIGRATE has begun waits (BlockedClients); its keys are held (HeldKeys), so their
// values stay as they are until the target has confirmed them and they are removed here, or the
// move has failed. A key is removed only when the target has said that it has it, and only while
// this node may still change it (ShardRole::MayChange): no acknowledged write is lost, at worst
// both sides have the key.
//
// One connection a target, used by one MIGRATE after the other and kept for kIdleMax, as Redis
// does. The timeout is the longest time without progress. When it runs out with requests
// unanswered, the target may still carry them out, later than anything that a new connection says;
// so the connection is closed for sending only, and until the target has closed it too (and so has
// read all that it ever will) further MIGRATEs to that target wait, within their own timeouts.
//
// A transaction or script cannot wait, so its MIGRATE blocks the engine thread, as in Redis. It
// uses connections of its own, whose events are the only ones that are handled meanwhile.
//
// Engine thread only. Borrows engine, dispatcher and network. Bounds: jobs by connected clients,
// connections by kCachedMax and those in use, memory by MigrateExchange::kFillBytes and a value for
// each connection.
#ifndef SLOTMESH_NODE_COMMANDS_MIGRATE_MIGRATOR_H_
#define SLOTMESH_NODE_COMMANDS_MIGRATE_MIGRATOR_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/time/time.h"
#include "node/commands/migrate/migrate_exchange.h"
#include "node/dispatch/dispatcher.h"
#include "node/engine/peer_connection.h"

namespace slotmesh::node {

class MigrateNetwork : public PeerNetwork {
 public:
  // Calls Migrator::Tick after this time, instead of when it was asked for before.
  virtual void WakeAfter(absl::Duration time) = 0;
};

// Connections whose listeners are called only from within Await.
class BlockingNetwork : public PeerNetwork {
 public:
  // Handles the events that are ready. If there are none, waits at most `time` for one.
  virtual void Await(absl::Duration time) = 0;
};

struct MigrateTask {
  std::string host;
  uint16_t port = 0;
  int64_t database = 0;  // There.
  absl::Duration timeout;
  bool copy = false;
  bool replace = false;
  std::optional<MigrateExchange::Login> login;
  std::vector<std::string> keys;
};

class Migrator {
 public:
  static constexpr absl::Duration kIdleMax = absl::Seconds(10);
  static constexpr size_t kCachedMax = 64;

  struct Outcome {
    std::vector<std::string> taken;  // The keys that the target has confirmed.
    std::string error;               // The error reply, or empty.
  };

  // Borrows `blocking`, which only Run needs.
  Migrator(Engine& engine, Dispatcher& dispatcher, MigrateNetwork& network,
           BlockingNetwork* blocking = nullptr);
  ~Migrator();
  Migrator(const Migrator&) = delete;
  Migrator& operator=(const Migrator&) = delete;

  // The reply comes later. REQUIRES: the client may block; its keys are there, held by nobody, each
  // named once.
  void Begin(Client& client, MigrateTask task);
  // Sends the keys of `database` within the call, and removes none. REQUIRES: a blocking network;
  // the keys are as for Begin.
  Outcome Run(int database, MigrateTask task);
  // Deadlines. Also to be called now and then, for connections that are idle.
  void Tick();

  // MIGRATEs whose reply is still to come; connections, idle ones too.
  size_t jobs() const;
  size_t connections() const;
  // A bound on the memory of the values that are on their way, for which no key should be evicted.
  size_t buffer_bytes() const;

 private:
  struct Job;
  class Target;
  struct Address {
    std::string host;
    uint16_t port = 0;
    bool blocking = false;  // The connection belongs to the blocking network.

    auto operator<=>(const Address&) const = default;
  };

  absl::Time Now() const { return absl::FromUnixNanos(engine_.clock.MonotonicNanos()); }
  Target& TargetOf(const Address& address);
  // True if the other network's connection to the same server has timed out and is not closed yet.
  bool TwinIsEnding(Address address);
  bool ReadValue(const Job& job, const std::string& key, MigrateExchange::Value* value);
  void Remove(Job& job, const std::string& key);
  // The reply, and what the keys' writers waited for.
  void End(Job& job, std::string_view error);
  void DropIdle(bool make_room);
  void Rearm();

  Engine& engine_;
  Dispatcher& dispatcher_;
  MigrateNetwork& network_;
  BlockingNetwork* const blocking_;
  std::map<Address, std::unique_ptr<Target>> targets_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_MIGRATE_MIGRATOR_H_
