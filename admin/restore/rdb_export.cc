#include "admin/restore/rdb_export.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <system_error>
#include <utility>

#include "absl/strings/str_cat.h"
#include "admin/session/advice.h"
#include "node/codec/crc64.h"
#include "node/persist/chunk_packer.h"
#include "node/persist/output_file.h"
#include "node/persist/rdb_file_writer.h"
#include "node/persist/rdb_save.h"
#include "slots/base/status_macros.h"
#include "slots/hash_slot.h"
#include "slots/tenant_libraries.h"

namespace slotmesh::admin {
namespace {

// One RDB file that is being written.
class RdbOutput {
 public:
  RdbOutput(std::unique_ptr<node::OutputFile> file, node::RdbFileFor reader,
            const node::RdbNotes& notes, std::vector<ModuleRecord> records)
      : file_(std::move(file)), writer_({}, kChunkBytes, reader), modules_(std::move(records)) {
    writer_.Begin(notes);
    writer_.ModuleAux(modules_, node::ModuleValues::Part::kBeforeKeys);
    writer_.set_drain([this] { drained_.Update(WriteChunk()); });
  }

  absl::Status Add(int database, const node::Entry& entry) {
    writer_.Entry(database, entry);
    RETURN_IF_ERROR(drained_);
    return writer_.size() < kChunkBytes ? absl::OkStatus() : WriteChunk();
  }

  absl::Status Commit() {
    writer_.ModuleAux(modules_, node::ModuleValues::Part::kAfterKeys);
    writer_.End();
    RETURN_IF_ERROR(WriteChunk());
    std::string trailer;
    node::RdbWriter(&trailer).Millis(static_cast<int64_t>(checksum_));  // Little-endian.
    RETURN_IF_ERROR(file_->Write(trailer));
    return file_->Commit();
  }

 private:
  static constexpr size_t kChunkBytes = 64 << 10;

  absl::Status WriteChunk() {
    const node::RdbChunk chunk = writer_.Take();
    const std::string_view packed = packer_.Pack(chunk);
    checksum_ = node::Crc64(checksum_, packed);
    return file_->Write(packed);
  }

  const std::unique_ptr<node::OutputFile> file_;
  node::RdbFileWriter writer_;
  node::ChunkPacker packer_;
  OpaqueModules modules_;
  uint64_t checksum_ = 0;
  absl::Status drained_;  // The first error in writing the parts of a large value.
};

class RdbExport {
 public:
  // Borrows all.
  RdbExport(SavedKeys& keys, const RestoreOptions& restore, const ExportOptions& options,
            KeyBatches::OnProgress go_on)
      : keys_(keys), restore_(restore), options_(options), go_on_(go_on) {}

  absl::Status Plan();
  absl::Status Write(int64_t now_ms);
  ExportReport Report() const;

 private:
  struct Planned {
    const SavedKeys::File* source = nullptr;  // The file that has its last key.
    const slots::WholeDatabase* whole = nullptr;
    node::RdbFileFor reader = node::RdbFileFor::kAnybody;
    uint64_t keys = 0;
    std::unique_ptr<RdbOutput> output;  // While it is open.
    bool written = false;
  };
  // By the index of the source file, and by the slot of the whole database or 0.
  using Files = std::map<std::pair<size_t, slots::Slot>, Planned>;

  Files::value_type& FileOf(const SavedKeys::Key& key);
  std::string PathOf(const Files::value_type& file) const;
  absl::Status Open(Files::value_type& file, int64_t now_ms);
  // Completes the files whose source comes before `end`.
  absl::Status CommitBefore(const SavedKeys::File* end, int64_t now_ms);
  absl::Status Count(uint64_t* count, uint64_t total) const;

  SavedKeys& keys_;
  const RestoreOptions& restore_;
  const ExportOptions& options_;
  const KeyBatches::OnProgress go_on_;
  Files files_;
  uint64_t total_ = 0;
};

// The keys of an overlay join those of their slot's owner.
RdbExport::Files::value_type& RdbExport::FileOf(const SavedKeys::Key& key) {
  const SavedKeys::File* source = &key.file;
  for (size_t i = 0; source->is_overlay() && i < keys_.files().size(); ++i) {
    const SavedKeys::File& owner = keys_.files()[i];
    if (!owner.is_overlay() && owner.origin->slots.Contains(slots::HashSlot(key.entry.key())))
      source = &owner;
  }
  const auto index = static_cast<size_t>(source - keys_.files().data());
  auto& file = *files_.try_emplace({index, key.whole == nullptr ? 0 : key.whole->slot}).first;
  file.second.source = source;
  file.second.whole = key.whole;
  return file;
}

std::string RdbExport::PathOf(const Files::value_type& file) const {
  const slots::WholeDatabase* const whole = file.second.whole;
  std::string name = "dump";
  if (whole != nullptr) {
    std::string user = slots::LibraryPrefixFor(whole->name.user);  // It is safe in a file name.
    if (!user.empty()) user.back() = '-';
    name = absl::StrCat("database-", user, whole->name.number);
  } else if (keys_.files().size() > 1) {
    const auto overlays = std::ranges::count_if(keys_.files(), &SavedKeys::File::is_overlay);
    name = absl::StrCat("shard-", static_cast<int64_t>(file.first.first) - overlays + 1);
  }
  return (std::filesystem::path(options_.folder) / (name + ".rdb")).string();
}

absl::Status RdbExport::Count(uint64_t* count, uint64_t total) const {
  ++*count;
  if (*count % KeyBatches::kKeysMax != 0 || go_on_({.keys = total, .copied = *count, .copying = 1}))
    return absl::OkStatus();
  return absl::CancelledError("interrupted before all files were written");
}

// A file's header names its version, so a first pass must find out which forms the file needs.
absl::Status RdbExport::Plan() {
  RETURN_IF_ERROR(keys_.ForEach([this](const SavedKeys::Key& key) {
    Planned& file = FileOf(key).second;
    ++file.keys;
    const bool fields_expire = key.entry.PartsDue() != node::kNoExpiry;
    // Only Redis has a form for key metadata. For expiring fields, Redis and Valkey each have their
    // own.
    if (key.entry.has_metadata() || (fields_expire && options_.for_redis))
      file.reader = node::RdbFileFor::kRedis;
    if (fields_expire && file.reader == node::RdbFileFor::kAnybody)
      file.reader = node::RdbFileFor::kValkey9;
    return Count(&total_, 0);
  }));
  // Function libraries need a file even if there is no key.
  if (files_.empty()) files_[{keys_.files().size() - 1, 0}].source = &keys_.files().back();
  for (const Files::value_type& file : files_) {
    std::error_code ignored;
    if (restore_.replace || !std::filesystem::exists(PathOf(file), ignored)) continue;
    return WithAdvice(absl::FailedPreconditionError(
                          absl::StrCat("nothing was written, because ", PathOf(file), " exists")),
                      "Add --replace to overwrite it, or name another folder.");
  }
  return absl::OkStatus();
}

absl::Status RdbExport::Open(Files::value_type& file, int64_t now_ms) {
  Planned& planned = file.second;
  if (planned.output != nullptr) return absl::OkStatus();
  auto created =
      node::CreateOutputFile(PathOf(file), PathOf(file) + ".part", /*sync_as_it_grows=*/false);
  if (!created.ok()) return absl::FailedPreconditionError(created.status().message());
  node::RdbNotes notes{
      .aux = {{"redis-ver", std::string(node::kRdbWriter)},
              {"ctime", absl::StrCat(absl::ToUnixSeconds(absl::FromUnixMillis(now_ms)))}}};
  const std::string prefix =
      planned.whole == nullptr ? "" : slots::LibraryPrefixFor(planned.whole->name.user);
  // A tenant's file has its own libraries, and every other file has the shared ones.
  const LibraryTexts libraries = keys_.ChosenLibraries();
  const bool has_own = std::ranges::any_of(
      libraries, [&](const auto& one) { return one.first.starts_with(prefix); });
  for (const auto& [name, code] : libraries) {
    if (slots::LibraryPrefixOf(name) == (has_own ? prefix : ""))
      notes.functions.emplace_back(slots::SplitPrefix(code).text);
  }
  for (const SavedKeys::Index& index : keys_.ChosenIndexes()) {
    if ((index.whole == nullptr ? 0 : index.whole->slot) != file.first.second) continue;
    notes.aux.emplace_back(node::kIndexNote, node::EncodeIndex(index.stored));
  }
  const bool has_records = planned.whole == nullptr && !restore_.without_module_data;
  planned.output = std::make_unique<RdbOutput>(
      *std::move(created), planned.reader, notes,
      has_records ? planned.source->notes.module_records : std::vector<ModuleRecord>());
  return absl::OkStatus();
}

absl::Status RdbExport::CommitBefore(const SavedKeys::File* end, int64_t now_ms) {
  for (Files::value_type& file : files_) {
    Planned& planned = file.second;
    if (planned.source >= end || planned.written) continue;
    RETURN_IF_ERROR(Open(file, now_ms));  // A file without keys is not open yet.
    RETURN_IF_ERROR(planned.output->Commit());
    planned.output.reset();
    planned.written = true;
  }
  return absl::OkStatus();
}

absl::Status RdbExport::Write(int64_t now_ms) {
  std::error_code error;
  std::filesystem::create_directories(options_.folder, error);
  if (error)
    return absl::FailedPreconditionError(
        absl::StrCat("cannot create ", options_.folder, ": ", error.message()));
  const SavedKeys::File* current = nullptr;
  uint64_t written = 0;
  RETURN_IF_ERROR(keys_.ForEach([&](const SavedKeys::Key& key) -> absl::Status {
    // The files of earlier sources get no more keys. Closing them bounds the open ones.
    if (current != &key.file) RETURN_IF_ERROR(CommitBefore(&key.file, now_ms));
    current = &key.file;
    Files::value_type& file = FileOf(key);
    RETURN_IF_ERROR(Open(file, now_ms));
    RETURN_IF_ERROR(file.second.output->Add(key.database, key.entry));
    return Count(&written, total_);
  }));
  return CommitBefore(keys_.files().data() + keys_.files().size(), now_ms);
}

ExportReport RdbExport::Report() const {
  ExportReport report{.keys = total_, .expired = keys_.expired()};
  for (const Files::value_type& file : files_)
    report.files.push_back({PathOf(file), file.second.keys});
  return report;
}

}  // namespace

absl::StatusOr<ExportReport> ExportRdbFiles(const SavedData& data, const RestoreOptions& restore,
                                            const ExportOptions& options, int64_t now_ms,
                                            KeyBatches::OnProgress go_on) {
  ASSIGN_OR_RETURN(SavedKeys keys, SavedKeys::Open(data, restore.choice, now_ms));
  if (keys.files().empty()) return ExportReport();
  RdbExport files(keys, restore, options, go_on);
  RETURN_IF_ERROR(files.Plan());
  if (!restore.dry_run) RETURN_IF_ERROR(files.Write(now_ms));
  return files.Report();
}

}  // namespace slotmesh::admin
