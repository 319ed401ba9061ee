// Nodes of clusters may share a directory, but no data file: what one saves there the other would
// load as its own data. Each claims the names of its files.
//
// A claim is a lock on one byte of `slotmesh.lock` in the working directory, at a place that
// follows from the name. The kernel lifts it when the process ends, however it does.
// Thread-compatible.
#ifndef SLOTMESH_NODE_PROCESS_FILE_CLAIMS_H_
#define SLOTMESH_NODE_PROCESS_FILE_CLAIMS_H_

#include <memory>

#include "absl/status/statusor.h"
#include "node/config/config.h"

namespace slotmesh::node {

class FileClaims {
 public:
  // Claims dbfilename and appendfilename until it goes. FAILED_PRECONDITION, naming the directive,
  // if another process has claimed one of them.
  static absl::StatusOr<std::unique_ptr<FileClaims>> Make(const Config& config);
  ~FileClaims();
  FileClaims(const FileClaims&) = delete;
  FileClaims& operator=(const FileClaims&) = delete;

 private:
  explicit FileClaims(int descriptor) : descriptor_(descriptor) {}

  const int descriptor_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_FILE_CLAIMS_H_
