#include "admin/backup/scratch_node.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "admin/backup/work_folder.h"
#include "admin/resp/resp_client.h"
#include "admin/session/advice.h"
#include "admin/session/process.h"
#include "node/persist/aof_manifest.h"
#include "slots/whole_slots.h"

namespace slotmesh::admin {
namespace {

constexpr char kScratchSocket[] = "node.sock";
constexpr absl::Duration kScratchPoll = absl::Milliseconds(10);

std::vector<std::string> ScratchArguments(const ScratchOptions& options,
                                          const backup::ShardState& state) {
  std::vector<std::string> arguments;
  const std::pair<const char*, std::string> directives[] = {
      {"port", "0"},
      {"unixsocket", kScratchSocket},
      {"databases",
       absl::StrCat(state.clustered ? slots::kAllSlotCount : state.ordinary_databases)},
      // It bounds the cost of replaying a slot move, unless it has its default of 1.
      {"cluster-databases", absl::StrCat(std::max(state.ordinary_databases, 2))},
      {"import-mode", "yes"},
      {"save", ""},
      {"appendonly", "yes"},
      {"appenddirname", "aof"},
      {"aof-load-truncated", "no"},
      {"auto-aof-rewrite-percentage", "0"},
      {"propagation-error-behavior", "panic"},
      {"rdbcompression", "no"}};
  for (const auto& [name, value] : directives)
    arguments.insert(arguments.end(), {absl::StrCat("--", name), value});
  for (const std::string& module : options.modules) {
    std::vector<std::string> words = absl::StrSplit(module, ' ', absl::SkipEmpty());
    if (words.empty()) continue;
    std::error_code ignored;
    words.front() = std::filesystem::absolute(words.front(), ignored).string();
    arguments.emplace_back("--loadmodule");
    arguments.insert(arguments.end(), words.begin(), words.end());
  }
  return arguments;
}

absl::Status ArrangeAof(const std::string& folder) {
  const std::filesystem::path aof = std::filesystem::path(folder) / "aof";
  std::error_code error;
  std::filesystem::create_directory(aof, error);
  for (const char* const name : {kScratchBase, kScratchLog}) {
    if (!error) std::filesystem::rename(aof.parent_path() / name, aof / name, error);
  }
  std::ofstream manifest(aof / "appendonly.aof.manifest");
  manifest << node::AofManifest{.base = node::AofFile{kScratchBase, 1},
                                .increments = {{kScratchLog, 1}}}
                  .Text();
  manifest.close();
  return manifest && !error ? absl::OkStatus() : CannotWriteWorkFile(folder);
}

// UNAVAILABLE while the node starts or loads.
absl::Status SaveScratchNode(const std::string& socket, const CliEnvironment& environment) {
  absl::StatusOr<RespClient> client = RespClient::ConnectLocal(socket, absl::Milliseconds(200));
  if (!client.ok()) return client.status();
  absl::StatusOr<node::ReplyValue> reply = client->Ask({"SAVE"});
  while (absl::IsDeadlineExceeded(reply.status()) && !environment.interrupted())
    reply = client->Next();
  if (!reply.ok() || reply->text.starts_with("LOADING "))
    return absl::UnavailableError("it has not saved");
  return reply->is_error() ? absl::InternalError(reply->text) : absl::OkStatus();
}

}  // namespace

absl::Status RunScratchNode(const std::string& folder, const std::string& result,
                            const backup::ShardState& state, const ScratchOptions& options,
                            const CliEnvironment& environment) {
  const auto binary = FindServer(options.server_binary, environment.own_path,
                                 environment.getenv("PATH").value_or(""));
  if (!binary.ok()) return binary.status();
  if (absl::Status arranged = ArrangeAof(folder); !arranged.ok()) return arranged;
  const std::string log = folder + "/node.log";
  const absl::StatusOr<pid_t> pid =
      StartDaemon(*binary, ScratchArguments(options, state), folder, log, Lifespan::kOfCaller);
  if (!pid.ok()) return absl::FailedPreconditionError(pid.status().message());
  // The path of a socket has at most 107 bytes, so the folder is named by a descriptor.
  const int folder_fd = open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  bool runs = true;
  const absl::Cleanup end = [&] {
    close(folder_fd);
    if (runs) Kill(*pid);
    while (runs && IsRunning(*pid)) environment.sleep(kScratchPoll);
  };
  absl::Status saved = absl::UnavailableError("");
  for (; runs && absl::IsUnavailable(saved); runs = IsRunning(*pid)) {
    if (environment.interrupted())
      return absl::CancelledError("interrupted before anything was changed");
    environment.sleep(kScratchPoll);
    saved = SaveScratchNode(absl::StrCat("/proc/self/fd/", folder_fd, "/", kScratchSocket),
                            environment);
  }
  std::error_code error;
  if (saved.ok()) std::filesystem::rename(folder + "/dump.rdb", result, error);
  if (saved.ok()) return error ? CannotWriteWorkFile(result) : saved;
  constexpr size_t kLogLines = 5;
  return WithAdvice(
      absl::FailedPreconditionError(
          "the scratch node cannot load the backup. Its log ends with:\n" + Tail(log, kLogLines)),
      "Give each module of the cluster as --module. The node needs the memory of the largest "
      "shard.");
}

}  // namespace slotmesh::admin
