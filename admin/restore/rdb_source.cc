#include "admin/restore/rdb_source.h"

#include <climits>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

#include "absl/strings/str_cat.h"
#include "admin/restore/large_value.h"
#include "admin/session/advice.h"
#include "functions/engine/flags.h"
#include "node/data/shared_names.h"
#include "node/extensions/families.h"
#include "node/persist/compressed_rdb.h"
#include "node/persist/rdb_file_reader.h"
#include "node/persist/whole_databases.h"
#include "node/resp/numbers.h"
#include "slots/base/time_units.h"

namespace slotmesh::admin {
namespace {

// A pass releases the file's pages after each step, so its memory does not grow with the file.
constexpr size_t kFileStepBytes = 1 << 20;

absl::Status FaultOfFile(const std::string& path, const absl::Status& fault) {
  if (!absl::IsUnimplemented(fault)) {
    return absl::DataLossError(absl::StrCat(path, " is truncated or damaged: ", fault.message()));
  }
  return WithAdvice(
      absl::UnimplementedError(absl::StrCat(path, " cannot be imported: ", fault.message())),
      "The import reads neither data of modules nor unknown formats. Start the old server on this "
      "file, with its modules, and run: slotmesh import HOST:PORT");
}

// One pass over the bytes of an RDB file.
class FilePass : private node::RdbFileReader::Handler {
 public:
  // Borrows `on_key` for its lifetime.
  FilePass(RdbSource::OnKey on_key, RdbSource::Modules modules, bool skips_large_values)
      : on_key_(on_key),
        keeps_modules_(modules == RdbSource::Modules::kKeepOpaque),
        skips_large_values_(skips_large_values) {}

  // Returns the first error of `on_key` or of the file.
  absl::Status Read(const std::string& path, const node::MappedFile& file, bool trusted);
  // The notes so far.
  absl::StatusOr<RdbNotes> TakeNotes(const std::string& path);

 private:
  absl::Status OnDatabase(uint64_t index) override {
    if (index <= INT_MAX) return absl::OkStatus();
    return absl::DataLossError("a database's number is out of range");
  }
  void OnAux(std::string_view name, std::string_view value) override;
  void OnFunction(std::string_view code) override { libraries_.emplace_back(code); }
  absl::Status OnEntry(const node::RdbEntryNotes& notes, node::Entry* entry) override {
    refused_ = on_key_(static_cast<int>(notes.database), *entry);
    node::Entry::Free(entry);
    return refused_;
  }
  node::Object* StandIn(node::RdbType form, std::string_view bytes, size_t* size) override;
  void OnSkippedIndexes(std::string_view type) override {
    notes_.index_warnings.push_back(node::WarningOfSkippedIndexes(type));
  }
  void OnLostProtection(const std::string& warning) override { notes_.warnings.push_back(warning); }
  void OnEmpty(std::string_view /*key*/) override {}
  void OnCorrected(std::string_view /*key*/, std::string_view /*fault*/) override {}

  const RdbSource::OnKey on_key_;
  const bool keeps_modules_;
  const bool skips_large_values_;
  ReleaseBytes release_;
  OpaqueModules modules_;
  absl::Status refused_;  // By on_key_.
  std::vector<std::string> libraries_;
  RdbNotes notes_;
};

void FilePass::OnAux(std::string_view name, std::string_view value) {
  if (name == "ctime") {
    const uint64_t seconds = node::ParseUint64(value).value_or(0);
    if (seconds > 0 && seconds <= UINT32_MAX) {
      notes_.saved_ms = static_cast<int64_t>(seconds) * kMillisPerSecond;
    }
  }
  if (name == node::kIndexNote) notes_.AddIndex(value);
  if (name != node::kDatabaseRecordNote) return;
  if (const auto record = node::ParseRecord(value)) notes_.whole_databases.push_back(*record);
}

node::Object* FilePass::StandIn(node::RdbType form, std::string_view bytes, size_t* size) {
  constexpr uint8_t kLongLength = 0x80;  // A lower first byte begins a string below 16 KiB.
  if (!skips_large_values_ || bytes.empty() ||
      (form == node::RdbType::kString && static_cast<uint8_t>(bytes.front()) < kLongLength))
    return nullptr;
  std::optional<EncodedValue> value = EncodedValue::AtStartOf(form, bytes, release_);
  if (!value.has_value() || value->loaded_bytes() <= LargeValue::kLoadedBytesMax) return nullptr;
  *size = value->body().size();
  return new LargeValue(*std::move(value));
}

absl::Status FilePass::Read(const std::string& path, const node::MappedFile& file, bool trusted) {
  const std::string_view bytes = file.bytes();
  if (!node::IsCompressedRdb(bytes) &&
      absl::IsDataLoss(node::CheckRdbHeader(bytes, /*any_version=*/true))) {
    return absl::DataLossError(absl::StrCat(path, " is not an RDB file"));
  }
  // The hashes share their names as they will at the destination, so that their sizes are right.
  node::SharedNames shared_names(/*hash_seed=*/0);
  // A restore passes the values of extension types on as bytes, because a module may have saved
  // them.
  const node::TypeSettings settings{
      .sanitize = true,
      .shared_names = &shared_names,
      .module_values = keeps_modules_ ? &modules_ : nullptr,
      .extension_types = keeps_modules_ ? nullptr : &node::AllExtensionTypes()};
  node::RdbFileReader reader(bytes, {.type_settings = settings, .check_checksum = !trusted}, *this);
  release_ = [&file](std::string_view part) { file.Release(part); };
  absl::StatusOr<bool> done = false;
  while (done.ok() && !*done) {
    const size_t begin = reader.position();
    done = reader.Step(kFileStepBytes);
    file.Release(bytes.substr(begin, reader.position() - begin));
  }
  // The caller's own error must not be reported as a fault of the file.
  if (!refused_.ok()) return refused_;
  if (!done.ok()) return FaultOfFile(path, done.status());
  if (reader.position() == bytes.size()) return absl::OkStatus();
  return absl::DataLossError(
      absl::StrCat(path, " has ", bytes.size() - reader.position(),
                   " bytes behind its RDB data, as an append-only file has"));
}

absl::StatusOr<RdbNotes> FilePass::TakeNotes(const std::string& path) {
  for (const std::string& code : libraries_) {
    const absl::StatusOr<functions::LibraryHead> head = functions::ParseLibrary(code);
    if (!head.ok()) return FaultOfFile(path, head.status());
    notes_.libraries[head->name] = code;
  }
  notes_.module_records = modules_.records();
  return std::move(notes_);
}

}  // namespace

void RdbNotes::AddIndex(std::string_view stored) {
  if (std::optional<node::StoredIndex> index = node::DecodeIndex(stored)) {
    indexes.push_back(*std::move(index));
  } else {
    index_warnings.emplace_back("Skipped a search index whose stored form is unknown.");
  }
}

absl::StatusOr<RdbSource> RdbSource::Open(const std::string& path, Modules modules) {
  std::error_code ignored;
  if (std::filesystem::exists(path, ignored) && !std::filesystem::is_regular_file(path, ignored)) {
    return absl::InvalidArgumentError(absl::StrCat(path, " is not a regular file"));
  }
  absl::StatusOr<node::MappedFile> file = node::MappedFile::Open(path);
  if (!file.ok()) return absl::NotFoundError(file.status().message());
  return RdbSource(path, *std::move(file), modules);
}

absl::StatusOr<RdbNotes> RdbSource::ReadHead() const {
  // The error ends the pass at the first key.
  const auto stop = [](int, node::Entry&) { return absl::CancelledError(); };
  FilePass pass(stop, modules_, skips_large_values_);
  const absl::Status read = pass.Read(path_, file_, trusted_);
  return read.ok() || absl::IsCancelled(read) ? pass.TakeNotes(path_) : read;
}

absl::StatusOr<RdbNotes> RdbSource::Read(OnKey on_key) const {
  FilePass pass(on_key, modules_, skips_large_values_);
  const absl::Status read = pass.Read(path_, file_, trusted_);
  return read.ok() ? pass.TakeNotes(path_) : read;
}

}  // namespace slotmesh::admin
