#include "admin/store/open_store.h"

#include "absl/strings/match.h"
#include "admin/store/folder_store.h"
#include "admin/store/s3_store.h"

namespace slotmesh::backup {

absl::Status CheckTargetForm(const std::string& target) {
  const bool like_url =
      absl::StrContains(target, "://") || absl::StartsWithIgnoreCase(target, "s3:");
  if (IsS3Target(target) || (!target.empty() && !like_url)) return absl::OkStatus();
  return absl::InvalidArgumentError("the target must be a folder or s3://BUCKET/PREFIX");
}

absl::StatusOr<std::unique_ptr<ObjectStore>> OpenStore(const StoreOptions& options,
                                                       const StoreEnvironment& environment) {
  if (absl::Status formed = CheckTargetForm(options.target); !formed.ok()) return formed;
  if (IsS3Target(options.target)) return OpenS3Store(options, environment);
  return OpenFolderStore(options.target);
}

}  // namespace slotmesh::backup
