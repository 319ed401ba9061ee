// The objects of one backup target, each in its envelope.
//
// Calls block. Thread-compatible. An error names the object.
#ifndef SLOTMESH_ADMIN_REPOSITORY_REPOSITORY_H_
#define SLOTMESH_ADMIN_REPOSITORY_REPOSITORY_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/repository/envelope.h"
#include "admin/store/object_store.h"

namespace slotmesh::backup {

struct RepositoryOptions {
  StoreOptions store;
  std::string key_file = {};  // Empty: the objects are not encrypted.

  friend bool operator==(const RepositoryOptions&, const RepositoryOptions&) = default;
};

class Repository {
 public:
  // Creates the repository if it is missing and `new_id`, of kRepositoryIdBytes, is given.
  // Otherwise that is NOT_FOUND. Fails if the key does not fit.
  static absl::StatusOr<Repository> Open(const RepositoryOptions& options,
                                         const StoreEnvironment& environment,
                                         const std::string& new_id = "");
  Repository(std::unique_ptr<ObjectStore> store, Envelope envelope)
      : store_(std::move(store)), envelope_(std::move(envelope)) {}

  absl::Status Put(const std::string& name, std::string_view content) {
    return store_->Put(name, envelope_.Seal(name, content));
  }
  // NOT_FOUND if the object is missing, DATA_LOSS if it is damaged or foreign.
  absl::StatusOr<std::string> Get(const std::string& name);
  absl::StatusOr<std::vector<std::string>> List(const std::string& folder) {
    return store_->List(folder);
  }
  absl::Status Delete(const std::string& name) { return store_->Delete(name); }
  std::string Locate(const std::string& name) const { return store_->Locate(name); }

  // DATA_LOSS for an object that is intact, but makes no sense.
  absl::Status Malformed(const std::string& name) const;

 private:
  std::unique_ptr<ObjectStore> store_;
  Envelope envelope_;
};

// True for an error of Get() that is the object's fault. Any other error may pass.
inline bool IsFaultOfObject(const absl::Status& error) {
  return absl::IsDataLoss(error) || absl::IsNotFound(error);
}

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_REPOSITORY_H_
