#include "node/process/pid_file.h"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <system_error>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

bool HoldsOwnPid(const std::string& path) {
  std::error_code ignored;
  pid_t pid = 0;
  return std::filesystem::is_regular_file(path, ignored) && std::ifstream(path) >> pid &&
         pid == getpid();
}

// Returns 0, or the errno of the call that failed.
int WritePid(const std::string& path) {
  // A parent that has written the file itself may be reading it, and must not find it empty.
  if (HoldsOwnPid(path)) return 0;
  std::FILE* const file = std::fopen(path.c_str(), "we");
  if (file == nullptr) return errno;
  const int error = std::fprintf(file, "%d\n", getpid()) < 0 ? errno : 0;
  return std::fclose(file) != 0 ? errno : error;
}

}  // namespace

PidFile::PidFile(const std::string& path, Log& log) {
  if (path.empty()) return;
  if (const int error = WritePid(path); error != 0) {
    log.Warning(StrCat("Failed to write PID file ", path, ": ", std::strerror(error),
                       ". Scripts that read it cannot find this process. Set pidfile to a path "
                       "that this user can write."));
    return;
  }
  std::error_code ignored;
  written_ = std::filesystem::absolute(path, ignored);
}

PidFile::~PidFile() {
  if (!written_.empty()) unlink(written_.c_str());
}

}  // namespace slotmesh::node
