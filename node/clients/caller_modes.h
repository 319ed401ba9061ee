// The modes of a client that also govern the commands which another client runs on its behalf: the
// inner client of a script or a module, or a proxy client on the owner of a whole database.
//
// A new field of CallerModes breaks the build until InheritModes() and the relay handle it.
#ifndef SLOTMESH_NODE_CLIENTS_CALLER_MODES_H_
#define SLOTMESH_NODE_CLIENTS_CALLER_MODES_H_

#include <string_view>

#include "node/clients/client.h"

namespace slotmesh::node {

struct CallerModes {
  std::string_view namespace_name;  // Borrowed.
  bool isolated = false;
  bool no_touch = false;
  SafetyChoice write_safety = SafetyChoice::kServers;

  friend bool operator==(const CallerModes&, const CallerModes&) = default;
};

inline CallerModes ModesOf(const Client& caller) {
  return {caller.single.namespace_name, caller.single.isolated, caller.no_touch,
          caller.write_safety};
}

inline void InheritModes(const CallerModes& modes, Client& heir) {
  // The binding stops compiling when CallerModes gains a field.
  const auto& [namespace_name, isolated, no_touch, write_safety] = modes;
  if (heir.single.namespace_name != namespace_name) heir.single.namespace_name = namespace_name;
  heir.single.isolated = isolated;
  heir.no_touch = no_touch;
  heir.write_safety = write_safety;
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLIENTS_CALLER_MODES_H_
