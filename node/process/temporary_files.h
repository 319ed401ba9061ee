// Removes the temporary RDB files that a killed save or sync has left in the working directory.
//
// Nodes may share a directory, even from different containers. Each therefore holds a shared lock
// on it, and only a node that is alone there removes files. Redis and older releases take no such
// lock, so a file also stays if its name has the id of another running process.
#ifndef SLOTMESH_NODE_PROCESS_TEMPORARY_FILES_H_
#define SLOTMESH_NODE_PROCESS_TEMPORARY_FILES_H_

#include <string>

#include "slots/base/log.h"

namespace slotmesh::node {

class TemporaryFiles {
 public:
  // Call before the node writes a temporary file, and keep the object while it may. The file
  // `data_file` stays, whatever its name.
  TemporaryFiles(const std::string& data_file, Log& log);
  ~TemporaryFiles();
  TemporaryFiles(const TemporaryFiles&) = delete;
  TemporaryFiles& operator=(const TemporaryFiles&) = delete;

 private:
  const int folder_;  // The descriptor that holds the lock, or -1.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_TEMPORARY_FILES_H_
