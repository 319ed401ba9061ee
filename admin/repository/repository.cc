#include "admin/repository/repository.h"

#include <optional>

#include "admin/repository/names.h"
#include "admin/store/open_store.h"
#include "admin/view/text_file.h"
#include "slots/strings.h"

namespace slotmesh::backup {
namespace {

absl::StatusOr<std::optional<EncryptionKey>> ReadKey(const std::string& path) {
  if (path.empty()) return std::nullopt;
  const absl::StatusOr<std::string> text = admin::ReadSmallFile(path);
  const auto key = text.ok() ? EncryptionKey::FromText(*text) : text.status();
  if (key.ok()) return *key;
  return absl::InvalidArgumentError(
      StrCat("cannot use the key file ", path, ": ", key.status().message()));
}

}  // namespace

absl::StatusOr<Repository> Repository::Open(const RepositoryOptions& options,
                                            const StoreEnvironment& environment,
                                            const std::string& new_id) {
  const auto key = ReadKey(options.key_file);
  if (!key.ok()) return key.status();
  absl::StatusOr<std::unique_ptr<ObjectStore>> store = OpenStore(options.store, environment);
  if (!store.ok()) return store.status();
  const absl::StatusOr<std::string> head = (*store)->Get(kRepositoryObject);
  if (absl::IsNotFound(head.status())) {
    if (new_id.empty()) return absl::NotFoundError((*store)->Locate("") + " has no backup");
    Repository created(*std::move(store), {new_id, *key});
    const absl::Status written = created.Put(kRepositoryObject, "");
    if (!written.ok()) return written;
    return created;
  }
  if (!head.ok()) return head.status();
  const Envelope envelope{std::string(Envelope::RepositoryOf(*head)), *key};
  const absl::Status fits = envelope.Open(kRepositoryObject, *head).status();
  if (fits.ok()) return Repository(*std::move(store), envelope);
  return absl::Status(fits.code(),
                      StrCat((*store)->Locate(kRepositoryObject), " ", fits.message()));
}

absl::StatusOr<std::string> Repository::Get(const std::string& name) {
  absl::StatusOr<std::string> object = store_->Get(name);
  if (!object.ok()) return object;
  object = envelope_.Open(name, *std::move(object));
  if (object.ok()) return object;
  return absl::DataLossError(StrCat(Locate(name), " ", object.status().message()));
}

absl::Status Repository::Malformed(const std::string& name) const {
  return absl::DataLossError(Locate(name) + " has a content that this release cannot read");
}

}  // namespace slotmesh::backup
