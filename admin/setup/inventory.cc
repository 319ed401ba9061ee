#include "admin/setup/inventory.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "admin/setup/certificates.h"
#include "admin/setup/document.h"
#include "admin/setup/ports.h"
#include "admin/store/crypto.h"
#include "gossip/bus/auth.h"
#include "node/resp/split_args.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin::setup {
namespace {

constexpr size_t kNameBytesMax = 200;
constexpr char kReplicaUser[] = "replica";

constexpr std::pair<const char*, const char*> kRightsOfUsers[] = {
    {"admin", "~* &* +@all"},
    {"app", "~* &* +@all -@admin"},
    {"prometheus", "+info"},
    {"console",
     "%R~* +info +exists +readonly +serverload +serverlog +cluster|nodes +cluster|myid +config|get "
     "+acl|users +client|list +slowlog|get +function|list +module|list"},
    {"backup", "+serverbackup +sync +replconf"},
    {kReplicaUser, "+psync +replconf +ping"},
    {kMachineUser, "+info +cluster|nodes +cluster|failover +config|get +shutdown"},
};

std::string RandomHex(size_t bytes) { return absl::BytesToHexString(backup::RandomBytes(bytes)); }

absl::StatusOr<std::string> ResolveToOne(const std::string& name, const ResolveHost& resolve) {
  std::set<std::string> ipv4;
  std::set<std::string> ipv6;
  // The resolver would read a mistyped address, such as 10.0.11, as another one.
  const bool is_numeric = name.find_first_not_of("0123456789.") == std::string::npos;
  if (resolve != nullptr && !is_numeric) {
    for (const std::string& address : resolve(name))
      (address.contains(':') ? ipv6 : ipv4).insert(address);
  }
  const std::set<std::string>& found = ipv4.empty() ? ipv6 : ipv4;
  if (found.size() == 1) return *found.begin();
  return absl::InvalidArgumentError(
      found.empty()
          ? StrCat(name, " is no IP address, and no name that has one")
          : StrCat(name, " has several addresses. Give one of them: ", absl::StrJoin(found, ", ")));
}

absl::Status ProvideCa(absl::Time now, absl::Duration lifetime, std::string* key,
                       Cluster* cluster) {
  if (!cluster->ca().empty()) {
    KeyPair current;
    current.set_certificate(cluster->ca());
    current.set_key(*key);
    // A trial proves that the key is the CA's. Any other key would split the cluster.
    RETURN_IF_ERROR(IssueCertificate(current, {"trial"}, now, lifetime).status());
    ASSIGN_OR_RETURN(const CertificateFacts facts, ReadCertificate(cluster->ca()));
    if (facts.expires >= now + lifetime) return absl::OkStatus();
  }
  ASSIGN_OR_RETURN(const KeyPair ca,
                   MakeCa(StrCat("slotmesh ", cluster->id(), " ", cluster->name()), now, *key));
  cluster->set_ca(ca.certificate());
  *key = ca.key();
  return absl::OkStatus();
}

// The first name becomes the certificate's common name.
std::vector<std::string> CertifiedNames(const Inventory& inventory, const Host& host) {
  std::vector<std::string> names = {host.address()};
  const auto add = [&names](const std::string& name) {
    if (!std::ranges::contains(names, name)) names.push_back(name);
  };
  add(host.name());
  for (const std::string& name : inventory.names()) add(name);
  size_t shared = 0;
  for (const Host& other : inventory.hosts()) {
    if (other.name() != other.address() && shared++ < kSharedHostNamesMax) add(other.name());
  }
  return names;
}

// "user NAME " of a line of an ACL file.
std::string_view HeadOfUser(std::string_view line) {
  return line.substr(0, line.find(' ', line.find(' ') + 1) + 1);
}

}  // namespace

absl::Status CheckPlainName(const std::string& text, const std::string& what) {
  const auto is_plain = [](char c) {
    return absl::ascii_isalnum(c) || c == '-' || c == '.' || c == '_';
  };
  if (!text.empty() && text.size() <= kNameBytesMax && absl::ascii_isalnum(text.front()) &&
      std::ranges::all_of(text, is_plain))
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      StrCat(node::QuoteArg(text), " is not ", what, ": use up to ", kNameBytesMax,
             " letters, digits, dots, dashes and underscores, and begin with a letter or digit"));
}

Cluster NewCluster(const std::string& name, uint32_t port, Passwords* passwords) {
  Cluster cluster;
  cluster.set_name(name);
  cluster.set_id(RandomHex(8));
  cluster.set_port(port);
  cluster.set_script_limits(true);
  cluster.set_secret(RandomHex(32));
  for (const auto& [user, rights] : kRightsOfUsers) {
    const std::string& password = (*passwords)[user] = RandomHex(32);
    cluster.add_users(StrCat("user ", user, " on #", HexSha256(password), " ", rights));
  }
  cluster.set_replica_user(kReplicaUser);
  cluster.set_replica_password(passwords->extract(kReplicaUser).mapped());
  cluster.set_machine_password((*passwords)[kMachineUser]);
  return cluster;
}

absl::StatusOr<Host> ParseHost(const std::string& text, const ResolveHost& resolve) {
  const std::pair<std::string, std::string> parts =
      absl::StrSplit(absl::StripAsciiWhitespace(text), absl::MaxSplits('=', 1));
  const std::string name(absl::StripSuffix(absl::StripPrefix(parts.first, "["), "]"));
  if (text.contains('=')) RETURN_IF_ERROR(CheckPlainName(parts.second, "a zone"));
  Host host;
  host.set_zone(parts.second);
  host.set_address(CanonicalAddress(name));
  host.set_name(host.address().empty() ? name : host.address());
  if (host.address().empty()) {
    if (name.contains(':'))
      return absl::InvalidArgumentError(StrCat(
          node::QuoteArg(text), " is not HOST or HOST=ZONE. --port sets the port of all hosts"));
    RETURN_IF_ERROR(CheckPlainName(name, "a host"));
    ASSIGN_OR_RETURN(*host.mutable_address(), ResolveToOne(name, resolve));
  }
  if (host.address() != "0.0.0.0" && host.address() != "::") return host;
  return absl::InvalidArgumentError(name + " is no address at which others can reach a host");
}

absl::Status AddHost(const Host& host, Inventory* inventory) {
  for (const Host& known : inventory->hosts()) {
    if (bus::IsLoopback(known.address()) != bus::IsLoopback(host.address())) {
      return absl::InvalidArgumentError(
          StrCat(known.address(), " and ", host.address(),
                 " cannot reach each other, because one is a loopback address"));
    }
    if (known.address() != host.address() && known.name() != host.name()) continue;
    if (known.address() == host.address() && known.name() == host.name() &&
        known.zone() == host.zone() && known.arbiter() == host.arbiter())
      return absl::OkStatus();
    return absl::InvalidArgumentError(StrCat("the cluster has the host ", known.name(),
                                             " already, with the address ", known.address(),
                                             " and the zone '", known.zone(), "'"));
  }
  *inventory->add_hosts() = host;
  return absl::OkStatus();
}

absl::Status IssueMissingCertificates(absl::Time now, absl::Duration lifetime, std::string* ca_key,
                                      Inventory* inventory) {
  RETURN_IF_ERROR(ProvideCa(now, lifetime, ca_key, inventory->mutable_cluster()));
  KeyPair ca;
  ca.set_certificate(inventory->cluster().ca());
  ca.set_key(*ca_key);
  for (Host& host : *inventory->mutable_hosts()) {
    if (host.has_identity()) continue;
    const std::vector<std::string> names = CertifiedNames(*inventory, host);
    ASSIGN_OR_RETURN(*host.mutable_identity(), IssueCertificate(ca, names, now, lifetime));
  }
  if (inventory->has_operator_identity()) return absl::OkStatus();
  ASSIGN_OR_RETURN(*inventory->mutable_operator_identity(),
                   IssueCertificate(ca, {"operator"}, now, lifetime));
  return absl::OkStatus();
}

absl::StatusOr<absl::Time> FirstExpiry(const Inventory& inventory) {
  ASSIGN_OR_RETURN(const CertificateFacts of_operator,
                   ReadCertificate(inventory.operator_identity().certificate()));
  absl::Time first = of_operator.expires;
  for (const Host& host : inventory.hosts()) {
    ASSIGN_OR_RETURN(const CertificateFacts facts, ReadCertificate(host.identity().certificate()));
    first = std::min(first, facts.expires);
  }
  return first;
}

std::string SharedNameWarning(const Inventory& inventory) {
  const auto first = std::ranges::find(inventory.hosts(), false, &Host::arbiter);
  if (first == inventory.hosts().end() || first->name() == first->address()) return "";
  for (const Host& host : inventory.hosts()) {
    if (IsValidForName(host.identity().certificate(), first->name())) continue;
    return StrCat("the certificate of ", host.name(), " lacks the name ", first->name(),
                  ", so Redisson and StackExchange.Redis cannot connect by that name. Give them ",
                  first->address(), inventory.brought_certificates() ? "" : ", or add --renew");
  }
  return "";
}

std::string HostForClients(const Inventory& inventory) {
  const Host& first = *std::ranges::min_element(inventory.hosts(), {}, &Host::arbiter);
  return SharedNameWarning(inventory).empty() ? first.name() : first.address();
}

void AdoptUsers(const std::vector<std::string>& acl_list, Cluster* cluster) {
  google::protobuf::RepeatedPtrField<std::string> adopted;
  for (const std::string& user : cluster->users()) {
    const auto current = std::ranges::find(acl_list, HeadOfUser(user), HeadOfUser);
    if (current != acl_list.end()) *adopted.Add() = *current;
  }
  *cluster->mutable_users() = adopted;
}

bool AcceptsMachinePassword(const Cluster& cluster) {
  const auto user =
      std::ranges::find(cluster.users(), StrCat("user ", kMachineUser, " "), HeadOfUser);
  return user != cluster.users().end() &&
         user->contains("#" + HexSha256(cluster.machine_password()));
}

std::string LayoutWarning(const Inventory& inventory) {
  std::set<std::string> zones;
  for (const Host& host : inventory.hosts()) zones.insert(host.zone());
  if (std::ranges::count(inventory.hosts(), false, &Host::arbiter) == 1)
    return "one host has all the data, so its loss stops the cluster";
  if (inventory.hosts_size() == 2)
    return "one of two hosts has most votes, so its loss stops the cluster. Add a third host, or "
           "an --arbiter";
  if (zones.size() == 2)
    return "one of two zones has most votes, so its loss stops the cluster. Add an --arbiter in a "
           "third zone";
  return "";
}

Bundle BundleFor(const Inventory& inventory, const Host& host) {
  Bundle bundle;
  *bundle.mutable_cluster() = inventory.cluster();
  *bundle.mutable_host() = host;
  for (const Host& earlier : inventory.hosts()) {
    if (host.added() == 0 || earlier.address() == host.address()) break;
    bundle.add_members(earlier.address());
  }
  return bundle;
}

absl::Status CheckBundle(const Bundle& bundle) {
  const Cluster& cluster = bundle.cluster();
  const auto is_address = [](const std::string& text) {
    return !text.empty() && CanonicalAddress(text) == text;
  };
  const auto is_user = [](const std::string& line) {
    return line.starts_with("user ") && std::ranges::none_of(line, absl::ascii_iscntrl);
  };
  RETURN_IF_ERROR(CheckPlainName(cluster.name(), "a cluster's name"));
  if (cluster.port() >= 1 && cluster.port() <= kMachinePortMax &&
      bundle.host().nodes() <= kMachineNodesMax && !cluster.secret().empty() &&
      is_address(bundle.host().address()) && std::ranges::all_of(bundle.members(), is_address) &&
      std::ranges::all_of(cluster.users(), is_user))
    return absl::OkStatus();
  return absl::InvalidArgumentError("the bundle has a value that slotmesh init never writes");
}

}  // namespace slotmesh::admin::setup
