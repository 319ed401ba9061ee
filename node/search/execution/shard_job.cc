#include "node/search/execution/shard_job.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/keyspace/entry.h"
#include "node/search/execution/cell.h"
#include "node/search/execution/evaluate.h"
#include "node/search/execution/grouper.h"
#include "node/search/execution/index_info.h"
#include "node/search/execution/row_loader.h"
#include "node/search/execution/sorter.h"
#include "node/search/execution/top_heap.h"
#include "node/search/execution/workspace.h"
#include "node/search/indexes/budget.h"
#include "node/search/matching/matcher.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node::search {
namespace {

// NaN if the hit has no such number, or the index does not hold the column.
double NumberOfHit(const Hit& hit, const Column& column, const Index& index) {
  if (column.source == Column::Source::kScore) return hit.score;
  if (column.source == Column::Source::kIndexedNumber) return index.NumberOf(hit.doc, column.index);
  return column.source == Column::Source::kDistance ? hit.distances[column.index] : NAN;
}

// Keeps the best hits of a request that sorts by at most one number of the index, as most do. It
// gives a Sorter's order, but copies no key and builds no row. Borrows its arguments.
class TopHits {
 public:
  static bool Suits(const Request& request, const SortStep& step) {
    // An earlier step would need whole rows, and a Kept has room for one distance and one rank.
    if (request.merge_step > 0 || request.query.vectors.size() > 1 || step.keys.size() > 1)
      return false;
    if (!step.after.empty()) return false;  // That bound is the rank of a whole row.
    return step.keys.empty() || request.columns[step.keys[0].column].is_number_of_index();
  }

  // Sorts by the step's first key. REQUIRES: a step that keeps rows.
  TopHits(const Request& request, const SortStep& step, const Index& index)
      : index_(index),
        column_(request.columns[step.keys.empty() ? kKeyColumn : step.keys[0].column]),
        flipped_bits_(!step.keys.empty() && step.keys[0].descending ? UINT64_MAX : 0),
        order_{index, request.query},
        top_(step.end, order_) {}

  size_t MemoryUsage() const { return top_.MemoryUsage(); }

  void Add(const Hit& hit, Budget& budget) {
    const double number = NumberOfHit(hit, column_, index_);
    // A missing number is last in both directions. Without a sort key all ranks are equal, and the
    // keys decide.
    const uint64_t rank = std::isnan(number) ? UINT64_MAX : OrderedBits(number) ^ flipped_bits_;
    if (top_.full() && !PrecedesWorst(rank, hit.key)) return;
    top_.Add({rank, hit.score, hit.doc, hit.distances.empty() ? NAN : hit.distances[0]});
    if (top_.full()) worst_key_ = index_.KeyOf(top_.worst().doc);
    budget.Spend(kAddNanos);
  }

  template <typename Visit>
  bool Drain(Budget& budget, const Visit& visit) {
    return top_.Drain(budget, [&](const Kept& kept) {
      visit(Hit{kept.doc, index_.KeyOf(kept.doc), kept.score, {&kept.distance, 1}});
    });
  }

 private:
  static constexpr int64_t kAddNanos = 50;

  // It has no view of the key, because a segment's keys move when it grows.
  struct Kept {
    uint64_t rank;
    double score;
    DocId doc;
    float distance;
  };
  struct Order {
    bool operator()(const Kept& a, const Kept& b) const {
      if (a.rank != b.rank) return a.rank < b.rank;
      return query.KeyPrecedes(index.KeyOf(a.doc), index.KeyOf(b.doc));
    }

    const Index& index;
    const Query& query;
  };

  bool PrecedesWorst(uint64_t rank, std::string_view key) const {
    const uint64_t worst_rank = top_.worst().rank;
    return rank != worst_rank ? rank < worst_rank : order_.query.KeyPrecedes(key, worst_key_);
  }

  const Index& index_;
  const Column& column_;
  const uint64_t flipped_bits_;
  const Order order_;
  TopHeap<Kept, Order> top_;
  std::string worst_key_;  // Often all ranks are equal, and then each hit is compared with it.
};

// Null if the request merges by another kind of step, or has none.
template <typename Kind>
const Kind* MergeStepAs(const Request& request) {
  return request.steps.empty() ? nullptr : std::get_if<Kind>(&request.steps[request.merge_step]);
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

// True for FT.INFO and for LIMIT 0 0, which need no rows.
bool OnlyCounts(const Request& request) {
  const auto* const sort = MergeStepAs<SortStep>(request);
  return request.kind == RequestKind::kInfo ||
         (request.merge_step == 0 && sort != nullptr && sort->end == 0);
}

bool ReadsScores(const Request& request) {
  return !OnlyCounts(request) &&
         std::ranges::contains(request.columns, Column::Source::kScore, &Column::source);
}

}  // namespace

bool NeedsStatistics(const Request& request) {
  return ReadsScores(request) && NeedsStatistics(request.query);
}

Snapshot::Needs SnapshotNeeds(const Request& request, const Scope& scope) {
  return {.keys = request.query.only_keys || !scope.excluded_keys.empty(),
          .vectors = !request.query.vectors.empty() || request.vector_query};
}

bool IsDeepPage(const Request& request) {
  // Below this offset, a second round costs more than loading the skipped rows.
  constexpr uint64_t kOffsetMin = 100;
  const auto* const sort = MergeStepAs<SortStep>(request);
  const auto is_late = [](const Column& one) { return one.is_in_document() && !one.early; };
  return sort != nullptr && sort->begin >= kOffsetMin && sort->end > sort->begin &&
         std::ranges::any_of(request.columns, is_late);
}

class ShardJob::State {
 public:
  State(const Request& request, const Snapshot& snapshot, const Scope& scope,
        std::optional<TextStatistics> summed)
      : request_(request),
        snapshot_(snapshot),
        index_(snapshot.index()),
        scope_(scope),
        scores_words_(ReadsScores(request) && ScoresWords(request.query)),
        has_statistics_(summed.has_value() || request.query.scorer == Scorer::kDisMax),
        statistics_(std::move(summed).value_or(TextStatistics())),
        matcher_(std::in_place, snapshot, request.query, scope_),
        unloaded_rows_(request.finds_offset ? UINT64_MAX : 0) {}

  bool CollectStatistics(Budget& budget) {
    if (!has_statistics_) has_statistics_ = matcher_->CollectStatistics(&statistics_, budget);
    return has_statistics_;
  }

  struct Slice {
    Finder find;
    UnixMillis now;
    Budget& budget;
  };

  bool Run(const Slice& slice) {
    if (scores_words_ && !CollectStatistics(slice.budget)) return false;
    do {
      if (phase_ == Phase::kMatch && matcher_->Match(slice.budget)) phase_ = Prepare();
      if (phase_ == Phase::kCollect && ok() && Collect(slice)) phase_ = Phase::kWrite;
      if (phase_ == Phase::kWrite && ok() && Write(slice)) phase_ = Phase::kDone;
    } while (phase_ == Phase::kDone && BeginVectorQuery());
    return phase_ == Phase::kDone || !ok();
  }

  size_t MemoryUsage() const {
    size_t bytes = sizeof(*this) + matcher_->MemoryUsage() + workspace_.MemoryUsage() +
                   early_loader_.MemoryUsage() + late_loader_.MemoryUsage() + writer_.MemoryUsage();
    if (top_hits_) bytes += top_hits_->MemoryUsage();
    if (collector_ != nullptr) bytes += collector_->MemoryUsage();
    return bytes;
  }

 private:
  friend class ShardJob;

  enum class Phase : uint8_t { kMatch, kCollect, kWrite, kDone };

  bool ok() const { return workspace_.error.ok(); }

  bool runs_vector_query() const { return query_ != &request_.query; }

  // FT.HYBRID sends the rows of its vector query behind those of its text query.
  bool BeginVectorQuery() {
    if (!request_.vector_query || runs_vector_query()) return false;
    query_ = &*request_.vector_query;
    matcher_.emplace(snapshot_, *query_, scope_);
    phase_ = Phase::kMatch;
    return true;
  }

  // Chooses what collects the matches, and returns the next phase.
  Phase Prepare() {
    matches_ = matcher_->count();
    if (request_.kind == RequestKind::kInfo) WriteIndexStats(index_, status_, writer_);
    if (OnlyCounts(request_) || matches_ == 0) return Phase::kDone;
    cells_.resize(request_.columns.size());
    const auto* const sort = MergeStepAs<SortStep>(request_);
    if (const auto* const fuse = MergeStepAs<FuseStep>(request_)) {
      top_hits_.emplace(request_, runs_vector_query() ? fuse->vector_order : fuse->text_order,
                        index_);
    } else if (sort == nullptr) {
      collector_ = &grouper_.emplace(*MergeStepAs<GroupStep>(request_), workspace_);
    } else if (TopHits::Suits(request_, *sort)) {
      workspace_.error.CheckLimit(std::min(matches_, sort->end), kRowsMax, "rows");
      top_hits_.emplace(request_, *sort, index_);
    } else {
      collector_ = &sorter_.emplace(*sort, workspace_);
    }
    return Phase::kCollect;
  }

  bool CollectTags(Budget& budget) {
    const ColumnId column = MergeStepAs<GroupStep>(request_)->inputs[0];
    return matcher_->VisitTags(request_.tag_field, budget, [&](std::string_view tag) {
      cells_[column] = Cell::Text(tag);
      if (ok()) collector_->Add(cells_, budget);
    });
  }

  bool Collect(const Slice& slice) {
    const TextStatistics* const statistics =
        scores_words_ && !runs_vector_query() ? &statistics_ : nullptr;
    Budget& budget = slice.budget;
    if (request_.kind == RequestKind::kTagValues) return CollectTags(budget);
    if (top_hits_)
      return matcher_->Visit(statistics, budget,
                             [&](const Hit& hit) { top_hits_->Add(hit, budget); });
    return matcher_->Visit(statistics, budget, [&](const Hit& hit) {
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

  // Returns false if the document has vanished since the snapshot.
  bool Load(RowLoader& loader, const Slice& slice) {
    const std::string_view key = cells_[kKeyColumn].text;
    if (!loader.has_columns() ||
        loader.Load(slice.find(key, *query_), slice.now, row(), slice.budget))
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
    // The merger skips the rows before the offset, so they are sent without their contents.
    const bool is_before_offset = writer_.records() < unloaded_rows_;
    if (is_before_offset || Load(late_loader_, slice)) writer_.Add(cells_);
    EndRow(slice.budget);
  }

  const Request& request_;
  const Snapshot& snapshot_;
  const Index& index_;
  const Scope scope_;
  const bool scores_words_;
  bool has_statistics_;
  TextStatistics statistics_;
  IndexStatus status_;
  const Query* query_ = &request_.query;  // The one that `matcher_` runs.
  std::optional<Matcher> matcher_;
  Phase phase_ = Phase::kMatch;

  Workspace workspace_;
  RowLoader early_loader_{request_, /*early=*/true, workspace_};
  RowLoader late_loader_{request_, /*early=*/false, workspace_};
  std::vector<Cell> cells_;
  // One of these three collects the matches.
  std::optional<TopHits> top_hits_;
  std::optional<Sorter> sorter_;
  std::optional<Grouper> grouper_;
  Collector* collector_ = nullptr;

  ResultWriter writer_{workspace_.error};
  uint64_t matches_ = 0;
  uint64_t unloaded_rows_;  // So many rows are known to precede the page.
  std::vector<std::string> vanished_keys_;
};

ShardJob::ShardJob(const Request& request, const Snapshot& snapshot, const Scope& scope,
                   std::optional<TextStatistics> summed)
    : state_(std::make_unique<State>(request, snapshot, scope, std::move(summed))) {}

ShardJob::~ShardJob() = default;

void ShardJob::AssumeOnlyShard() {
  if (const auto* const sort = MergeStepAs<SortStep>(state_->request_))
    state_->unloaded_rows_ = sort->begin;
}

void ShardJob::set_status(const IndexStatus& status) { state_->status_ = status; }

bool ShardJob::CollectStatistics(Budget& budget) { return state_->CollectStatistics(budget); }

const TextStatistics& ShardJob::statistics() const { return state_->statistics_; }

bool ShardJob::Run(Finder find, UnixMillis now, Budget& budget) {
  return state_->Run({find, now, budget});
}

absl::StatusOr<ShardResult> ShardJob::TakeResult() {
  RETURN_IF_ERROR(state_->workspace_.error.status());
  return state_->writer_.Finish(state_->matches_);
}

const std::vector<std::string>& ShardJob::vanished_keys() const { return state_->vanished_keys_; }

size_t ShardJob::MemoryUsage() const { return state_->MemoryUsage(); }

}  // namespace slotmesh::node::search
