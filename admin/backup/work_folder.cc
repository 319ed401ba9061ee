#include "admin/backup/work_folder.h"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "admin/session/advice.h"

namespace slotmesh::admin {

WorkFolder::~WorkFolder() {
  std::error_code ignored;
  if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
}

absl::StatusOr<std::string> WorkFolder::NewPath(const std::string& ending) {
  if (path_.empty()) {
    std::error_code ignored;
    std::string path =
        (std::filesystem::absolute(parent_, ignored) / "slotmesh-restore-XXXXXX").string();
    if (mkdtemp(path.data()) == nullptr) return CannotWriteWorkFile(parent_);
    path_ = path;
  }
  return absl::StrCat(path_, "/", ++paths_, ending);
}

absl::Status CannotWriteWorkFile(const std::string& path) {
  return WithAdvice(absl::FailedPreconditionError(
                        absl::StrCat("cannot write to ", path, ": ", std::strerror(errno))),
                    "Name a folder with room for the data as --work-dir.");
}

}  // namespace slotmesh::admin
