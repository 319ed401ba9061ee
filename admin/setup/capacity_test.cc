#include "admin/setup/capacity.h"

#include <gtest/gtest.h>

#include <map>

namespace slotmesh::admin::setup {
namespace {

constexpr uint64_t kInstalled = 1000;

Capacity CapacityWith(std::map<std::string, std::string> files) {
  return CapacityOf({0, 1, 2, 3}, kInstalled, [&](const std::string& path) { return files[path]; });
}

TEST(Capacity, TheThreadsOfACoreCountOnce) {
  EXPECT_EQ(CapacityWith({}).cores, 4);
  EXPECT_EQ(CapacityWith({{"/sys/devices/system/cpu/cpu0/topology/thread_siblings_list", "0,2\n"},
                          {"/sys/devices/system/cpu/cpu2/topology/thread_siblings_list", "0,2\n"}})
                .cores,
            3);
}

TEST(Capacity, TheLowestLimitOfAGroupAndItsParentsApplies) {
  const Capacity capacity = CapacityWith({{"/proc/self/cgroup", "0::/a/b\n"},
                                          {"/sys/fs/cgroup/a/memory.max", "600\n"},
                                          {"/sys/fs/cgroup/a/b/memory.max", "max\n"},
                                          {"/sys/fs/cgroup/a/cpu.max", "max 100000\n"},
                                          {"/sys/fs/cgroup/a/b/cpu.max", "250000 100000\n"}});
  EXPECT_EQ(capacity.cores, 2);
  EXPECT_EQ(capacity.memory_bytes, 600u);
}

TEST(Capacity, ReadsTheGroupsOfVersion1) {
  const Capacity capacity =
      CapacityWith({{"/proc/self/cgroup", "4:memory:/a\n2:cpu,cpuacct:/\n"},
                    {"/sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n"},
                    {"/sys/fs/cgroup/memory/a/memory.limit_in_bytes", "700\n"},
                    {"/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "50000\n"},
                    {"/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000\n"}});
  EXPECT_EQ(capacity.cores, 1);
  EXPECT_EQ(capacity.memory_bytes, 700u);
}

}  // namespace
}  // namespace slotmesh::admin::setup
