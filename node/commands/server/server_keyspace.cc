// FLUSHALL, FLUSHDB, SWAPDB.
#include <memory>
#include <optional>
#include <vector>

#include "node/commands/common/other_database.h"
#include "node/commands/server/server.h"
#include "node/commands/server/server_handlers.h"
#include "node/engine/flush.h"
#include "node/engine/named_database.h"
#include "node/engine/server_observer.h"
#include "node/engine/shared_changes.h"
#include "node/resp/errors.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kFirstIndex = "ERR invalid first DB index";
constexpr std::string_view kSecondIndex = "ERR invalid second DB index";
constexpr std::string_view kSwapInCluster = "ERR SWAPDB is not allowed in cluster mode";

// Whether the flush is to free on the spot; nothing, with the error replied, for other words.
std::optional<bool> IsSync(CommandContext& ctx, Args args) {
  if (args.size() == 1) return !ctx.engine().config.lazyfree_lazy_user_flush;
  if (args.size() == 2 && EqualsIgnoreCase(args[1], "sync")) return true;
  if (args.size() == 2 && EqualsIgnoreCase(args[1], "async")) return false;
  ctx.reply().Error(errors::kSyntax);
  return std::nullopt;
}

// The effect has the database's slot, so that a move of the database carries it.
void FlushWhole(CommandContext& ctx, int index, bool sync) {
  if (index == kAbsentDatabase) return;
  ctx.MarkChanged(FlushDatabase(ctx.engine(), index, sync));
  EffectIn(ctx, index, index, {"FLUSHDB", sync ? "SYNC" : "ASYNC"});
}

// Drops the search indexes of flushed whole databases, and replies. A transaction or a script does
// not wait for the cluster's decision.
void FinishWholeFlush(CommandContext& ctx, std::vector<int> databases) {
  Engine& engine = ctx.engine();
  std::erase_if(databases,
                [&](int one) { return engine.keyspace.index_records().In(one).empty(); });
  if (databases.empty() || !RunsClientRequest(engine)) return ctx.reply().Ok();
  const BlockedClients::Ticket ticket = ctx.may_block() ? engine.blocked.Block(ctx.client()) : 0;
  if (ticket == 0) ctx.reply().Ok();
  const auto left = std::make_shared<size_t>(databases.size());
  const auto answer = [&engine, ticket, left](const absl::StatusOr<SharedOutcome>& outcome) {
    if (outcome.ok() && --*left > 0) return;
    engine.blocked.Complete(ticket, [&](Client& client) {
      if (outcome.ok()) return client.reply().Ok();
      client.reply().Error(StrCat("ERR the keys are removed, but the search indexes may remain: ",
                                  ToStd(outcome.status().message())));
    });
  };
  const auto drop_all = [](DatabaseIndexes& indexes) {
    indexes.clear();
    return absl::OkStatus();
  };
  for (const int database : databases)
    ctx.family<ServerFamily>().shared->EditIndexes(database, drop_all, answer);
}

void FlushVisible(CommandContext& ctx, bool sync) {
  const std::optional<std::vector<int>> visible = VisibleDatabasesOrReply(ctx);
  if (!visible.has_value()) return;
  for (const int index : *visible) FlushWhole(ctx, index, sync);
  FinishWholeFlush(ctx, *visible);
}

// FLUSHALL on a node that has no keys outside its ordinary databases.
void FlushEverything(CommandContext& ctx, bool sync) {
  const FreeingMode mode(ctx.keyspace(), sync);
  const uint64_t keys = ctx.keyspace().size();
  FlushKeyspace(ctx.engine(), /*in_background=*/!sync);
  auto& family = ctx.family<ServerFamily>();
  // Nobody wants copies of what is gone, which keep its memory.
  if (family.replication != nullptr) family.replication->CancelCopy();
  Persistence& persistence = family.persistence;
  (void)persistence.CancelBackgroundSave();
  if (!persistence.has_save_points()) return ctx.MarkChanged(static_cast<int64_t>(keys));
  // The file must not bring back at the next start what is gone now.
  (void)persistence.Save();
}

// FLUSHALL beside whole databases with keys. Copies that are under way still need those keys, and
// saving them in the foreground would stall their clients.
void FlushOrdinary(CommandContext& ctx, bool sync) {
  for (int index = 0; index < ctx.keyspace().database_count(); ++index) {
    ctx.MarkChanged(FlushDatabase(ctx.engine(), index, sync));
  }
  Persistence& persistence = ctx.family<ServerFamily>().persistence;
  if (ctx.changes() == 0 || !persistence.has_save_points() || ctx.engine().loading.active) return;
  (void)persistence.CancelBackgroundSave();
  (void)persistence.SaveInBackground();
}

// Nothing, with the error replied, if the word is no integer.
std::optional<int64_t> Index(CommandContext& ctx, std::string_view word, std::string_view error) {
  const std::optional<int64_t> index = ParseInt64(word);
  if (!index.has_value() || *index < INT32_MIN || *index > INT32_MAX) {
    ctx.reply().Error(error);
    return std::nullopt;
  }
  return index;
}

// Each flush within a transaction or script sends its own invalidation, as in Valkey.
void FinishOrdinaryFlush(CommandContext& ctx) {
  Tracking& tracking = ctx.engine().messages.tracking;
  if (tracking.flush_waits()) tracking.SendFlush();
  ctx.reply().Ok();
}

}  // namespace

// A flush goes to copies even if it found no keys here.
void FlushAll(CommandContext& ctx, Args args) {
  const std::optional<bool> sync = IsSync(ctx, args);
  if (!sync.has_value()) return;
  if (ctx.db().whole()) return FlushVisible(ctx, *sync);
  if (ctx.keyspace().size() == ctx.keyspace().ordinary_size()) {
    FlushEverything(ctx, *sync);
  } else {
    FlushOrdinary(ctx, *sync);
  }
  ctx.JournalVerbatim();
  FinishOrdinaryFlush(ctx);
}

void FlushDb(CommandContext& ctx, Args args) {
  const std::optional<bool> sync = IsSync(ctx, args);
  if (!sync.has_value()) return;
  const int index = ctx.client().database;
  if (ctx.db().whole()) {
    FlushWhole(ctx, index, *sync);
    return FinishWholeFlush(ctx, {index});
  }
  int64_t removed = FlushDatabase(ctx.engine(), index, *sync);
  // The indexes of a cluster also cover the keys of other shards.
  if (!ctx.keyspace().cluster()) {
    removed += std::ssize(ctx.keyspace().index_records().In(index));
    ctx.keyspace().index_records().Replace(index, {});
  }
  ctx.MarkChanged(removed);
  ctx.Effect(args, removed == 0 ? kEmptyFlush : kNoSlot);
  FinishOrdinaryFlush(ctx);
}

void SwapDb(CommandContext& ctx, Args args) {
  const bool whole = ctx.db().whole();
  if (ctx.keyspace().cluster() && !whole) return ctx.reply().Error(kSwapInCluster);
  const std::optional<int64_t> first = Index(ctx, args[1], kFirstIndex);
  if (!first.has_value()) return;
  const std::optional<int64_t> second = Index(ctx, args[2], kSecondIndex);
  if (!second.has_value()) return;
  const std::optional<int> a = OtherDatabaseOrReply(ctx, *first);
  if (!a.has_value()) return;
  const std::optional<int> b = OtherDatabaseOrReply(ctx, *second);
  if (!b.has_value()) return;
  if (whole && *a == *b) return ctx.reply().Ok();
  if (*a != *b) ctx.keyspace().Swap(*a, *b);
  ctx.MarkChanged();
  // No slot move can carry this effect. It aborts the moves of the two databases.
  if (whole) EffectIn(ctx, *a, kNoSlot, {"SWAPDB", StrCat(*a), StrCat(*b)});
  ctx.reply().Ok();
}

}  // namespace slotmesh::node
