#include "node/search/execution/merger.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/types/span.h"
#include "node/resp/reply.h"
#include "node/search/execution/cell.h"
#include "node/search/execution/evaluate.h"
#include "node/search/execution/fuser.h"
#include "node/search/execution/grouper.h"
#include "node/search/execution/highlighter.h"
#include "node/search/execution/index_info.h"
#include "node/search/execution/row_reply.h"
#include "node/search/execution/shard_result.h"
#include "node/search/execution/sorter.h"

namespace slotmesh::node::search {
namespace {

// A k-way merge of the shards' sorted rows, which does not copy them. Borrows its arguments.
class RowMerge {
 public:
  RowMerge(absl::Span<ResultReader> readers, const SortStep& step, size_t columns);

  // Returns an empty row after the last one. The caller may change the row, which is valid until
  // the next call.
  Row Next();

 private:
  struct Head {
    ResultReader* reader;
    std::vector<Cell> row;
    std::string rank = {};
  };

  static bool IsLater(const Head& a, const Head& b) { return a.rank > b.rank; }
  // Reads the next row of the last head, and returns that head to the heap or drops it.
  void AdvanceLast();

  const SortStep& step_;
  const bool has_several_;
  std::vector<Head> heads_;  // A heap, apart from the last one while the caller has its row.
  bool started_ = false;
};

RowMerge::RowMerge(absl::Span<ResultReader> readers, const SortStep& step, size_t columns)
    : step_(step), has_several_(readers.size() > 1) {
  for (ResultReader& reader : readers) {
    heads_.push_back({&reader, std::vector<Cell>(columns)});
    AdvanceLast();
  }
}

Row RowMerge::Next() {
  // The previous row had to stay valid until this call, so its reader advances only here.
  if (started_ && !heads_.empty()) AdvanceLast();
  started_ = true;
  if (heads_.empty()) return {};
  std::pop_heap(heads_.begin(), heads_.end(), IsLater);
  return absl::MakeSpan(heads_.back().row);
}

void RowMerge::AdvanceLast() {
  Head& head = heads_.back();
  if (!head.reader->Next(absl::MakeSpan(head.row))) return heads_.pop_back();
  if (!has_several_) return;  // A single result is in order already.
  head.rank.clear();
  AppendRank(&head.rank, head.row, step_.keys);
  std::push_heap(heads_.begin(), heads_.end(), IsLater);
}

}  // namespace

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
    // Each shard has counted its own nearest neighbours.
    if (request.query.has_knn()) total_ = std::min(total_, *request.query.vectors.back().count);
    if (request.highlight || request.summary)
      highlighter_ = std::make_unique<Highlighter>(request, workspace_);
    if (request.cursor) kept_rows_.emplace(error());
    const Step& step = request.steps[source_step_];
    if (const auto* sort = std::get_if<SortStep>(&step)) {
      shard_rows_.emplace(absl::MakeSpan(readers_), *sort, request.columns.size());
    } else if (const auto* fuse = std::get_if<FuseStep>(&step)) {
      source_ = std::make_unique<Fuser>(request, *fuse, workspace_);
    } else {
      auto grouper = std::make_unique<Grouper>(std::get<GroupStep>(step), workspace_);
      shard_groups_ = grouper.get();
      source_ = std::move(grouper);
    }
    ConnectSink();
  }

  FirstError& error() { return workspace_.error; }

  size_t MemoryUsage() const {
    size_t bytes = sizeof(*this) + workspace_.MemoryUsage();
    for (const ResultReader& reader : readers_) bytes += reader.MemoryUsage();
    if (source_ != nullptr) bytes += source_->MemoryUsage();
    if (sink_ != nullptr) bytes += sink_->MemoryUsage();
    if (kept_rows_) bytes += kept_rows_->MemoryUsage();
    return bytes;
  }

  bool Run(Reply& reply, const Extras& extras, Budget& budget) {
    if (!reply_start_) reply_start_ = reply.buffer().end_position();
    if (request_.kind == RequestKind::kInfo) {
      ReplyWithInfo(*request_.definition, absl::MakeSpan(readers_), extras.cursors, reply);
    } else {
      if (!rows_ && !kept_rows_) rows_.emplace(request_, reply);
      if (!RunSteps(reply, budget) && error().ok()) return false;
      if (rows_) rows_->Finish(total_, extras.elapsed_ms, reply);
      if (!offset_rank_.empty()) reply.buffer().TruncateTo(*reply_start_);
    }
    if (error().ok()) return true;
    // The error replaces the rows that were written before it.
    reply.buffer().TruncateTo(*reply_start_);
    reply.Error(error().status());
    return true;
  }

 private:
  friend class Merger;

  bool RunSteps(Reply& reply, Budget& budget) {
    if (!shard_rows_ && !FillFirstSource(budget)) return false;
    while (true) {
      const bool is_drained =
          source_ == nullptr ? MergeRows(reply, budget) : DrainSource(reply, budget);
      if (!is_drained) return false;
      if (sink_ == nullptr) return true;
      source_ = std::move(sink_);
      source_step_ = sink_step_;
      ConnectSink();
    }
  }

  // Prepares for a new source, and creates the collector of the next step that sorts or groups.
  void ConnectSink() {
    const std::vector<Step>& steps = request_.steps;
    position_ = 0;
    sort_ = std::get_if<SortStep>(&steps[source_step_]);
    if (sort_ == nullptr) total_ = 0;  // After a grouping, the total counts groups.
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

  // Passes the shards' records to the grouper, or their rows to the fuser.
  bool FillFirstSource(Budget& budget) {
    Grouper::Record record;
    const Row target = shard_groups_ != nullptr ? absl::MakeSpan(record) : absl::MakeSpan(cells_);
    for (; !readers_.empty(); readers_.pop_back()) {
      while (readers_.back().Next(target)) {
        if (shard_groups_ == nullptr) {
          source_->Add(target, budget);
        } else if (!shard_groups_->AddRecord(record)) {
          error().Fail(kMalformedResult);
        }
        if (!budget.Spend(CostOf(target))) return false;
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
      if (request_.finds_offset && position_ == sort_->begin) {
        AppendRank(&offset_rank_, row, sort_->keys);
        break;
      }
      if (budget.ended()) return false;
    }
    return true;
  }

  bool DrainSource(Reply& reply, Budget& budget) {
    const Row row = absl::MakeSpan(cells_);
    return source_->Drain(row, budget, [&] { Pass(row, reply, budget); });
  }

  // Takes one row from the source through the APPLY and FILTER steps to the sink or the reply.
  void Pass(Row row, Reply& reply, Budget& budget) {
    workspace_.EndRow();
    budget.Spend(CostOf(row));
    error().CheckLimit(++position_, kRowsMax, "rows");
    if (sort_ == nullptr) ++total_;
    // The offset of LIMIT applies only here, because a shard cannot know a row's overall position.
    if (sort_ != nullptr && position_ <= sort_->begin) return;
    for (size_t step = source_step_ + 1; step < sink_step_; ++step) {
      if (RunRowStep(request_.steps[step], row, workspace_, budget)) continue;
      --total_;
      return;
    }
    if (sink_ == nullptr)
      error().CheckLimit(++reply_rows_, request_.reply_rows_max,
                         "rows for search-max-aggregate-results");
    if (sink_ == nullptr && highlighter_ != nullptr) highlighter_->Apply(row, budget);
    // Many columns may borrow one large text, so the check precedes the copies.
    size_t bytes = reply.buffer().end_position() - *reply_start_;
    for (const Cell& cell : row) bytes += cell.text.size();
    error().CheckLimit(bytes, kResultBytesMax, "bytes in the result");
    if (!error().ok()) return;
    if (sink_ != nullptr) {
      sink_->Add(row, budget);
    } else if (kept_rows_) {
      kept_rows_->Add(row);
    } else {
      rows_->Add(row, reply);
    }
  }

  const Request& request_;
  Workspace workspace_;
  std::vector<ResultReader> readers_;
  std::optional<RowMerge> shard_rows_;
  Grouper* shard_groups_ = nullptr;  // The first source, until it has the groups of all shards.

  size_t source_step_;
  std::unique_ptr<Collector> source_;  // Null while the rows come from `shard_rows_`.
  const SortStep* sort_ = nullptr;     // Null if the source groups or fuses.
  uint64_t position_ = 0;              // The rows that the source has given.
  std::vector<Cell> cells_;
  size_t sink_step_ = 0;
  std::unique_ptr<Collector> sink_;  // Null if the rows go to the reply.

  uint64_t total_ = 0;  // The matches or the last groups, without the rows that filters dropped.
  std::optional<uint64_t> reply_start_;
  std::unique_ptr<Highlighter> highlighter_;
  // The final rows go to one of these two.
  std::optional<RowReply> rows_;
  std::optional<ResultWriter> kept_rows_;
  std::string offset_rank_;
  uint64_t reply_rows_ = 0;
};

Merger::Merger(const Request& request, std::vector<ShardResult> results)
    : state_(std::make_unique<State>(request, std::move(results))) {}

Merger::~Merger() = default;

bool Merger::Run(Reply& reply, const Extras& extras, Budget& budget) {
  return state_->Run(reply, extras, budget);
}

const std::string& Merger::offset_rank() const { return state_->offset_rank_; }

ShardResult Merger::TakeRows() { return state_->kept_rows_->Finish(state_->total_); }

const absl::Status& Merger::status() const { return state_->error().status(); }

size_t Merger::MemoryUsage() const { return state_->MemoryUsage(); }

}  // namespace slotmesh::node::search
