// The writes that an async replica in a cluster has skipped since its last full copy, because it
// lacked a module. The replica needs another copy once it has the module.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_REPLICATION_SKIPPED_WRITES_H_
#define SLOTMESH_NODE_REPLICATION_SKIPPED_WRITES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/registry/registry.h"

namespace slotmesh::node {

class SkippedWrites {
 public:
  void AddUnknownCommand(std::string_view name) {
    if (command_.empty()) command_ = name;
  }
  void AddUnreadableValue(const Registry& registry) {
    if (!value_at_version_.has_value()) value_at_version_ = registry.version();
  }

  bool empty() const { return command_.empty() && !value_at_version_.has_value(); }
  // The error about a value names no module, so any change of the modules counts for it.
  bool ModuleHasArrived(const Registry& registry) const {
    if (value_at_version_.has_value() && *value_at_version_ != registry.version()) return true;
    const std::string_view name = command_;
    return !name.empty() && registry.ResolveOriginal(Args(&name, 1)) != nullptr;
  }

 private:
  std::string command_;                       // The first unknown command.
  std::optional<uint64_t> value_at_version_;  // Registry::version() at the first unreadable value.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_REPLICATION_SKIPPED_WRITES_H_
