// The file from which init scripts and supervisors read the id of this process.
//
// The object writes the file and removes it when it is destroyed. One thread uses it.
#ifndef SLOTMESH_NODE_PROCESS_PID_FILE_H_
#define SLOTMESH_NODE_PROCESS_PID_FILE_H_

#include <filesystem>
#include <string>

#include "slots/base/log.h"

namespace slotmesh::node {

class PidFile {
 public:
  // Does nothing if `path` is empty. Logs a warning if the file cannot be written.
  PidFile(const std::string& path, Log& log);
  ~PidFile();
  PidFile(const PidFile&) = delete;
  PidFile& operator=(const PidFile&) = delete;

 private:
  // Empty if no file was written. Absolute, because CONFIG SET dir changes the working directory.
  std::filesystem::path written_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_PID_FILE_H_
