#include "node/process/own_command.h"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <system_error>
#include <utility>

#include "absl/strings/ascii.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// A child that neither writes nor ends for this long is killed.
constexpr int kChildSilenceMillis = 20'000;
// Only the end of a child's output is kept, because the cause of a refusal comes last.
constexpr size_t kChildOutputMax = 2048;

std::string PathOfProgram(const std::string& called_as) {
  std::error_code error;
  const std::filesystem::path path = std::filesystem::read_symlink("/proc/self/exe", error);
  return error ? called_as : path.string();
}

// The result points into `words`.
std::vector<char*> ToArgv(std::vector<std::string>& words) {
  std::vector<char*> argv;
  argv.reserve(words.size() + 1);
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  return argv;
}

// Returns false if the writer falls silent before it closes the pipe.
bool ReadUntilClosed(int pipe, std::string* output) {
  std::array<char, 4096> chunk;
  for (;;) {
    pollfd readable{.fd = pipe, .events = POLLIN};
    const int ready = poll(&readable, 1, kChildSilenceMillis);
    const ssize_t size = ready > 0 ? read(pipe, chunk.data(), chunk.size()) : -1;
    if (size < 0 && ready != 0 && errno == EINTR) continue;
    if (size <= 0) return size == 0;
    output->append(chunk.data(), static_cast<size_t>(size));
    output->erase(0, output->size() - std::min(output->size(), kChildOutputMax));
  }
}

absl::Status WouldNotStart(std::string_view cause) {
  return absl::FailedPreconditionError(StrCat("the node would not start again: ", cause));
}

}  // namespace

OwnCommand::OwnCommand(std::string called_as, std::vector<std::string> args)
    : called_as_(std::move(called_as)),
      args_(std::move(args)),
      executable_(PathOfProgram(called_as_)),
      start_folder_(open(".", O_PATH | O_DIRECTORY | O_CLOEXEC)) {}

OwnCommand::~OwnCommand() {
  if (start_folder_ >= 0) close(start_folder_);
}

absl::StatusOr<OwnCommand::Outcome> OwnCommand::Run(std::vector<std::string> words) const {
  words.insert(words.begin(), called_as_);
  std::array<int, 2> ends;
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return WouldNotStart(std::strerror(errno));
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_addfchdir_np(&actions, start_folder_);
  posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&actions, ends[1], STDERR_FILENO);
  posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
  pid_t child = 0;
  const int error =
      posix_spawn(&child, executable_.c_str(), &actions, nullptr, ToArgv(words).data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  close(ends[1]);
  Outcome outcome;
  const bool closed = error == 0 && ReadUntilClosed(ends[0], &outcome.output);
  close(ends[0]);
  if (error != 0) return WouldNotStart(StrCat(executable_, ": ", std::strerror(error)));
  if (!closed) kill(child, SIGKILL);
  int status = 0;
  while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  if (!closed) return WouldNotStart(StrCat(executable_, " ", words[1], " does not end"));
  outcome.succeeded = WIFEXITED(status) && WEXITSTATUS(status) == 0;
  if (WIFSIGNALED(status)) outcome.output += StrCat("It crashes with signal ", WTERMSIG(status));
  absl::StripAsciiWhitespace(&outcome.output);
  return outcome;
}

absl::Status OwnCommand::Check() const {
  if (std::ranges::contains(args_, "-") || start_folder_ < 0) {
    return absl::FailedPreconditionError(
        "the node cannot restart itself: its configuration came from standard input");
  }
  absl::StatusOr<Outcome> outcome = Run({"--help"});
  if (outcome.ok() && outcome->succeeded && outcome->output.contains(kCheckConfigFlag)) {
    std::vector<std::string> words = args_;
    words.insert(words.begin(), kCheckConfigFlag);
    outcome = Run(std::move(words));
  }
  if (!outcome.ok()) return outcome.status();
  return outcome->succeeded ? absl::OkStatus() : WouldNotStart(outcome->output);
}

std::string OwnCommand::Execute() const {
  std::vector<std::string> words = args_;
  words.insert(words.begin(), called_as_);
  if (fchdir(start_folder_) != 0) return std::strerror(errno);
  close_range(STDERR_FILENO + 1, ~0U, 0);
  execv(executable_.c_str(), ToArgv(words).data());
  return std::strerror(errno);
}

}  // namespace slotmesh::node
