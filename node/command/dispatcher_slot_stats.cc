// What requests cost their slots, while CLUSTER SLOT-STATS is to know.
#include <utility>

#include "node/command/dispatcher.h"
#include "node/resp/request_text.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

// MULTI's own bytes, which came before it was known what slot they are for.
constexpr uint64_t kMultiBytes = 15;

// Replies to the primary go nowhere, nor do those that a client does not want.
bool RepliesLeave(const Client& client, RequestOrigin origin) {
  return origin == RequestOrigin::kClient &&
         (client.reply_mode == ReplyMode::kOn || client.reply_mode == ReplyMode::kSkipNext);
}

}  // namespace

// The commands inside of a transaction, script or module are part of what runs them.
void Dispatcher::RunCounted(const Request& request) {
  Client& client = request.client;
  const Command& command = *request.command;
  const Args args = request.args;
  const RequestOrigin origin = request.origin;
  const HashedKey* key = request.single_key;
  if (origin != RequestOrigin::kClient && origin != RequestOrigin::kReplication) {
    Call(client, command, args, origin, key);
    return;
  }
  // What a first run cost before it had to wait was kept.
  if (!client.rerun.active) {
    client.slot_cost = {.slot = request.slot != kNoSlot ? request.slot : SlotsOf(request).slot};
    uint64_t& bytes_in = client.slot_cost.usage.bytes_in;
    bytes_in = client.inline_bytes != 0 ? client.inline_bytes : RequestLength(args);
    if (Has(command.flags(), Flag::kRunsTransaction)) bytes_in += kMultiBytes;
  }
  if (request.is_queued()) {
    Queue(client, command, args);
    return AddCost(client);
  }
  const uint64_t reply_begin = client.output.end_position();
  client.slot_cost.usage.ticks += Call(client, command, args, origin, key);
  if (client.waits()) return;
  if (RepliesLeave(client, origin)) {
    client.slot_cost.usage.bytes_out += client.output.end_position() - reply_begin;
  }
  AddCost(client);
}

void Dispatcher::AddCost(Client& client) {
  const Client::SlotCost cost = std::exchange(client.slot_cost, {});
  SlotStats* stats = engine_.slot_stats;
  const bool is_hash_slot = cost.slot != kNoSlot && cost.slot < slots::kSlotCount;
  if (is_hash_slot && stats != nullptr && stats->active()) {
    stats->Add(cost.slot, cost.usage);
  }
}

}  // namespace slotmesh::node
