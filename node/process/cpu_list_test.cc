#include "node/process/cpu_list.h"

#include <string>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

// The processors in the list's order, or "none".
std::string Parsed(std::string_view text) {
  const std::optional<cpu_set_t> set = ParseCpuList(text);
  if (!set.has_value()) return "none";
  std::string numbers;
  for (int cpu = 0; cpu < CPU_SETSIZE; ++cpu) {
    if (CPU_ISSET(cpu, &*set)) numbers += std::to_string(cpu) + " ";
  }
  return numbers;
}

TEST(CpuListTest, NamesNumbersRangesAndSteps) {
  EXPECT_EQ(Parsed("3"), "3 ");
  EXPECT_EQ(Parsed("0,2-4"), "0 2 3 4 ");
  EXPECT_EQ(Parsed("8-15:3,1"), "1 8 11 14 ");
  EXPECT_EQ(Parsed("1023"), "1023 ");
}

TEST(CpuListTest, WhatIsNoListIsRefused) {
  for (const char* wrong : {"", "a", "1,", ",1", "1-", "-1", "3-1", "1-2:0", "1-2:", "1-2:-1",
                            "1 2", "1024", "0-99999999999", "1-2-3"}) {
    EXPECT_EQ(Parsed(wrong), "none") << wrong;
  }
}

TEST(CpuListTest, AScopeEndsWhereItBegan) {
  cpu_set_t before;
  ASSERT_EQ(sched_getaffinity(0, sizeof(before), &before), 0);
  int first = 0;
  while (!CPU_ISSET(first, &before)) ++first;
  {
    const CpuScope scope(std::to_string(first));
    EXPECT_TRUE(scope.ok());
    cpu_set_t now;
    ASSERT_EQ(sched_getaffinity(0, sizeof(now), &now), 0);
    EXPECT_EQ(CPU_COUNT(&now), 1);
    EXPECT_TRUE(CPU_ISSET(first, &now));
  }
  cpu_set_t after;
  ASSERT_EQ(sched_getaffinity(0, sizeof(after), &after), 0);
  EXPECT_TRUE(CPU_EQUAL(&before, &after));
  EXPECT_FALSE(CpuScope("1023").ok());
  EXPECT_TRUE(CpuScope("").ok());
}

}  // namespace
}  // namespace slotmesh::node
