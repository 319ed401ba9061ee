// Blocks clients for modules, and ends their waits: what the functions of blocked_clients.cc and
// those that authenticate share.
//
// Engine thread, but for Unblock: any thread.
#ifndef SLOTMESH_MODULES_API_BLOCKED_CLIENTS_H_
#define SLOTMESH_MODULES_API_BLOCKED_CLIENTS_H_

#include <mutex>
#include <string_view>
#include <vector>

#include "modules/blocked_client.h"
#include "modules/context.h"
#include "modules/modules.h"

namespace slotmesh::modules {

class BlockedClientPart : public ModulePart {
 public:
  struct Callbacks {
    RedisModuleCmdFunc reply = nullptr;
    RedisModuleCmdFunc timeout = nullptr;
    void (*free_private_data)(RedisModuleCtx* ctx, void* data) = nullptr;
  };
  // What a client waits for by its keys.
  struct Keys {
    std::vector<std::string_view> names;
    bool or_without = false;  // A key that goes away is told, too.
    void* private_data = nullptr;
  };

  explicit BlockedClientPart(Modules& modules) : modules_(modules) {}
  // The engine stops: nobody is told.
  ~BlockedClientPart() override;

  std::string_view HoldsBack(const Module& module) const override;
  void Forget(Module& module) override;

  // The command of `ctx` will be ended later. What may not wait gets an error instead; the handle
  // is then one of nobody. Null, with errno: there is no command that could wait. `keys` may be
  // null.
  RedisModuleBlockedClient* Block(RedisModuleCtx& ctx, const Callbacks& callbacks,
                                  int64_t timeout_ms, const Keys* keys);
  // The same for AUTH or HELLO, which runs again when the module has decided (UserPart).
  RedisModuleBlockedClient* BlockLogin(RedisModuleCtx& ctx, RedisModuleAuthCallback callback,
                                       void (*free_private_data)(RedisModuleCtx*, void*));
  // The decision has been asked for; or never will be, if `client` is null: it has gone.
  void EndLogin(RedisModuleBlockedClient& blocked, node::Client* client);
  // False: it can only end by its keys.
  bool Unblock(RedisModuleBlockedClient& blocked, void* private_data);
  // Null unless a module has blocked the client.
  RedisModuleBlockedClient* Find(const node::Client& client) const;

  // As node::ServerObserver has it.
  bool HasWritersIn(const slots::SlotSet& slots) const;
  void OnSlotsDeparted(const slots::SlotSet& slots);
  // The node has become a replica. Commands that may still write end with an error.
  void OnDemoted();

 private:
  void NoteRequest(RedisModuleBlockedClient& blocked, node::CommandContext& command) const;
  bool MayHaveWritten(const RedisModuleBlockedClient& blocked) const;
  bool MayHaveLostWrite(const RedisModuleBlockedClient& blocked) const;
  std::string_view Refusal(RedisModuleCtx& ctx) const;
  void Wait(RedisModuleBlockedClient& blocked, int64_t deadline_ms, const Keys* keys);
  // A wait by keys: true if the module has replied.
  bool Attempt(RedisModuleBlockedClient& blocked, std::string_view key);
  void TimeOut(RedisModuleBlockedClient& blocked);
  void Disconnect(RedisModuleBlockedClient& blocked);
  // Calls one of its callbacks for the client.
  int Call(RedisModuleBlockedClient& blocked, RedisModuleCmdFunc callback, bool RedisModuleCtx::*is,
           std::string_view ready_key = {});
  void FreePrivateData(RedisModuleBlockedClient& blocked);
  // The command is over.
  void Account(RedisModuleBlockedClient& blocked, node::Client& client);
  void Enqueue(RedisModuleBlockedClient& blocked);
  void EndUnblocked();
  void End(RedisModuleBlockedClient& blocked);
  // Writes the reply of a client that its module has unblocked.
  void Answer(RedisModuleBlockedClient& blocked);
  bool IsUnblockedByDueTimers(RedisModuleBlockedClient& blocked);
  void Delete(RedisModuleBlockedClient& blocked);

  Modules& modules_;
  std::vector<RedisModuleBlockedClient*> all_;
  std::mutex mutex_;
  std::vector<RedisModuleBlockedClient*> unblocked_;  // Guarded by mutex_.
};

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_API_BLOCKED_CLIENTS_H_
