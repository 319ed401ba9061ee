#include "admin/cli/import_file.h"

#include <climits>
#include <filesystem>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "admin/import/library_copy.h"
#include "admin/session/advice.h"
#include "functions/engine/flags.h"
#include "node/keyspace/entry_codec.h"
#include "node/persist/mapped_file.h"
#include "node/persist/rdb_file_reader.h"

namespace slotmesh::admin {
namespace {

// A batch ends at whichever of these it reaches first.
constexpr size_t kFileBatchKeys = 1000;
constexpr size_t kFileBatchBytes = 8 << 20;
constexpr size_t kFileStepBytes = 1 << 20;

// One pass over the bytes of an RDB file.
class FilePass : private node::RdbFileReader::Handler {
 public:
  using OnKey = absl::FunctionRef<absl::Status(int database, const node::Entry&)>;

  // Borrows `on_key` for its lifetime.
  explicit FilePass(OnKey on_key) : on_key_(on_key) {}

  // Returns the first error of `on_key` or of the file.
  absl::Status Read(const std::string& path, std::string_view bytes);
  const std::vector<std::string>& libraries() const { return libraries_; }

 private:
  absl::Status OnDatabase(uint64_t index) override {
    if (index <= INT_MAX) return absl::OkStatus();
    return absl::DataLossError("a database's number is out of range");
  }
  void OnAux(std::string_view /*name*/, std::string_view /*value*/) override {}
  void OnFunction(std::string_view code) override { libraries_.emplace_back(code); }
  absl::Status OnEntry(const node::RdbEntryNotes& notes, node::Entry* entry) override {
    refused_ = on_key_(static_cast<int>(notes.database), *entry);
    node::Entry::Free(entry);
    return refused_;
  }
  void OnEmpty(std::string_view /*key*/) override {}
  void OnCorrected(std::string_view /*key*/, std::string_view /*fault*/) override {}

  const OnKey on_key_;
  absl::Status refused_;  // By on_key_.
  std::vector<std::string> libraries_;
};

absl::Status FaultOfFile(const std::string& path, const absl::Status& fault) {
  if (!absl::IsUnimplemented(fault)) {
    return absl::DataLossError(absl::StrCat(path, " is truncated or damaged: ", fault.message()));
  }
  return WithAdvice(
      absl::UnimplementedError(absl::StrCat(path, " cannot be imported: ", fault.message())),
      absl::StrContains(fault.message(), "module")
          ? "The import loads no modules. Start a server with the module on this file, and run: "
            "slotmesh import HOST:PORT"
          : "Start the old server on this file, and run: slotmesh import HOST:PORT");
}

absl::Status FilePass::Read(const std::string& path, std::string_view bytes) {
  if (absl::IsDataLoss(node::CheckRdbHeader(bytes, /*any_version=*/true))) {
    return absl::DataLossError(absl::StrCat(path, " is not an RDB file"));
  }
  const node::TypeSettings settings{.sanitize = true};
  node::RdbFileReader reader(bytes, {settings}, *this);
  absl::StatusOr<bool> done = false;
  while (done.ok() && !*done) done = reader.Step(kFileStepBytes);
  if (!refused_.ok()) return refused_;
  if (!done.ok()) return FaultOfFile(path, done.status());
  if (reader.position() == bytes.size()) return absl::OkStatus();
  return absl::DataLossError(
      absl::StrCat(path, " has ", bytes.size() - reader.position(),
                   " bytes behind its RDB data, as an append-only file has"));
}

absl::StatusOr<node::MappedFile> MapRdbFile(const std::string& path) {
  std::error_code ignored;
  if (std::filesystem::exists(path, ignored) && !std::filesystem::is_regular_file(path, ignored)) {
    return absl::InvalidArgumentError(absl::StrCat(path, " is not a regular file"));
  }
  absl::StatusOr<node::MappedFile> file = node::MappedFile::Open(path);
  if (file.ok()) return file;
  return WithAdvice(absl::InvalidArgumentError(file.status().message()),
                    "Name an RDB file, or a running server as HOST:PORT.");
}

absl::StatusOr<LibraryTexts> NameLibraries(const std::string& path,
                                           const std::vector<std::string>& codes) {
  LibraryTexts texts;
  for (const std::string& code : codes) {
    const absl::StatusOr<functions::LibraryHead> head = functions::ParseLibrary(code);
    if (!head.ok()) return FaultOfFile(path, head.status());
    texts[head->name] = code;
  }
  return texts;
}

// Gathers the keys of one database at a time, and writes them in batches.
class FileBatches {
 public:
  FileBatches(ClusterWriter& writer, uint64_t keys,
              absl::FunctionRef<bool(const ImportProgress&)> go_on)
      : writer_(writer), go_on_(go_on), progress_{.keys = keys, .copying = 1} {}

  absl::Status Add(int database, const node::Entry& entry) {
    const bool full = states_.size() >= kFileBatchKeys || bytes_ >= kFileBatchBytes;
    if (full || (!states_.empty() && states_.back().database != database)) {
      if (absl::Status written = Flush(); !written.ok()) return written;
    }
    states_.push_back({.database = database,
                       .key = std::string(entry.key()),
                       .payload = node::DumpEntry(entry, /*compress=*/true, database),
                       .ttl_ms = entry.has_expiry() ? entry.expiry() : 0,
                       .absolute_ttl = entry.has_expiry()});
    bytes_ += states_.back().key.size() + states_.back().payload.size();
    return absl::OkStatus();
  }

  absl::Status Flush() {
    progress_.copied += states_.size();
    bytes_ = 0;
    if (absl::Status done = writer_.Write(std::exchange(states_, {})); !done.ok()) return done;
    if (go_on_(progress_) || progress_.copied == progress_.keys) return absl::OkStatus();
    return WithAdvice(absl::CancelledError(absl::StrCat("interrupted after ", progress_.copied,
                                                        " of ", progress_.keys, " keys")),
                      "To copy the rest, run the command again with --replace.");
  }

 private:
  ClusterWriter& writer_;
  const absl::FunctionRef<bool(const ImportProgress&)> go_on_;
  ImportProgress progress_;
  std::vector<KeyState> states_;
  size_t bytes_ = 0;  // Of states_.
};

}  // namespace

absl::StatusOr<ImportedFile> ImportFile(const std::string& path,
                                        const ClusterWriter::Environment& cluster, bool replace,
                                        absl::FunctionRef<bool(const ImportProgress&)> go_on) {
  const absl::StatusOr<node::MappedFile> file = MapRdbFile(path);
  if (!file.ok()) return file.status();
  const int64_t now_ms = absl::ToUnixMillis(cluster.now());
  ImportedFile counts;
  std::set<int> databases;
  const auto count = [&](int database, const node::Entry& entry) {
    const bool expired = entry.IsExpired(now_ms);
    ++(expired ? counts.expired : counts.copied);
    if (!expired) databases.insert(database);
    return absl::OkStatus();
  };
  FilePass check(count);
  if (const absl::Status read = check.Read(path, file->bytes()); !read.ok()) return read;
  const absl::StatusOr<LibraryTexts> libraries = NameLibraries(path, check.libraries());
  if (!libraries.ok()) return libraries.status();

  ClusterWriter writer(cluster);
  absl::Status done = writer.CheckRoom(databases, replace);
  if (done.ok()) done = LibraryCopy(cluster, replace).Sync(*libraries);
  if (!done.ok()) return done;
  FileBatches batches(writer, counts.copied, go_on);
  const auto copy = [&](int database, const node::Entry& entry) {
    return entry.IsExpired(now_ms) ? absl::OkStatus() : batches.Add(database, entry);
  };
  done = FilePass(copy).Read(path, file->bytes());
  if (done.ok()) done = batches.Flush();
  if (!done.ok()) return done;
  return counts;
}

}  // namespace slotmesh::admin
