// Runs a command line of `slotmesh` through its handler, without a connection. For tests only.
#ifndef SLOTMESH_ADMIN_SERVICE_TESTING_TYPED_LINE_H_
#define SLOTMESH_ADMIN_SERVICE_TESTING_TYPED_LINE_H_

#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "admin/service/method.h"

namespace slotmesh::admin {

struct TypedLine {
  explicit TypedLine(const std::string& line);

  bool Has(const std::string& option) const;
  // The word after `option`. Empty if the line lacks that option.
  std::string After(const std::string& option) const;

  std::vector<std::string> words;  // "slotmesh", the subcommand, and its arguments.
  Losses accepted;
};

int PortIn(const std::string& address);

// Knows accept-empty, add-node, drain, failover, rebalance, remove-node and reshard.
absl::Status RunTypedLine(const TypedLine& line, ServiceState& state,
                          std::function<bool()> has_gone);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_SERVICE_TESTING_TYPED_LINE_H_
