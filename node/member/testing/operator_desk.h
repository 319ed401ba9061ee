// Runs command lines of `slotmesh` on an OperatorWorld, through the handlers of the Admin service.
// For tests only.
#ifndef SLOTMESH_NODE_MEMBER_TESTING_OPERATOR_DESK_H_
#define SLOTMESH_NODE_MEMBER_TESTING_OPERATOR_DESK_H_

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "admin/service/layout_claim.h"
#include "node/member/testing/operator_world.h"

namespace slotmesh::node {

class OperatorDesk {
 public:
  // Called before each request of a handler to its node. Returns true to interrupt the command.
  using BeforeStep = std::function<bool()>;

  explicit OperatorDesk(OperatorWorld& world) : world_(world) {}

  // Knows the commands that `check` advises, drain, reshard, rebalance, and CLUSTER FORGET and
  // REPLICATE. `line` has no --node, unless that is the node to ask in place of `asked`.
  absl::Status Type(const std::string& line, int asked, const BeforeStep& before_step = nullptr);

  static std::string AddressOf(int number);

 private:
  OperatorWorld& world_;
  std::map<int, std::shared_ptr<admin::LayoutClaim>> claims_;  // By node.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_TESTING_OPERATOR_DESK_H_
