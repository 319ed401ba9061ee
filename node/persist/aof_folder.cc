#include "node/persist/aof_folder.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <memory>
#include <string_view>
#include <utility>

#include "node/persist/mapped_file.h"
#include "node/persist/output_file.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Under which earlier versions wrote a base. They announced nothing.
constexpr const char* kUnfinishedBase = "temp-rewrite.rdb";

bool Exists(const std::string& path) { return access(path.c_str(), F_OK) == 0; }

bool HasBytes(const std::string& path) {
  struct stat about {};
  return stat(path.c_str(), &about) == 0 && about.st_size > 0;
}

bool Names(const AofManifest& manifest, const std::string& name) {
  const auto is_named = [&name](const AofFile& file) { return file.name == name; };
  return (manifest.base && is_named(*manifest.base)) ||
         std::any_of(manifest.increments.begin(), manifest.increments.end(), is_named) ||
         std::any_of(manifest.history.begin(), manifest.history.end(), is_named);
}

// "appendonly.aof.12.incr.aof", or the prefix alone, as files from before Redis 7 are called.
bool IsDataFile(std::string_view name, std::string_view prefix) {
  if (!name.starts_with(prefix)) return false;
  name.remove_prefix(prefix.size());
  if (name.empty()) return true;
  if (!name.starts_with('.')) return false;
  name.remove_prefix(1);
  const size_t digits = std::min(name.find_first_not_of("0123456789"), name.size());
  const std::string_view kind = name.substr(digits);
  return digits > 0 && (kind == ".base.rdb" || kind == ".base.aof" || kind == ".incr.aof");
}

}  // namespace

std::string AofFolder::Path(const std::string& name) const {
  return StrCat(config_.appenddirname, "/", name);
}

std::string AofFolder::manifest_path() const {
  return Path(StrCat(config_.appendfilename, ".manifest"));
}

std::string AofFolder::announcement_path() const {
  return Path(StrCat(config_.appendfilename, ".unfinished"));
}

std::string AofFolder::temporary_base_path() const {
  return Path(StrCat("temp-", config_.appendfilename, ".base"));
}

absl::Status AofFolder::Make() const {
  const std::string& directory = config_.appenddirname;
  if (mkdir(directory.c_str(), 0755) == 0) return SyncDirectoryOf(directory);
  if (errno == EEXIST) return absl::OkStatus();
  return absl::UnavailableError(
      StrCat("cannot make directory ", directory, ": ", std::strerror(errno)));
}

absl::StatusOr<AofManifest> AofFolder::Read() const {
  const std::string path = manifest_path();
  ASSIGN_OR_RETURN(const MappedFile file, MappedFile::Open(path));
  absl::StatusOr<AofManifest> manifest = AofManifest::Parse(file.bytes());
  if (manifest.ok()) return manifest;
  return absl::DataLossError(StrCat(path, ": ", ToStd(manifest.status().message())));
}

absl::Status AofFolder::WriteTo(const std::string& path, const AofManifest& manifest) const {
  const std::string name = path.substr(path.rfind('/') + 1);
  ASSIGN_OR_RETURN(std::unique_ptr<OutputFile> file,
                   CreateOutputFile(path, Path(StrCat("temp-", name)), /*sync_as_it_grows=*/false));
  const absl::Status written = file->Write(manifest.Text());
  return written.ok() ? file->Commit() : written;
}

absl::Status AofFolder::Write(const AofManifest& manifest) const {
  return WriteTo(manifest_path(), manifest);
}

absl::StatusOr<std::string> AofFolder::CopyManifest() const {
  ASSIGN_OR_RETURN(const AofManifest manifest, Read());
  std::string path = StrCat(manifest_path(), ".old");
  absl::Status written = WriteTo(path, manifest);
  if (!written.ok()) return written;
  return path;
}

AofFile AofFolder::NextBase(const AofManifest& manifest) const {
  AofManifest taken{.base = manifest.base};
  AofFile next;
  do {
    next = taken.NextBase(config_.appendfilename, config_.aof_use_rdb_preamble);
    taken.base = next;
  } while (HasBytes(Path(next.name)));
  return next;
}

AofFile AofFolder::NextIncrement(const AofManifest& manifest) const {
  AofManifest taken{.increments = manifest.increments};
  AofFile next;
  do {
    next = taken.NextIncrement(config_.appendfilename);
    taken.increments = {next};
  } while (HasBytes(Path(next.name)));
  return next;
}

absl::Status AofFolder::Announce(absl::Span<const AofFile> files) const {
  EndAttempt();
  AofManifest announced;
  announced.history.assign(files.begin(), files.end());
  return WriteTo(announcement_path(), announced);
}

void AofFolder::EndAttempt() const {
  const std::string path = announcement_path();
  const absl::StatusOr<MappedFile> file = MappedFile::Open(path);
  if (!file.ok()) return;
  (void)unlink(temporary_base_path().c_str());
  const absl::StatusOr<AofManifest> announced = AofManifest::Parse(file->bytes());
  absl::StatusOr<AofManifest> manifest = Read();
  if (absl::IsNotFound(manifest.status())) manifest = AofManifest();
  // A manifest that cannot be read may name any of them.
  if (!manifest.ok()) return;
  if (announced.ok()) {
    for (const AofFile& made : announced->history) {
      if (!Names(*manifest, made.name)) (void)unlink(Path(made.name).c_str());
    }
  }
  (void)unlink(path.c_str());
}

std::vector<std::string> AofFolder::FilesWithBytes() const {
  std::vector<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator at(config_.appenddirname, error), end;
       !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename().string();
    if (IsDataFile(name, config_.appendfilename) && HasBytes(Path(name))) names.push_back(name);
  }
  std::sort(names.begin(), names.end());
  return names;
}

absl::Status AofFolder::CheckNothingIsThere() const {
  const std::vector<std::string> names = FilesWithBytes();
  if (names.empty()) return absl::OkStatus();
  // Increments without a base hold no whole data. Beside half of a base they are of an attempt of
  // an earlier version to turn the append-only file on.
  const bool any_base = std::any_of(names.begin(), names.end(), [](const std::string& name) {
    return !name.ends_with(".incr.aof");
  });
  if (!any_base && Exists(Path(kUnfinishedBase))) return absl::OkStatus();
  return absl::FailedPreconditionError(
      StrCat("the manifest ", manifest_path(), " is missing, but ", Path(names.front()),
             names.size() > 1 ? StrCat(" and ", names.size() - 1, " more data files are") : " is",
             " there. Restore the manifest; or move these files elsewhere, and the server starts "
             "without what they hold"));
}

absl::StatusOr<bool> AofFolder::AdoptSingleFile() const {
  const std::string& single = config_.appendfilename;
  if (Exists(manifest_path())) {
    ASSIGN_OR_RETURN(const AofManifest manifest, Read());
    const bool moves =
        manifest.base && manifest.base->name == single && !Exists(Path(single)) && Exists(single);
    if (!moves) return false;
  } else {
    if (!Exists(single)) return absl::NotFoundError("no append-only file");
    absl::Status made = Make();
    if (!made.ok()) return made;
    AofManifest manifest;
    manifest.base = AofFile{single, 1};
    absl::Status written = Write(manifest);
    if (!written.ok()) return written;
  }
  if (std::rename(single.c_str(), Path(single).c_str()) != 0) {
    return absl::UnavailableError(StrCat("cannot move ", single, ": ", std::strerror(errno)));
  }
  absl::Status synced = SyncDirectoryOf(Path(single));
  synced.Update(SyncDirectoryOf(single));
  if (!synced.ok()) return synced;
  return true;
}

}  // namespace slotmesh::node
