#include "admin/cli/dev.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/diagnosis/finding.h"
#include "admin/resp/resp_client.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/advice.h"
#include "admin/session/process.h"
#include "admin/session/session.h"
#include "admin/setup/document.h"
#include "admin/setup/ports.h"
#include "admin/view/poll.h"
#include "slots/base/host_port.h"
#include "slots/base/plain_text.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/base/text_file.h"

namespace slotmesh::admin {
namespace {

namespace fs = std::filesystem;

using setup::kSinglePortOffset;

constexpr char kHost[] = "127.0.0.1";
constexpr int kHttpOffset = 30000;
constexpr int kPortMax = 65535 - kHttpOffset;
constexpr int kPrimariesMax = 100;
constexpr int kReplicasMax = 5;
constexpr absl::Duration kAskTimeout = absl::Seconds(2);
constexpr absl::Duration kLookEvery = absl::Milliseconds(50);
constexpr absl::Duration kRecallMax = absl::Seconds(10);

struct DevNode {
  int port = 0;
  std::string directory;
  ClientLogin login = {};
  HostPort address() const { return {kHost, static_cast<uint16_t>(port)}; }
  int single_port() const { return port + kSinglePortOffset; }
  std::string log_path() const { return directory + "/node.log"; }
  std::string pid_path() const { return directory + "/node.pid"; }
  std::string mark_path() const { return directory + "/dev.mark"; }
};

// The texts of a folder's mark.
constexpr char kMadeByDevUp[] =
    "slotmesh dev up made this folder, so slotmesh dev down --wipe deletes it.";
constexpr char kFoundByDevUp[] =
    "slotmesh dev up found this folder, so slotmesh dev down --wipe keeps it.";

// Version 0.2.0 wrote no mark, but only `dev up` puts a node.log beside a nodes.conf.
bool IsMadeByDevUp(const DevNode& node) {
  std::error_code error;
  if (fs::exists(node.mark_path(), error))
    return ReadFirstLine(node.mark_path()).value_or("") == kMadeByDevUp;
  return fs::exists(node.log_path(), error) && fs::exists(node.directory + "/nodes.conf", error);
}

absl::Status MakeNodeFolder(const DevNode& node) {
  std::error_code error;
  const bool is_own = fs::create_directories(node.directory, error) || IsMadeByDevUp(node);
  if (error)
    return absl::UnavailableError(
        absl::StrCat("cannot make ", node.directory, ": ", error.message()));
  return setup::WritePrivateFile(node.mark_path(),
                                 absl::StrCat(is_own ? kMadeByDevUp : kFoundByDevUp, "\n"));
}

int NodeCount(const DevOptions& options) { return options.primaries * (options.replicas + 1); }

absl::Status CheckOptions(const DevOptions& options) {
  if (options.replicas < 0 || options.replicas > kReplicasMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("--replicas is a number from 0 to ", kReplicasMax));
  }
  if (options.primaries < 1 || options.primaries > kPrimariesMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("--primaries is a number from 1 to ", kPrimariesMax));
  }
  if (options.port < 1 || options.port + NodeCount(options) - 1 > kPortMax) {
    return absl::InvalidArgumentError(absl::StrCat(
        "--port is a number from 1 to ", kPortMax,
        ", with room for all nodes (a node's HTTP port is its port + ", kHttpOffset, ")"));
  }
  return absl::OkStatus();
}

fs::path DirectoryOf(const DevOptions& options, const CliEnvironment& environment) {
  return fs::absolute(options.directory.empty() ? DefaultDevDirectory(environment)
                                                : options.directory);
}

absl::StatusOr<std::string> AskText(const DevNode& node, const std::vector<std::string>& words) {
  auto client = OpenClient(node.address(), node.login, kAskTimeout, /*tls=*/nullptr);
  if (!client.ok()) return client.status();
  auto reply = client->Ask(words);
  if (!reply.ok()) return reply.status();
  if (reply->is_error()) return FromError(node.address(), reply->text);
  return reply->text;
}

// The node runs without its HTTP port, so that one may be taken.
absl::Status CheckPorts(const DevNode& node, const DevOptions& options) {
  if (FindDaemon(node.pid_path(), node.directory)) return absl::OkStatus();
  const std::string arguments = absl::StrJoin(options.server_arguments, " ");
  const auto is_taken = [&](const char* directive, int port) {
    return !absl::StrContains(arguments, directive) && IsPortTaken(port);
  };
  std::string taken;
  if (IsPortTaken(node.port)) {
    taken = absl::StrCat(node.port);
  } else if (is_taken("cluster-port", node.port + kBusPortOffset)) {
    taken = absl::StrCat(node.port + kBusPortOffset, ", the bus port of node ", node.port, ",");
  } else if (is_taken("single-port", node.single_port())) {
    taken = absl::StrCat(node.single_port(), ", the single port of node ", node.port, ",");
  } else {
    return absl::OkStatus();
  }
  return absl::FailedPreconditionError(
      absl::StrCat("port ", taken, " is taken by another program: choose another one with --port"));
}

// Only the first start forms the cluster, so a node that is new to its directory would stay alone.
absl::Status CheckSameNodes(const std::vector<DevNode>& nodes, const fs::path& directory) {
  for (const DevNode& node : nodes) {
    if (fs::exists(node.directory)) continue;
    return WithAdvice(
        absl::FailedPreconditionError(
            absl::StrCat(directory.string(), " holds a smaller cluster, without node ", node.port)),
        "Repeat its --primaries and --replicas, or delete it and its keys: slotmesh dev down "
        "--wipe --dir " +
            directory.string());
  }
  return absl::OkStatus();
}

// True if this call started the process.
absl::StatusOr<bool> StartNode(const DevNode& node, const std::string& binary,
                               const std::vector<std::string>& more) {
  RETURN_IF_ERROR(MakeNodeFolder(node));
  if (FindDaemon(node.pid_path(), node.directory)) return false;
  // Without a title the process shows its arguments, by which it is found again.
  std::vector<std::string> arguments = {"--port",
                                        std::to_string(node.port),
                                        "--single-port",
                                        std::to_string(node.single_port()),
                                        "--bind",
                                        kHost,
                                        "--dir",
                                        node.directory,
                                        "--set-proc-title",
                                        "no",
                                        "--cluster-enabled",
                                        "yes"};
  arguments.insert(arguments.end(), more.begin(), more.end());
  const auto pid = StartDaemon(binary, arguments, node.directory, node.log_path());
  if (!pid.ok()) return pid.status();
  if (auto status = WritePidFile(node.pid_path(), *pid); !status.ok()) return status;
  return true;
}

absl::Status WithLog(const absl::Status& status, const DevNode& node) {
  const std::string tail = Tail(node.log_path(), 10);
  return WithAdvice(
      {status.code(),
       absl::StrCat(status.message(), "; its log, ", node.log_path(),
                    tail.empty() ? ", is empty" : absl::StrCat(", ends with:\n", tail))},
      "Remove the cause, and run the command again. slotmesh dev down stops the other nodes.");
}

absl::Status WaitForAnswer(const DevNode& node, const std::vector<std::string>& question,
                           const std::string& answer, const CliEnvironment& environment) {
  for (Poll poll(environment, kDevStartTimeout, kLookEvery); poll.Next();) {
    const auto text = AskText(node, question);
    if (text.ok() && absl::StrContains(*text, answer)) return absl::OkStatus();
    if (absl::IsUnauthenticated(text.status())) return text.status();
    if (!FindDaemon(node.pid_path(), node.directory)) {
      return WithLog(
          absl::UnavailableError(absl::StrCat("the node on port ", node.port, " has ended")), node);
    }
  }
  return WithLog(absl::DeadlineExceededError(absl::StrCat("the node on port ", node.port,
                                                          " is not ready after ",
                                                          absl::FormatDuration(kDevStartTimeout))),
                 node);
}

absl::StatusOr<Session> Connect(const DevNode& node, const CliEnvironment& environment) {
  return ConnectTo(node.address(), {.login = node.login, .subcommand = "dev up"}, environment);
}

// A node that was started on an old directory has its part in the cluster, but not its keys: in a
// development cluster it goes on without them.
absl::Status GoOnEmpty(const std::vector<DevNode>& nodes, const CliEnvironment& environment) {
  for (const DevNode& node : nodes) {
    auto session = Connect(node, environment);
    if (!session.ok()) return session.status();
    // The node refuses until it has heard that its replicas have no keys either.
    absl::Status accepted;
    for (Poll poll(environment, kDevStartTimeout, kLookEvery); poll.Next();) {
      accepted = session->client->Call<wire::AcceptEmptyReply>(wire::AcceptEmptyRequest()).status();
      if (!absl::IsFailedPrecondition(accepted)) break;
    }
    RETURN_IF_ERROR(accepted);
  }
  return absl::OkStatus();
}

// `began_before`: the first node's directory is not new. It then takes a moment until it knows
// again what the cluster has decided.
absl::Status FormIfNeeded(const std::vector<DevNode>& nodes, int replicas, bool began_before,
                          const CliEnvironment& environment) {
  auto session = Connect(nodes[0], environment);
  if (!session.ok()) return session.status();
  const absl::Duration timeout = began_before ? kRecallMax : absl::ZeroDuration();
  for (Poll poll(environment, timeout, kLookEvery); poll.Next();) {
    const auto status = session->client->Status();
    if (!status.ok()) return status.status();
    if (status->assigned_slots() != 0) return absl::OkStatus();
  }
  wire::FormRequest request;
  request.set_replicas(static_cast<uint32_t>(replicas));
  for (size_t i = 1; i < nodes.size(); ++i) {
    auto address =
        LocateForJoin(absl::StrCat(kHost, ":", nodes[i].port), {.login = nodes[i].login});
    if (!address.ok()) return address.status();
    *request.add_others() = *std::move(address);
  }
  return session->client->Change(request, [](const wire::Progress&) {});
}

// The node's value of a directive, which --server-arg may have changed. Empty if it does not say.
std::string DirectiveOf(const DevNode& node, const std::string& name) {
  auto client = OpenClient(node.address(), node.login, kAskTimeout, /*tls=*/nullptr);
  if (!client.ok()) return "";
  return ConfigPairs(client->Ask({"CONFIG", "GET", name}).value_or(node::ReplyValue()))[name];
}

// Returns the URL of the first console that works, or "". Warns of each one that does not.
std::string FindConsole(const std::vector<DevNode>& nodes, const CliEnvironment& environment) {
  std::string url;
  for (const DevNode& node : nodes) {
    int port = 0;
    if (!absl::SimpleAtoi(DirectiveOf(node, "http-port"), &port) || port == 0)
      port = node.port + kHttpOffset;
    const std::optional<pid_t> pid = FindDaemon(node.pid_path(), node.directory);
    if (port < 0 || !pid) continue;
    if (!ListensOn(*pid, port).value_or(true)) {
      environment.err(absl::StrCat(
          "slotmesh: warning: node ", node.port, " has no console on ", kHost, ":", port,
          IsPortTaken(port)
              ? ". Another socket has that port, and the node takes it once it is free"
              : ". See " + node.log_path(),
          ".\n"));
    } else if (url.empty()) {
      url = absl::StrCat(DirectiveOf(node, "tls-http") == "yes" ? "https://" : "http://", kHost,
                         ":", port, "/");
    }
  }
  return url;
}

// Describes the cluster that `node` reports, which an earlier start may have formed.
absl::StatusOr<std::string> DescribeShape(const DevNode& node, const CliEnvironment& environment) {
  const auto session = Connect(node, environment);
  if (!session.ok()) return session.status();
  const auto status = session->client->Status();
  if (!status.ok()) return status.status();
  const auto primaries = std::ranges::count_if(status->nodes(), IsPrimary);
  const auto replicas = std::ranges::count_if(status->nodes(), IsReplica);
  const std::string shape = absl::StrCat(primaries, primaries == 1 ? " primary" : " primaries");
  if (replicas == 0) return shape;
  if (primaries == 0 || replicas % primaries != 0)
    return absl::StrCat(shape, " and ", Counted(replicas, "replica"));
  return absl::StrCat(shape, " with ", Counted(replicas / primaries, "replica"), " each");
}

void PrintNextSteps(const std::vector<DevNode>& nodes, const std::string& shape,
                    const fs::path& directory, const DevOptions& options,
                    const CliEnvironment& environment) {
  const int port = nodes[0].port;
  const std::string node =
      port == setup::kDefaultPort ? "" : absl::StrCat(" --node ", kHost, ":", port);
  const std::string dir =
      options.directory.empty() ? "" : absl::StrCat(" --dir ", directory.string());
  std::vector<std::string> addresses;
  for (const DevNode& each : nodes) addresses.push_back(absl::StrCat(each.port));
  std::string text =
      absl::StrCat("A cluster of ", shape, " is up on ports ", absl::StrJoin(addresses, ", "),
                   ".\n\n  redis-cli -c -p ", port, "\n");
  if (const std::string single = DirectiveOf(nodes[0], "single-port"); single != "0") {
    absl::StrAppend(&text, "  redis-cli -p ",
                    single.empty() ? absl::StrCat(nodes[0].single_port()) : single,
                    "              the single port, for any client (each node's at its port + ",
                    kSinglePortOffset, ")\n");
  }
  absl::StrAppend(&text, "  slotmesh status", node, "\n");
  if (const std::string url = FindConsole(nodes, environment); !url.empty()) {
    absl::StrAppend(&text, "  ", url, "         console\n  ", url,
                    "metrics  metrics (each node's at its port + ", kHttpOffset, ")\n");
  }
  environment.out(absl::StrCat(text, "\nData and logs: ", directory.string(),
                               "\nStop it: slotmesh dev down", dir, "\n"));
}

absl::Status StopNode(const DevNode& node, pid_t pid, const CliEnvironment& environment) {
  for (Poll poll(environment, kDevStopTimeout, kLookEvery); poll.Next();) {
    if (!IsRunning(pid)) break;
  }
  if (IsRunning(pid)) {
    environment.err(absl::StrCat("node ", node.port, " does not stop by itself: killing it\n"));
    Kill(pid);
    environment.sleep(10 * kLookEvery);
  }
  std::error_code ignored;
  fs::remove(node.pid_path(), ignored);
  return absl::OkStatus();
}

std::vector<std::string> StepsOfUp(const std::vector<DevNode>& nodes, bool began_before) {
  std::vector<std::string> steps;
  for (const DevNode& node : nodes) {
    if (!FindDaemon(node.pid_path(), node.directory))
      steps.push_back(absl::StrCat("start ", ToText(node.address()), " in ", node.directory));
  }
  if (!began_before) {
    steps.push_back("form a cluster of " + Counted(nodes.size(), "node"));
  } else if (!steps.empty()) {
    steps.emplace_back("let the nodes serve with the keys that their files hold");
  }
  return steps;
}

}  // namespace

std::string DefaultDevDirectory(const CliEnvironment& environment) {
  if (const auto state = environment.getenv("XDG_STATE_HOME"); state && !state->empty()) {
    return *state + "/slotmesh/dev";
  }
  return environment.getenv("HOME").value_or(".") + "/.local/state/slotmesh/dev";
}

absl::StatusOr<DevCluster> DevUp(const DevOptions& options, const CliEnvironment& environment) {
  if (auto status = CheckOptions(options); !status.ok()) return status;
  const fs::path directory = DirectoryOf(options, environment);
  const auto binary = FindServer(options.server_binary, environment.own_path,
                                 environment.getenv("PATH").value_or(""));
  if (!binary.ok()) return binary.status();
  std::vector<DevNode> nodes;
  for (int i = 0; i < NodeCount(options); ++i) {
    const int port = options.port + i;
    nodes.push_back({port, (directory / std::to_string(port)).string(), options.login});
  }
  for (const DevNode& node : nodes) {
    if (auto status = CheckPorts(node, options); !status.ok()) return status;
  }
  int started = 0;
  const bool began_before = fs::exists(fs::path(nodes[0].directory) / "nodes.conf");
  if (began_before) {
    if (auto status = CheckSameNodes(nodes, directory); !status.ok()) return status;
  }
  if (options.dry_run) return DevCluster{.steps = StepsOfUp(nodes, began_before)};
  for (const DevNode& node : nodes) {
    const auto fresh = StartNode(node, *binary, options.server_arguments);
    if (!fresh.ok()) return fresh.status();
    started += *fresh ? 1 : 0;
  }
  if (started == 0) environment.out("The cluster is running already.\n");
  for (const DevNode& node : nodes) {
    if (auto status = WaitForAnswer(node, {"PING"}, "PONG", environment); !status.ok())
      return status;
  }
  if (auto status = FormIfNeeded(nodes, options.replicas, began_before, environment); !status.ok())
    return status;
  if (began_before && started > 0) {
    environment.out("The nodes go on with the keys that their files held.\n");
    if (auto status = GoOnEmpty(nodes, environment); !status.ok()) return status;
  }
  for (const DevNode& node : nodes) {
    auto status = WaitForAnswer(node, {"CLUSTER", "INFO"}, "cluster_state:ok", environment);
    if (!status.ok()) return status;
  }
  const auto shape = DescribeShape(nodes[0], environment);
  if (!shape.ok()) return shape.status();
  PrintNextSteps(nodes, *shape, directory, options, environment);
  DevCluster cluster{.directory = directory.string()};
  for (const DevNode& node : nodes) {
    cluster.nodes.push_back(ToText(node.address()));
    cluster.single_ports.push_back(absl::StrCat(kHost, ":", node.single_port()));
  }
  return cluster;
}

absl::StatusOr<DevCluster> DevDown(const DevOptions& options, const CliEnvironment& environment) {
  const fs::path directory = DirectoryOf(options, environment);
  std::error_code error;
  std::vector<std::pair<DevNode, pid_t>> running;
  std::vector<fs::path> wiped;
  std::vector<std::string> kept;
  for (const auto& entry : fs::directory_iterator(directory, error)) {
    int port = 0;
    if (!absl::SimpleAtoi(entry.path().filename().string(), &port)) continue;
    const DevNode node{port, entry.path().string()};
    if (options.wipe && IsMadeByDevUp(node)) {
      wiped.push_back(entry.path());
    } else if (options.wipe) {
      kept.push_back(node.directory);
    }
    if (const auto pid = FindDaemon(node.pid_path(), node.directory))
      running.emplace_back(node, *pid);
  }
  std::ranges::sort(kept);
  if (!kept.empty())
    environment.err(absl::StrCat("slotmesh: warning: --wipe keeps ",
                                 PrintableText(ListOfNames(kept)),
                                 ", which dev up has not made.\n"));
  DevCluster stopped{.directory = directory.string()};
  for (const auto& [node, pid] : running) stopped.nodes.push_back(ToText(node.address()));
  std::ranges::sort(stopped.nodes);
  if (options.dry_run) {
    std::ranges::sort(wiped);
    for (const std::string& node : stopped.nodes) stopped.steps.push_back("stop " + node);
    for (const fs::path& each : wiped) stopped.steps.push_back("delete " + each.string());
    return stopped;
  }
  for (const auto& [node, pid] : running) Terminate(pid);
  for (const auto& [node, pid] : running) {
    if (auto status = StopNode(node, pid, environment); !status.ok()) return status;
  }
  for (const fs::path& each : wiped) {
    fs::remove_all(each, error);
    if (error)
      return absl::FailedPreconditionError(
          absl::StrCat("cannot delete ", each.string(), ": ", error.message()));
  }
  environment.out(
      running.empty()
          ? absl::StrCat("Nothing is running in ", directory.string(), ".\n")
          : absl::StrCat("Stopped ", running.size(), running.size() == 1 ? " node" : " nodes",
                         !wiped.empty()
                             ? "; the data is gone.\n"
                             : absl::StrCat("; the data stays in ", directory.string(), ".\n")));
  return stopped;
}

}  // namespace slotmesh::admin
