// Lets a command of the single port call the other nodes, and reply once they have answered.
//
//   ReplyWhenAnswered(ctx, CallIfAwaitable(ctx, Topic::kInfo, words),
//                     [](Client& client, const AllNodes::Answers& answers) { ... });
//
// A command in a transaction or a script cannot wait, so it replies at once without any answers.
// Engine thread only.
#ifndef SLOTMESH_NODE_ENGINE_REPLY_FROM_ALL_H_
#define SLOTMESH_NODE_ENGINE_REPLY_FROM_ALL_H_

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "node/engine/all_nodes.h"
#include "node/engine/command_context.h"
#include "node/resp/numbers.h"

namespace slotmesh::node {

// A node reads no answers while a busy script runs.
inline bool MayAwaitNodes(CommandContext& ctx) {
  return ctx.may_block() && ctx.engine().script == nullptr;
}

// For an RPC with an effect, which the other nodes get even if the command cannot wait.
inline AllNodes::Ticket SendToAllNodes(CommandContext& ctx, Topic topic, Args request) {
  AllNodes* nodes = ctx.engine().all_nodes;
  return nodes == nullptr ? 0 : nodes->Call(topic, request);
}

// For an RPC without an effect.
inline AllNodes::Ticket CallIfAwaitable(CommandContext& ctx, Topic topic, Args request) {
  return MayAwaitNodes(ctx) ? SendToAllNodes(ctx, topic, request) : 0;
}

// Calls write(Client&, const AllNodes::Answers&), unless the client leaves first. That call may
// come after the handler has returned, so `write` must own the words that it needs.
// A wait with a `deadline_ms` (wall time) also ends then, or by CLIENT UNBLOCK, without answers.
template <typename Write>
void ReplyWhenAnswered(CommandContext& ctx, AllNodes::Ticket ticket, Write write,
                       int64_t deadline_ms = BlockedClients::kNoDeadline) {
  if (ticket == 0 || !MayAwaitNodes(ctx)) return write(ctx.client(), AllNodes::Answers());
  BlockedClients::WriteReply on_timeout;
  if (deadline_ms != BlockedClients::kNoDeadline) {
    on_timeout = [write](Client& client) { write(client, AllNodes::Answers()); };
  }
  BlockedClients& blocked = ctx.engine().blocked;
  const BlockedClients::Ticket wait =
      blocked.Block(ctx.client(), deadline_ms, std::move(on_timeout));
  ctx.engine().all_nodes->Await(
      ticket, [&blocked, wait, write = std::move(write)](const AllNodes::Answers& answers) {
        blocked.Complete(wait, [&](Client& client) { write(client, answers); });
      });
}

// For a handler that has already written its reply, from position `begin` of the output on. The
// reply, and any message behind it, stays in the client's buffer until the nodes have answered.
template <std::invocable<Client&, const AllNodes::Answers&> Then>
void HoldReplyUntilAnswered(CommandContext& ctx, uint64_t begin, AllNodes::Ticket ticket, Then then,
                            int64_t deadline_ms = BlockedClients::kNoDeadline) {
  ReplyWhenAnswered(ctx, ticket, std::move(then), deadline_ms);
  if (ctx.client().blocked != 0) ctx.client().withheld_from = begin;
}
inline void HoldReplyUntilAnswered(CommandContext& ctx, uint64_t begin, AllNodes::Ticket ticket,
                                   int64_t deadline_ms = BlockedClients::kNoDeadline) {
  HoldReplyUntilAnswered(
      ctx, begin, ticket, [](Client&, const AllNodes::Answers&) {}, deadline_ms);
}

// Adds up word `index` of all answers. A word that is missing or no count adds nothing.
inline int64_t SumOfAnswers(const AllNodes::Answers& answers, size_t index = 0) {
  int64_t sum = 0;
  for (const AllNodes::Answer& answer : answers) {
    const int64_t count = index < answer.size() ? ParseInt64(answer[index]).value_or(0) : 0;
    // The upper bound keeps the sum from overflowing.
    if (count > 0 && count <= UINT32_MAX) sum += count;
  }
  return sum;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_REPLY_FROM_ALL_H_
