// RedisModuleBlockedClient: a client whose command a module has begun and will end later.
//
// Made by the BlockClient functions, freed after UnblockClient (or AbortBlock): until then its
// module holds it, whatever becomes of the client. Engine thread, or whoever holds the lock; but
// for `replies`, into which the module's thread writes through its context without the lock, and
// `private_data` and the times, which are the module's to guard.
#ifndef SLOTMESH_MODULES_BLOCKED_CLIENT_H_
#define SLOTMESH_MODULES_BLOCKED_CLIENT_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "modules/module.h"
#include "modules/sdk/abi.h"
#include "node/clients/client.h"
#include "node/clients/owned_args.h"
#include "slots/slot_set.h"

struct RedisModuleBlockedClient {
  RedisModuleBlockedClient(slotmesh::modules::Module& whose, uint64_t client_id)
      : module(whose), replies(client_id, nullptr) {}
  RedisModuleBlockedClient(const RedisModuleBlockedClient&) = delete;
  RedisModuleBlockedClient& operator=(const RedisModuleBlockedClient&) = delete;

  slotmesh::modules::Module& module;
  // Null: never blocked (in a transaction or script), gone, or answered already.
  slotmesh::node::Client* client = nullptr;
  uint64_t ticket = 0;
  const slotmesh::node::Command* command = nullptr;
  slotmesh::node::OwnedArgs request;
  std::set<size_t> redacted;  // The words of the request that logs must not show.
  int database = 0;

  RedisModuleCmdFunc reply_callback = nullptr;
  RedisModuleCmdFunc timeout_callback = nullptr;
  RedisModuleDisconnectFunc disconnect_callback = nullptr;
  RedisModuleAuthCallback login_callback = nullptr;  // Of one that is being logged in.
  void (*free_private_data)(RedisModuleCtx* ctx, void* data) = nullptr;
  void* private_data = nullptr;

  bool on_keys = false;
  bool on_login = false;
  bool in_notification = false;  // The command has written its own reply, which is withheld.
  bool unblocked = false;        // Waits for the engine to end it.
  uint64_t reply_begin = 0;      // In the client's output, once the module is asked for the reply.
  // What thread-safe contexts reply.
  slotmesh::node::Client replies;

  // False on a replica of a cluster, and for a login. The reply then acknowledges no write.
  bool may_acknowledge = false;
  uint64_t changes_before = 0;  // ServerStats::keyspace_changes when the wait began.
  // The slot of the command's keys, if the module may still write there. Absent outside a cluster.
  std::optional<slotmesh::slots::Slot> written_slot;
  // The slots that have left this node during the wait. Null if there are none.
  std::unique_ptr<slotmesh::slots::SlotSet> departed;
  // A context of this client has changed a key in a slot that was fenced or had left.
  bool lost_write = false;

  // BlockedClientMeasureTime*.
  int64_t measuring_since_ns = 0;
  int64_t measured_ns = 0;
};

#endif  // SLOTMESH_MODULES_BLOCKED_CLIENT_H_
