// The messages by which members exchange the shared configuration. Pure functions.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_CONFIG_QUESTIONS_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_CONFIG_QUESTIONS_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "slots/ledger/entry.h"
#include "slots/slot_map.h"

namespace slotmesh::node {

// "Store this change, which leads to `digest`." The answer is empty.
inline constexpr std::string_view kAskStageConfig = "stage-config";
// "My state is `base`, and the map of `version` has decided `digest`." The answer has the state of
// that map or of a later one.
inline constexpr std::string_view kAskConfig = "config";

// The form of both questions and of the answer.
struct ConfigMessage {
  slots::MapVersion version;
  ledger::ConfigDigest base = {};
  ledger::ConfigDigest digest = {};
  bool whole = false;  // The one change leads from the empty state, and has another digest.
  std::vector<std::string> changes = {};  // Encoded. They lead from `base` to `digest`.

  friend bool operator==(const ConfigMessage&, const ConfigMessage&) = default;
};

std::string Encode(const ConfigMessage& message);
absl::StatusOr<ConfigMessage> DecodeConfigMessage(std::string_view bytes);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_CONFIG_QUESTIONS_H_
