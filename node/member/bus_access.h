// Who may use the cluster's bus, as far as settings and users say it.
//
// Without cluster-secret the members of a cluster agree on a secret (secret_agreement.h). A node
// that is told to meet a member does not know it yet: it proves that it knows the password of a
// user who may administer that member, and so could ask it by CONFIG GET cluster-secret. Proofs are
// MACs over the time under the password's hash. They go to the address that CLUSTER MEET named, and
// hold for bus::kProofAgeMax. Engine thread only.
#ifndef SLOTMESH_NODE_MEMBER_BUS_ACCESS_H_
#define SLOTMESH_NODE_MEMBER_BUS_ACCESS_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "gossip/bus/auth.h"
#include "node/config/config.h"
#include "node/engine/engine.h"

namespace slotmesh::node {

// Proofs that are made, and that are looked at.
inline constexpr size_t kPasswordProofsMax = 8;

// "ip:port" of the addresses that the bus listens on.
std::vector<std::string> BusBinds(const Config& config, uint16_t port);
// Empty unless the node announces an address at which other hosts cannot reach its bus.
std::string WarningOfUnreachableBus(const Config& config);

// True if the bus leaves loopback without TLS.
bool IsBusExposed(const Config& config);

// INVALID_ARGUMENT if the key of the certificate cannot be used.
absl::StatusOr<bus::SecurityOptions> BusSecurity(const Config& config);

// Callers of the bus should have to prove a secret: whoever administers this node as a client needs
// a password or a certificate. False if rename-command has taken CONFIG away, by which tools get
// the secret.
bool WantsSecret(const Engine& engine);
// What an operator should know of that last case. Empty if there is nothing to say.
std::string WarningOfHiddenConfig(const Engine& engine);

// Of the passwords of this node's administrators, and of masterauth.
std::vector<std::string> ProvePasswords(const Engine& engine,
                                        const bus::Authenticator::Sources& sources);
// One of the proofs is of a password of a user who may administer this node. If none is, ACL LOG
// says so.
bool ProvesAdministrator(Engine& engine, const std::vector<std::string>& proofs,
                         const bus::Authenticator::Sources& sources);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_MEMBER_BUS_ACCESS_H_
