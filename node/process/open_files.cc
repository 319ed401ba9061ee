#include "node/process/open_files.h"

#include <sys/resource.h>

#include <algorithm>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Descriptors that are not clients: listeners, files, the bus.
constexpr int64_t kReservedFiles = 128;
constexpr int64_t kFilesOfIoThread = 2;  // An epoll set and an eventfd.

}  // namespace

int64_t MakeRoomForClients(int64_t clients, int64_t io_threads) {
  const int64_t reserved = kReservedFiles + (io_threads - 1) * kFilesOfIoThread;
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return clients;
  const auto wanted = static_cast<rlim_t>(clients + reserved);
  if (limit.rlim_cur < wanted) {
    rlimit raised = limit;
    raised.rlim_cur = wanted;
    // Only a privileged process may raise the hard limit; try that first.
    raised.rlim_max = std::max(limit.rlim_max, wanted);
    if (setrlimit(RLIMIT_NOFILE, &raised) != 0) {
      raised.rlim_max = limit.rlim_max;
      raised.rlim_cur = std::min(wanted, limit.rlim_max);
      setrlimit(RLIMIT_NOFILE, &raised);
    }
    getrlimit(RLIMIT_NOFILE, &limit);
  }
  if (limit.rlim_cur >= wanted) return clients;
  // Under a tiny limit, clients and the node's own files get half each.
  const auto files = static_cast<int64_t>(limit.rlim_cur);
  return std::clamp<int64_t>(std::max(files - reserved, std::min(files, kReservedFiles) / 2), 1,
                             clients);
}

void FitClientsToOpenFiles(ConfigStore& settings, Log& log) {
  const Config& config = settings.config();
  const int64_t room = MakeRoomForClients(config.maxclients, config.io_threads);
  if (room == config.maxclients) return;
  log.Warning(StrCat("maxclients has been reduced from ", config.maxclients, " to ", room,
                     " to fit the limit of open files. To serve more clients, raise that limit "
                     "(ulimit -n)."));
  settings.Assign("maxclients", {StrCat(room)});
}

}  // namespace slotmesh::node
