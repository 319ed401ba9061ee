#include "node/search/cluster/coordinator.h"

#include <algorithm>
#include <utility>

#include "node/resp/errors.h"
#include "node/search/execution/evaluate.h"
#include "node/search/parser/request_parser.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node::search {

absl::Status NoSuchIndex(std::string_view name) {
  constexpr size_t kShownBytesMax = 128;
  // Client libraries detect a missing index by one of these three phrases, from different versions
  // of RediSearch.
  return absl::NotFoundError(StrCat(
      "Index not found (Unknown index name): ", name.substr(0, kShownBytesMax), ": no such index"));
}

Coordinator::Coordinator(const SearchContext& context, CallRouter* router, ScheduledTask* task,
                         std::shared_ptr<LiveIndex> index, Args words, const Options& options)
    : context_(context),
      router_(router),
      task_(task),
      options_(options),
      // A deletion must not stop with a part of the documents deleted.
      memory_(context.query_memory, options.deletes ? nullptr : task),
      index_(std::move(index)),
      all_slots_{.slots = SlotsOfDatabase(context.engine.keyspace, index_->updater().database())},
      query_call_{
          .kind = options.kind,
          .database = static_cast<uint32_t>(index_->updater().database()),
          .default_dialect = static_cast<uint8_t>(context.engine.config.search_default_dialect),
          .synced = options.synced,
          .words = {words.begin(), words.end()}},
      reply_(&output_, options.protocol) {
  // The shards get the index's own name, because an alias may move to another index meanwhile.
  query_call_.words.front() = index_->updater().definition()->name;
  Begin(words);
  const int64_t requested_ms = request_.timeout_ms.value_or(context.engine.config.search_timeout);
  int64_t limit_ms = task == nullptr ? kUnslicedMillisMax : kTimeoutMillisMax;
  // A timeout of 0 asks for the longest time. A deletion always gets that, because it could
  // otherwise stop with a part of the documents deleted.
  if (requested_ms > 0 && query_call_.purpose != Purpose::kDeletion) {
    limit_ms = std::min(limit_ms, requested_ms);
  }
  deadline_ns_ = context.scheduler.now_ns() + limit_ms * kNanosPerMilli;
}

void Coordinator::Begin(Args words) {
  const Config& config = context_.engine.config;
  absl::StatusOr<Request> request = ParseRequest(
      query_call_.kind, words, index_->updater().definition(), &FindFunction,
      {.default_dialect = query_call_.default_dialect,
       .search_results_max = static_cast<uint64_t>(config.search_max_search_results),
       .aggregate_results_max = static_cast<uint64_t>(config.search_max_aggregate_results)});
  if (!request.ok()) return status_.Update(request.status());
  request_ = *std::move(request);
  query_call_.purpose = options_.deletes ? Purpose::kDeletion : Purpose::kResults;
  query_call_.digest = index_->digest();
  query_call_.statistics.clear();
  // A node that has the whole database needs no calls, so it can also answer within a transaction.
  const bool has_all_slots =
      router_ == nullptr || context_.servable_slots.For(all_slots_) == all_slots_.slots;
  if (!has_all_slots) return BeginFirstRound();
  pass_ = std::make_unique<ShardPass>(ShardPass::Input{.engine = context_.engine,
                                                       .servable_slots = context_.servable_slots,
                                                       .index = *index_,
                                                       .query_call = query_call_,
                                                       .request = request_,
                                                       .assignment = all_slots_,
                                                       .task = task_,
                                                       .is_only_pass = true});
}

// FT.ALTER replaces an index with a new one of the same name. A request continues on that one.
void Coordinator::RestartWithNewDefinition() {
  pass_.reset();
  round_.reset();
  const std::string& name = query_call_.words.front();
  std::shared_ptr<LiveIndex> next = context_.indexes.Find(index_->updater().database(), name);
  // The user's permissions were checked for the old prefixes only. A deletion must not reach an
  // index other than the one that the client named.
  if (next == nullptr || options_.deletes ||
      next->updater().definition()->prefixes != request_.definition->prefixes) {
    return status_.Update(NoSuchIndex(name));
  }
  index_ = std::move(next);
  Begin(std::vector<std::string_view>(query_call_.words.begin(), query_call_.words.end()));
}

// A deletion first asks for results, so that it removes nothing while a shard is missing.
void Coordinator::BeginFirstRound() {
  BeginRound(NeedsStatistics(request_) ? Purpose::kStatistics : Purpose::kResults);
}

void Coordinator::BeginRound(Purpose purpose) {
  query_call_.purpose = purpose;
  if (task_ == nullptr || router_ == nullptr) {
    return status_.Update(absl::FailedPreconditionError(
        "This request needs other nodes, so it cannot run in a transaction, a script or a module"));
  }
  round_ = std::make_unique<Round>(*router_, *task_, memory_, query_call_, all_slots_.slots,
                                   options_.prefers_replicas);
}

bool Coordinator::Run(Budget& budget) {
  if (memory_.is_revoked()) {
    status_ = context_.query_memory.Error();
    return true;
  }
  if (Gather(budget)) {
    if (!merger_) return true;  // The request has failed, or was a deletion.
    if (merger_->Run(reply_, budget)) {
      status_ = merger_->status();
      return true;
    }
    // The merger waits for nothing but its next slice.
    if (task_ != nullptr) task_->Wake();
  }
  // Without a task there is no next slice.
  if (task_ == nullptr || task_->now_ns() >= deadline_ns_) {
    TimeOut();
    return true;
  }
  memory_.Set(MemoryUsage());
  task_->WakeAt(deadline_ns_);
  return false;
}

size_t Coordinator::MemoryUsage() const {
  size_t bytes = sizeof(*this) + MemoryOfRequest(query_call_) + output_.memory_bytes();
  if (pass_ != nullptr) bytes += pass_->MemoryUsage();
  if (round_ != nullptr) bytes += round_->coverage().held_bytes();
  if (merger_) bytes += merger_->MemoryUsage();
  return bytes;
}

bool Coordinator::Gather(Budget& budget) {
  // The end of a pass or a round may begin another round.
  while (pass_ != nullptr || round_ != nullptr) {
    if (index_->is_dropped()) {
      RestartWithNewDefinition();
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
  // This node has lost a slot or its lease since Begin(). A round finds the new owner, or retries.
  if (answer.outcome != CallOutcome::kServed) return BeginFirstRound();
  std::vector<ShardResult> results;
  results.push_back({std::move(answer.parts)});
  BeginMerge(std::move(results));
}

void Coordinator::EndRound() {
  const std::unique_ptr<Round> round = std::move(round_);
  status_ = round->coverage().status();
  if (!status_.ok()) return;
  if (options_.deletes && query_call_.purpose == Purpose::kResults) {
    // All shards have answered. The deletion itself gets the longest time, as in the constructor.
    deadline_ns_ = task_->now_ns() + kTimeoutMillisMax * kNanosPerMilli;
    return BeginRound(Purpose::kDeletion);
  }
  if (query_call_.purpose != Purpose::kStatistics)
    return BeginMerge(round->coverage().TakeResults());
  // Each shard scores with the sum, so a score does not depend on where the document is.
  TextStatistics sum;
  for (const ShardResult& result : round->coverage().TakeResults()) {
    if (!AddStatistics(result.parts.front(), &sum))
      return status_.Update(absl::DataLossError(kMalformedResult));
  }
  query_call_.statistics = EncodeStatistics(sum);
  BeginRound(Purpose::kResults);
}

void Coordinator::BeginMerge(std::vector<ShardResult> results) {
  if (!options_.deletes) merger_.emplace(request_, std::move(results));
}

void Coordinator::TimeOut() {
  std::string wait_reason = "the result takes too long to merge";
  if (pass_ != nullptr) wait_reason = pass_->DescribeWait();
  if (round_ != nullptr) wait_reason = round_->DescribeWait();
  status_ = WireStatus(StrCat("-Timeout limit was reached: ", wait_reason));
  timed_out_ = true;
}

}  // namespace slotmesh::node::search
