#include "node/app/config_check.h"

#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/time/clock.h"
#include "admin/http/http_server.h"
#include "boost/asio/io_context.hpp"
#include "gossip/bus/auth.h"
#include "node/member/bus_access.h"
#include "node/member/cluster_settings.h"
#include "node/member/declared_cluster.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// An empty `path` is a directive that is not set.
absl::Status CheckWritable(std::string_view directive, const std::string& path) {
  if (path.empty() || access(path.c_str(), W_OK) == 0) return absl::OkStatus();
  if (errno == ENOENT) {
    const std::string folder = std::filesystem::path(path).parent_path() / ".";
    if (access(folder.c_str(), W_OK) == 0) return absl::OkStatus();
  }
  return absl::NotFoundError(
      StrCat(directive, ": cannot write ", path, ": ", std::strerror(errno)));
}

}  // namespace

absl::Status CheckClusterSettings(const Config& config) {
  if (!config.cluster_enabled) return absl::OkStatus();
  absl::Status status = CheckDeclaration(config);
  status.Update(ControlOptionsOf(config, /*boot=*/1).status());
  const absl::StatusOr<uint16_t> port = BusPort(config);
  status.Update(port.status());
  absl::StatusOr<bus::SecurityOptions> security = BusSecurity(config);
  status.Update(security.status());
  if (!status.ok()) return status;
  // The authenticator never authenticates, so it needs no randomness.
  const bus::Authenticator::Sources sources{.now = &absl::Now,
                                            .random = [] { return uint64_t{1}; }};
  return bus::Authenticator::Create(*std::move(security), BusBinds(config, *port), sources)
      .status();
}

absl::Status CheckHttpAddresses(const Config& config) {
  if (config.http_port < 0 || BasePort(config) == 0) return absl::OkStatus();
  boost::asio::io_context io;
  const absl::Status status =
      admin::StartHttpServer(&io, config.http_bind, /*port=*/0, {}).status();
  return absl::IsUnavailable(status) ? absl::OkStatus() : status;
}

absl::Status CheckPaths(const Config& config) {
  absl::Status status = CheckWritable("logfile", config.logfile);
  status.Update(CheckWritable("unixsocket", config.unixsocket));
  std::error_code ignored;
  if (config.appendonly && std::filesystem::is_regular_file(config.appenddirname, ignored)) {
    status.Update(absl::InvalidArgumentError(
        StrCat("appenddirname: ", config.appenddirname, " is not a directory")));
  }
  return status;
}

absl::Status CheckRepetitions(const Config& config) {
  // A bus with addresses of its own may have a client port's number.
  const bool bus_shares = config.cluster_enabled && config.cluster_bind == Config().cluster_bind;
  std::set<int64_t> ports;
  for (const int64_t port :
       {config.port, config.tls_port, config.single_port, config.single_tls_port,
        bus_shares ? int64_t{BusPort(config).value_or(0)} : 0}) {
    if (port == 0 || ports.insert(port).second) continue;
    return absl::InvalidArgumentError(StrCat("Two listeners have the port ", port));
  }
  std::set<std::vector<std::string>> modules;
  for (const std::vector<std::string>& words : config.loadmodule) {
    if (modules.insert(words).second) continue;
    return absl::InvalidArgumentError(StrCat("loadmodule: ", words[0], " is loaded twice"));
  }
  return absl::OkStatus();
}

}  // namespace slotmesh::node
