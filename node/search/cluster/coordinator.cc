#include "node/search/cluster/coordinator.h"

#include <algorithm>
#include <utility>

#include "node/resp/errors.h"
#include "node/search/parser/request_parser.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node::search {

absl::Status NoSuchIndex(std::string_view name) {
  constexpr size_t kShownBytesMax = 128;
  return absl::NotFoundError(StrCat(name.substr(0, kShownBytesMax), ": no such index"));
}

Coordinator::Coordinator(const Site& site, Switchboard* board, ScheduledTask* task,
                         std::shared_ptr<LiveIndex> index, Args words, const Options& options)
    : site_(site),
      board_(board),
      task_(task),
      options_(options),
      index_(std::move(index)),
      everything_{.slots = SlotsOfDatabase(site.engine.keyspace, index_->follower().database())},
      order_{.kind = options.kind,
             .database = static_cast<uint32_t>(index_->follower().database()),
             .default_dialect = static_cast<uint8_t>(site.engine.config.search_default_dialect),
             .synced = options.synced,
             .words = {words.begin(), words.end()}},
      reply_(&output_, options.protocol) {
  order_.words.front() = index_->follower().definition()->name;  // An alias may change.
  Begin(words);
  const int64_t wanted_ms = request_.timeout_ms.value_or(site.engine.config.search_timeout);
  const int64_t most_ms = task == nullptr ? kUnslicedMillisMax : kTimeoutMillisMax;
  const bool is_deleting = order_.purpose == Purpose::kDeletion;
  const int64_t limit_ms = wanted_ms <= 0 || is_deleting ? most_ms : std::min(wanted_ms, most_ms);
  deadline_ns_ = site.scheduler.now_ns() + limit_ms * kNanosPerMilli;
}

void Coordinator::Begin(Args words) {
  const Config& config = site_.engine.config;
  absl::StatusOr<Request> request = ParseRequest(
      order_.kind, words, index_->follower().definition(),
      {.default_dialect = order_.default_dialect,
       .search_results_max = static_cast<uint64_t>(config.search_max_search_results),
       .aggregate_results_max = static_cast<uint64_t>(config.search_max_aggregate_results)});
  if (!request.ok()) return status_.Update(request.status());
  request_ = *std::move(request);
  order_.purpose = options_.deletes ? Purpose::kDeletion : Purpose::kResults;
  order_.digest = index_->digest();
  order_.statistics.clear();
  if (board_ != nullptr && site_.holdings.Servable(everything_) != everything_.slots)
    return BeginFirstRound();
  pass_ = std::make_unique<ShardPass>(ShardPass::Input{site_.engine, site_.holdings, *index_,
                                                       order_, request_, everything_, task_,
                                                       /*is_only_pass=*/true});
}

void Coordinator::FollowDefinition() {
  pass_.reset();
  round_.reset();
  const std::string& name = order_.words.front();
  std::shared_ptr<LiveIndex> next = site_.indexes.Find(index_->follower().database(), name);
  // The user's rights were checked for the old prefixes.
  if (next == nullptr || options_.deletes ||
      next->follower().definition()->prefixes != request_.definition->prefixes) {
    return status_.Update(NoSuchIndex(name));
  }
  index_ = std::move(next);
  Begin(std::vector<std::string_view>(order_.words.begin(), order_.words.end()));
}

// A deletion first asks for results, so that it removes nothing while a shard is missing.
void Coordinator::BeginFirstRound() {
  BeginRound(NeedsStatistics(request_) ? Purpose::kStatistics : Purpose::kResults);
}

void Coordinator::BeginRound(Purpose purpose) {
  order_.purpose = purpose;
  if (task_ == nullptr || board_ == nullptr) {
    return status_.Update(absl::FailedPreconditionError(
        "This request needs other nodes, so it cannot run in a transaction, a script or a module"));
  }
  round_ = std::make_unique<Round>(*board_, *task_, order_, everything_.slots,
                                   options_.prefers_replicas);
}

bool Coordinator::Run(Budget& budget) {
  if (Gather(budget)) {
    if (!merger_) return true;
    if (merger_->Run(reply_, budget)) {
      status_ = merger_->status();
      return true;
    }
    if (task_ != nullptr) task_->Wake();
  }
  if (task_ == nullptr || task_->now_ns() >= deadline_ns_) {
    TimeOut();
    return true;
  }
  task_->WakeAt(deadline_ns_);
  return false;
}

bool Coordinator::Gather(Budget& budget) {
  while (pass_ != nullptr || round_ != nullptr) {
    if (index_->is_dropped()) {
      FollowDefinition();
    } else if (pass_ != nullptr) {
      if (!pass_->Run(budget)) return false;
      EndPass();
    } else {
      if (!round_->Run(deadline_ns_)) return false;
      EndRound();
    }
  }
  return true;
}

void Coordinator::EndPass() {
  const std::unique_ptr<ShardPass> pass = std::move(pass_);
  Answer& answer = pass->answer();
  if (answer.outcome == CallOutcome::kFailed)
    return status_.Update(WireStatus("-" + answer.reason));
  if (answer.outcome != CallOutcome::kServed) return BeginFirstRound();
  std::vector<ShardResult> results;
  results.push_back({std::move(answer.parts)});
  BeginMerge(std::move(results));
}

void Coordinator::EndRound() {
  const std::unique_ptr<Round> round = std::move(round_);
  status_ = round->coverage().status();
  if (!status_.ok()) return;
  if (options_.deletes && order_.purpose == Purpose::kResults) {
    deadline_ns_ = task_->now_ns() + kTimeoutMillisMax * kNanosPerMilli;
    return BeginRound(Purpose::kDeletion);
  }
  if (order_.purpose != Purpose::kStatistics) return BeginMerge(round->coverage().TakeResults());
  TextStatistics sum;
  for (const ShardResult& result : round->coverage().TakeResults()) {
    if (!AddStatistics(result.parts.front(), &sum))
      return status_.Update(absl::DataLossError(kMalformedResult));
  }
  order_.statistics = EncodeStatistics(sum);
  BeginRound(Purpose::kResults);
}

void Coordinator::BeginMerge(std::vector<ShardResult> results) {
  if (!options_.deletes) merger_.emplace(request_, std::move(results));
}

void Coordinator::TimeOut() {
  std::string obstacle = "the result takes too long to merge";
  if (pass_ != nullptr) obstacle = pass_->DescribeObstacle();
  if (round_ != nullptr) obstacle = round_->DescribeObstacle();
  status_ = WireStatus(StrCat("-Timeout limit was reached: ", obstacle));
  timed_out_ = true;
}

}  // namespace slotmesh::node::search
