#include "node/process/temporary_files.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <system_error>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// The names are temp-PID.rdb (a save), temp-TIME.PID.PORT.rdb (a replica's copy) and
// temp-repl-MARK.rdb (a primary's copy), which has the suffix .part while it is written.
bool IsStaleTemporaryFile(absl::string_view name) {
  if (absl::StartsWith(name, "temp-repl-")) absl::ConsumeSuffix(&name, ".part");
  if (!absl::ConsumePrefix(&name, "temp-") || !absl::ConsumeSuffix(&name, ".rdb")) return false;
  constexpr size_t kMarkDigits = 40;
  if (absl::ConsumePrefix(&name, "repl-")) {
    return name.size() == kMarkDigits && std::ranges::all_of(name, absl::ascii_isxdigit);
  }
  const std::vector<absl::string_view> parts = absl::StrSplit(name, '.');
  const auto is_number = [](absl::string_view part) {
    return !part.empty() && std::ranges::all_of(part, absl::ascii_isdigit);
  };
  if ((parts.size() != 1 && parts.size() != 3) || !std::ranges::all_of(parts, is_number)) {
    return false;
  }
  constexpr pid_t kPidMax = 1 << 22;  // Linux's PID_MAX_LIMIT. A larger number may be a date.
  pid_t pid = 0;
  if (!absl::SimpleAtoi(parts[parts.size() / 2], &pid) || pid == 0 || pid > kPidMax) return false;
  return pid == getpid() || (kill(pid, 0) != 0 && errno == ESRCH);
}

}  // namespace

TemporaryFiles::TemporaryFiles(const std::string& data_file, Log& log)
    : folder_(open(".", O_RDONLY | O_DIRECTORY | O_CLOEXEC)) {
  if (flock(folder_, LOCK_EX | LOCK_NB) == 0) {
    std::error_code error;
    for (std::filesystem::directory_iterator entry(".", error), end; entry != end;
         entry.increment(error)) {
      const std::string name = entry->path().filename();
      if (name == data_file || !IsStaleTemporaryFile(name) || unlink(name.c_str()) != 0) continue;
      log.Notice(StrCat("Removed ", name, ", which an interrupted save or sync had left."));
    }
  }
  flock(folder_, LOCK_SH);
}

TemporaryFiles::~TemporaryFiles() {
  if (folder_ >= 0) close(folder_);
}

}  // namespace slotmesh::node
