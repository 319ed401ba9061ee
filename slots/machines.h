// Tells which members share a machine, and so fail together.
//
// A member's machine is its cluster-machine, or else the address that it announces. Gossip carries
// a hash of the directive. The ledger does not store it, so that a cluster that names its machines
// can return to an earlier release.
//
// A plain value. Copies are cheap, and may belong to other threads.
#ifndef SLOTMESH_SLOTS_MACHINES_H_
#define SLOTMESH_SLOTS_MACHINES_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string_view>

#include "slots/ids.h"
#include "slots/slot_map.h"

namespace slotmesh::slots {

// A hash of a machine's name. A collision only makes the placement more careful than necessary.
using MachineId = uint32_t;

// Returns 0 for an empty name. All releases must compute the same ids.
MachineId MachineNamed(std::string_view name);

class Machines {
 public:
  MachineId Of(const NodeInfo& member) const;
  // Notes a member's cluster-machine, or 0 if it has none. A change takes linear time.
  void Set(const NodeId& member, MachineId machine);

  // Unequal after any change, even if a later one has undone it.
  friend bool operator==(const Machines&, const Machines&) = default;

 private:
  using ByMember = std::map<NodeId, MachineId>;

  MachineId Reported(const NodeId& member) const;

  std::shared_ptr<const ByMember> reported_;  // Null instead of empty.
};

}  // namespace slotmesh::slots

#endif  // SLOTMESH_SLOTS_MACHINES_H_
