#include "admin/repository/repository.h"

#include <algorithm>
#include <optional>

#include "admin/repository/names.h"
#include "admin/store/open_store.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/base/text_file.h"

namespace slotmesh::backup {
namespace {

absl::StatusOr<std::optional<EncryptionKey>> ReadKey(const std::string& path) {
  if (path.empty()) return std::nullopt;
  const absl::StatusOr<std::string> text = ReadSmallFile(path);
  const auto key = text.ok() ? EncryptionKey::FromText(*text) : text.status();
  if (key.ok()) return *key;
  return absl::InvalidArgumentError(
      StrCat("cannot use the key file ", path, ": ", key.status().message()));
}

// The folders that hold objects. Those with small objects come first.
absl::StatusOr<std::vector<std::string>> ObjectFolders(ObjectStore& store) {
  const auto fulls = store.List(kFullFolder);
  const auto shards = fulls.ok() ? store.List(kShardsFolder) : fulls.status();
  if (!shards.ok()) return shards.status();
  std::vector<std::string> folders = {kConfigFolder};
  for (const std::string& shard : *shards) {
    const ShardFolders own(shard);
    folders.insert(folders.end(), {own.bases, own.log});
  }
  for (const std::string& full : *fulls) folders.push_back(StrCat(kFullFolder, "/", full));
  return folders;
}

}  // namespace

namespace {

// An S3 endpoint that names the bucket too stores and returns objects, but lists none. Backups
// would then be written that no restore finds. REQUIRES: the repository has its first object.
absl::StatusOr<Repository> IfListed(Repository repository) {
  ASSIGN_OR_RETURN(const std::vector<std::string> names, repository.List(""));
  if (std::ranges::contains(names, kRepositoryObject)) return repository;
  return absl::FailedPreconditionError(
      StrCat(repository.Locate(kRepositoryObject),
             " exists, but the listing of its folder lacks it, so no restore would find a backup. "
             "Check that the S3 endpoint does not name the bucket, in its path or its host"));
}

}  // namespace

absl::StatusOr<Repository> Repository::Open(const RepositoryOptions& options,
                                            const StoreEnvironment& environment,
                                            const std::string& new_id) {
  ASSIGN_OR_RETURN(const auto key, ReadKey(options.key_file));
  return OpenIn([store = options.store, environment] { return OpenStore(store, environment); }, key,
                new_id);
}

absl::StatusOr<Repository> Repository::OpenIn(StoreOpener open_store,
                                              const std::optional<EncryptionKey>& key,
                                              const std::string& new_id) {
  ASSIGN_OR_RETURN(std::unique_ptr<ObjectStore> store, open_store());
  Repository repository(std::move(open_store), std::move(store), {new_id, key});
  absl::Status head = repository.AdoptIdOf(kRepositoryObject);
  if (head.ok()) return IfListed(std::move(repository));
  // A flipped bit may also look like another key or format.
  if (!IsFaultOfObject(head) && !absl::IsFailedPrecondition(head)) return head;
  absl::Status other = repository.AdoptIdOfAnyObject();
  const bool empty = absl::IsNotFound(head) && absl::IsNotFound(other);
  if (!other.ok() && !empty) return absl::IsNotFound(head) ? other : head;
  if (empty && new_id.empty()) return other;
  if (new_id.empty()) return repository;
  if (absl::IsFailedPrecondition(head)) return head;  // A later release may have written it.
  RETURN_IF_ERROR(repository.Put(kRepositoryObject, ""));
  return IfListed(std::move(repository));
}

absl::StatusOr<Repository> Repository::Reopen() const {
  ASSIGN_OR_RETURN(std::unique_ptr<ObjectStore> store, open_store_());
  return Repository(open_store_, std::move(store), envelope_);
}

absl::Status Repository::AdoptIdOf(const std::string& name) {
  ASSIGN_OR_RETURN(std::string object, store_->Get(name));
  Envelope envelope{std::string(Envelope::RepositoryOf(object))};
  if (envelope_.key.has_value()) envelope.key = envelope_.key->VariantFor(object);
  const absl::Status fits = envelope.Open(name, std::move(object)).status();
  if (!fits.ok()) return {fits.code(), StrCat(Locate(name), " ", fits.message())};
  envelope_ = std::move(envelope);
  return absl::OkStatus();
}

absl::Status Repository::AdoptIdOfAnyObject() {
  constexpr int kFaultsMax = 8;
  if (AdoptIdOf(kSourceObject).ok()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const auto folders, ObjectFolders(*store_));
  absl::Status status = absl::NotFoundError(Locate("") + " has no backup");
  int faults = 0;
  for (const std::string& folder : folders) {
    ASSIGN_OR_RETURN(const auto names, List(folder));
    const auto name = std::ranges::find_if(
        names, [](const std::string& one) { return TimeOfName(one).has_value(); });
    if (name == names.end()) continue;
    absl::Status adopted = AdoptIdOf(StrCat(folder, "/", *name));
    if (absl::IsNotFound(adopted)) continue;
    if (!absl::IsDataLoss(adopted) || ++faults == kFaultsMax) return adopted;
    status = adopted;
  }
  return status;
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
