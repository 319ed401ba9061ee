#include "admin/load/history_copies.h"

#include "admin/load/totals.h"

namespace slotmesh::admin {
namespace {

constexpr int64_t kChunkSeconds = 300;
constexpr int64_t kCopiedSeconds = LoadHistory::kStepsMax * LoadHistory::kStepSeconds;

LoadHistory StepsOfChunk(const std::string& chunk) {
  return DecodeReport<LoadHistory>(chunk).value_or(LoadHistory());
}

}  // namespace

void HistoryCopies::Add(const std::string& node, const LoadHistory& history, int64_t now_seconds) {
  const int64_t oldest = now_seconds - kCopiedSeconds;
  std::map<int64_t, LoadHistory> by_start;
  for (const NodeLoad& step : history.steps) {
    const auto time = static_cast<int64_t>(step.unix_seconds);
    if (time >= oldest && time <= now_seconds + kCopiedSeconds)
      by_start[time - time % kChunkSeconds].steps.push_back(step);
  }
  for (const auto& [start, added] : by_start) {
    std::string& chunk = chunks_[{start, node}];
    LoadHistory merged = StepsOfChunk(chunk);
    MergeHistory(added, &merged);
    bytes_ -= chunk.size();
    chunk = EncodeReport(merged, ReportForm::kProtobuf);
    bytes_ += chunk.size();
  }
  for (auto chunk = chunks_.begin(); chunk != chunks_.end(); chunk = chunks_.erase(chunk)) {
    if (bytes_ <= bytes_max_ && chunk->first.first + kChunkSeconds > oldest) break;
    bytes_ -= chunk->second.size();
  }
}

MemberAnswers HistoryCopies::After(
    int64_t unix_seconds, absl::FunctionRef<bool(const std::string& node)> is_wanted) const {
  MemberAnswers copies;
  for (const auto& [place, chunk] : chunks_) {
    const auto& [start, node] = place;
    if (start + kChunkSeconds <= unix_seconds || !is_wanted(node)) continue;
    if (start > unix_seconds) {
      copies.push_back({node, chunk});
      continue;
    }
    LoadHistory rest = StepsOfChunk(chunk);
    DropStepsUntil(unix_seconds, &rest);
    if (!rest.steps.empty()) copies.push_back({node, EncodeReport(rest, ReportForm::kProtobuf)});
  }
  return copies;
}

}  // namespace slotmesh::admin
