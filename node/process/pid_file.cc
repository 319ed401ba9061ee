#include "node/process/pid_file.h"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <system_error>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Returns 0, or the errno of the call that failed.
int WritePid(const std::string& path) {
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
