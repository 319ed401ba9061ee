// The objects of one repository, each in its envelope.
//
// Calls block. Thread-compatible. An error names the object.
#ifndef SLOTMESH_ADMIN_REPOSITORY_REPOSITORY_H_
#define SLOTMESH_ADMIN_REPOSITORY_REPOSITORY_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/repository/envelope.h"
#include "admin/repository/names.h"
#include "admin/repository/records.h"
#include "admin/store/object_store.h"

namespace slotmesh::backup {

struct RepositoryOptions {
  StoreOptions store;
  std::string key_file = {};  // Empty: the objects are not encrypted.

  friend bool operator==(const RepositoryOptions&, const RepositoryOptions&) = default;
};

class Repository {
 public:
  using StoreOpener = std::function<absl::StatusOr<std::unique_ptr<ObjectStore>>()>;

  // Creates the repository if the store has no object and `new_id`, of kRepositoryIdBytes, is
  // given. Otherwise that is NOT_FOUND. Any object stands in for a lost kRepositoryObject, which a
  // caller with `new_id` then writes again. Fails if the key does not fit.
  static absl::StatusOr<Repository> Open(const RepositoryOptions& options,
                                         const StoreEnvironment& environment,
                                         const std::string& new_id = "");
  static absl::StatusOr<Repository> OpenIn(StoreOpener open_store,
                                           const std::optional<EncryptionKey>& key,
                                           const std::string& new_id);
  // The same repository for another thread. Thread-safe.
  absl::StatusOr<Repository> Reopen() const;

  absl::Status Put(const std::string& name, std::string_view content,
                   Compression compression = Compression::kNone) {
    return store_->Put(name, envelope_.Wrap(name, content, compression));
  }
  // Fails if another repository has replaced this one, as when a share is mounted again. The
  // objects that were written since then are unreadable.
  absl::Status CheckIdentity() { return Get(kRepositoryObject).status(); }
  absl::StatusOr<bool> Has(const std::string& name) { return store_->Has(name); }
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
  Repository(StoreOpener open_store, std::unique_ptr<ObjectStore> store, Envelope envelope)
      : open_store_(std::move(open_store)),
        store_(std::move(store)),
        envelope_(std::move(envelope)) {}

  // Each takes the repository's id from an intact object. NOT_FOUND if there is no object.
  absl::Status AdoptIdOf(const std::string& name);
  absl::Status AdoptIdOfAnyObject();

  StoreOpener open_store_;
  std::unique_ptr<ObjectStore> store_;
  Envelope envelope_;
};

// Fails as Get() does.
template <typename Record>
absl::StatusOr<Record> ReadRecord(Repository& repository, const std::string& name) {
  const absl::StatusOr<std::string> text = repository.Get(name);
  if (!text.ok()) return text.status();
  std::optional<Record> record = FromJson<Record>(*text);
  if (!record.has_value()) return repository.Malformed(name);
  return *std::move(record);
}

// True for an error of Get() that is the object's fault. Any other error may pass.
inline bool IsFaultOfObject(const absl::Status& error) {
  return absl::IsDataLoss(error) || absl::IsNotFound(error);
}

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_REPOSITORY_REPOSITORY_H_
