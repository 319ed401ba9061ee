#include "node/dispatch/command_accounting.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "node/dispatch/hot_key_costs.h"
#include "node/engine/script_run.h"
#include "node/engine/server_observer.h"
#include "node/resp/request_text.h"
#include "slots/base/time_units.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

// The length of the request MULTI, which arrives before the transaction's slot is known.
constexpr uint64_t kMultiBytes = 15;

// A primary gets no replies, nor does a client that has turned them off.
bool RepliesAreSent(const Client& client, RequestOrigin origin) {
  return origin == RequestOrigin::kClient &&
         (client.reply_mode == ReplyMode::kOn || client.reply_mode == ReplyMode::kSkipNext);
}

}  // namespace

struct CommandAccounting::LoggedCommand {
  const Command& command;
  Args args;
  const Client& client;
  absl::FunctionRef<bool(size_t word)> is_redacted;
};

void CommandAccounting::RecordEndOfWait(Client& client) {
  ++client.commands;
  // CLIENT UNBLOCK and changes of the role end a wait without running the command.
  const bool aborted = client.reply().last_error_code() == "UNBLOCKED";
  if (CountErrors(client, client.last_command)) {
    CommandStats& stats = client.last_command->stats();
    ++(aborted ? stats.rejected : stats.failed);
  }
  EndSlotCost(client);
}

void CommandAccounting::RecordBackgroundWork(const BackgroundWork& work) {
  CommandStats& stats = work.command.stats();
  for (Reply* reply : {&work.client.reply(), &work.thread_reply}) {
    if (reply->error_count() == 0) continue;
    ++stats.failed;
    engine_.stats.CountError(reply->last_error_code(), /*made_up=*/false);
    if (work.client.account != nullptr) ++work.client.account->counts.errors;
    reply->ClearErrors();
  }
  RecordLatency(stats, static_cast<uint64_t>(work.micros));
  const auto uncounted_micros = static_cast<double>(work.micros - work.handler_micros);
  stats.ticks += static_cast<uint64_t>(uncounted_micros / engine_.micros_per_tick);

  const LoggedCommand logged{work.command, work.args, work.client, work.is_redacted};
  if (work.micros > 0 || !work.runs_again) Log(&engine_.slow_log, logged, work.micros);
  if (work.runs_again) return;
  Log(engine_.large_requests, logged, static_cast<int64_t>(RequestLength(work.args)));
  Log(engine_.large_replies, logged,
      static_cast<int64_t>(work.client.output.end_position() - work.reply_begin));
}

void CommandAccounting::RecordRefusal(const Request& request, const Command* command,
                                      const Refusal& refusal, std::string_view error) {
  // The inner commands of scripts and modules have no client id and are not reported.
  if (engine_.reports_results && request.client.id() != 0) {
    CommandResult result{CommandResult::Outcome::kRejected, request.client, command, request.args};
    const AclVerdict& acl = refusal.acl;
    if (acl.allowed()) {
      // For a routing refusal, modules expect the error code alone.
      result.detail = IsRouting(refusal.code) ? error.substr(0, error.find(' ')) : error;
    } else {
      result.outcome = CommandResult::Outcome::kDenied;
      result.denial = acl.denial;
      if (acl.denial == AclDenial::kKey || acl.denial == AclDenial::kChannel) {
        result.detail = request.args[acl.word];
      }
    }
    Tell(engine_, &ServerObserver::OnResult, result);
  }
  if (command != nullptr) ++command->stats().rejected;
  if (request.origin == RequestOrigin::kClient)
    engine_.access.accounts().RecordRequest(request.client, /*ticks=*/0);
}

void CommandAccounting::ReportRun(CommandContext& ctx, Args args, bool failed, uint64_t micros) {
  using Outcome = CommandResult::Outcome;
  Tell(engine_, &ServerObserver::OnResult,
       CommandResult{.outcome = failed ? Outcome::kFailed : Outcome::kSucceeded,
                     .client = ctx.client(),
                     .command = &ctx.command(),
                     .args = args,
                     .from_module = ctx.origin() == RequestOrigin::kModule,
                     .micros = micros,
                     .changes = static_cast<uint64_t>(ctx.changes())});
}

// --- The costs of slots. ---

void CommandAccounting::BeginSlotCost(const Request& request) {
  Client& client = request.client;
  if (client.rerun.active) return;  // The cost of the earlier runs stays.
  client.slot_cost = {.slot = request.slot != kNoSlot ? request.slot : SlotsOf(request).slot};
  uint64_t& bytes_in = client.slot_cost.usage.bytes_in;
  bytes_in = client.inline_bytes != 0 ? client.inline_bytes : RequestLength(request.args);
  if (Has(request.command->flags(), Flag::kRunsTransaction)) bytes_in += kMultiBytes;
}

void CommandAccounting::AddSlotCost(const Request& request, uint64_t ticks, uint64_t reply_begin) {
  Client& client = request.client;
  client.slot_cost.usage.ticks += ticks;
  if (!client.waits() && RepliesAreSent(client, request.origin)) {
    client.slot_cost.usage.bytes_out += client.output.end_position() - reply_begin;
  }
}

void CommandAccounting::EndSlotCost(Client& client) {
  const Client::SlotCost cost = std::exchange(client.slot_cost, {});
  const bool is_hash_slot = cost.slot != kNoSlot && cost.slot < slots::kSlotCount;
  if (is_hash_slot && counts_slots()) engine_.slot_stats->Add(cost.slot, cost.usage);
}

void CommandAccounting::SampleLoad(const Request& request, uint64_t ticks) {
  constexpr size_t kKeysMax = 16;
  const uint64_t requests = load_.Add(request.slot, ticks);
  const std::vector<std::string_view> keys = KeyNamesOf(*request.command, request.args);
  const double nanos =
      static_cast<double>(ticks * requests) * engine_.micros_per_tick * kNanosPerMicro;
  const RecentKeys::Place place{request.client.database, std::max(request.slot, 0)};
  for (size_t i = 0; i < std::min(keys.size(), kKeysMax); ++i)
    recent_keys_.Add(place, keys[i], requests, static_cast<uint64_t>(nanos) / keys.size(),
                     load_.IsSlow(ticks));
}

// --- The logs. ---

void CommandAccounting::RecordSlowRun(CommandContext& ctx, Args args, uint64_t micros) {
  // A script sees the same time in all its commands.
  if (engine_.script == nullptr) ReadClock(engine_);
  // A module that calls commands for ever is stuck.
  const bool inner =
      ctx.origin() == RequestOrigin::kScript || ctx.origin() == RequestOrigin::kModule;
  if (!inner && on_slow_request_) on_slow_request_();
  if (WasCountedBefore(ctx.origin())) return;
  const auto millis = static_cast<int64_t>(micros / kMicrosPerMilli);
  const int64_t threshold = engine_.config.latency_monitor_threshold;
  if (threshold != 0 && millis >= threshold && engine_.latency_monitor != nullptr) {
    const bool fast = Has(ctx.command().flags(), Flag::kFast);
    engine_.latency_monitor->Add(fast ? "fast-command" : "command",
                                 engine_.now_ms / kMillisPerSecond, millis);
  }
  // A command that waits is logged when it has run to its end.
  if (ctx.client().blocked == 0) Log(&engine_.slow_log, ctx, args, static_cast<int64_t>(micros));
}

void CommandAccounting::LogSizes(CommandContext& ctx, Args args, uint64_t reply_bytes) {
  if (engine_.large_replies->Wants(static_cast<int64_t>(reply_bytes))) {
    Log(engine_.large_replies, ctx, args, static_cast<int64_t>(reply_bytes));
  }
  // Counting digits costs more than this bound, which nearly all requests stay below.
  constexpr size_t kFramingMax = 32;
  size_t bound = kFramingMax;
#pragma GCC novector  // Most requests have two or three words.
  for (const std::string_view word : args) bound += word.size() + kFramingMax;
  if (engine_.large_requests->Wants(static_cast<int64_t>(bound))) {
    Log(engine_.large_requests, ctx, args, static_cast<int64_t>(RequestLength(args)));
  }
}

[[gnu::noinline]] void CommandAccounting::Log(SlowLog* log, CommandContext& ctx, Args args,
                                              int64_t amount) {
  if (WasCountedBefore(ctx.origin())) return;
  // The log shows a script's commands under the name of its caller.
  const bool inner = ctx.origin() == RequestOrigin::kScript && engine_.script != nullptr;
  const Client& client = inner ? *engine_.script->caller : ctx.client();
  const auto is_redacted = [&ctx](size_t word) { return ctx.IsRedacted(word); };
  Log(log, {ctx.command(), args, client, is_redacted}, amount);
}

void CommandAccounting::Log(SlowLog* log, const LoggedCommand& logged, int64_t amount) {
  if (log == nullptr || !log->Wants(amount)) return;
  if (Has(logged.command.flags(), Flag::kSkipCommandLog)) return;
  std::vector<std::string_view> words(logged.args.begin(), logged.args.end());
  for (size_t i = 0; i < words.size(); ++i) {
    if (logged.is_redacted(i)) words[i] = "(redacted)";
  }
  const Client& client = logged.client;
  log->Add(words, amount, engine_.now_ms / kMillisPerSecond, client.address, client.name);
}

}  // namespace slotmesh::node
