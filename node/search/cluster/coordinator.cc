#include "node/search/cluster/coordinator.h"

#include <algorithm>
#include <utility>

#include "node/resp/errors.h"
#include "node/search/execution/evaluate.h"
#include "node/search/execution/explain.h"
#include "node/search/parser/request_parser.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node::search {
namespace {

double MillisOf(int64_t nanos) { return static_cast<double>(nanos) / kNanosPerMilli; }

void WriteTime(std::string_view name, int64_t nanos, Reply& reply) {
  reply.Simple(name);
  reply.Double(MillisOf(nanos));
}

// FT.HYBRID has two plans.
PlanOutline OutlineOfRequest(const Request& request) {
  PlanOutline outline = OutlineOf(*request.definition, request.query);
  if (!request.vector_query) return outline;
  return {"UNION", "HYBRID", {outline, OutlineOf(*request.definition, *request.vector_query)}};
}

}  // namespace

absl::Status NoSuchIndex(std::string_view name) {
  constexpr size_t kShownBytesMax = 128;
  // Client libraries detect a missing index by one of these three phrases, from different versions
  // of RediSearch.
  return absl::NotFoundError(StrCat(
      "Index not found (Unknown index name): ", name.substr(0, kShownBytesMax), ": no such index"));
}

Coordinator::Coordinator(const SearchContext& context, CallRouter* router, ScheduledTask* task,
                         std::shared_ptr<LiveIndex> index, Args words, const Options& options)
    // A deletion must not stop with a part of the documents deleted.
    : ClientQuery(context, task, options.protocol, /*revocable=*/!options.deletes),
      router_(router),
      options_(options),
      index_(std::move(index)),
      all_slots_{.slots = SlotsOfDatabase(context.engine.keyspace, index_->updater().database())},
      query_call_{
          .kind = options.kind,
          .database = static_cast<uint32_t>(index_->updater().database()),
          .default_dialect = static_cast<uint8_t>(context.engine.config.search_default_dialect),
          .synced = options.synced,
          .words = {words.begin(), words.end()},
          .user = options.user},
      client_words_(words.size()) {
  // The shards get the index's own name, because an alias may move to another index meanwhile.
  query_call_.words.front() = index_->updater().definition()->name;
  const bool is_parsed = Parse(words);
  SetDeadline(begin_ns_, request_.timeout_ms.value_or(context.engine.config.search_timeout));
  if (is_parsed) Begin();
}

bool Coordinator::Parse(Args words) {
  const Config& config = context_.engine.config;
  absl::StatusOr<Request> request = ParseRequest(
      query_call_.kind, words, index_->updater().definition(), &FindFunction,
      {.default_dialect = query_call_.default_dialect,
       .search_results_max = static_cast<uint64_t>(config.search_max_search_results),
       .aggregate_results_max = static_cast<uint64_t>(config.search_max_aggregate_results)});
  if (request.ok() && request->cursor && options_.profiles)
    request = absl::InvalidArgumentError("FT.PROFILE does not support cursors");
  status_.Update(request.status());
  if (request.ok()) request_ = *std::move(request);
  if (options_.profiles) parsed_ns_ = context_.scheduler.now_ns();
  return status_.ok();
}

// A deletion gets the longest time once it may delete, because it could otherwise stop with a part
// of the documents deleted.
void Coordinator::ExtendDeadlineOfDeletion() {
  SetDeadline(context_.scheduler.now_ns(), /*timeout_ms=*/0);
}

void Coordinator::Begin() {
  if (options_.kind != RequestKind::kInfo) use_.emplace(index_);
  query_call_.purpose = options_.deletes ? Purpose::kDeletion : Purpose::kResults;
  query_call_.digest = index_->digest();
  query_call_.statistics.clear();
  // A node that has the whole database needs no calls, so it can also answer within a transaction.
  if (!context_.servable_slots.HasAll(all_slots_)) return BeginFirstRound();
  if (options_.deletes) ExtendDeadlineOfDeletion();
  pass_ = std::make_unique<ShardPass>(ShardPass::Input{.engine = context_.engine,
                                                       .servable_slots = context_.servable_slots,
                                                       .index = *index_,
                                                       .query_call = query_call_,
                                                       .request = request_,
                                                       .assignment = all_slots_,
                                                       .task = task_,
                                                       .deadline_ns = deadline_ns(),
                                                       .is_only_pass = true});
}

// FT.ALTER has changed the index, or a new one has taken its name. The request continues on that.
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
  SetOwnOptions({});
  if (Parse(std::vector<std::string_view>(query_call_.words.begin(), query_call_.words.end())))
    Begin();
}

void Coordinator::SetOwnOptions(Args options) {
  query_call_.words.resize(client_words_);
  query_call_.words.insert(query_call_.words.end(), options.begin(), options.end());
}

// A deletion first asks for results, so that it removes nothing while a shard is missing.
void Coordinator::BeginFirstRound() {
  if (NeedsStatistics(request_)) return BeginRound(Purpose::kStatistics);
  BeginResultsRound();
}

void Coordinator::BeginResultsRound() {
  request_.finds_offset = IsDeepPage(request_);
  if (request_.finds_offset) SetOwnOptions({kFindOffsetOption});
  BeginRound(Purpose::kResults);
}

void Coordinator::BeginRound(Purpose purpose) {
  query_call_.purpose = purpose;
  if (task_ == nullptr || router_ == nullptr) return status_.Update(NeedsOtherNodes());
  round_ = std::make_unique<Round>(*router_, *task_, memory_, query_call_, all_slots_.slots,
                                   options_.prefers_replicas);
}

bool Coordinator::Advance(Budget& budget) {
  while (Gather(budget)) {
    if (!merger_) return true;  // The request has failed, or was a deletion.
    if (!Merge(budget)) break;
    if (round_ == nullptr) return true;
  }
  return false;
}

bool Coordinator::Merge(Budget& budget) {
  Merger::Extras extras = {.cursors = options_.cursors};
  if (request_.kind == RequestKind::kHybrid)
    extras.elapsed_ms = MillisOf(context_.scheduler.now_ns() - begin_ns_);
  if (!merger_->Run(reply_, extras, budget)) {
    // The merger waits for nothing but its next slice.
    if (task_ != nullptr) task_->Wake();
    return false;
  }
  status_ = merger_->status();
  if (!status_.ok()) return true;
  if (merger_->offset_rank().empty()) {
    if (options_.profiles) WrapInProfile();
    return true;
  }
  const std::string rank = merger_->offset_rank();
  merger_.reset();
  request_.finds_offset = false;
  ReplaceOffset(request_, rank);
  SetOwnOptions({kAfterOption, rank});
  BeginRound(Purpose::kResults);
  return true;
}

std::optional<Coordinator::CursorRows> Coordinator::TakeCursorRows() {
  if (!request_.cursor) return std::nullopt;
  ShardResult rows = merger_->TakeRows();
  merger_.reset();
  memory_.Set(0);
  return CursorRows{std::move(request_), std::move(rows)};
}

void Coordinator::WrapInProfile() {
  const int64_t end_ns = context_.scheduler.now_ns();
  OutputBuffer results = std::exchange(output_, {});
  if (reply_.resp3()) {
    reply_.Map(2);
    reply_.Simple("Results");
  } else {
    reply_.Array(2);
  }
  output_.AppendBuffer(std::move(results));
  if (reply_.resp3()) reply_.Simple("Profile");
  reply_.Map(2);
  reply_.Simple("Shards");
  reply_.Array(served_calls_.size());
  const PlanOutline outline = OutlineOfRequest(request_);
  for (const Coverage::ServedCall& call : served_calls_) {
    reply_.Map(3);
    reply_.Simple("Shard ID");
    reply_.Bulk(call.node.ToHex());
    WriteTime("Total profile time", call.nanos, reply_);
    reply_.Simple("Iterators profile");
    ReplyWithOutline(outline, reply_);
  }
  reply_.Simple("Coordinator");
  reply_.Map(4);
  WriteTime("Total profile time", end_ns - begin_ns_, reply_);
  WriteTime("Parsing time", parsed_ns_ - begin_ns_, reply_);
  WriteTime("Shards time", gathered_ns_ - parsed_ns_, reply_);
  WriteTime("Merging time", end_ns - gathered_ns_, reply_);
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
    if (index_->is_dropped() || index_->digest() != query_call_.digest) {
      RestartWithNewDefinition();
    } else if (pass_ != nullptr) {
      if (!pass_->Run(budget)) return false;
      EndPass();
    } else {
      if (!round_->Run(deadline_ns())) return false;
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
  if (options_.profiles) {
    served_calls_ = {{router_ == nullptr ? slots::NodeId() : router_->self(),
                      context_.scheduler.now_ns() - parsed_ns_}};
  }
  std::vector<ShardResult> results;
  results.push_back({std::move(answer.parts)});
  BeginMerge(std::move(results));
}

void Coordinator::EndRound() {
  const std::unique_ptr<Round> round = std::move(round_);
  if (request_.finds_offset && !round->coverage().status().ok()) {
    // An older version refuses the option, but can serve the page in one round. Any other error
    // recurs there.
    request_.finds_offset = false;
    SetOwnOptions({});
    return BeginRound(Purpose::kResults);
  }
  status_ = round->coverage().status();
  if (!status_.ok()) return;
  if (options_.profiles) served_calls_ = round->coverage().served_calls();
  if (options_.deletes && query_call_.purpose == Purpose::kResults) {
    if (options_.idle_ms_min > 0) {
      // This node's own time counts again, because a query may have come during the round.
      index_->MarkUsed(ShortestIdleMillis(round->coverage().TakeResults()));
      if (index_->IdleMillis() < options_.idle_ms_min)
        return status_.Update(absl::AbortedError("The index is in use"));
    }
    ExtendDeadlineOfDeletion();  // All shards have answered.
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
  BeginResultsRound();
}

void Coordinator::BeginMerge(std::vector<ShardResult> results) {
  if (options_.profiles) gathered_ns_ = context_.scheduler.now_ns();
  if (!options_.deletes) merger_.emplace(request_, std::move(results));
}

std::string Coordinator::DescribeWait() const {
  if (round_ != nullptr) return round_->DescribeWait();
  return std::string(pass_ != nullptr ? pass_->DescribeWait() : kMergesTooLong);
}

}  // namespace slotmesh::node::search
