#include "node/search/commands/index_expiry.h"

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "node/resp/split_args.h"
#include "node/search/commands/definition_handlers.h"
#include "node/search/definitions/index_edits.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

constexpr int64_t kExpiryCheckNanos = 250'000'000;

int64_t IdleMillisMin(const LiveIndex& index) {
  return int64_t{1000} * index.updater().definition()->temporary_seconds;
}

}  // namespace

IndexExpiry::IndexExpiry(const SearchContext& context, CallRouter* router, SharedChanges* shared,
                         Log& log)
    : ScheduledTask(context.scheduler, Lane::kIndexing),
      context_(context),
      router_(router),
      shared_(shared),
      log_(log) {
  context_.indexes.set_on_temporary([this] { Wake(); });
}

IndexExpiry::~IndexExpiry() { context_.indexes.set_on_temporary(nullptr); }

void IndexExpiry::Stop() {
  stopped_ = true;
  deletion_.reset();
}

void IndexExpiry::Step(Budget& budget) {
  if (stopped_) return;
  if (!deletion_ || now_ns() >= checked_ns_ + kExpiryCheckNanos) CheckIndexes();
  if (deletion_ && deletion_->Run(budget)) {
    EndDeletion();
    Wake();  // Further indexes may be due.
  }
  if (!context_.indexes.temporary().empty()) WakeAt(checked_ns_ + kExpiryCheckNanos);
}

void IndexExpiry::CheckIndexes() {
  const Engine& engine = context_.engine;
  // During a pause, or while a long script delays this check, clients may be waiting to use an
  // index.
  const int64_t elapsed_ns = now_ns() - checked_ns_;
  const int64_t blocked_ns = engine.pause.Holds(Flag::kWrite, engine.now_ms)
                                 ? elapsed_ns
                                 : std::max<int64_t>(0, elapsed_ns - kExpiryCheckNanos);
  checked_ns_ += elapsed_ns;
  for (const std::shared_ptr<LiveIndex>& index : context_.indexes.temporary()) {
    index->DiscountIdleTime(blocked_ns);
    const slots::SlotSet slots = SlotsOfDatabase(engine.keyspace, index->updater().database());
    // Like keys, an index does not expire in import-mode.
    const bool is_passive =
        engine.replication.is_replica || engine.loading.active || engine.config.import_mode;
    const slots::SlotSet served =
        is_passive ? slots::SlotSet() : context_.servable_slots.For({.slots = slots});
    if (served.empty()) index->MarkUsed();
    if (deletion_ || served.First() != slots.First() || index->IdleMillis() < IdleMillisMin(*index))
      continue;
    const std::string_view words[] = {index->updater().definition()->name};
    deletion_.emplace(
        context_, router_, static_cast<ScheduledTask*>(this), index, words,
        Coordinator::Options{
            .kind = RequestKind::kInfo, .deletes = true, .idle_ms_min = IdleMillisMin(*index)});
  }
}

void IndexExpiry::EndDeletion() {
  const absl::Status status = deletion_->status();
  const std::shared_ptr<LiveIndex> index = deletion_->index();
  deletion_.reset();
  if (absl::IsAborted(status)) return;  // The index now has the time of its last use elsewhere.
  // Whatever fails from here on is tried again after a further period.
  index->MarkUsed();
  Engine& engine = context_.engine;
  const std::shared_ptr<const Definition> definition = index->updater().definition();
  const std::string name = QuoteArg(definition->name);
  if (!status.ok()) {
    return log_.Warning(
        StrCat("The temporary search index ", name, " cannot expire: ", ToStd(status.message())));
  }
  const bool may_write =
      !engine.replication.is_replica && !engine.pause.Holds(Flag::kWrite, engine.now_ms);
  if (index->is_dropped() || !may_write) return;
  log_.Notice(StrCat("The temporary search index ", name, " was unused for ",
                     definition->temporary_seconds, " s. Its documents are deleted"));
  const int database = index->updater().database();
  if (shared_ != nullptr)
    return shared_->EditIndexes(database, DropIfUnchanged(*definition), [](const auto&) {});
  IndexRecords& records = engine.keyspace.index_records();
  absl::StatusOr<DatabaseIndexes> edited = records.Edited(database, DropIndex(definition->name));
  if (!edited.ok()) return;
  records.Replace(database, *std::move(edited));
  JournalDrop(engine, database, definition->name);
}

}  // namespace slotmesh::node::search
