// Tells a node that refuses the caller from one that does not answer. Pure functions.
#ifndef SLOTMESH_GOSSIP_BUS_REFUSAL_H_
#define SLOTMESH_GOSSIP_BUS_REFUSAL_H_

#include "absl/status/status.h"

namespace slotmesh::bus {

// True if a call or a stream failed because the two sides do not accept each other's secret or
// certificate. A process then runs at the address.
bool IsCredentialRefusal(const absl::Status& status);

// True if the other side hears another process with the caller's node id.
inline bool IsDuplicateRefusal(const absl::Status& status) { return absl::IsAlreadyExists(status); }

}  // namespace slotmesh::bus

#endif  // SLOTMESH_GOSSIP_BUS_REFUSAL_H_
