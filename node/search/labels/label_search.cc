#include "node/search/labels/label_search.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/engine/access_control.h"
#include "node/search/labels/label_pass.h"
#include "node/search/labels/series_merger.h"

namespace slotmesh::node::search {
namespace {

// A LabelPass for another node's call, with the request that it has parsed.
class CalledLabelPass final : private SeriesCall, public LabelPass {
 public:
  CalledLabelPass(const SearchContext& context, LiveLabels& labels, const CallFrame& frame,
                  ScheduledTask& task)
      : SeriesCall(frame.query_call, /*name=*/""),
        LabelPass({context, labels, *this, &frame.assignment, &task}) {}
};

QueryCall QueryCallOf(CommandContext& ctx, timeseries::LabelCommand command, Args words) {
  const Client& client = ctx.client();
  QueryCall query_call = {.purpose = Purpose::kSeries,
                          .database = static_cast<uint32_t>(client.database),
                          .synced = IsSynced(ctx.engine(), client)};
  query_call.words.reserve(1 + words.size());
  query_call.words.push_back(SeriesCall::FirstWord(command, ctx.reply().protocol()));
  query_call.words.insert(query_call.words.end(), words.begin(), words.end());
  if (client.account != nullptr) query_call.user = client.account->name();
  return query_call;
}

ReadableKeys ReadableKeysOf(CommandContext& ctx) {
  const Client& client = ctx.client();
  if (client.user == nullptr || client.user->unrestricted()) return std::nullopt;
  return AccessControl::SelectorsFor(client, ctx.command(), ctx.engine().running.args);
}

// Takes one request from its words to its reply.
class LabelCoordinator final : public ClientQuery {
 public:
  LabelCoordinator(SearchFamily& search, LiveLabels& labels,
                   std::shared_ptr<const Assignment> all_slots, ScheduledTask* task,
                   CommandContext& ctx, QueryCall query_call)
      : ClientQuery(search.context, task, ctx.reply().protocol(), /*revocable=*/true),
        search_(search),
        query_call_(std::move(query_call)),
        call_(query_call_, ctx.command().full_name()),
        readable_(ReadableKeysOf(ctx)),
        prefers_replicas_(PrefersReplicas(ctx.client())),
        all_slots_(std::move(all_slots)) {
    SetDeadline(begin_ns_, ctx.engine().config.search_timeout);
    status_ = call_.request().status();
    // It refuses unless this node has the whole database. It needs no calls, so it can also answer
    // within a transaction.
    pass_.emplace(
        LabelPass::Input{context_, labels, call_, all_slots_.get(), task, /*is_only_pass=*/true});
  }

 private:
  bool Advance(Budget& budget) override {
    if (pass_) {
      if (!pass_->Run(budget)) return false;
      EndPass();
    }
    if (round_ != nullptr) {
      if (!round_->Run(deadline_ns())) return false;
      status_ = round_->coverage().status();
      if (status_.ok()) BeginMerge(round_->coverage().TakeResults());
      round_.reset();
    }
    if (!status_.ok()) return true;
    if (merger_->Run(reply_, budget)) {
      status_ = merger_->status();
      return true;
    }
    if (task_ != nullptr) task_->Wake();
    return false;
  }

  void EndPass() {
    Answer& answer = pass_->answer();
    if (answer.outcome == CallOutcome::kServed) {
      std::vector<ShardResult> results;
      results.push_back({std::move(answer.parts)});
      BeginMerge(std::move(results));
    } else {
      status_ =
          answer.outcome == CallOutcome::kFailed ? WireStatus("-" + answer.reason) : BeginRound();
    }
    pass_.reset();
  }

  absl::Status BeginRound() {
    if (task_ == nullptr || !all_slots_) return NeedsOtherNodes();
    // Such a member would drop the call, and the query would end in a timeout.
    if (search_.cluster->picture().protocol < timeseries::kProtocol) {
      return absl::FailedPreconditionError(
          "A member runs an older version of slotmesh, which lacks time series. Upgrade or remove "
          "it first");
    }
    round_ = std::make_unique<Round>(*search_.router, *task_, memory_, query_call_,
                                     all_slots_->slots, prefers_replicas_);
    return absl::OkStatus();
  }

  void BeginMerge(std::vector<ShardResult> results) {
    merger_.emplace(*call_.request(), std::move(readable_), std::move(results));
  }

  std::string DescribeWait() const override {
    if (round_ != nullptr) return round_->DescribeWait();
    return std::string(pass_ ? pass_->DescribeWait() : kMergesTooLong);
  }

  size_t MemoryUsage() const override {
    return sizeof(*this) + MemoryOfRequest(query_call_) + output_.memory_bytes() +
           (pass_ ? pass_->MemoryUsage() : 0) +
           (round_ != nullptr ? round_->coverage().held_bytes() : 0) +
           (merger_ ? merger_->MemoryUsage() : 0);
  }

  SearchFamily& search_;
  const QueryCall query_call_;
  const SeriesCall call_;
  ReadableKeys readable_;
  const bool prefers_replicas_;
  const std::shared_ptr<const Assignment> all_slots_;  // Null on a standalone node.
  // The current stage. At most one of these three exists.
  std::optional<LabelPass> pass_;
  std::unique_ptr<Round> round_;
  std::optional<SeriesMerger> merger_;
};

}  // namespace

LabelSearch::LabelSearch(SearchFamily& search)
    : search_(search),
      labels_(search.context.engine.keyspace, search.scheduler, search.indexes.memory()) {
  if (search.router == nullptr) return;
  search.router->service().set_series_passes(
      [this](const CallFrame& frame, ScheduledTask& task) -> std::unique_ptr<Pass> {
        return std::make_unique<CalledLabelPass>(search_.context, labels_, frame, task);
      });
}

std::shared_ptr<const Assignment> LabelSearch::AllSlotsOf(int database) {
  if (search_.router != nullptr && std::exchange(last_database_, database) != database) {
    all_slots_ = std::make_shared<Assignment>(
        Assignment{.slots = SlotsOfDatabase(search_.context.engine.keyspace, database)});
  }
  return all_slots_;
}

void LabelSearch::Run(CommandContext& ctx, timeseries::LabelCommand command, Args words) {
  search_.queries.Run(ctx, [&](ScheduledTask* task) -> std::unique_ptr<ClientQuery> {
    return std::make_unique<LabelCoordinator>(search_, labels_, AllSlotsOf(ctx.client().database),
                                              task, ctx, QueryCallOf(ctx, command, words));
  });
}

}  // namespace slotmesh::node::search
