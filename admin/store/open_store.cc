#include "admin/store/open_store.h"

#include "absl/strings/match.h"
#include "admin/store/folder_store.h"
#include "admin/store/s3_store.h"

namespace slotmesh::backup {

absl::StatusOr<std::unique_ptr<ObjectStore>> OpenStore(const StoreOptions& options,
                                                       const StoreEnvironment& environment) {
  if (IsS3Target(options.target)) return OpenS3Store(options, environment);
  if (options.target.empty() || absl::StrContains(options.target, "://")) {
    return absl::InvalidArgumentError("the target must be a folder or s3://BUCKET/PREFIX");
  }
  return OpenFolderStore(options.target);
}

}  // namespace slotmesh::backup
