// Requests that waited for a key run again once it is ready.
#include <memory>
#include <utility>

#include "node/command/dispatcher.h"

namespace slotmesh::node {

bool Dispatcher::IsReady(const KeyWaiters::Waiter& waiter, int database, std::string_view key) {
  // Who is about to be closed must not take anything.
  if (waiter.client->close_now || waiter.client->close_after_reply) return false;
  if (key.data() == nullptr) {
    const uint64_t begin = waiter.client->output.end_position();
    if (!IsRedirected(waiter)) return false;
    waiter.client->HoldBackReply(begin);
    (void)(*waiter.attempt)(key);
    return true;
  }
  if (waiter.attempt == nullptr && waiter.or_without_key) return true;
  const Entry* entry = engine_.keyspace.database(database).FindRaw(HashKey(engine_.keyspace, key));
  const bool there = entry != nullptr && !entry->IsExpired(engine_.now_ms);
  if (waiter.attempt == nullptr) return there && entry->kind() == waiter.kind;
  // The attempt may end the wait, and what is named here with it.
  const std::shared_ptr<const KeyWaiters::Attempt> attempt = waiter.attempt;
  if (!there && !waiter.or_without_key) return false;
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
  // While the slot is still migrating the client waits on. It gets MOVED when the slot has left.
  if (!refusal || refusal->code == RefusalCode::kWait || refusal->code == RefusalCode::kAsk) {
    return false;
  }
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
    client.rerun = {.active = true, .deadline_ms = turn.waiter.deadline_ms, .place = turn.place};
    client.asking = turn.waiter.asking;
    client.asking_fresh = false;
    (void)Execute(client, turn.waiter.request.view(), RequestOrigin::kClient);
    if (!client.waits()) client.rerun = {};
    return !client.waits();
  });
}

}  // namespace slotmesh::node
