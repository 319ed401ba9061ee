// The ports of the nodes that `slotmesh dev` and `slotmesh machine` start.
#ifndef SLOTMESH_ADMIN_SETUP_PORTS_H_
#define SLOTMESH_ADMIN_SETUP_PORTS_H_

#include <cstdint>

namespace slotmesh::admin::setup {

inline constexpr int kDefaultPort = 7000;
inline constexpr int kSinglePortOffset = 20000;
// A node's own default, from 37000, is among the ports that Linux gives to outgoing connections.
inline constexpr int kMachineHttpOffset = 5000;
inline constexpr int kMachineNodesMax = 256;
inline constexpr int kMachinePortMax = UINT16_MAX - kSinglePortOffset - kMachineNodesMax;

}  // namespace slotmesh::admin::setup

#endif  // SLOTMESH_ADMIN_SETUP_PORTS_H_
