// A private temporary folder for the files of a restore. It is removed with this object.
#ifndef SLOTMESH_ADMIN_BACKUP_WORK_FOLDER_H_
#define SLOTMESH_ADMIN_BACKUP_WORK_FOLDER_H_

#include <string>
#include <utility>

#include "absl/status/statusor.h"

namespace slotmesh::admin {

class WorkFolder {
 public:
  // It is created within `parent` when it is first needed.
  explicit WorkFolder(std::string parent) : parent_(std::move(parent)) {}
  ~WorkFolder();
  WorkFolder(const WorkFolder&) = delete;
  WorkFolder& operator=(const WorkFolder&) = delete;

  // An absolute path in the folder that nothing has yet.
  absl::StatusOr<std::string> NewPath(const std::string& ending);

 private:
  const std::string parent_;
  std::string path_;
  int paths_ = 0;
};

// The error for a file of the folder that cannot be written. Reads errno.
absl::Status CannotWriteWorkFile(const std::string& path);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_BACKUP_WORK_FOLDER_H_
