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

TEST(DeferredHugePagesTest, TheyStayOffIfTheyWereOff) {
  AvoidHugePages(true);
  DeferredHugePages pages;
  pages.OnMemoryUse(DeferredHugePages::kUsedBytesMin);
  EXPECT_TRUE(HugePagesAreOff());
}

TEST(DeferredHugePagesTest, TheyAreOffWhileTheDataIsSmallerThanItWas) {
  AvoidHugePages(false);
  DeferredHugePages pages;
  const std::pair<uint64_t, bool> steps[] = {{800, true}, {700, true},  {699, false}, {799, false},
                                             {800, true}, {100, false}, {199, false}, {200, true}};
  for (const auto& [megabytes, on] : steps) {
    pages.OnMemoryUse(megabytes << 20);
    EXPECT_NE(HugePagesAreOff(), on) << megabytes;
  }
}

TEST(DeferredHugePagesTest, AfterDefragmentationTheyAreOffUntilTheDataGrows) {
  AvoidHugePages(false);
  DeferredHugePages pages;
  pages.OnMemoryUse(800 << 20);
  pages.OnDefragmentation(800 << 20);
  pages.OnMemoryUse(899 << 20);
  EXPECT_TRUE(HugePagesAreOff());
  pages.OnMemoryUse(900 << 20);
  EXPECT_FALSE(HugePagesAreOff());
}

}  // namespace
}  // namespace slotmesh::node
