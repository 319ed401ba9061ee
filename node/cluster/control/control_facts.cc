#include "node/cluster/control/control_facts.h"

#include "slots/base/strings.h"

namespace slotmesh::node {

std::string DescribeNode(const slots::SlotMap& map, const slots::NodeId& node) {
  const slots::NodeInfo* info = map.FindNode(node);
  const bool named = info != nullptr && !info->labels.human_name.empty();
  return named ? StrCat(node.ToHex(), " (", info->labels.human_name, ")") : node.ToHex();
}

}  // namespace slotmesh::node
