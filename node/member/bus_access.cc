#include "node/member/bus_access.h"

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>

#include "node/acl/password.h"
#include "node/engine/access_control.h"
#include "node/engine/rights.h"
#include "node/registry/registry.h"
#include "slots/base/host_port.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kMethod = "introduce";

// Such a user gets the cluster's secret.
bool MayAdminister(const Engine& engine, const AclUser& user) {
  return user.enabled() && IsAdministrator(engine, user) && HasRight(engine, user, "config|get");
}

bool NeedsPassword(const Engine& engine) {
  const AclUser& user = engine.access.users().default_user();
  return !user.needs_no_password() || !MayAdminister(engine, user);
}

bool ToolsFindConfig(const Engine& engine) {
  const Command* config = engine.registry.FindOriginal("config");
  return config != nullptr && engine.registry.Find("config") == config;
}

std::vector<std::string> AdministratorsHashes(const Engine& engine) {
  std::vector<std::string> hashes;
  for (const auto& [name, user] : engine.access.users().all()) {
    if (!MayAdminister(engine, *user)) continue;
    const std::vector<std::string>& own = user->password_hashes();
    hashes.insert(hashes.end(), own.begin(), own.end());
  }
  return hashes;
}

// Null if the hash cannot be a secret.
std::unique_ptr<bus::Authenticator> ProverOf(const std::string& hash,
                                             const bus::Authenticator::Sources& sources) {
  return bus::Authenticator::CreateForCaller({.secret = hash}, sources).value_or(nullptr);
}

// A bus needs one address only, so it skips the optional ones ("-::1") that it does not announce.
std::vector<std::string_view> BusAddresses(const Config& config) {
  std::vector<std::string_view> addresses;
  for (const std::string_view address : config.cluster_bind) {
    if (!address.starts_with('-')) {
      addresses.push_back(address);
    } else if (address.substr(1) == config.cluster_announce_ip) {
      addresses.push_back(address.substr(1));
    }
  }
  return addresses;
}

}  // namespace

std::vector<std::string> BusBinds(const Config& config, uint16_t port) {
  std::vector<std::string> binds;
  for (const std::string_view address : BusAddresses(config)) {
    binds.push_back(JoinHostPort(address, port));
  }
  return binds;
}

std::string WarningOfUnreachableBus(const Config& config) {
  const std::string& announced = config.cluster_announce_ip;
  if (announced.empty()) {
    const auto is_wildcard = [](const std::string& bind) {
      return bind == "0.0.0.0" || bind == "*";
    };
    const std::vector<std::string>& binds = config.cluster_bind;
    if (binds.empty() || !std::all_of(binds.begin(), binds.end(), is_wildcard)) return "";
    return "The cluster bus listens on all addresses, but this node announces 127.0.0.1. Nodes on "
           "other hosts cannot reach it until you set cluster-announce-ip.";
  }
  for (const std::string_view address : BusAddresses(config)) {
    if (!bus::IsLoopback(address) || address == announced) return "";
  }
  return StrCat("Other nodes will look for the cluster bus at ", announced,
                " (cluster-announce-ip), but it listens on loopback only. Set cluster-bind; the "
                "directive bind does not apply to the bus.");
}

bool IsBusExposed(const Config& config) {
  return !config.tls_cluster && !std::ranges::all_of(BusAddresses(config), bus::IsLoopback);
}

absl::StatusOr<bus::SecurityOptions> BusSecurity(const Config& config) {
  bus::SecurityOptions security;
  security.secret = config.cluster_secret;
  if (!config.tls_cluster) return security;
  if (!config.tls_key_file_pass.empty() || !config.tls_client_key_file_pass.empty()) {
    return absl::InvalidArgumentError(
        "tls-cluster: the cluster's bus cannot use a key with a password (tls-key-file-pass)");
  }
  security.certificate_file = config.tls_cert_file;
  security.key_file = config.tls_key_file;
  security.ca_file = config.tls_ca_cert_file;
  security.client_certificate_file = config.tls_client_cert_file;
  security.client_key_file = config.tls_client_key_file;
  return security;
}

// The links of the single port act for any user, so they need a secret as soon as an anonymous
// client may not do everything.
bool WantsSecret(const Engine& engine) {
  const bool relays = engine.config.has_single_port();
  const bool guards_links = relays && !engine.access.users().default_user().unrestricted();
  return (NeedsPassword(engine) || guards_links) && ToolsFindConfig(engine);
}

std::string WarningOfHiddenConfig(const Engine& engine) {
  const bool open = engine.config.cluster_secret.empty() && NeedsPassword(engine);
  if (!open || ToolsFindConfig(engine)) return "";
  return "Whoever reaches the cluster's bus administers the cluster without a password. Its "
         "members agree on no secret, because rename-command hides CONFIG, by which tools get the "
         "secret. Set cluster-secret to the same random text on every node.";
}

std::vector<std::string> ProvePasswords(const Engine& engine,
                                        const bus::Authenticator::Sources& sources) {
  std::vector<std::string> hashes;
  const std::string& masterauth = engine.config.primaryauth;
  if (!masterauth.empty()) hashes.push_back(HashOfPassword(masterauth));
  for (std::string& hash : AdministratorsHashes(engine)) {
    if (std::find(hashes.begin(), hashes.end(), hash) != hashes.end()) continue;
    hashes.push_back(std::move(hash));
  }
  if (hashes.size() > kPasswordProofsMax) hashes.resize(kPasswordProofsMax);
  std::vector<std::string> proofs;
  for (const std::string& hash : hashes) {
    if (const auto prover = ProverOf(hash, sources)) proofs.push_back(prover->Prove(kMethod, ""));
  }
  return proofs;
}

bool ProvesAdministrator(Engine& engine, const std::vector<std::string>& proofs,
                         const bus::Authenticator::Sources& sources) {
  for (const std::string& hash : AdministratorsHashes(engine)) {
    const std::unique_ptr<bus::Authenticator> prover = ProverOf(hash, sources);
    for (size_t i = 0; prover != nullptr && i < std::min(proofs.size(), kPasswordProofsMax); ++i) {
      if (prover->Check(kMethod, "", proofs[i], "").ok()) return true;
    }
  }
  engine.access.Report(nullptr, {.denial = AclDenial::kAuth,
                                 .object = "CLUSTER MEET",
                                 .user = std::string(kDefaultUserName)});
  return false;
}

}  // namespace slotmesh::node
