#include "node/process/huge_pages.h"

#include <sys/prctl.h>

#include "gtest/gtest.h"
#include "node/stats/memory.h"

namespace slotmesh::node {
namespace {

bool HugePagesAreOff() { return prctl(PR_GET_THP_DISABLE, 0, 0, 0, 0) == 1; }

TEST(DeferredHugePagesTest, TheyBeginWithEnoughDataAndOnlyOnce) {
  AvoidHugePages(false);
  DeferredHugePages pages;
  pages.OnMemoryUse(DeferredHugePages::kUsedBytesMin - 1);
  EXPECT_TRUE(HugePagesAreOff());
  pages.OnMemoryUse(DeferredHugePages::kUsedBytesMin);
  EXPECT_FALSE(HugePagesAreOff());
  AvoidHugePages(true);
  pages.OnMemoryUse(DeferredHugePages::kUsedBytesMin);
  EXPECT_TRUE(HugePagesAreOff());
}

TEST(DeferredHugePagesTest, TheyStayOffIfTheyWereOffOrAreCancelled) {
  for (const bool were_off : {false, true}) {
    AvoidHugePages(were_off);
    DeferredHugePages pages;
    if (!were_off) pages.Cancel();
    pages.OnMemoryUse(DeferredHugePages::kUsedBytesMin);
    EXPECT_TRUE(HugePagesAreOff()) << were_off;
  }
}

}  // namespace
}  // namespace slotmesh::node
