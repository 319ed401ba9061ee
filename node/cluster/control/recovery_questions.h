// The requests with which survivors agree on a quorum recovery (recovery_machine.h). They exist
// since protocol 3.
//
// Plain values and their encoding (slots/encoding.h): a version byte, then the fields. Pure
// functions. Decoding returns an invalid argument for all other bytes.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_RECOVERY_QUESTIONS_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_RECOVERY_QUESTIONS_H_

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "slots/ids.h"
#include "slots/ledger/standing.h"

namespace slotmesh::node {

inline constexpr std::string_view kAskStanding = "standing";  // RecoveryRequest -> StandingAnswer
inline constexpr std::string_view kAskRecover = "recover";    // RecoveryRequest -> ""

// Names the member that is meant, because another node may have taken its address.
struct RecoveryRequest {
  slots::NodeId node;
  slots::LogId log;
};

struct StandingAnswer {
  ledger::Standing standing;
  // The member holds a lease, hears a leader, or is a voter that did so within the node timeout.
  bool saw_majority = false;
  bool surveying = false;  // The member is asking for standings itself.
};

std::string Encode(const RecoveryRequest& request);
std::string Encode(const StandingAnswer& answer);
absl::StatusOr<RecoveryRequest> DecodeRecoveryRequest(std::string_view bytes);
absl::StatusOr<StandingAnswer> DecodeStandingAnswer(std::string_view bytes);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_RECOVERY_QUESTIONS_H_
