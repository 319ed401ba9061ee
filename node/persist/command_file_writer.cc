#include "node/persist/command_file_writer.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "node/codec/crc64.h"
#include "node/keyspace/entry_codec.h"
#include "node/persist/element_commands.h"
#include "node/persist/index_notes.h"
#include "node/resp/request_text.h"
#include "slots/base/check.h"

namespace slotmesh::node {

void CommandFileWriter::Command(std::initializer_list<std::string_view> words) {
  AppendRequest(chunk_.bytes, Args(words.begin(), words.size()));
}

void CommandFileWriter::ModuleCommand(Args words) {
  AppendWordCount(chunk_.bytes, words.size());
  for (const std::string_view word : words) {
    absl::StrAppend(&chunk_.bytes, "$", word.size(), "\r\n");
    for (size_t at = 0; at < word.size(); at += RdbWriter::kDrainBytes) {
      chunk_.bytes += word.substr(at, RdbWriter::kDrainBytes);
      if (drain_ && size() >= RdbWriter::kDrainBytes) drain_();
    }
    chunk_.bytes += "\r\n";
  }
}

void CommandFileWriter::Begin(const RdbNotes& notes) {
  if (notes.unix_seconds != 0) absl::StrAppend(&chunk_.bytes, "#TS:", notes.unix_seconds, "\r\n");
  for (const std::string& code : notes.functions) Command({"FUNCTION", "LOAD", code});
  for (const auto& [note, bytes] : notes.aux) {
    const std::optional<StoredIndex> index = note == kIndexNote ? DecodeIndex(bytes) : std::nullopt;
    if (!index.has_value()) continue;
    database_ = index->database;
    Command({"SELECT", absl::StrCat(database_)});
    for (const std::vector<std::string>& words : IndexCommands(index->record))
      AppendRequest(chunk_.bytes, std::vector<std::string_view>(words.begin(), words.end()));
  }
}

void CommandFileWriter::WriteValue(const node::Entry& entry) {
  if (entry.is_string()) {
    IntText text;
    return Command({"SET", entry.key(), entry.string_bytes(text)});
  }
  const Object& object = *entry.object();
  if (object.type()->Rewrite(object, {entry.key(), database_},
                             [this](Args words) { ModuleCommand(words); })) {
    return;
  }
  // A module's rewrite may have failed after its first commands.
  if (entry.kind() == ValueKind::kModule) Command({"DEL", entry.key()});
  const ElementCommand command = CommandFor(object);
  if (command.name.empty()) {
    return Command({"RESTORE", entry.key(), "0", DumpEntry(entry, /*compress=*/false, database_)});
  }
  ElementCommands elements(command, entry.key(), chunk_.bytes);
  object.type()->Digest(object, elements);
}

void CommandFileWriter::WriteHead(int database) {
  ++chunk_.keys;
  if (database == database_) return;
  Command({"SELECT", absl::StrCat(database)});
  database_ = database;
}

void CommandFileWriter::WriteExpiryAndMetadata(const node::Entry& entry) {
  if (entry.has_expiry()) Command({"PEXPIREAT", entry.key(), absl::StrCat(entry.expiry())});
  if (!entry.has_metadata()) return;
  entry.metadata()->Rewrite({entry.key(), database_}, [this](Args words) { ModuleCommand(words); });
}

void CommandFileWriter::Entry(int database, const node::Entry& entry) {
  WriteHead(database);
  WriteValue(entry);
  WriteExpiryAndMetadata(entry);
}

bool CommandFileWriter::StringPart(const node::Entry& entry) {
  IntText unused;
  const std::string_view bytes = entry.string_bytes(unused);
  std::string& out = chunk_.bytes;
  if (!std::exchange(part_->begun, true)) {
    AppendWordCount(out, 3);
    AppendWord(out, "SET");
    AppendWord(out, entry.key());
    absl::StrAppend(&out, "$", bytes.size(), "\r\n");
  }
  const std::string_view more = bytes.substr(part_->place.next, part_bytes_);
  out.append(more);
  part_->place.next += more.size();
  if (part_->place.next < bytes.size()) return false;
  out.append("\r\n");
  return true;
}

bool CommandFileWriter::Serialise(const node::Entry& entry, std::string* bytes) {
  const Object& object = *entry.object();
  RdbWriter writer(bytes, /*compress=*/false);
  writer.set_place({entry.key()});
  return object.type()->SerialisePart(object, &part_->place, part_bytes_, writer);
}

// Types can be gone through in parts in one way, which is made for RDB: elements come from there.
bool CommandFileWriter::ElementsPart(const node::Entry& entry, ElementCommand command) {
  std::string bytes;
  const bool whole = Serialise(entry, &bytes);
  RdbReader reader(bytes);
  uint64_t number;
  if (!std::exchange(part_->begun, true)) CHECK(reader.Length(&number));
  const Object& object = *entry.object();
  ElementCommands elements(command, entry.key(), chunk_.bytes);
  elements.AddSerialised(object.type()->RdbTypeOf(object), reader);
  return whole;
}

// The payload's size comes first: the value is serialised twice, and the first time only measured.
bool CommandFileWriter::PayloadPart(const node::Entry& entry) {
  const Object& object = *entry.object();
  std::string bytes;
  if (!std::exchange(part_->begun, true)) {
    bytes.push_back(static_cast<char>(object.type()->RdbTypeOf(object)));
  }
  const bool whole = Serialise(entry, &bytes);
  std::string& out = chunk_.bytes;
  if (!part_->measured) {
    part_->size += bytes.size();
    if (!whole) return false;
    AppendWordCount(out, 4);
    AppendWord(out, "RESTORE");
    AppendWord(out, entry.key());
    AppendWord(out, "0");
    absl::StrAppend(&out, "$", part_->size + kDumpFooterSize, "\r\n");
    part_ = InParts{.measured = true};
    return false;
  }
  if (whole) {
    const uint16_t version = DumpVersionOf(object.type()->RdbTypeOf(object));
    bytes.push_back(static_cast<char>(version & 0xff));
    bytes.push_back(static_cast<char>(version >> 8));
  }
  part_->crc = Crc64(part_->crc, bytes);
  out.append(bytes);
  if (!whole) return false;
  for (int bits = 0; bits < 64; bits += 8) out.push_back(static_cast<char>(part_->crc >> bits));
  out.append("\r\n");
  return true;
}

bool CommandFileWriter::ValuePart(const node::Entry& entry) {
  if (entry.is_string()) return StringPart(entry);
  const Object& object = *entry.object();
  const ElementCommand command = CommandFor(object);
  if (command.name.empty()) return PayloadPart(entry);
  if (ElementCommands::TakesSerialised(object.type()->RdbTypeOf(object))) {
    return ElementsPart(entry, command);
  }
  WriteValue(entry);  // It is in one of its small forms.
  return true;
}

bool CommandFileWriter::Part(int database, const node::Entry& entry) {
  if (!part_.has_value()) {
    WriteHead(database);
    part_ = InParts();
  }
  if (!ValuePart(entry)) return false;
  part_.reset();
  WriteExpiryAndMetadata(entry);
  return true;
}

bool CommandFileWriter::takes_parts(const node::Entry& entry) const {
  return entry.is_string() || entry.kind() != ValueKind::kModule;
}

}  // namespace slotmesh::node
