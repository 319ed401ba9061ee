#include "node/cluster/migration/entry_parts.h"

#include "node/codec/rdb_writer.h"
#include "node/keyspace/entry_codec.h"
#include "node/types/load_value.h"

namespace slotmesh::node {
namespace {

RdbType MovedFormOf(const Entry& entry) {
  if (entry.is_string()) return RdbType::kString;
  return EncoderOf(*entry.object(), EncodedFor::kSlotmesh).RdbTypeOf(*entry.object());
}

// Calls `on_part` after each part but the last.
void AppendModuleValue(const SnapshotItem& item, std::string* records,
                       absl::FunctionRef<void()> on_part) {
  AppendValue(records, RecordOf(item.database, item.entry, {}), RdbType::kModule2);
  ValueChecksum checksum(RdbType::kModule2);
  std::string part;
  const auto append_part = [&] {
    checksum.Add(part);
    AppendPart(records, part);
    part.clear();
  };
  RdbWriter writer(&part, /*compress=*/false);
  writer.set_place({item.entry.key(), item.database});
  writer.set_drain([&] {
    append_part();
    on_part();
  });
  const Object& object = *item.entry.object();
  object.type()->Serialise(object, writer);
  append_part();
  AppendValueEnd(records, checksum.value());
}

}  // namespace

EntryRecord RecordOf(int database, const Entry& entry, std::string_view payload) {
  return {.database = database,
          .expiry = entry.expiry(),
          .access_clock = entry.access_clock(),
          .key = entry.key(),
          .payload = payload};
}

void AppendWholeEntry(int database, const Entry& entry, std::string* stream) {
  const std::string payload = DumpEntry(entry, /*compress=*/false, database, EncodedFor::kSlotmesh);
  AppendEntry(stream, RecordOf(database, entry, payload));
}

void EncodeModuleValues(const SnapshotWalk& walk, bool in_parts, ChildEncoder::Send send) {
  std::string records;
  uint32_t keys = 0;
  bool open = false;
  const auto flush = [&](EncodedPiece::Kind kind) {
    send(kind, std::exchange(keys, 0), records);
    records.clear();
    open = kind == EncodedPiece::Kind::kOpen;
  };
  walk.ForEachOfChild([&](const SnapshotItem& item) {
    if (in_parts && !item.entry.has_metadata()) {
      AppendModuleValue(item, &records, [&] { flush(EncodedPiece::Kind::kOpen); });
    } else {
      AppendWholeEntry(item.database, item.entry, &records);
    }
    ++keys;
    if (open || records.size() >= RdbWriter::kDrainBytes) flush(EncodedPiece::Kind::kClosed);
  });
  flush(EncodedPiece::Kind::kClosed);
}

bool EntryParts::Takes(const Entry& entry) const {
  if (entry.has_metadata()) return false;  // Only an Entry record has room for it.
  if (entry.is_string()) {
    return !entry.is_integer() && entry.string_length() >= sizes_.big_string_bytes;
  }
  return LoadsInParts(entry.kind(), MovedFormOf(entry)) && WeightOf(entry) >= sizes_.big_weight;
}

bool EntryParts::NextOfString(const Entry& entry) {
  IntText scratch;
  const std::string_view all = entry.string_bytes(scratch);
  if (place_->string_at == 0) RdbWriter(&part_, /*compress=*/false).Length(all.size());
  const std::string_view next = all.substr(place_->string_at, sizes_.part_bytes);
  part_ += next;
  place_->string_at += next.size();
  return place_->string_at == all.size();
}

bool EntryParts::NextPart(int database, const Entry& entry) {
  part_.clear();
  if (entry.is_string()) return NextOfString(entry);
  RdbWriter writer(&part_, /*compress=*/false);
  writer.set_place({entry.key(), database});
  const Object& object = *entry.object();
  return EncoderOf(object, EncodedFor::kSlotmesh)
      .SerialisePart(object, &place_->serial, sizes_.part_bytes, writer);
}

bool EntryParts::Append(int database, const Entry& entry, std::string* stream) {
  if (!place_.has_value()) {
    const RdbType form = MovedFormOf(entry);
    AppendValue(stream, RecordOf(database, entry, {}), form);
    place_.emplace(form);
  }
  const bool whole = NextPart(database, entry);
  place_->checksum.Add(part_);
  AppendPart(stream, part_);
  if (!whole) return false;
  AppendValueEnd(stream, place_->checksum.value());
  place_.reset();
  return true;
}

}  // namespace slotmesh::node
