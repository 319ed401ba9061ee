#include "node/search/execution/shard_job.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "node/search/execution/evaluate.h"
#include "node/search/execution/grouper.h"
#include "node/search/execution/index_info.h"
#include "node/search/execution/row_loader.h"
#include "node/search/execution/sorter.h"
#include "node/search/execution/top_hits.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node::search {
namespace {

// Null if the shards group their rows, or have none.
const SortStep* SortOfShards(const Request& request) {
  return request.steps.empty() ? nullptr
                               : std::get_if<SortStep>(&request.steps[request.merge_step]);
}

Cell CellOfHit(const Hit& hit, const Column& column, const Index& index) {
  if (column.source == Column::Source::kKey) return Cell::Text(hit.key);
  if (column.source == Column::Source::kSortText) {
    const std::optional<std::string_view> text = index.SortTextOf(hit.doc, column.index);
    return text ? Cell::Text(*text) : Cell();
  }
  const double number = NumberOfHit(hit, column, index);
  return std::isnan(number) ? Cell() : Cell::Number(number);
}

bool OnlyCounts(const Request& request) {
  const SortStep* const sort = SortOfShards(request);
  return request.kind == RequestKind::kInfo ||
         (request.merge_step == 0 && sort != nullptr && sort->end == 0);
}

}  // namespace

bool NeedsStatistics(const Request& request) {
  return !OnlyCounts(request) &&
         std::ranges::count(request.columns, Column::Source::kScore, &Column::source) > 0 &&
         NeedsStatistics(request.query);
}

class ShardJob::State {
 public:
  State(const Request& request, const Index& index, const Scope& scope,
        std::optional<TextStatistics> summed)
      : request_(request),
        index_(index),
        scope_(scope),
        scores_words_(NeedsStatistics(request)),
        has_statistics_(summed.has_value()),
        statistics_(std::move(summed).value_or(TextStatistics())),
        matcher_(index, request.query, scope_) {}

  bool CollectStatistics(Budget& budget) {
    has_statistics_ = has_statistics_ || matcher_.CollectStatistics(&statistics_, budget);
    return has_statistics_;
  }

  struct Slice {
    absl::FunctionRef<const Entry*(std::string_view)> find;
    UnixMillis now;
    Budget& budget;
  };

  bool Run(const Slice& slice) {
    if (scores_words_ && !CollectStatistics(slice.budget)) return false;
    if (phase_ == Phase::kMatch && matcher_.Match(slice.budget)) phase_ = Prepare();
    if (phase_ == Phase::kCollect && ok() && Collect(slice)) phase_ = Phase::kWrite;
    if (phase_ == Phase::kWrite && ok() && Write(slice)) phase_ = Phase::kDone;
    return phase_ == Phase::kDone || !ok();
  }

 private:
  friend class ShardJob;

  enum class Phase : uint8_t { kMatch, kCollect, kWrite, kDone };

  bool ok() const { return workspace_.error.ok(); }

  Phase Prepare() {
    matches_ = matcher_.count();
    if (request_.kind == RequestKind::kInfo) WriteFigures(index_, writer_);
    if (OnlyCounts(request_) || matches_ == 0) return Phase::kDone;
    cells_.resize(request_.columns.size());
    const SortStep* const sort = SortOfShards(request_);
    if (sort == nullptr) {
      collector_ =
          &grouper_.emplace(std::get<GroupStep>(request_.steps[request_.merge_step]), workspace_);
    } else if (TopHits::Suits(request_, *sort)) {
      workspace_.error.CheckLimit(std::min(matches_, sort->end), kRowsMax, "rows");
      top_hits_.emplace(request_, *sort, index_);
    } else {
      collector_ = &sorter_.emplace(*sort, workspace_);
    }
    return Phase::kCollect;
  }

  bool Collect(const Slice& slice) {
    const TextStatistics* const statistics = scores_words_ ? &statistics_ : nullptr;
    Budget& budget = slice.budget;
    if (top_hits_)
      return matcher_.Visit(statistics, budget,
                            [&](const Hit& hit) { top_hits_->Add(hit, budget); });
    return matcher_.Visit(statistics, budget, [&](const Hit& hit) {
      if (!ok()) return;
      StartRow(hit);
      if (Load(early_loader_, slice) && PassesSteps(budget) && ok())
        collector_->Add(cells_, budget);
      EndRow(budget);
    });
  }

  bool Write(const Slice& slice) {
    Budget& budget = slice.budget;
    if (sorter_) return sorter_->Drain(row(), budget, [&] { WriteRow(slice); });
    if (top_hits_) {
      return top_hits_->Drain(budget, [&](const Hit& hit) {
        StartRow(hit);
        WriteRow(slice);
      });
    }
    return grouper_->DrainRecords(budget, [&](ConstRow record) {
      writer_.Add(record);
      budget.Spend(CostOf(record));
    });
  }

  Row row() { return absl::MakeSpan(cells_); }

  void StartRow(const Hit& hit) {
    Cell* cell = cells_.data();
    for (const Column& column : request_.columns) *cell++ = CellOfHit(hit, column, index_);
  }

  void EndRow(Budget& budget) {
    budget.Spend(CostOf(cells_));
    workspace_.EndRow();
  }

  bool Load(RowLoader& loader, const Slice& slice) {
    const std::string_view key = cells_[kKeyColumn].text;
    if (!loader.has_columns() || loader.Load(slice.find(key), slice.now, row(), slice.budget))
      return true;
    vanished_keys_.emplace_back(key);
    --matches_;
    return false;
  }

  bool PassesSteps(Budget& budget) {
    for (size_t i = 0; i < request_.merge_step; ++i) {
      if (RunRowStep(request_.steps[i], row(), workspace_, budget)) continue;
      --matches_;
      return false;
    }
    return true;
  }

  void WriteRow(const Slice& slice) {
    if (!ok()) return;
    if (writer_.records() < unloaded_rows_ || Load(late_loader_, slice)) writer_.Add(cells_);
    EndRow(slice.budget);
  }

  const Request& request_;
  const Index& index_;
  const Scope scope_;
  const bool scores_words_;
  bool has_statistics_;
  TextStatistics statistics_;
  Matcher matcher_;
  Phase phase_ = Phase::kMatch;

  Workspace workspace_;
  RowLoader early_loader_{request_, true, workspace_};
  RowLoader late_loader_{request_, false, workspace_};
  std::vector<Cell> cells_;
  // One of these three collects the matches.
  std::optional<TopHits> top_hits_;
  std::optional<Sorter> sorter_;
  std::optional<Grouper> grouper_;
  Collector* collector_ = nullptr;

  ResultWriter writer_{workspace_.error};
  uint64_t matches_ = 0;
  uint64_t unloaded_rows_ = 0;
  std::vector<std::string> vanished_keys_;
};

ShardJob::ShardJob(const Request& request, const Index& index, const Scope& scope,
                   std::optional<TextStatistics> summed)
    : state_(std::make_unique<State>(request, index, scope, std::move(summed))) {}

ShardJob::~ShardJob() = default;

void ShardJob::AssumeOnlyShard() {
  if (const SortStep* const sort = SortOfShards(state_->request_))
    state_->unloaded_rows_ = sort->begin;
}

bool ShardJob::CollectStatistics(Budget& budget) { return state_->CollectStatistics(budget); }

const TextStatistics& ShardJob::statistics() const { return state_->statistics_; }

bool ShardJob::Run(absl::FunctionRef<const Entry*(std::string_view key)> find, UnixMillis now,
                   Budget& budget) {
  return state_->Run({find, now, budget});
}

absl::StatusOr<ShardResult> ShardJob::TakeResult() {
  RETURN_IF_ERROR(state_->workspace_.error.status());
  return state_->writer_.Finish(state_->matches_);
}

const std::vector<std::string>& ShardJob::vanished_keys() const { return state_->vanished_keys_; }

}  // namespace slotmesh::node::search
