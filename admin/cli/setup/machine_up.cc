#include "admin/cli/setup/machine_up.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_replace.h"
#include "admin/cli/dry_run.h"
#include "admin/cli/render.h"
#include "admin/cli/setup/local_nodes.h"
#include "admin/cli/setup/machine_join.h"
#include "admin/diagnosis/finding.h"
#include "admin/resp/cause.h"
#include "admin/resp/layout.h"
#include "admin/session/advice.h"
#include "admin/session/process.h"
#include "admin/setup/certificates.h"
#include "admin/setup/document.h"
#include "admin/setup/installation.h"
#include "admin/setup/ports.h"
#include "admin/view/byte_text.h"
#include "admin/view/info_fields.h"
#include "admin/view/poll.h"
#include "node/resp/numbers.h"
#include "node/resp/split_args.h"
#include "slots/base/host_port.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// Does not count the time in which a node loads its data.
constexpr absl::Duration kNodeStartTimeout = absl::Seconds(30);

struct MachinePlan {
  setup::Installation current;
  setup::Installation next;
  std::string server;
  std::vector<setup::FileText> files;
  LocalNodes::Ports to_start;
  LocalNodes::Ports to_retire;
};

absl::StatusOr<setup::MachineOptions> ReadMachineOptions(const Invocation& cli,
                                                         const MachineUpArguments& args) {
  setup::MachineOptions options{.port = static_cast<uint32_t>(args.port),
                                .nodes = static_cast<uint32_t>(args.nodes),
                                .memory_bytes = node::ParseMemory(args.memory).value_or(0),
                                .accepts_evictions = cli.accepted.Has(Loss::kEvictions)};
  if (!args.memory.empty() && options.memory_bytes == 0)
    return absl::InvalidArgumentError(
        "--memory takes a whole number with a unit, such as 48gb or 1500mb");
  if (args.bundle.empty()) return options;
  ASSIGN_OR_RETURN(const setup::Document document,
                   setup::ReadDocument(args.bundle, setup::Document::kBundle));
  options.bundle = document.bundle();
  return options;
}

absl::Status WithRenewalAdvice(const std::string& message, const setup::Bundle& bundle) {
  return WithAdvice(absl::FailedPreconditionError(message),
                    StrCat("Check this machine's clock, or make a new bundle: slotmesh init ",
                           bundle.cluster().name(), " --renew"));
}

absl::Status CheckFitsThisHost(const setup::Bundle& bundle, absl::Time now) {
  const setup::Host& host = bundle.host();
  if (!IsOwnAddress(host.address()))
    return absl::FailedPreconditionError(StrCat("the bundle is for the host ", host.address(),
                                                ", and this machine does not have that address"));
  const absl::Status fit =
      CheckKeyPair(host.identity(), bundle.cluster().ca(), host.address(), now);
  if (fit.ok()) return absl::OkStatus();
  return WithRenewalAdvice(StrCat("the bundle's certificate cannot be used: ", fit.message()),
                           bundle);
}

// The file of an existing node may name other ports, and the node reports a conflict itself.
absl::Status CheckNewPorts(const MachinePlan& plan) {
  for (const uint16_t port : plan.to_start) {
    if (port < plan.current.port() + plan.current.nodes()) continue;
    for (const int offset :
         {0, setup::kMachineHttpOffset, kBusPortOffset, setup::kSinglePortOffset}) {
      if (!IsPortTaken(port + offset, setup::AddressOf(plan.next))) continue;
      return absl::FailedPreconditionError(
          StrCat("another program has the port ", port + offset, ", which the node ", port,
                 " needs. Stop it, or give the cluster another --port"));
    }
  }
  return absl::OkStatus();
}

// Lets the server check a copy of the first node's files, together with the real cluster.conf.
absl::Status CheckSettings(const setup::MachinePaths& paths, const MachinePlan& plan) {
  std::string folder = "/tmp/slotmesh-machine-XXXXXX";
  if (mkdtemp(folder.data()) == nullptr)
    return absl::FailedPreconditionError("cannot create a folder in /tmp, to check the settings");
  std::error_code ignored;
  const absl::Cleanup remover = [&] { std::filesystem::remove_all(folder, ignored); };
  const auto trial = setup::MachinePaths::AllIn(folder);
  if (std::filesystem::exists(paths.shared(), ignored))
    RETURN_IF_ERROR(
        setup::WritePrivateFile(trial.shared(), "include " + node::QuoteArg(paths.shared())));
  setup::Installation first = plan.next;
  first.set_memory(MemoryOfEachNode(first));
  first.set_nodes(1);
  ASSIGN_OR_RETURN(const auto files, PlanFiles(trial, setup::Installation(), &first));
  RETURN_IF_ERROR(InstallFiles(trial, first, files));
  const absl::Status checked =
      RunProgram(plan.server, {"--check-config", trial.ConfigOf(PortsOf(first).front())});
  if (checked.ok()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "the nodes would not start: " +
      absl::StrReplaceAll(checked.message(), {{folder, paths.settings}}));
}

absl::StatusOr<MachinePlan> PlanMachine(const Invocation& cli, const MachineUpArguments& args,
                                        const LocalNodes& nodes) {
  ASSIGN_OR_RETURN(const setup::MachineOptions options, ReadMachineOptions(cli, args));
  if (nodes.has_systemd() && !args.server_binary.empty())
    return absl::InvalidArgumentError(
        "systemd starts the package's server, so --server-binary needs --dir");
  MachinePlan plan;
  ASSIGN_OR_RETURN(plan.server, FindServer(args.server_binary, cli.environment.own_path,
                                           cli.environment.getenv("PATH").value_or("")));
  {
    const ActingAsOwner owner(nodes.paths().settings);
    ASSIGN_OR_RETURN(plan.current, ReadInstallation(nodes.paths()));
  }
  // Without D-Bus, systemd answers only root.
  ASSIGN_OR_RETURN(const setup::Capacity capacity,
                   nodes.FindCapacity(setup::FirstPort(plan.current, options)));
  const ActingAsOwner owner(nodes.paths().settings);
  ASSIGN_OR_RETURN(plan.next, PlanInstallation(plan.current, options, capacity));
  if (options.bundle.has_value())
    RETURN_IF_ERROR(CheckFitsThisHost(*options.bundle, cli.environment.now()));
  ASSIGN_OR_RETURN(plan.files, PlanFiles(nodes.paths(), plan.current, &plan.next));
  for (const uint16_t port : PortsOf(plan.next)) {
    if (!nodes.Find(port).has_value()) plan.to_start.push_back(port);
  }
  for (const uint16_t port : PortsOf(plan.current)) {
    if (port >= plan.next.port() + plan.next.nodes()) plan.to_retire.push_back(port);
  }
  RETURN_IF_ERROR(CheckNewPorts(plan));
  RETURN_IF_ERROR(CheckSettings(nodes.paths(), plan));
  if (args.no_join) plan.next.set_joined(true);
  return plan;
}

DryRun RehearseMachine(const MachinePlan& plan) {
  DryRun run;
  for (const uint16_t port : plan.to_retire)
    run.steps.push_back(StrCat("stop the node on port ", port, " for good"));
  for (const setup::FileText& file : plan.files) run.steps.push_back("write " + file.path);
  for (const uint16_t port : plan.to_start) {
    run.steps.push_back(StrCat("start ", JoinHostPort(setup::AddressOf(plan.next), port), " with ",
                               HumanBytes(MemoryOfEachNode(plan.next))));
  }
  const bool founds =
      plan.next.has_bundle() && plan.next.bundle().host().added() == 0 && plan.current.nodes() == 0;
  if (!plan.next.joined() && !founds)
    run.steps.emplace_back("make the new nodes members, and even out the slots");
  return run;
}

absl::StatusOr<InfoFields> AskInfo(const OpenConnection& open, const HostPort& address) {
  ASSIGN_OR_RETURN(RespClient client, open(address));
  ASSIGN_OR_RETURN(const node::ReplyValue reply, client.Ask({"INFO", "persistence", "tls"}));
  if (reply.is_error()) return FromError(address, reply.text);
  return ParseInfoFields(reply.text);
}

// The serial of the host's certificate, or empty if it has none. Fails if it has expired.
absl::StatusOr<std::string> InstalledSerial(const setup::MachinePaths& paths,
                                            const setup::Installation& installed, absl::Time now) {
  ASSIGN_OR_RETURN(const std::string identity, setup::ReadIfPresent(paths.identity()));
  const auto facts = setup::ReadCertificate(identity);
  if (!facts.ok()) return "";
  if (facts->expires > now) return facts->serial;
  return WithRenewalAdvice(StrCat("the certificate ", paths.identity(), " has expired"),
                           installed.bundle());
}

// A node that was removed, or has lost its folder, starts as a cluster of its own.
void WarnIfNoMember(const HostPort& address, const OpenConnection& open,
                    const CliEnvironment& environment) {
  const auto layout = LayoutFinder(address, open, LayoutRights::kOperator).Ask();
  if (!layout.ok() || !layout->IsLone()) return;
  environment.err(StrCat("slotmesh: warning: ", ToText(address),
                         " belongs to no cluster. To let it join: slotmesh add-node ",
                         ToText(address), "\n"));
}

// Waits until the node has loaded its data, and the certificate with this serial unless it is
// empty.
absl::Status AwaitLocalNode(const LocalNodes& nodes, const OpenConnection& open,
                            const HostPort& address, const std::string& serial,
                            const CliEnvironment& environment) {
  absl::StatusOr<InfoFields> info;
  for (Poll poll(environment, kNodeStartTimeout, absl::Milliseconds(50)); poll.Next();) {
    if (!nodes.Find(address.port).has_value()) return nodes.Blame(address.port, "has ended");
    info = AskInfo(open, address);
    if (absl::IsUnauthenticated(info.status()) && !IsTlsFailure(CauseOf(info.status())))
      return info.status();
    if (!info.ok()) continue;
    if (InfoNumber(*info, "loading") != 0) {
      poll.ExtendDeadline();
    } else if (serial.empty() || InfoField(*info, "tls_server_cert_serial") == serial) {
      return absl::OkStatus();
    }
  }
  return nodes.Blame(address.port,
                     info.ok() ? "has not loaded the certificate " + nodes.paths().identity()
                               : StrCat("is not ready: ", info.status().message()));
}

// An interrupted `machine stop` has left an announcement, which holds up other machines.
void WithdrawStop(const HostPort& address, const ConnectOptions& connect,
                  const CliEnvironment& environment) {
  const absl::StatusOr<Session> session = ConnectTo(address, connect, environment);
  if (session.ok())
    session->client->Call<wire::AnnounceStopReply>(wire::AnnounceStopRequest()).IgnoreError();
}

absl::Status ApplyMachinePlan(const Invocation& cli, const LocalNodes& nodes, MachinePlan* plan) {
  const setup::MachinePaths& paths = nodes.paths();
  const auto install = [&] {
    const ActingAsOwner owner(paths.settings);
    return InstallFiles(paths, plan->next, plan->files);
  };
  RETURN_IF_ERROR(nodes.Retire(plan->to_retire));
  RETURN_IF_ERROR(install());
  RETURN_IF_ERROR(nodes.Start(PortsOf(plan->next), plan->server));
  const ConnectOptions connect = nodes.Connection(plan->next, cli.connect);
  ASSIGN_OR_RETURN(const OpenConnection open, ClientPorts(connect));
  ASSIGN_OR_RETURN(const std::string serial,
                   InstalledSerial(paths, plan->next, cli.environment.now()));
  for (const uint16_t port : PortsOf(plan->next)) {
    const HostPort address{setup::AddressOf(plan->next), port};
    RETURN_IF_ERROR(AwaitLocalNode(nodes, open, address, serial, cli.environment));
    if (!std::ranges::contains(plan->to_start, port))
      WithdrawStop(address, connect, cli.environment);
    if (plan->next.joined()) WarnIfNoMember(address, open, cli.environment);
  }
  if (plan->next.joined()) return absl::OkStatus();
  RETURN_IF_ERROR(JoinMachine(plan->next, connect, cli.ForText()));
  plan->next.set_joined(true);
  plan->files.clear();
  return install();
}

std::string MachineSummary(const LocalNodes& nodes, const MachinePlan& plan) {
  const LocalNodes::Ports ports = PortsOf(plan.next);
  const uint64_t share = MemoryOfEachNode(plan.next);
  std::string text = StrCat("This machine runs ", Counted(ports.size(), "node"), " at ",
                            JoinHostPort(setup::AddressOf(plan.next), ports.front()),
                            ports.size() > 1 ? StrCat(" to ", ports.back()) : "", ".\n");
  if (plan.current.nodes() == 0 || MemoryOfEachNode(plan.current) != share) {
    absl::StrAppend(&text, "Each node's share is ", HumanBytes(share),
                    ". A whole database must fit into one share.\n");
    if (plan.to_start.size() < ports.size())
      text += "Running nodes keep their old share until slotmesh machine stop and machine up.\n";
  }
  if (!nodes.has_systemd() && !plan.to_start.empty()) {
    absl::StrAppend(&text, "Without systemd, nothing restarts them. A supervisor can run: ",
                    ShellWord(plan.server), " ", ShellWord(nodes.paths().settings + "/PORT.conf"),
                    "\n");
  }
  return text;
}

}  // namespace

int MachineUp(const Invocation& cli, const MachineUpArguments& args) {
  const auto nodes = LocalNodes::Open(args.directory, cli.environment);
  if (!nodes.ok()) return cli.Fail(nodes.status());
  auto plan = PlanMachine(cli, args, *nodes);
  if (!plan.ok()) return cli.Fail(plan.status());
  if (cli.dry_run) return RehearseMachine(*plan).Show(cli);
  if (auto applied = ApplyMachinePlan(cli, *nodes, &*plan); !applied.ok()) return cli.Fail(applied);
  cli.ForText().out(MachineSummary(*nodes, *plan));
  if (cli.json) {
    cli.environment.out(
        FieldsJson({{"ok", true},
                    {"nodes", SplitNodes(nodes->Connection(plan->next, {}).node)},
                    {"maxmemory", static_cast<int64_t>(MemoryOfEachNode(plan->next))},
                    {"systemd", nodes->has_systemd()}}));
  }
  return kExitOk;
}

}  // namespace slotmesh::admin
