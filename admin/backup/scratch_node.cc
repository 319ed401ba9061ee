#include "admin/backup/scratch_node.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "admin/backup/work_folder.h"
#include "admin/resp/cause.h"
#include "admin/resp/resp_client.h"
#include "admin/session/advice.h"
#include "admin/session/process.h"
#include "node/persist/aof_manifest.h"
#include "node/resp/request_text.h"
#include "slots/base/status_macros.h"
#include "slots/whole_slots.h"

namespace slotmesh::admin {
namespace {

constexpr char kScratchBase[] = "base.rdb";
constexpr char kScratchPipe[] = "log.aof";
constexpr char kScratchTail[] = "tail.aof";  // The node appends to its last file.
constexpr char kScratchOutput[] = "/node.log";
constexpr int kPipeStallMillis = 500;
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
      // Only the log of a standalone node has the commands of search.
      {"builtin-search", state.clustered ? "no" : "yes"},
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

}  // namespace

ScratchNode::~ScratchNode() {
  if (runs_) Kill(pid_);
  while (runs_ && IsRunning(pid_)) env_.sleep(kScratchPoll);
  for (const int fd : {pipe_fd_, folder_fd_}) {
    if (fd >= 0) close(fd);
  }
  std::error_code ignored;
  std::filesystem::remove_all(folder_, ignored);
}

absl::Status ScratchNode::ArrangeFiles(const std::string& base) {
  const std::filesystem::path aof = std::filesystem::path(folder_) / "aof";
  std::error_code error;
  std::filesystem::create_directories(aof, error);
  if (!error) std::filesystem::rename(base, aof / kScratchBase, error);
  std::ofstream manifest(aof / "appendonly.aof.manifest");
  manifest << node::AofManifest{.base = node::AofFile{kScratchBase, 1},
                                .increments = {{kScratchPipe, 1}, {kScratchTail, 2}}}
                  .Text();
  manifest.close();
  if (error || !manifest || !std::ofstream(aof / kScratchTail) ||
      mkfifo((aof / kScratchPipe).c_str(), S_IRUSR | S_IWUSR) != 0)
    return CannotWriteWorkFile(folder_);
  // With O_RDWR, Linux neither waits for the node nor raises SIGPIPE when the node ends.
  pipe_fd_ = open((aof / kScratchPipe).c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC);
  folder_fd_ = open(folder_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  return pipe_fd_ >= 0 && folder_fd_ >= 0 ? absl::OkStatus() : CannotWriteWorkFile(folder_);
}

absl::Status ScratchNode::Start(const std::string& base, const backup::ShardState& state) {
  ASSIGN_OR_RETURN(const auto binary, FindServer(options_.server_binary, env_.own_path,
                                                 env_.getenv("PATH").value_or("")));
  RETURN_IF_ERROR(ArrangeFiles(base));
  const absl::StatusOr<pid_t> pid = StartDaemon(binary, ScratchArguments(options_, state), folder_,
                                                folder_ + kScratchOutput, Lifespan::kOfCaller);
  if (!pid.ok()) return absl::FailedPreconditionError(pid.status().message());
  pid_ = *pid;
  runs_ = true;
  // The log is never empty, so an empty pipe proves that the node has opened it.
  std::string first;
  node::AppendRequest(first, {"SELECT", "0"});
  return Feed(first);
}

absl::Status ScratchNode::Failure() const {
  constexpr size_t kLogLines = 5;
  return WithAdvice(
      absl::FailedPreconditionError(
          "the scratch node cannot load the backup. Its log ends with:\n" +
          Tail(folder_ + kScratchOutput, kLogLines)),
      "Give each module of the cluster as --module. The node needs the memory of the largest "
      "shard.");
}

absl::Status ScratchNode::Ask(const char* command, bool patient) const {
  // The path of a socket has at most 107 bytes, so the folder is named by a descriptor.
  ASSIGN_OR_RETURN(
      RespClient client,
      RespClient::ConnectLocal(absl::StrCat("/proc/self/fd/", folder_fd_, "/", kScratchSocket),
                               absl::Milliseconds(50)));
  absl::StatusOr<node::ReplyValue> reply = client.Ask({command});
  while (patient && absl::IsDeadlineExceeded(reply.status()) && !env_.interrupted())
    reply = client.Next();
  if (!reply.ok() || CauseOf(*reply) == Cause::kLoading) return absl::UnavailableError("it loads");
  return reply->is_error() ? Failure() : absl::OkStatus();
}

absl::Status ScratchNode::CheckRunning() {
  if (env_.interrupted()) return absl::CancelledError("interrupted before anything was changed");
  runs_ = runs_ && IsRunning(pid_);
  return runs_ ? absl::OkStatus() : Failure();
}

absl::Status ScratchNode::CheckReading() {
  if (!Ask("DBSIZE", /*patient=*/false).ok()) return CheckRunning();
  return WithAdvice(absl::FailedPreconditionError(
                        "the scratch node has skipped the log, as an older release does"),
                    "Give the slotmesh-node of this tool's release as --server-binary.");
}

absl::Status ScratchNode::Feed(std::string_view commands) {
  while (!commands.empty()) {
    if (const ssize_t size = write(pipe_fd_, commands.data(), commands.size()); size >= 0) {
      commands.remove_prefix(static_cast<size_t>(size));
      continue;
    }
    if (errno != EAGAIN && errno != EINTR) return CannotWriteWorkFile(folder_);
    pollfd room{.fd = pipe_fd_, .events = POLLOUT, .revents = 0};
    if (poll(&room, 1, kPipeStallMillis) > 0) continue;
    RETURN_IF_ERROR(CheckReading());
  }
  return absl::OkStatus();
}

absl::Status ScratchNode::EndLog() {
  for (int unread = 0; ioctl(pipe_fd_, FIONREAD, &unread) != 0 || unread > 0;) {
    RETURN_IF_ERROR(CheckReading());
    env_.sleep(kScratchPoll);
  }
  close(std::exchange(pipe_fd_, -1));
  return absl::OkStatus();
}

absl::Status ScratchNode::Save(const std::string& result) {
  RETURN_IF_ERROR(EndLog());
  // The node has read the base before the log. The result takes its room.
  std::error_code error;
  std::filesystem::remove(absl::StrCat(folder_, "/aof/", kScratchBase), error);
  absl::Status saved;
  do {
    env_.sleep(kScratchPoll);
    saved = CheckRunning();
    if (saved.ok()) saved = Ask("SAVE", /*patient=*/true);
  } while (absl::IsUnavailable(saved));
  if (!saved.ok()) return saved;
  std::filesystem::rename(folder_ + "/dump.rdb", result, error);
  return error ? CannotWriteWorkFile(result) : saved;
}

}  // namespace slotmesh::admin
