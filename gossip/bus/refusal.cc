#include "gossip/bus/refusal.h"

#include "absl/strings/match.h"

namespace slotmesh::bus {

bool IsCredentialRefusal(const absl::Status& status) {
  if (absl::IsUnauthenticated(status)) return true;
  // gRPC has no code of its own for a TLS handshake that fails, only these texts.
  return absl::IsUnavailable(status) && (absl::StrContains(status.message(), "andshake failed") ||
                                         absl::StrContains(status.message(), "Socket closed"));
}

}  // namespace slotmesh::bus
