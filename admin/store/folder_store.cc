#include "admin/store/folder_store.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/escaping.h"
#include "admin/store/crypto.h"
#include "node/persist/output_file.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

constexpr mode_t kFolderMode = 0770;

// Names the two users, because a folder that root has created refuses the nodes.
std::string OwnerHint(std::filesystem::path path) {
  struct stat about {};
  while (stat(path.c_str(), &about) != 0) {
    if (!path.has_relative_path()) return "";
    path = path.parent_path();
  }
  if (about.st_uid == geteuid()) return "";
  return StrCat(". ", path.string(), " belongs to user ", about.st_uid,
                ", and this process runs as user ", geteuid());
}

absl::Status FileError(std::string_view action, const std::string& path, int error) {
  std::string text = StrCat("cannot ", action, " ", path, ": ", std::strerror(error));
  if (error == EACCES) text += OwnerHint(path);
  if (error == EROFS) text += ". A node's systemd unit needs the folder in ReadWritePaths";
  return absl::UnavailableError(text);
}

absl::Status MakeFolder(const std::string& path) {
  if (mkdir(path.c_str(), kFolderMode) == 0) return node::SyncDirectoryOf(path);
  return errno == EEXIST ? absl::OkStatus() : FileError("create", path, errno);
}

class FolderStore final : public ObjectStore {
 public:
  explicit FolderStore(std::string folder) : folder_(std::move(folder)) {
    while (folder_.size() > 1 && folder_.ends_with('/')) folder_.pop_back();
  }

  absl::Status Put(const std::string& name, std::string_view bytes) override;
  absl::StatusOr<std::string> Get(const std::string& name) override;
  absl::StatusOr<bool> Has(const std::string& name) override;
  absl::StatusOr<std::vector<std::string>> List(const std::string& folder) override;
  absl::Status Delete(const std::string& name) override;
  std::string Locate(const std::string& name) const override {
    return name.empty() ? folder_ : StrCat(folder_, "/", name);
  }

 private:
  absl::Status MakeFoldersOf(const std::string& name) const;

  std::string folder_;
};

absl::Status FolderStore::MakeFoldersOf(const std::string& name) const {
  size_t end = name.find('/');
  if (end == std::string::npos) {
    std::error_code ignored;  // MakeFolder reports it.
    std::filesystem::create_directories(std::filesystem::path(folder_).parent_path(), ignored);
    return MakeFolder(folder_);
  }
  for (; end != std::string::npos; end = name.find('/', end + 1)) {
    RETURN_IF_ERROR(MakeFolder(Locate(name.substr(0, end))));
  }
  return absl::OkStatus();
}

absl::Status FolderStore::Put(const std::string& name, std::string_view bytes) {
  RETURN_IF_ERROR(MakeFoldersOf(name));
  // Two machines may store the same object at the same time.
  const std::string temporary = StrCat(Locate(name), ".", absl::BytesToHexString(RandomBytes(8)));
  const auto file = node::CreateOutputFile(Locate(name), temporary, /*sync_as_it_grows=*/false);
  const std::string folder = std::filesystem::path(temporary).parent_path();
  if (!file.ok() && access(folder.c_str(), W_OK) != 0) return FileError("write to", folder, errno);
  const absl::Status written = file.ok() ? (*file)->Write(bytes) : file.status();
  return written.ok() ? (*file)->Commit() : written;
}

absl::StatusOr<std::string> FolderStore::Get(const std::string& name) {
  const std::string path = Locate(name);
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (file < 0 && errno == ENOENT) return absl::NotFoundError(StrCat(path, " is missing"));
  if (file < 0) return FileError("read", path, errno);
  const absl::Cleanup closer = [file] { close(file); };
  struct stat about {};
  if (fstat(file, &about) != 0) return FileError("read", path, errno);
  std::string bytes(static_cast<size_t>(about.st_size), '\0');
  size_t filled = 0;
  while (filled < bytes.size()) {
    const ssize_t got = read(file, bytes.data() + filled, bytes.size() - filled);
    if (got == 0) break;
    if (got < 0 && errno != EINTR) return FileError("read", path, errno);
    if (got > 0) filled += static_cast<size_t>(got);
  }
  bytes.resize(filled);
  return bytes;
}

absl::StatusOr<bool> FolderStore::Has(const std::string& name) {
  const std::string path = Locate(name);
  if (access(path.c_str(), F_OK) == 0) return true;
  if (errno == ENOENT) return false;
  return FileError("find", path, errno);
}

// std::filesystem would parse each entry's path, which takes longer than the listing.
absl::StatusOr<std::vector<std::string>> FolderStore::List(const std::string& folder) {
  const std::string path = Locate(folder);
  std::vector<std::string> names;
  DIR* const entries = opendir(path.c_str());
  // A file such as .DS_Store is no folder, and has no entries.
  if (entries == nullptr && (errno == ENOENT || errno == ENOTDIR)) return names;
  if (entries == nullptr) return FileError("list", path, errno);
  const absl::Cleanup closer = [entries] { closedir(entries); };
  while (true) {
    errno = 0;
    const dirent* const entry = readdir(entries);
    if (entry == nullptr && errno != 0) return FileError("list", path, errno);
    if (entry == nullptr) return names;
    const std::string_view name = entry->d_name;
    if (name != "." && name != "..") names.emplace_back(name);
  }
}

absl::Status FolderStore::Delete(const std::string& name) {
  if (unlink(Locate(name).c_str()) != 0 && errno != ENOENT) {
    return FileError("delete", Locate(name), errno);
  }
  // As in S3, a folder exists only while it has an object.
  std::filesystem::path folder = std::filesystem::path(name).parent_path();
  while (!folder.empty() && rmdir(Locate(folder).c_str()) == 0) folder = folder.parent_path();
  return absl::OkStatus();
}

}  // namespace

std::unique_ptr<ObjectStore> OpenFolderStore(std::string folder) {
  return std::make_unique<FolderStore>(std::move(folder));
}

}  // namespace slotmesh::backup
