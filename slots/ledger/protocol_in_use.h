// The protocol version (gossip/bus/frame.h) that a node must speak to read a view.
#ifndef SLOTMESH_SLOTS_LEDGER_PROTOCOL_IN_USE_H_
#define SLOTMESH_SLOTS_LEDGER_PROTOCOL_IN_USE_H_

#include <cstdint>

#include "slots/ledger/entry.h"
#include "slots/ledger/view.h"
#include "slots/tenant_libraries.h"

namespace slotmesh::ledger {

inline constexpr uint32_t kForkSince = 4;  // View::forked_at.

// Returns 0 if every version can read `view`.
inline uint32_t ProtocolInUse(const View& view) {
  if (view.SharesConfig()) return kSharedConfigSince;
  if (view.forked_at != 0) return kForkSince;
  if (!view.namespaces.empty()) return NamespaceChanged::kSince;
  for (const LibraryRecord& library : view.libraries) {
    if (!slots::LibraryPrefixOf(library.declared.name).empty()) return NamespaceChanged::kSince;
  }
  for (const slots::NodeInfo& node : view.map.nodes) {
    if (!node.for_clients.empty()) return PortsAnnounced::kSince;
  }
  return view.databases.empty() && view.retired.empty() ? 0 : kDatabasesSince;
}

}  // namespace slotmesh::ledger

#endif  // SLOTMESH_SLOTS_LEDGER_PROTOCOL_IN_USE_H_
