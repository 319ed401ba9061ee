#include "admin/setup/machine_files.h"

#include <algorithm>
#include <filesystem>

#include "absl/strings/str_join.h"
#include "admin/session/advice.h"
#include "admin/setup/document.h"
#include "admin/setup/installation.h"
#include "admin/setup/ports.h"
#include "node/resp/numbers.h"
#include "node/resp/split_args.h"
#include "slots/base/host_port.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin::setup {
namespace {

constexpr char kGeneratedHead[] =
    R"(# slotmesh machine up writes this file. Put your own settings into cluster.conf, which wins.
cluster-enabled yes
appendonly yes
shutdown-on-sigterm failover
repl-diskless-sync-delay 0
)";

constexpr char kSecureSettings[] = R"(write-safety synced
# With one replica, the default of 2 would refuse writes while a machine is down.
min-in-sync 1
tls-cluster yes
tls-replication yes
tls-http yes
tls-auto-reload-interval 2
# Applications log in with a password, and need no certificate.
tls-auth-clients no
http-auth yes
user default off
)";

constexpr int kStaggerMin = 100;
constexpr int kStaggerSpan = 64;

std::string Line(std::string_view directive, const std::string& value) {
  return StrCat(directive, " ", node::QuoteArg(value), "\n");
}
std::string Line(std::string_view directive, int value) {
  return StrCat(directive, " ", value, "\n");
}

// The addresses follow the includes, because the package's cluster.conf binds to loopback.
std::string NodeSettings(const MachinePaths& paths, const Installation& installation,
                         uint16_t port) {
  std::string text = Line("include", paths.generated());
  const int position = port - static_cast<int>(installation.port());
  text += Line(kStaggeredSetting, kStaggerMin + position * 13 % kStaggerSpan);
  text += Line("include", paths.shared());
  if (installation.has_bundle()) {
    for (const char* const directive : {"bind", "cluster-bind", "http-bind"})
      text += Line(directive, AddressOf(installation));
    text += Line("port", 0) + Line("tls-port", port);
  } else {
    text += Line("port", port);
  }
  if (!installation.bundle().host().arbiter())
    text += Line(installation.has_bundle() ? "single-tls-port" : "single-port",
                 port + kSinglePortOffset);
  return text + Line("http-port", port + kMachineHttpOffset) + Line("dir", paths.DataOf(port)) +
         Line("pidfile", paths.PidFileOf(port)) + Line("logfile", paths.LogOf(port));
}

std::vector<FileText> OwnedFiles(const MachinePaths& paths, const Installation& installation) {
  std::vector<FileText> files = {{paths.generated(), GeneratedSettings(paths, installation)}};
  if (!installation.has_bundle()) return files;
  const KeyPair& identity = installation.bundle().host().identity();
  files.push_back({paths.ca(), installation.bundle().cluster().ca()});
  files.push_back({paths.identity(), identity.certificate() + identity.key()});
  return files;
}

// An edited file stays as it is, as long as the tool has nothing new for it.
absl::Status PlanOwnedFile(const FileText& file, bool is_new, Installation* installation,
                           std::vector<FileText>* planned) {
  const auto was_written = [&](const std::string& text) {
    return std::ranges::contains(installation->written(), HexSha256(text));
  };
  ASSIGN_OR_RETURN(const std::string found, ReadIfPresent(file.path));
  if (!found.empty() && found != file.text && !was_written(found)) {
    if (!is_new) return absl::OkStatus();
    return WithAdvice(
        absl::FailedPreconditionError(file.path +
                                      " was edited, and this command would overwrite it"),
        "Move your settings to cluster.conf, delete the file, and run the command again.");
  }
  if (found != file.text) planned->push_back(file);
  if (!was_written(file.text)) installation->add_written(HexSha256(file.text));
  return absl::OkStatus();
}

absl::Status CheckNoneAbandoned(const MachinePaths& paths, const Installation& current,
                                const Installation& next) {
  for (const uint16_t port : PortsOf(current)) {
    ASSIGN_OR_RETURN(const std::string found, ReadIfPresent(paths.ConfigOf(port)));
    if (port < next.port() + next.nodes() || found.empty()) continue;
    return WithAdvice(
        absl::FailedPreconditionError(
            StrCat("this machine has ", current.nodes(), " nodes, which may all hold data")),
        StrCat("For each node too many, run slotmesh remove-node ",
               JoinHostPort(AddressOf(current), port), ", and delete ", paths.ConfigOf(port), "."));
  }
  return absl::OkStatus();
}

}  // namespace

bool IsStaggeredValue(std::string_view value) {
  const uint64_t percent = node::ParseUint64(value).value_or(0);
  return percent >= kStaggerMin && percent < kStaggerMin + kStaggerSpan;
}

absl::StatusOr<Installation> ReadInstallation(const MachinePaths& paths) {
  ASSIGN_OR_RETURN(const std::string text, ReadIfPresent(paths.record()));
  if (text.empty()) return Installation();
  ASSIGN_OR_RETURN(const Document document, ReadDocument(paths.record(), Document::kInstallation));
  return document.installation();
}

std::string GeneratedSettings(const MachinePaths& paths, const Installation& installation) {
  std::string text =
      StrCat(kGeneratedHead, "maxmemory ", MemoryOfEachNode(installation) >> 20, "mb\n");
  if (!installation.has_bundle()) return text + "bind 127.0.0.1 -::1\n";
  const Cluster& cluster = installation.bundle().cluster();
  const Host& host = installation.bundle().host();
  text += Line("cluster-name", cluster.name()) + Line("availability-zone", host.zone());
  if (host.arbiter()) text += "arbiter yes\n";
  if (cluster.script_limits()) text += "script-time-limit 30000\nscript-max-memory 10%\n";
  text += Line("cluster-secret", cluster.secret());
  text +=
      Line("masteruser", cluster.replica_user()) + Line("masterauth", cluster.replica_password());
  text += Line("tls-cert-file", paths.identity()) + Line("tls-key-file", paths.identity()) +
          Line("tls-ca-cert-file", paths.ca());
  return StrCat(text, kSecureSettings, absl::StrJoin(cluster.users(), "\n"), "\n");
}

absl::StatusOr<std::vector<FileText>> PlanFiles(const MachinePaths& paths,
                                                const Installation& current, Installation* next) {
  RETURN_IF_ERROR(CheckNoneAbandoned(paths, current, *next));
  std::vector<FileText> planned;
  const auto earlier = current.nodes() == 0 ? std::vector<FileText>() : OwnedFiles(paths, current);
  for (const FileText& file : OwnedFiles(paths, *next)) {
    const bool is_new = !std::ranges::contains(earlier, file.text, &FileText::text);
    RETURN_IF_ERROR(PlanOwnedFile(file, is_new, next, &planned));
  }
  std::error_code absent;
  if (!std::filesystem::exists(paths.shared(), absent))
    planned.push_back({paths.shared(), "# Your settings for all nodes of this machine.\n"});
  for (const uint16_t port : PortsOf(*next)) {
    ASSIGN_OR_RETURN(const std::string found, ReadIfPresent(paths.ConfigOf(port)));
    const FileText wanted{paths.ConfigOf(port), NodeSettings(paths, *next, port)};
    if (found.empty()) planned.push_back(wanted);
    if (port < current.port() + current.nodes()) continue;
    const bool has_data = !std::filesystem::is_empty(paths.DataOf(port), absent) && !absent;
    // A file with these first lines is the tool's own, whose record was lost.
    if (found.empty() ? !has_data : found.starts_with(wanted.text)) continue;
    return WithAdvice(
        absl::FailedPreconditionError(
            StrCat(found.empty() ? paths.DataOf(port) : wanted.path,
                   " belongs to a node that slotmesh machine does not manage")),
        "Move it away if that node is gone. Otherwise give the cluster another --port.");
  }
  return planned;
}

absl::Status InstallFiles(const MachinePaths& paths, const Installation& installation,
                          const std::vector<FileText>& files) {
  RETURN_IF_ERROR(MakePrivateFolder(paths.settings));
  RETURN_IF_ERROR(MakePrivateFolder(paths.logs));
  for (const uint16_t port : PortsOf(installation))
    RETURN_IF_ERROR(MakePrivateFolder(paths.DataOf(port)));
  Document record;
  *record.mutable_installation() = installation;
  RETURN_IF_ERROR(WritePrivateFile(paths.record(), EncodeDocument(record)));
  for (const FileText& file : files) RETURN_IF_ERROR(WritePrivateFile(file.path, file.text));
  return absl::OkStatus();
}

}  // namespace slotmesh::admin::setup
