// A place for immutable objects with names such as "full/1-2/manifest": a folder or an S3 bucket.
//
// Calls block. A store is thread-compatible, so each thread opens its own. An error names the
// object and the cause, and never contains a credential.
#ifndef SLOTMESH_ADMIN_STORE_OBJECT_STORE_H_
#define SLOTMESH_ADMIN_STORE_OBJECT_STORE_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"

namespace slotmesh::backup {

struct StoreOptions {
  std::string target;  // A folder, or s3://BUCKET/PREFIX.
  // An empty one of these comes from the environment, as it does for the tools of AWS.
  std::string s3_endpoint = {};
  std::string s3_region = {};
  std::string s3_credentials_file = {};
  std::string s3_ca_file = {};
  std::string s3_profile = {};
  std::string s3_addressing = {};
  std::string s3_proxy = {};
  std::string s3_sse = {};
  std::string s3_sse_kms_key_id = {};

  friend bool operator==(const StoreOptions&, const StoreOptions&) = default;
};

using GetVariable = std::function<std::optional<std::string>(const char*)>;

// The outside world. The store calls these on the thread that uses it.
struct StoreEnvironment {
  std::function<absl::Time()> now;
  std::function<void(absl::Duration)> sleep;
  std::function<bool()> cancelled;  // Once it is true, a call fails instead of waiting.
  GetVariable getenv;
  // Decides on each further retry of a request that has failed for some seconds. Null: none.
  std::function<bool(const absl::Status& cause, absl::Duration waited)> keeps_trying = nullptr;
};

class ObjectStore {
 public:
  virtual ~ObjectStore() = default;

  // The object appears complete and durable, or not at all.
  virtual absl::Status Put(const std::string& name, std::string_view bytes) = 0;
  // NOT_FOUND if there is no such object. DATA_LOSS if it is archived.
  virtual absl::StatusOr<std::string> Get(const std::string& name) = 0;
  // Costs one small request. An archived object exists.
  virtual absl::StatusOr<bool> Has(const std::string& name) = 0;
  // The names of the objects and folders directly in `folder`, without that prefix, in any order.
  virtual absl::StatusOr<std::vector<std::string>> List(const std::string& folder) = 0;
  // OK if there is no such object.
  virtual absl::Status Delete(const std::string& name) = 0;
  // The object's path or URL, for messages.
  virtual std::string Locate(const std::string& name) const = 0;
};

inline bool IsS3Target(std::string_view target) { return target.starts_with("s3://"); }

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_OBJECT_STORE_H_
