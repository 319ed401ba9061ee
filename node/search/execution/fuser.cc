#include "node/search/execution/fuser.h"

#include <algorithm>

#include "node/search/matching/scoring.h"

namespace slotmesh::node::search {
namespace {

double SimilarityOf(double distance, VectorOptions::Metric metric) {
  // The other two distances are 1 minus a product, so they are at most 2 for unit vectors.
  return metric == VectorOptions::Metric::kL2 ? 1 / (1 + distance) : 1 - distance / 2;
}

}  // namespace

Fuser::Fuser(const Request& request, const FuseStep& step, Workspace& workspace)
    : step_(step),
      text_score_(step.text_order.keys[0].column),
      distance_(step.vector_order.keys[0].column),
      scores_text_(ScoresWords(request.query) || request.query.scorer == Scorer::kDocScore),
      metric_(request.definition->fields[request.vector_query->vectors[0].field].vector.metric),
      text_rows_(step.text_order, workspace),
      vector_rows_(step.vector_order, workspace),
      joined_(*workspace.job_arena.New<Rows>(&workspace.job_arena)) {}

void Fuser::Add(ConstRow row, Budget& budget) {
  added_.assign(row.begin(), row.end());
  added_[step_.key_size] = Cell::Count(row[kKeyColumn].text.size());
  if (row[distance_].is_null()) return text_rows_.Add(added_, budget);
  added_[text_score_] = {};
  vector_rows_.Add(added_, budget);
}

void Fuser::Join(ConstRow row, ColumnId column, double score, double weight, uint64_t rank) {
  // The cells borrow from a sorter's rows, which last as long as the job.
  const auto [found, is_new] = joined_.try_emplace(row[kKeyColumn].text, row.begin(), row.end());
  std::pmr::vector<Cell>& joined = found->second;
  const double earlier = is_new ? 0 : joined[step_.score].number;
  const bool is_linear = step_.method == FuseStep::Method::kLinear;
  const double part = is_linear ? weight * score : 1 / (step_.constant + static_cast<double>(rank));
  joined[step_.score] = Cell::Number(earlier + part);
  joined[column] = Cell::Number(score);
}

bool Fuser::Drain(Row row, Budget& budget, absl::FunctionRef<void()> visit) {
  const auto join_text = [&] {
    // A query of only tags or numbers ranks nothing, so it must not outweigh the vectors.
    const double score = scores_text_ ? row[text_score_].number : 0;
    Join(row, text_score_, score, step_.text_weight, ++text_rank_);
  };
  const auto join_vector = [&] {
    const double score = SimilarityOf(row[distance_].number, metric_);
    Join(row, distance_, score, step_.vector_weight, ++vector_rank_);
  };
  if (!text_rows_.Drain(row, budget, join_text) || !vector_rows_.Drain(row, budget, join_vector))
    return false;
  while (!joined_.empty()) {
    std::ranges::copy(joined_.begin()->second, row.begin());
    joined_.erase(joined_.begin());
    visit();
    if (budget.ended()) return false;
  }
  return true;
}

}  // namespace slotmesh::node::search
