#include "node/engine/slice_budget.h"

#include <gtest/gtest.h>

namespace slotmesh::node {
namespace {

TEST(SliceBudgetTest, OnlyAWaitForTheEngineLengthensASlice) {
  SliceBudget budget(/*wait_per_work=*/4);
  EXPECT_EQ(budget.Begin(1000, 10), 10);
  budget.ResumeAt(1100);
  EXPECT_EQ(budget.Begin(1050, 10), 10);
  budget.ResumeAt(1100);
  EXPECT_EQ(budget.Begin(1500, 10), 100);
  EXPECT_EQ(budget.Begin(9000, 10), 10);
  budget.ResumeAt(9000);
  EXPECT_EQ(budget.Begin(100 * SliceBudget::kSliceNanosMax, 10), SliceBudget::kSliceNanosMax);
}

}  // namespace
}  // namespace slotmesh::node
