#include "admin/store/folder_store.h"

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
#include "slots/strings.h"

namespace slotmesh::backup {
namespace {

constexpr mode_t kFolderMode = 0770;

absl::Status FileError(std::string_view action, const std::string& path, int error) {
  return absl::UnavailableError(StrCat("cannot ", action, " ", path, ": ", std::strerror(error)));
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
    if (absl::Status made = MakeFolder(Locate(name.substr(0, end))); !made.ok()) return made;
  }
  return absl::OkStatus();
}

absl::Status FolderStore::Put(const std::string& name, std::string_view bytes) {
  if (absl::Status made = MakeFoldersOf(name); !made.ok()) return made;
  // Two machines may store the same object at the same time.
  const std::string temporary = StrCat(Locate(name), ".", absl::BytesToHexString(RandomBytes(8)));
  const auto file = node::CreateOutputFile(Locate(name), temporary, /*sync_as_it_grows=*/false);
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
  return FileError("read", path, errno);
}

absl::StatusOr<std::vector<std::string>> FolderStore::List(const std::string& folder) {
  std::vector<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(Locate(folder), error), end;
       !error && entry != end; entry.increment(error)) {
    names.push_back(entry->path().filename());
  }
  // A file such as .DS_Store is no folder, and has no entries.
  if (!error || error.value() == ENOENT || error.value() == ENOTDIR) return names;
  return FileError("list", Locate(folder), error.value());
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
