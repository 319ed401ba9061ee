// Notices that a destination evicts keys while it is filled. Blocking and thread-compatible.
#ifndef SLOTMESH_ADMIN_IMPORT_EVICTIONS_H_
#define SLOTMESH_ADMIN_IMPORT_EVICTIONS_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "absl/types/span.h"
#include "admin/import/copy_side.h"
#include "admin/resp/locate.h"

namespace slotmesh::admin {

// The number of keys that each server has evicted so far. Omits a server that does not report it. A
// single port answers for the owner of `database`.
std::map<std::string, uint64_t> CountEvictions(absl::Span<const HostPort> servers,
                                               const OpenConnection& open, int database = 0);

class EvictionWatch {
 public:
  // Returns the evictions since the first call. A new primary counts from its first call on. The
  // owner of a whole database also counts those of its other databases.
  uint64_t Poll(const CopySide& destination, const std::set<int>& databases);

 private:
  struct Counters {
    std::map<std::string, uint64_t> last;  // By server.
    uint64_t evicted = 0;
  };

  std::map<int, Counters> by_database_;
};

// The message that reports evictions by the destination.
std::string DescribeEvictions(uint64_t evicted);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_EVICTIONS_H_
