#include "node/search/execution/shard_job.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <forward_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/json/document.h"
#include "node/json/limits.h"
#include "node/json/path.h"
#include "node/json/select.h"
#include "node/json/text_writer.h"
#include "node/keyspace/entry.h"
#include "node/search/execution/cell.h"
#include "node/search/execution/evaluate.h"
#include "node/search/execution/grouper.h"
#include "node/search/execution/index_info.h"
#include "node/search/execution/sorter.h"
#include "node/search/execution/top_heap.h"
#include "node/search/execution/workspace.h"
#include "node/search/indexes/budget.h"
#include "node/search/indexes/memory_of.h"
#include "node/search/matching/matcher.h"
#include "node/types/hash.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node::search {
namespace {

// Fills the columns of a row from a hash or a JSON document. A JSONPath gives its first value.
// Borrows its arguments.
class RowLoader {
 public:
  // Loads the columns whose `early` has this value.
  RowLoader(const Request& request, bool early, Workspace& workspace);

  bool has_columns() const { return !targets_.empty(); }
  size_t MemoryUsage() const { return MemoryOf(all_fields_); }
  // Returns false if the entry is null or no document. The cells are valid until the next call, and
  // until the entry changes or the workspace's row ends.
  bool Load(const Entry* entry, UnixMillis now, Row row, Budget& budget);

 private:
  struct Target {
    ColumnId id;
    const json::Path* path;  // Null if the identifier is no JSONPath.
  };

  Cell FromHash(const Entry& entry, UnixMillis now, const Column& column);
  Cell FromJson(const Entry& entry, const Target& target, Budget& budget);

  const Request& request_;
  Workspace& workspace_;
  std::vector<Target> targets_;
  std::forward_list<json::Path> paths_;
  std::string all_fields_;
  int64_t path_steps_ = 0;  // All paths of one row share the limit of their work.
};

const json::Value& RootOf(const Entry& entry) {
  return static_cast<const json::Document*>(entry.object())->root;
}

Cell CellOfJson(json::View value, Column::Source source, RowArena& arena) {
  if (value.is_string()) return Cell::Text(value.string());
  if (value.is_boolean()) return Cell::Text(value.boolean() ? "1" : "0");
  if (value.is_number() && source == Column::Source::kValue) return Cell::Number(value.number());
  if (value.kind() == json::Kind::kNull)
    return {source == Column::Source::kText ? Cell::Type::kJsonNull : Cell::Type::kNull};
  json::TextWriter writer({}, kResultBytesMax);
  writer.Write(value);
  std::string_view text = writer.text();
  if (text.ends_with(".0")) text.remove_suffix(2);  // RediSearch shows 3.0 as 3.
  return Cell::Text(arena.Copy(text));
}

RowLoader::RowLoader(const Request& request, bool early, Workspace& workspace)
    : request_(request), workspace_(workspace) {
  for (ColumnId id = 0; id < request.columns.size(); ++id) {
    const Column& column = request.columns[id];
    if (!column.is_in_document() || column.early != early) continue;
    // A name that is neither a JSONPath nor in the schema gives null for a JSON document.
    const bool may_be_path =
        request.definition->on_json &&
        (column.identifier.starts_with('$') ||
         std::ranges::count(request.definition->fields, column.identifier, &Field::identifier) > 0);
    const bool is_path = may_be_path && paths_.emplace_front().Parse(column.identifier).ok();
    targets_.push_back({id, is_path ? &paths_.front() : nullptr});
  }
}

bool RowLoader::Load(const Entry* entry, UnixMillis now, Row row, Budget& budget) {
  const bool on_json = request_.definition->on_json;
  if (entry == nullptr || entry->kind() != (on_json ? json::Document::kKind : Hash::kKind))
    return false;
  if (on_json && !json::Document::IsOf(*entry->object()->type)) return false;
  if (on_json) path_steps_ = json::PathStepsMax(RootOf(*entry).bytes());
  for (const Target& target : targets_) {
    if (!workspace_.error.ok()) break;
    const Column& column = request_.columns[target.id];
    row[target.id] = on_json ? FromJson(*entry, target, budget) : FromHash(*entry, now, column);
  }
  return true;
}

Cell RowLoader::FromHash(const Entry& entry, UnixMillis now, const Column& column) {
  const auto& hash = static_cast<const Hash&>(*entry.object());
  if (column.source == Column::Source::kAllFields) {
    all_fields_.clear();
    hash.ForEachUntil({now}, [&](const Hash::Pair& pair) {
      const size_t size = all_fields_.size() + pair.field.size() + pair.value.size();
      if (!workspace_.error.CheckLimit(size, kResultBytesMax, "bytes in the result")) return true;
      AppendCell(&all_fields_, Cell::Text(pair.field));
      AppendCell(&all_fields_, Cell::Text(pair.value));
      return false;
    });
    return Cell::List(all_fields_);
  }
  Hash::Pair pair;
  // The value may point into the scratch, which must therefore live as long as the row.
  Hash::Scratch& scratch = *workspace_.row_arena.New<Hash::Scratch>();
  return hash.Find(column.identifier, {now}, scratch, &pair) ? Cell::Text(pair.value) : Cell();
}

Cell RowLoader::FromJson(const Entry& entry, const Target& target, Budget& budget) {
  constexpr int64_t kStepNanos = 5;
  if (target.path == nullptr) return {};
  const int64_t before = path_steps_;
  Cell cell;
  workspace_.error.Update(json::Select(
      RootOf(entry).view(), target.path->query(), &path_steps_,
      [&](json::View value, json::Location) {
        cell = CellOfJson(value, request_.columns[target.id].source, workspace_.row_arena);
        return false;  // Stops after the first value.
      }));
  budget.Spend(kStepNanos * (before - path_steps_ + std::ssize(cell.text)));
  return cell;
}

// NaN if the hit has no such number, or the index does not hold the column.
double NumberOfHit(const Hit& hit, const Column& column, const Index& index) {
  if (column.source == Column::Source::kScore) return hit.score;
  if (column.source == Column::Source::kIndexedNumber) return index.NumberOf(hit.doc, column.index);
  return column.source == Column::Source::kDistance ? hit.distances[column.index] : NAN;
}

// Keeps the best hits of a request that sorts by at most one number of the index, as most do. It
// gives a Sorter's order, but copies no key and builds no row. Borrows the index.
class TopHits {
 public:
  static bool Suits(const Request& request, const SortStep& step) {
    // An earlier step would need whole rows, and a Kept has room for one distance and one rank.
    if (request.merge_step > 0 || request.query.vectors.size() > 1 || step.keys.size() > 1)
      return false;
    return step.keys.empty() || request.columns[step.keys[0].column].is_number_of_index();
  }

  // REQUIRES: Suits(), and a step that keeps rows.
  TopHits(const Request& request, const SortStep& step, const Index& index)
      : index_(index),
        column_(request.columns[step.keys.empty() ? kKeyColumn : step.keys[0].column]),
        flipped_bits_(!step.keys.empty() && step.keys[0].descending ? UINT64_MAX : 0),
        top_(step.end) {}

  size_t MemoryUsage() const { return top_.MemoryUsage(); }

  void Add(const Hit& hit, Budget& budget) {
    const double number = NumberOfHit(hit, column_, index_);
    // A missing number is last in both directions. Without a sort key all ranks are equal, and the
    // keys decide.
    const uint64_t rank = std::isnan(number) ? UINT64_MAX : OrderedBits(number) ^ flipped_bits_;
    if (top_.full() && !Precedes(rank, hit.key, top_.worst())) return;
    top_.Add({rank, hit.key, hit.score, hit.doc, hit.distances.empty() ? NAN : hit.distances[0]});
    budget.Spend(kAddNanos);
  }

  template <typename Visit>
  bool Drain(Budget& budget, const Visit& visit) {
    return top_.Drain(budget, [&](const Kept& kept) {
      visit(Hit{kept.doc, kept.key, kept.score, {&kept.distance, 1}});
    });
  }

 private:
  static constexpr int64_t kAddNanos = 50;

  struct Kept {
    bool operator<(const Kept& other) const { return Precedes(rank, key, other); }

    uint64_t rank;
    std::string_view key;
    double score;
    DocId doc;
    float distance;
  };

  static bool Precedes(uint64_t rank, std::string_view key, const Kept& other) {
    return rank != other.rank ? rank < other.rank : key < other.key;
  }

  const Index& index_;
  const Column& column_;
  const uint64_t flipped_bits_;
  TopHeap<Kept> top_;
};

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

// True for FT.INFO and for LIMIT 0 0, which need no rows.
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
    if (!has_statistics_) has_statistics_ = matcher_.CollectStatistics(&statistics_, budget);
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

  size_t MemoryUsage() const {
    size_t bytes = sizeof(*this) + matcher_.MemoryUsage() + workspace_.MemoryUsage() +
                   early_loader_.MemoryUsage() + late_loader_.MemoryUsage() + writer_.MemoryUsage();
    if (top_hits_) bytes += top_hits_->MemoryUsage();
    if (collector_ != nullptr) bytes += collector_->MemoryUsage();
    return bytes;
  }

 private:
  friend class ShardJob;

  enum class Phase : uint8_t { kMatch, kCollect, kWrite, kDone };

  bool ok() const { return workspace_.error.ok(); }

  // Chooses what collects the matches, and returns the next phase.
  Phase Prepare() {
    matches_ = matcher_.count();
    if (request_.kind == RequestKind::kInfo) WriteIndexStats(index_, writer_);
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

  // Returns false if the document has vanished since the index was frozen.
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
    // The merger skips the rows before the offset, so they are sent without their contents.
    const bool is_before_offset = writer_.records() < unloaded_rows_;
    if (is_before_offset || Load(late_loader_, slice)) writer_.Add(cells_);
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
  uint64_t unloaded_rows_ = 0;  // The offset of LIMIT after AssumeOnlyShard(), or else 0.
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

size_t ShardJob::MemoryUsage() const { return state_->MemoryUsage(); }

}  // namespace slotmesh::node::search
