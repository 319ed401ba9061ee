#include "node/persist/rdb_file_writer.h"

#include <string>

#include "absl/strings/str_format.h"
#include "node/types/module_values.h"

namespace slotmesh::node {

void RdbFileWriter::Aux(std::string_view name, std::string_view value) {
  writer_.Opcode(RdbOpcode::kAux);
  writer_.String(name);
  writer_.String(value);
}

void RdbFileWriter::ModuleAux(ModuleValues& modules, ModuleValues::Part part) {
  if (!only_.empty()) return;
  writer_.set_place({});
  modules.SaveAux(part, writer_);
}

void RdbFileWriter::Begin(const RdbNotes& notes) {
  writer_.Raw(reader_ == RdbFileFor::kValkey9 ? "VALKEY080"
                                              : absl::StrFormat("REDIS%04d", kRdbVersionWritten));
  for (const auto& [name, value] : notes.aux) Aux(name, value);
  for (const std::string& code : notes.functions) {
    writer_.Opcode(RdbOpcode::kFunction2);
    writer_.String(code);
  }
}

void RdbFileWriter::WriteAccess(int database, const node::Entry& entry) {
  const uint32_t clock = entry.access_clock();
  const auto own = access_.kinds.find(database);
  switch (own == access_.kinds.end() ? access_.kind : own->second) {
    case AccessNotes::Kind::kNone:
      return;
    case AccessNotes::Kind::kIdle:
      writer_.Opcode(RdbOpcode::kIdle);
      writer_.Length(LruIdleSeconds(clock, access_.now));
      return;
    case AccessNotes::Kind::kFrequency:
      writer_.Opcode(RdbOpcode::kFreq);
      chunk_.bytes.push_back(static_cast<char>(LfuCounter(clock, access_.now, access_.lfu)));
      return;
  }
}

void RdbFileWriter::WriteHead(int database, const node::Entry& entry, RdbType form) {
  ++chunk_.keys;
  if (database != database_) {
    writer_.Opcode(RdbOpcode::kSelectDb);
    writer_.Length(static_cast<uint64_t>(only_.empty() ? database : only_.at(database)));
    database_ = database;
  }
  if (entry.has_expiry()) {
    writer_.Opcode(RdbOpcode::kExpireMillis);
    writer_.Millis(entry.expiry());
  }
  WriteAccess(database, entry);
  writer_.set_place({entry.key(), database});
  if (entry.has_metadata()) entry.metadata()->Serialise(writer_);
  if (writer_.for_redis() && form == RdbType::kHash2) form = RdbType::kHashExpiries;
  writer_.Type(form);
  writer_.String(entry.key());
}

bool RdbFileWriter::StringPart(int database, const node::Entry& entry) {
  IntText unused;
  const std::string_view bytes = entry.string_bytes(unused);
  if (!part_.has_value()) {
    WriteHead(database, entry, RdbType::kString);
    writer_.Length(bytes.size());
    part_.emplace();
  }
  const std::string_view more = bytes.substr(part_->next, part_bytes_);
  writer_.Raw(more);
  part_->next += more.size();
  if (part_->next < bytes.size()) return false;
  part_.reset();
  return true;
}

bool RdbFileWriter::Part(int database, const node::Entry& entry) {
  if (entry.is_string()) return StringPart(database, entry);
  const Object& object = *entry.object();
  if (!part_.has_value()) {
    WriteHead(database, entry, object.type()->RdbTypeOf(object));
    part_.emplace();
  }
  if (!object.type()->SerialisePart(object, &*part_, part_bytes_, writer_)) return false;
  part_.reset();
  return true;
}

void RdbFileWriter::Entry(int database, const node::Entry& entry) {
  if (!entry.is_string()) {
    const Object& object = *entry.object();
    WriteHead(database, entry, object.type()->RdbTypeOf(object));
    object.type()->Serialise(object, writer_);
    return;
  }
  WriteHead(database, entry, RdbType::kString);
  if (entry.is_integer()) return writer_.IntegerString(entry.integer());
  IntText unused;
  writer_.String(entry.string_bytes(unused));
}

void RdbFileWriter::End() { writer_.Opcode(RdbOpcode::kEof); }

}  // namespace slotmesh::node
