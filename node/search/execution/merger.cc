#include "node/search/execution/merger.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "node/search/execution/evaluate.h"
#include "node/search/execution/grouper.h"
#include "node/search/execution/index_info.h"
#include "node/search/execution/row_merge.h"
#include "node/search/execution/row_reply.h"
#include "node/search/execution/sorter.h"

namespace slotmesh::node::search {

// One step at a time is the source of the rows. They pass the APPLY and FILTER steps behind it, and
// end in the reply, or in a collector that becomes the next source.
class Merger::State {
 public:
  State(const Request& request, std::vector<ShardResult> results)
      : request_(request), source_step_(request.merge_step) {
    readers_.reserve(results.size());
    for (ShardResult& result : results)
      total_ += readers_.emplace_back(std::move(result), error()).matches();
    if (request.kind == RequestKind::kInfo) return;
    if (request.query.has_knn()) total_ = std::min(total_, *request.query.vectors.back().count);
    const Step& step = request.steps[source_step_];
    if (const auto* sort = std::get_if<SortStep>(&step)) {
      shard_rows_.emplace(absl::MakeSpan(readers_), *sort, request.columns.size());
    } else {
      auto grouper = std::make_unique<Grouper>(std::get<GroupStep>(step), workspace_);
      shard_groups_ = grouper.get();
      source_ = std::move(grouper);
    }
    ConnectSink();
  }

  FirstError& error() { return workspace_.error; }

  bool Run(Reply& reply, Budget& budget) {
    if (!reply_start_) reply_start_ = reply.buffer().end_position();
    if (request_.kind == RequestKind::kInfo) {
      ReplyWithInfo(*request_.definition, absl::MakeSpan(readers_), reply);
    } else {
      if (!rows_) rows_.emplace(request_, reply);
      if (!RunSteps(reply, budget) && error().ok()) return false;
      rows_->Finish(total_, reply);
    }
    if (error().ok()) return true;
    reply.buffer().TruncateTo(*reply_start_);
    reply.Error(error().status());
    return true;
  }

 private:
  bool RunSteps(Reply& reply, Budget& budget) {
    if (shard_groups_ != nullptr && !MergeGroups(budget)) return false;
    while (source_ == nullptr ? MergeRows(reply, budget) : DrainSource(reply, budget)) {
      if (sink_ == nullptr) return true;
      source_ = std::move(sink_);
      source_step_ = sink_step_;
      ConnectSink();
    }
    return false;
  }

  void ConnectSink() {
    const std::vector<Step>& steps = request_.steps;
    position_ = 0;
    sort_ = std::get_if<SortStep>(&steps[source_step_]);
    if (sort_ == nullptr) total_ = 0;
    if (source_ != nullptr) cells_.assign(request_.columns.size(), Cell());
    for (sink_step_ = source_step_ + 1; sink_step_ < steps.size(); ++sink_step_) {
      const Step* const step = &steps[sink_step_];
      if (const auto* sort = std::get_if<SortStep>(step))
        sink_ = std::make_unique<Sorter>(*sort, workspace_);
      if (const auto* group = std::get_if<GroupStep>(step))
        sink_ = std::make_unique<Grouper>(*group, workspace_);
      if (sink_ != nullptr) return;
    }
  }

  bool MergeGroups(Budget& budget) {
    for (; !readers_.empty(); readers_.pop_back()) {
      for (Grouper::Record record; readers_.back().Next(absl::MakeSpan(record));) {
        if (!shard_groups_->AddRecord(record)) error().Fail(kMalformedResult);
        if (!budget.Spend(CostOf(record))) return false;
      }
    }
    shard_groups_ = nullptr;
    return true;
  }

  bool MergeRows(Reply& reply, Budget& budget) {
    while (position_ < sort_->end) {
      const Row row = shard_rows_->Next();
      if (row.empty()) break;
      Pass(row, reply, budget);
      if (budget.ended()) return false;
    }
    return true;
  }

  bool DrainSource(Reply& reply, Budget& budget) {
    const Row row = absl::MakeSpan(cells_);
    return source_->Drain(row, budget, [&] { Pass(row, reply, budget); });
  }

  void Pass(Row row, Reply& reply, Budget& budget) {
    workspace_.EndRow();
    budget.Spend(CostOf(row));
    error().CheckLimit(++position_, kRowsMax, "rows");
    if (sort_ == nullptr) ++total_;
    if (sort_ != nullptr && position_ <= sort_->begin) return;
    for (size_t step = source_step_ + 1; step < sink_step_; ++step) {
      if (RunRowStep(request_.steps[step], row, workspace_, budget)) continue;
      --total_;
      return;
    }
    if (sink_ == nullptr)
      error().CheckLimit(++reply_rows_, request_.reply_rows_max,
                         "rows for search-max-aggregate-results");
    // Many columns may borrow one large text, so the check precedes the copies.
    size_t bytes = reply.buffer().end_position() - *reply_start_;
    for (const Cell& cell : row) bytes += cell.text.size();
    error().CheckLimit(bytes, kResultBytesMax, "bytes in the result");
    if (error().ok()) sink_ != nullptr ? sink_->Add(row, budget) : rows_->Add(row, reply);
  }

  const Request& request_;
  Workspace workspace_;
  std::vector<ResultReader> readers_;
  std::optional<RowMerge> shard_rows_;
  Grouper* shard_groups_ = nullptr;  // The first source, until it has the groups of all shards.

  size_t source_step_;
  std::unique_ptr<Collector> source_;  // Null while the rows come from `shard_rows_`.
  const SortStep* sort_ = nullptr;     // Null if the source groups.
  uint64_t position_ = 0;              // The rows that the source has given.
  std::vector<Cell> cells_;
  size_t sink_step_ = 0;
  std::unique_ptr<Collector> sink_;  // Null if the rows go to the reply.

  uint64_t total_ = 0;  // The matches or the last groups, without the rows that filters dropped.
  std::optional<uint64_t> reply_start_;
  std::optional<RowReply> rows_;
  uint64_t reply_rows_ = 0;
};

Merger::Merger(const Request& request, std::vector<ShardResult> results)
    : state_(std::make_unique<State>(request, std::move(results))) {}

Merger::~Merger() = default;

bool Merger::Run(Reply& reply, Budget& budget) { return state_->Run(reply, budget); }

const absl::Status& Merger::status() const { return state_->error().status(); }

}  // namespace slotmesh::node::search
