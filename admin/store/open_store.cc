#include "admin/store/open_store.h"

#include <utility>

#include "absl/strings/match.h"
#include "admin/http/curl_session.h"
#include "admin/store/folder_store.h"
#include "admin/store/s3_store.h"
#include "admin/store/store_failure.h"
#include "slots/base/status_macros.h"

namespace slotmesh::backup {
namespace {

absl::StatusOr<std::unique_ptr<ObjectStore>> OpenS3WithCurl(const StoreOptions& options,
                                                            const StoreEnvironment& environment) {
  // An exception to style rule 4: a role belongs to the process, whose threads each reopen their
  // store often. The cache is never destroyed, because they may outlast main().
  static CredentialCache& cache = *new CredentialCache();
  ASSIGN_OR_RETURN(const AwsSettings settings, AwsSettings::Load(options, environment.getenv));
  ASSIGN_OR_RETURN(const admin::HttpSend send, admin::OpenCurlSession(environment.cancelled));
  return OpenS3Store(settings, cache, send, environment);
}

}  // namespace

absl::Status CheckTargetForm(const std::string& target) {
  const bool like_url =
      absl::StrContains(target, "://") || absl::StartsWithIgnoreCase(target, "s3:");
  if (IsS3Target(target) || (!target.empty() && !like_url)) return absl::OkStatus();
  return absl::InvalidArgumentError("the repository must be a folder or s3://BUCKET/PREFIX");
}

absl::StatusOr<std::unique_ptr<ObjectStore>> OpenStore(const StoreOptions& options,
                                                       const StoreEnvironment& environment) {
  RETURN_IF_ERROR(CheckTargetForm(options.target));
  absl::StatusOr<std::unique_ptr<ObjectStore>> store = IsS3Target(options.target)
                                                           ? OpenS3WithCurl(options, environment)
                                                           : OpenFolderStore(options.target);
  if (!store.ok()) return store;
  return WithMarkedFailures(*std::move(store));
}

}  // namespace slotmesh::backup
