#include "admin/load/history_copies.h"

#include <string>
#include <vector>

#include "admin/load/totals.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using StepTimes = std::vector<uint64_t>;

StepTimes CopiedTimes(const HistoryCopies& copies, const std::string& node, int64_t after = 0) {
  StepTimes times;
  const auto chunks = copies.After(after, [&](const std::string& one) { return one == node; });
  for (const auto& [id, history] : DecodeAnswers<LoadHistory>(chunks)) {
    for (const NodeLoad& step : history.steps) times.push_back(step.unix_seconds);
  }
  return times;
}

LoadHistory StepsAt(const StepTimes& times) {
  LoadHistory history;
  for (const uint64_t time : times) history.steps.push_back({.unix_seconds = time});
  return history;
}

TEST(HistoryCopies, KeepsEachStepOnceForAnHour) {
  HistoryCopies copies(10'000);
  copies.Add("a", StepsAt({280, 290, 300}), 300);
  copies.Add("a", StepsAt({270, 300, 310, 9000, UINT64_MAX / 2}), 310);
  copies.Add("b", StepsAt({320}), 320);
  EXPECT_EQ(CopiedTimes(copies, "a"), StepTimes({270, 280, 290, 300, 310}));
  EXPECT_EQ(CopiedTimes(copies, "a", 280), StepTimes({290, 300, 310}));
  copies.Add("b", {}, 3900);
  EXPECT_EQ(CopiedTimes(copies, "a"), StepTimes({300, 310}));
}

TEST(HistoryCopies, AtItsLimitItKeepsTheLatestStepsOfEachMember) {
  HistoryCopies copies(100 * EncodeReport(StepsAt({900}), ReportForm::kProtobuf).size());
  for (int i = 0; i < 100; ++i) copies.Add(std::to_string(i), StepsAt({300, 600, 900}), 900);
  for (int i = 0; i < 100; ++i) EXPECT_EQ(CopiedTimes(copies, std::to_string(i)), StepTimes({900}));
}

}  // namespace
}  // namespace slotmesh::admin
