// The one way in: every command of every origin runs through here.
//
// Runs the checks of the request's origin (request_checks.h), queues inside MULTI, calls the
// handler, appends the effects to the journal and reports the run to CommandAccounting. Engine
// thread only. A simple command costs one registry probe, one hash, two clock ticks and no
// allocation.
#ifndef SLOTMESH_NODE_DISPATCH_DISPATCHER_H_
#define SLOTMESH_NODE_DISPATCH_DISPATCHER_H_

#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>

#include "absl/types/span.h"
#include "node/clients/client.h"
#include "node/dispatch/command_accounting.h"
#include "node/dispatch/request_checks.h"
#include "node/dispatch/request_plan.h"
#include "node/engine/command_context.h"
#include "node/engine/engine.h"

namespace slotmesh::node {

struct ModuleCall;

class Dispatcher {
 public:
  enum class Result : uint8_t {
    kDone = 0,
    // The client waits (ParkingLot, BlockedClients) and will be resumed through ClientHost::Resume;
    // run no further requests of it until then.
    kWaits = 1,
    // The connection is to be closed (client.close_now or close_after_reply is set).
    kClose = 2,
  };
  // Waits ended by one command; more go on with the next.
  static constexpr size_t kServedAtOnceMax = 100'000;

  explicit Dispatcher(Engine& engine) : engine_(engine), accounting_(engine) {}

  CommandAccounting& accounting() { return accounting_; }

  // Called when a client is closed because it sent POST or Host:, as browsers do; at most once in
  // kHttpNoteMillis.
  using OnHttpClient = std::function<void(const Client& client)>;
  static constexpr int64_t kHttpNoteMillis = 60'000;
  void set_on_http_client(OnHttpClient on_http) { on_http_client_ = std::move(on_http); }

  // Refreshes the time that commands see. Once a loop turn, before its first command.
  void BeginTurn();

  // Runs one request. REQUIRES: args is not empty.
  Result Execute(Client& client, Args args, RequestOrigin origin);
  // Runs a client's own request. REQUIRES: `plan` is that of `args`, and still valid.
  Result Execute(Client& client, Args args, const RequestPlan& plan) {
    if (engine_.request_filter != nullptr) [[unlikely]]
      return Execute(client, args, RequestOrigin::kClient);
    return ExecutePlanned(client, args, plan, RequestOrigin::kClient);
  }
  // Relays the next request of a client that waits for relayed ones, if it goes the same way.
  bool RelayToo(Client& client, Args args);
  // Adds a command to the client's transaction without checks. EXEC checks it.
  void Queue(Client& client, const Command& command, Args args);

  // Runs a command of a module's, whose client has no connection, by the rules of `call`. Exactly
  // one reply, refusals too (call.refusal says so); none of a dry run that would go.
  Result ExecuteForModule(Client& client, Args args, ModuleCall& call);

  // After a wait: runs what client.parked holds, from its start; nothing if a blocked command was
  // completed.
  Result ExecuteParked(Client& client);

  // After a wait that was in vain: answers what client.parked holds with the error instead of
  // running it, and resumes the client.
  void RefuseParked(Client& client, std::string_view error);

  // Runs the requests of clients that wait for keys and whose turn has come. Requests end with it;
  // whoever changes keys without one (a timer, an arriving slot) calls it. Nobody's turn comes
  // within a script.
  void ServeReadyKeys() {
    if (engine_.key_waiters.any_ready() && engine_.script == nullptr) [[unlikely]]
      ServeReadyKeysSlow();
  }

  // A transaction's queued command, or a script's or module's inner one: no queueing, no re-check
  // of what the caller checked already. The reply goes to the client's buffer. Gives the clock's
  // ticks that it took.
  uint64_t Call(Client& client, const Command& command, Args args, RequestOrigin origin,
                const HashedKey* prefetched = nullptr);

  // Checks a queued command when EXEC reaches it. On false, the error is in the reply.
  bool CheckQueued(Client& client, const Command& command, Args args);
  // Ends a transaction without running it, and its watches.
  void DiscardTransaction(Client& client);

 private:
  Result Relay(const Request& request);
  RequestPlan MakePlan(Args args, RequestOrigin origin = RequestOrigin::kClient);
  static bool IsFiltered(const Client& client, RequestOrigin origin);
  void EndUnitWork();
  Result ExecutePlanned(Client& client, Args args, const RequestPlan& plan, RequestOrigin origin) {
    if (client.is_replica) [[unlikely]]
      return ExecuteForReplica(client, args, plan, origin);
    return ExecuteAny(client, args, plan, origin);
  }
  Result ExecuteAny(Client& client, Args args, const RequestPlan& plan, RequestOrigin origin);
  // A replica gets a file and then the stream: whatever would have a reply closes its connection.
  Result ExecuteForReplica(Client& client, Args args, const RequestPlan& plan,
                           RequestOrigin origin);
  Result ExecuteInScript(Client& client, Args args, const RequestPlan& plan);
  Request RequestOf(Client& client, Args args, const RequestPlan& plan, RequestOrigin origin) {
    return {engine_, client, plan.command, args, origin, plan.single_key()};
  }
  // Ends a request that a check has refused: parks the client, closes it, or replies the error.
  Result Refuse(const Request& request, const Refusal& refusal);
  // Writes the error, counts it, and makes an open transaction fail.
  void ReplyRefusal(const Request& request, const Refusal& refusal);
  // Queues or calls the request, and adds its cost to the statistics of its slot (SlotStats).
  // Returns the ticks that it took.
  uint64_t RunCounted(const Request& request);
  void EndAsking(Client& client);
  // For those who cache by reading, or watch what others do.
  void TellReadersAndMonitors(CommandContext& ctx, Args args, bool first_run);
  void TellMonitors(CommandContext& ctx, Args args);
  void RememberRead(CommandContext& ctx, Args args);
  // What follows a client's reply: messages to it that have waited.
  void EndPushes(Client& client, const Command& command);
  void ServeReadyKeysSlow();
  bool IsReady(const KeyWaiters::Waiter& waiter, int database, std::string_view key);
  // True if this node no longer serves the slot. The error is then in the reply.
  bool IsRedirected(const KeyWaiters::Waiter& waiter);
  void RunAgain(KeyWaiters::Turn turn);
  // A request is done: CLIENT REPLY SKIP begins or ends.
  static void EndSkippedReply(Client& client);
  Result Finish(Client& client, uint64_t reply_begin);
  void CloseHttpClient(Client& client);

  Engine& engine_;
  CommandAccounting accounting_;
  OnHttpClient on_http_client_;
  int64_t next_http_note_ms_ = 0;
  bool serving_ = false;  // Within ServeReadyKeys: what is ready meanwhile is served there.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_DISPATCH_DISPATCHER_H_
