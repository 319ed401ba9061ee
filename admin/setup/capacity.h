// Finds the cores and the memory that this process may use, in /proc and /sys.
//
// It honours the limits of cgroups of version 1 and 2, also those of parent groups (cgroups(7)).
#ifndef SLOTMESH_ADMIN_SETUP_CAPACITY_H_
#define SLOTMESH_ADMIN_SETUP_CAPACITY_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace slotmesh::admin::setup {

struct Capacity {
  int cores = 1;  // Physical ones.
  uint64_t memory_bytes = 0;
};

// Returns a file's text, or "" if it cannot be read.
using ReadSystemFile = std::function<std::string(const std::string& path)>;

// `processors` are the numbers of the logical processors on which this process may run.
Capacity CapacityOf(const std::vector<int>& processors, uint64_t installed_bytes,
                    const ReadSystemFile& read);
Capacity OwnCapacity();

}  // namespace slotmesh::admin::setup

#endif  // SLOTMESH_ADMIN_SETUP_CAPACITY_H_
