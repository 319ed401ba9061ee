// Requests that waited for a key run again once it is ready.
#include <memory>
#include <utility>

#include "node/dispatch/dispatcher.h"

namespace slotmesh::node {
namespace {

// The opening of a slot does not end a wait. The client gets MOVED when the slot has left, or ASK
// when one of its keys changes before that.
bool IsAboutOpenSlot(const Verdict& refusal) {
  return refusal && (refusal->code == RefusalCode::kAsk || refusal->code == RefusalCode::kTryAgain);
}

// True if the waiting request must not run again, because its keys may be on another node.
bool WaitsInOpenSlot(Engine& engine, const KeyWaiters::Waiter& waiter) {
  Client& client = *waiter.client;
  const Args args = waiter.request.view();
  Request request{engine, client, engine.registry.Resolve(args), args, RequestOrigin::kClient};
  if (request.command == nullptr || client.single_port) return false;
  const bool asking = std::exchange(client.asking, waiter.asking);
  const Verdict refusal = CheckWaitingRequest(request);
  client.asking = asking;
  return IsAboutOpenSlot(refusal);
}

}  // namespace

bool Dispatcher::IsReady(const KeyWaiters::Waiter& waiter, int database, std::string_view key) {
  // Who is about to be closed must not take anything.
  if (waiter.client->close_now || waiter.client->close_after_reply) return false;
  if (key.data() == nullptr) {
    if (waiter.attempt == nullptr) return !WaitsInOpenSlot(engine_, waiter);
    const uint64_t begin = waiter.client->output.end_position();
    if (!IsRedirected(waiter)) return false;
    waiter.client->HoldBackReply(begin);
    (void)(*waiter.attempt)(key);
    return true;
  }
  if (waiter.attempt == nullptr && waiter.or_without_key) return true;
  const Entry* entry = engine_.keyspace.database(database).FindUnexpired(
      HashKey(engine_.keyspace, key), engine_.now_ms);
  if (waiter.attempt == nullptr) return entry != nullptr && entry->kind() == waiter.kind;
  // The attempt may end the wait, and what is named here with it.
  const std::shared_ptr<const KeyWaiters::Attempt> attempt = waiter.attempt;
  if (entry == nullptr && !waiter.or_without_key) return false;
  Client& client = *waiter.client;
  const uint64_t begin = client.output.end_position();
  if (!(*attempt)(key)) return false;
  client.HoldBackReply(begin);
  return true;
}

bool Dispatcher::IsRedirected(const KeyWaiters::Waiter& waiter) {
  Client& client = *waiter.client;
  client.asking = waiter.asking;
  const Args args = waiter.request.view();
  const RequestPlan plan = MakePlan(args);
  if (plan.command == nullptr) return false;
  Request request = RequestOf(client, args, plan, RequestOrigin::kClient);
  const Verdict refusal = CheckWaitingRequest(request);
  if (!refusal || refusal->code == RefusalCode::kWait || IsAboutOpenSlot(refusal)) return false;
  // A module's wait has state on this node, so it cannot follow its database.
  if (refusal->code == RefusalCode::kRelay) {
    client.host()->Close(client, /*after_replies=*/true);
  } else {
    ReplyRefusal(request, *refusal);
  }
  return true;
}

void Dispatcher::ServeReadyKeysSlow() {
  if (serving_) return;
  serving_ = true;
  KeyWaiters::Turn turn;
  for (size_t served = 0; served < kServedAtOnceMax; ++served) {
    const bool found = engine_.key_waiters.TakeNext(
        [this](const KeyWaiters::Waiter& waiter, int database, std::string_view key) {
          return IsReady(waiter, database, key);
        },
        &turn);
    if (!found) break;
    RunAgain(std::move(turn));
  }
  serving_ = false;
}

void Dispatcher::RunAgain(KeyWaiters::Turn turn) {
  Client& client = *turn.waiter.client;
  if (turn.waiter.attempt != nullptr) {  // Which has succeeded.
    client.asking = false;
    return client.host()->Resume(client);
  }
  client.host()->RunAgain(client, [&] {
    client.rerun = {.active = true,
                    .resumes_wait = !turn.key_is_ready,
                    .deadline_ms = turn.waiter.deadline_ms,
                    .place = turn.place};
    client.asking = turn.waiter.asking;
    client.asking_fresh = false;
    (void)Execute(client, turn.waiter.request.view(), RequestOrigin::kClient);
    if (!client.waits()) client.rerun = {};
    return !client.waits();
  });
}

}  // namespace slotmesh::node
