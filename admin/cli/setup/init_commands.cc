// slotmesh init.
#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "admin/cli/change/inventory_nodes.h"
#include "admin/cli/commands.h"
#include "admin/cli/render.h"
#include "admin/diagnosis/finding.h"
#include "admin/session/advice.h"
#include "admin/session/profile.h"
#include "admin/setup/certificates.h"
#include "admin/setup/cluster_folder.h"
#include "admin/setup/document.h"
#include "admin/setup/ports.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/base/text_file.h"

namespace slotmesh::admin {
namespace {

struct InitArguments {
  std::string name;
  std::vector<std::string> hosts;
  std::vector<std::string> arbiters;
  std::vector<std::string> added;
  std::vector<std::string> removed;
  std::vector<std::string> names;
  int nodes = 0;  // 0 if it is not given.
  int port = 0;   // The same.
  bool renew = false;
  std::string certificates;
  absl::Duration lifetime = setup::kCertificateLifetime;
  std::string directory;
};

// Prefers --dir, then ./NAME if that has an inventory, then the folder of the profile NAME. Refuses
// to take over the profile of another cluster.
absl::StatusOr<setup::ClusterFolder> ChooseClusterFolder(const InitArguments& args,
                                                         const CliEnvironment& environment) {
  std::error_code ignored;
  setup::ClusterFolder named(
      std::filesystem::absolute(args.directory.empty() ? args.name : args.directory, ignored)
          .lexically_normal());
  const std::string profile = ProfilePath(args.name, environment);
  if (!std::filesystem::exists(profile, ignored)) return named;
  ASSIGN_OR_RETURN(OptionValues values, ReadProfile(args.name, environment));
  setup::ClusterFolder known(values["folder"]);
  if (!known.path().empty()) {
    if (!known.HasInventory()) return named;
    if (args.directory.empty() && !named.HasInventory()) return known;
    const auto id_in = [](const setup::ClusterFolder& folder) {
      return folder.ReadInventory().value_or(setup::Inventory()).cluster().id();
    };
    if (id_in(known) == id_in(named)) return named;
  }
  return absl::FailedPreconditionError(
      StrCat("the profile ", profile,
             " belongs to another cluster. Choose another name, or delete that file"));
}

// One run of `slotmesh init`. It changes the inventory in memory, and stores it at the end.
class InitRun {
 public:
  InitRun(const Invocation& cli, const InitArguments& args, setup::ClusterFolder folder)
      : cli_(cli), args_(args), folder_(std::move(folder)), is_new_(!folder_.HasInventory()) {}

  absl::Status Run() {
    RETURN_IF_ERROR(is_new_ ? Begin() : Resume());
    RETURN_IF_ERROR(RemoveHosts());
    RETURN_IF_ERROR(AddHosts(args_.hosts, /*arbiter=*/false, /*may_be_new=*/is_new_));
    RETURN_IF_ERROR(AddHosts(args_.added, /*arbiter=*/false, /*may_be_new=*/true));
    RETURN_IF_ERROR(AddHosts(args_.arbiters, /*arbiter=*/true, /*may_be_new=*/true));
    if (inventory_.hosts().empty())
      return absl::InvalidArgumentError("the cluster would have no host");
    RETURN_IF_ERROR(SetNames());
    RETURN_IF_ERROR(ProvideCertificates());
    RETURN_IF_ERROR(Store());
    Report();
    return absl::OkStatus();
  }

 private:
  setup::Cluster& cluster() { return *inventory_.mutable_cluster(); }
  bool IsFormed() const { return inventory_.cluster().has_replicas() || !live_.nodes().empty(); }
  uint32_t NextRevision() const {
    return std::max(stored_.cluster().revision() + 1,
                    static_cast<uint32_t>(absl::ToUnixSeconds(cli_.environment.now())));
  }
  void Warn(const std::string& text) const {
    cli_.environment.err(StrCat("slotmesh: warning: ", text, ".\n"));
  }

  absl::Status Begin() {
    if (args_.hosts.empty() || args_.renew) {
      return absl::InvalidArgumentError(
          StrCat(folder_.path().string(),
                 " has no cluster. Begin one with --host, or name its folder with --dir"));
    }
    std::error_code absent;
    if (!std::filesystem::is_empty(folder_.path(), absent) && !absent)
      return absl::FailedPreconditionError(folder_.path().string() +
                                           " has other files. Name a new folder with --dir");
    cluster() = setup::NewCluster(args_.name, args_.port != 0 ? args_.port : setup::kDefaultPort,
                                  &passwords_);
    return absl::OkStatus();
  }

  // A renewal and a repeated first command open no connection.
  absl::Status Resume() {
    ASSIGN_OR_RETURN(stored_, folder_.ReadInventory());
    inventory_ = stored_;
    if (cluster().name() != args_.name ||
        (args_.port != 0 && std::cmp_not_equal(args_.port, cluster().port()))) {
      return absl::InvalidArgumentError(StrCat(folder_.path().string(), " has the cluster ",
                                               cluster().name(), " with the port ",
                                               cluster().port(), ", and neither can change"));
    }
    const bool changes_hosts = !args_.added.empty() || !args_.removed.empty() ||
                               (!args_.arbiters.empty() && args_.hosts.empty());
    if (!changes_hosts && (args_.renew || !args_.hosts.empty())) return absl::OkStatus();
    RETURN_IF_ERROR(Store());  // The connection needs the profile and its files.
    const absl::Status asked = AskCluster();
    if (asked.ok()) return ReadMachinePassword();
    if (IsUnreachable(asked) && !IsFormed()) return absl::OkStatus();
    return WithAdvice(
        asked, StrCat("The bundles need the secret and the users in force. Check that the cluster "
                      "runs, and that ",
                      folder_.File("admin.password"), " is current. --renew alone works offline."));
  }

  absl::Status AskCluster() {
    ConnectOptions options = cli_.connect;
    RETURN_IF_ERROR(CompleteOptions(args_.name, cli_.environment, &options));
    ASSIGN_OR_RETURN(const ClusterClient members,
                     (Invocation{options, cli_.environment}.OpenCluster()));
    const wire::Node* const entry = SelfOf(members.status());
    if (entry == nullptr || members.status().assigned_slots() == 0)
      return absl::UnavailableError(ToText(members.entry_address()) +
                                    " belongs to no formed cluster");
    ASSIGN_OR_RETURN(
        const node::ReplyValue settings,
        members.Ask(*entry, {"CONFIG", "GET", "cluster-secret", "masteruser", "masterauth"}));
    ASSIGN_OR_RETURN(const node::ReplyValue listing, members.Ask(*entry, {"ACL", "LIST"}));
    std::map<std::string, std::string> values = ConfigPairs(settings);
    if (values["cluster-secret"].empty())
      return absl::PermissionDeniedError("only an administrator gets the cluster's secret");
    cluster().set_secret(values["cluster-secret"]);
    cluster().set_replica_user(values["masteruser"]);
    cluster().set_replica_password(values["masterauth"]);
    std::vector<std::string> users;
    users.reserve(listing.elements.size());
    for (const node::ReplyValue& line : listing.elements) users.push_back(line.text);
    setup::AdoptUsers(users, &cluster());
    live_ = members.status();
    return absl::OkStatus();
  }

  // The cluster has only a hash of this password.
  absl::Status ReadMachinePassword() {
    const std::string file = folder_.File(StrCat(setup::kMachineUser, ".password"));
    cluster().set_machine_password(ReadFirstLine(file).value_or(cluster().machine_password()));
    if (AcceptsMachinePassword(cluster())) return absl::OkStatus();
    return absl::FailedPreconditionError(StrCat(
        "slotmesh machine logs in as the user ", setup::kMachineUser,
        ", but the cluster has no such user with the password in ", file,
        HasOuterSpace(cluster().machine_password()) ? ", which begins or ends with white space"
                                                    : ""));
  }

  absl::Status RemoveHosts() {
    auto& hosts = *inventory_.mutable_hosts();
    for (const std::string& name : args_.removed) {
      const auto host = std::ranges::find_if(hosts, [&](const setup::Host& one) {
        return one.name() == name || one.address() == name;
      });
      if (host == hosts.end()) return absl::NotFoundError("the cluster has no host " + name);
      const auto member = std::ranges::find(live_.nodes(), host->address(), &wire::Node::host);
      if (member != live_.nodes().end())
        return absl::FailedPreconditionError(StrCat(
            name, " still has members. Begin with: slotmesh remove-node ", AddressText(*member)));
      hosts.erase(host);
    }
    return absl::OkStatus();
  }

  absl::Status AddHosts(const std::vector<std::string>& texts, bool arbiter, bool may_be_new) {
    const uint32_t nodes = args_.nodes != 0 || is_new_ ? args_.nodes : stored_.hosts(0).nodes();
    for (const std::string& text : texts) {
      ASSIGN_OR_RETURN(setup::Host host, setup::ParseHost(text, cli_.environment.resolve));
      host.set_arbiter(arbiter);
      host.set_nodes(arbiter ? 1 : nodes);
      host.set_added(IsFormed() ? NextRevision() : 0);
      const int before = inventory_.hosts_size();
      RETURN_IF_ERROR(setup::AddHost(host, &inventory_));
      if (inventory_.hosts_size() == before || may_be_new) continue;
      return absl::FailedPreconditionError(
          StrCat("the cluster ", args_.name, " exists in ", folder_.path().string(), ", without ",
                 host.name(), ". Use --add-host, or another name"));
    }
    return absl::OkStatus();
  }

  absl::Status SetNames() {
    if (args_.names.empty() || std::ranges::equal(args_.names, inventory_.names()))
      return absl::OkStatus();
    if (!is_new_ && !args_.renew)
      return absl::InvalidArgumentError("other names need new certificates: add --renew");
    for (const std::string& name : args_.names) {
      if (setup::CanonicalAddress(name).empty())
        RETURN_IF_ERROR(
            setup::CheckPlainName(name.starts_with("*.") ? name.substr(2) : name, "a DNS name"));
    }
    *inventory_.mutable_names() = {args_.names.begin(), args_.names.end()};
    return absl::OkStatus();
  }

  absl::Status ProvideCertificates() {
    if (args_.renew) {
      inventory_.clear_operator_identity();
      for (setup::Host& host : *inventory_.mutable_hosts()) host.clear_identity();
    }
    const absl::Time now = cli_.environment.now();
    if (!args_.certificates.empty())
      return setup::TakeMissingCertificates(args_.certificates, now, &inventory_);
    if (std::ranges::all_of(inventory_.hosts(), &setup::Host::has_identity))
      return absl::OkStatus();
    if (inventory_.brought_certificates())
      return absl::InvalidArgumentError(
          "another CA issues this cluster's certificates: give --certificates");
    const std::string key_file = folder_.File("ca.key");
    ASSIGN_OR_RETURN(ca_key_, setup::ReadIfPresent(key_file));
    if (ca_key_.empty() && !is_new_)
      return absl::FailedPreconditionError("new certificates need the CA's key at " + key_file);
    absl::Status issued =
        setup::IssueMissingCertificates(now, args_.lifetime, &ca_key_, &inventory_);
    if (!absl::IsInvalidArgument(issued)) return issued;
    return absl::InvalidArgumentError(StrCat("cannot use ", key_file, ": ", issued.message()));
  }

  absl::Status Store() {
    if (inventory_.SerializeAsString() != stored_.SerializeAsString())
      cluster().set_revision(NextRevision());
    RETURN_IF_ERROR(folder_.Write(inventory_, passwords_, ca_key_));
    for (const setup::Host& host : stored_.hosts()) {
      std::error_code ignored;
      if (!std::ranges::contains(inventory_.hosts(), host.name(), &setup::Host::name))
        std::filesystem::remove(folder_.BundleFile(host), ignored);
    }
    if (!live_.nodes().empty()) {
      ASSIGN_OR_RETURN(const std::string notes,
                       folder_.WritePrometheusFiles(inventory_, ScrapeTargets(inventory_, live_)));
      cli_.ForText().out(notes);
    }
    const std::filesystem::path profile = ProfilePath(args_.name, cli_.environment);
    RETURN_IF_ERROR(setup::MakePrivateFolder(profile.parent_path()));
    return setup::WritePrivateFile(profile, folder_.ProfileText(inventory_));
  }

  // True if the host's machine would get other files from its bundle than before this run.
  bool NeedsInstalling(const setup::Host& host) const {
    const auto content = [](setup::Cluster cluster, const setup::Host& one) {
      cluster.clear_revision();
      return cluster.SerializeAsString() + one.SerializeAsString();
    };
    const auto before = std::ranges::find(stored_.hosts(), host.name(), &setup::Host::name);
    return before == stored_.hosts().end() ||
           content(stored_.cluster(), *before) != content(inventory_.cluster(), host);
  }

  // An added host's certificate may expire before those of the others.
  std::string ExpiryLine() const {
    const absl::StatusOr<absl::Time> expiry = setup::FirstExpiry(inventory_);
    if (!expiry.ok()) return "";
    return StrCat("Renew the certificates before ",
                  absl::FormatTime("%Y-%m-%d %H:%M UTC", *expiry, absl::UTCTimeZone()),
                  ", when the first expires.\n");
  }

  void Report() const {
    for (const auto& warning :
         {setup::LayoutWarning(inventory_), setup::SharedNameWarning(inventory_)}) {
      if (!warning.empty()) Warn(warning);
    }
    if (!ca_key_.empty() && args_.lifetime > setup::kCertificateLifetime)
      Warn("Apple's systems reject certificates that are valid for more than 825 days");
    if (!is_new_ && stored_.cluster().ca() != inventory_.cluster().ca())
      Warn("ca.crt has changed. Give it to all clients");

    std::set<std::string> unlisted;
    for (const wire::Node& member : live_.nodes()) unlisted.insert(member.host());
    for (const setup::Host& host : inventory_.hosts()) unlisted.erase(host.address());
    for (const std::string& host : unlisted)
      Warn(StrCat(host, " has members, but no bundle in this folder. --add-host makes one"));
    std::vector<std::string> bundles;
    std::string next;
    for (const setup::Host& host : inventory_.hosts()) {
      if (IsFormed() && !NeedsInstalling(host)) continue;
      bundles.push_back(folder_.BundleFile(host));
      absl::StrAppend(&next, "  ssh ", host.name(), " sudo slotmesh machine up - < ",
                      ShellWord(bundles.back()), "\n");
    }
    if (!IsFormed())
      absl::StrAppend(&next, "  slotmesh create --profile ", args_.name,
                      inventory_.hosts_size() > 1 ? " --replicas 1\n" : "\n");
    const std::string path = folder_.path();
    cli_.environment.out(cli_.json
                             ? FieldsJson({{"ok", true},
                                           {"directory", path},
                                           {"profile", ProfilePath(args_.name, cli_.environment)},
                                           {"bundles", bundles}})
                             : StrCat(path, " has the keys, passwords and bundles of ", args_.name,
                                      ". Keep it secret, and back it up.\n", ExpiryLine(),
                                      next.empty() ? "No bundle has changed.\n" : "Next:\n", next));
  }

  const Invocation& cli_;
  const InitArguments& args_;
  const setup::ClusterFolder folder_;
  const bool is_new_;
  setup::Inventory stored_;  // As it was before this run.
  setup::Inventory inventory_;
  setup::Passwords passwords_;  // Of a new cluster.
  std::string ca_key_;          // Empty unless this run issues certificates.
  wire::ClusterStatus live_;    // Empty unless the formed cluster has answered.
};

absl::Status RunInit(const Invocation& cli, const InitArguments& args) {
  constexpr size_t kClusterNameBytesMax = 64;  // As for the directive cluster-name.
  RETURN_IF_ERROR(setup::CheckPlainName(args.name, "a cluster's name"));
  if (args.name.size() > kClusterNameBytesMax)
    return absl::InvalidArgumentError(
        StrCat("a cluster's name has at most ", kClusterNameBytesMax, " characters"));
  ASSIGN_OR_RETURN(setup::ClusterFolder folder, ChooseClusterFolder(args, cli.environment));
  return InitRun(cli, args, std::move(folder)).Run();
}

int Init(const Invocation& cli, const InitArguments& args) {
  const absl::Status status = RunInit(cli, args);
  return status.ok() ? kExitOk : cli.Fail(status);
}

Option ListOption(const char* name, std::vector<std::string>* values, const char* value_name,
                  const char* help) {
  return {.name = name,
          .value = values,
          .help = help,
          .value_name = value_name,
          .comma_separated = true};
}

}  // namespace

std::vector<Subcommand> InitCommands() {
  const auto args = std::make_shared<InitArguments>();
  return {{
      .name = "init",
      .summary = "Write a secure cluster's keys, and a bundle for each host",
      .examples = {{"Prepare three hosts in three zones",
                    "init prod --host 10.0.0.11=a,10.0.0.12=b,10.0.0.13=c"},
                   {"Prepare a further host", "init prod --add-host 10.0.0.14=a"},
                   {"Renew all certificates", "init prod --renew"},
                   {"Update the bundles after a rotation", "init prod"}},
      .options = {{.name = "cluster",
                   .value = &args->name,
                   .help = "The name of the cluster, its folder and its profile",
                   .required = true},
                  ListOption("--host", &args->hosts, "HOST[=ZONE]", "The hosts of a new cluster"),
                  ListOption("--add-host", &args->added, "HOST[=ZONE]",
                             "A further host, which joins at its machine up"),
                  ListOption("--arbiter", &args->arbiters, "HOST[=ZONE]", "A host that only votes"),
                  ListOption("--remove-host", &args->removed, "HOST",
                             "Forget a host that has no members"),
                  {.name = "--nodes",
                   .value = &args->nodes,
                   .help = "Nodes on each host (default: by its cores)",
                   .range = Option::Range{1, setup::kMachineNodesMax}},
                  {.name = "--port",
                   .value = &args->port,
                   .help = "Each host's first port (default: 7000)",
                   .value_name = "PORT",
                   .range = Option::Range{1024, setup::kMachinePortMax}},
                  ListOption("--name", &args->names, "NAME",
                             "A further name in the certificates, such as a load balancer's"),
                  {.name = "--renew",
                   .value = &args->renew,
                   .help = "Replace all certificates, also expired ones"},
                  {.name = "--valid-for",
                   .value = &args->lifetime,
                   .help = "The lifetime of new certificates (default: 824 days)",
                   .range = Option::Range{1, absl::ToDoubleSeconds(setup::kCaLifetime)}},
                  {.name = "--certificates",
                   .value = &args->certificates,
                   .help =
                       "Take ca.crt, HOST.crt, HOST.key, operator.crt and operator.key from here",
                   .non_empty = true,
                   .excludes = "--name",
                   .completes = Completes::kDirectory},
                  {.name = "--dir",
                   .value = &args->directory,
                   .help = "The cluster's folder (default: ./CLUSTER, or that of the profile)",
                   .non_empty = true,
                   .completes = Completes::kDirectory}},
      .action = WithArguments(&Init, args),
      .offline = true,
  }};
}

}  // namespace slotmesh::admin
