#include "admin/setup/capacity.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "slots/base/strings.h"
#include "slots/base/text_file.h"

namespace slotmesh::admin::setup {
namespace {

// The kernel writes "max" or "-1" for no limit, which fails to parse.
void ApplyGroupLimits(const std::string& folder, const ReadSystemFile& read, Capacity* capacity) {
  for (const char* const file : {"/memory.max", "/memory.limit_in_bytes"}) {
    if (uint64_t limit = 0; absl::SimpleAtoi(read(folder + file), &limit))
      capacity->memory_bytes = std::min(capacity->memory_bytes, limit);
  }
  std::pair<std::string, std::string> time = absl::StrSplit(read(folder + "/cpu.max"), ' ');
  if (time.first.empty())
    time = {read(folder + "/cpu.cfs_quota_us"), read(folder + "/cpu.cfs_period_us")};
  uint64_t quota = 0;
  uint64_t period = 0;
  if (absl::SimpleAtoi(time.first, &quota) && absl::SimpleAtoi(time.second, &period) && period > 0)
    capacity->cores = static_cast<int>(std::clamp<uint64_t>(quota / period, 1, capacity->cores));
}

}  // namespace

Capacity CapacityOf(const std::vector<int>& processors, uint64_t installed_bytes,
                    const ReadSystemFile& read) {
  std::set<std::string> cores;
  for (const int processor : processors) {
    const std::string siblings =
        read(StrCat("/sys/devices/system/cpu/cpu", processor, "/topology/thread_siblings_list"));
    cores.insert(siblings.empty() ? StrCat(processor) : siblings);
  }
  Capacity capacity{std::max(1, static_cast<int>(cores.size())), installed_bytes};
  const std::string groups = read("/proc/self/cgroup");
  for (const absl::string_view line : absl::StrSplit(groups, '\n')) {
    // The hierarchy's number, its controllers, and the group's path.
    const std::vector<std::string> fields = absl::StrSplit(line, absl::MaxSplits(':', 2));
    if (fields.size() < 3) continue;
    std::string folder = fields[1].empty() ? "/sys/fs/cgroup" : "/sys/fs/cgroup/" + fields[1];
    ApplyGroupLimits(folder, read, &capacity);
    for (const absl::string_view part : absl::StrSplit(fields[2], '/', absl::SkipEmpty())) {
      absl::StrAppend(&folder, "/", part);
      ApplyGroupLimits(folder, read, &capacity);
    }
  }
  return capacity;
}

Capacity OwnCapacity() {
  cpu_set_t allowed{};
  const bool known = sched_getaffinity(0, sizeof(allowed), &allowed) == 0;
  std::vector<int> processors;
  for (int i = 0; i < CPU_SETSIZE; ++i) {
    // The call fails only on a machine with more processors than the set holds.
    if (!known || CPU_ISSET(i, &allowed) != 0) processors.push_back(i);
  }
  return CapacityOf(processors,
                    static_cast<uint64_t>(sysconf(_SC_PHYS_PAGES)) * sysconf(_SC_PAGESIZE),
                    [](const std::string& path) { return ReadSmallFile(path).value_or(""); });
}

}  // namespace slotmesh::admin::setup
