#include "node/cluster/link/shared_config.h"

#include <algorithm>
#include <map>

#include "slots/encoding.h"

namespace slotmesh::node {
namespace {

constexpr uint8_t kConfigChangeVersion = 1;
constexpr size_t kRecordOverheadBytes = 24;  // The kind, the time and three lengths.

void WriteKey(slots::Writer& writer, const ConfigKey& key) {
  writer(static_cast<uint8_t>(key.kind), key.name);
}

ConfigKey ReadKey(slots::Reader& reader) {
  uint8_t kind = 0;
  reader(kind);
  return {static_cast<ConfigKind>(kind), std::string(reader.GetBlob(kSharedConfigBytesMax))};
}

}  // namespace

std::string Encode(const ConfigChange& change) {
  slots::Writer writer;
  writer(kConfigChangeVersion, change.parent, change.salt);
  writer.PutVarint(change.erased.size());
  for (const ConfigKey& key : change.erased) WriteKey(writer, key);
  writer.PutVarint(change.written.size());
  for (const ConfigRecord& record : change.written) {
    WriteKey(writer, record.key);
    writer(record.value, record.changed_ms, record.request);
  }
  return writer.Take();
}

absl::StatusOr<ConfigChange> DecodeConfigChange(std::string_view bytes) {
  slots::Reader reader(bytes);
  uint8_t version = 0;
  ConfigChange change;
  reader(version, change.parent, change.salt);
  if (version != kConfigChangeVersion) reader.Fail("its version is unknown");
  for (uint64_t left = reader.GetVarint(); left > 0 && reader.ok(); --left) {
    change.erased.push_back(ReadKey(reader));
  }
  for (uint64_t left = reader.GetVarint(); left > 0 && reader.ok(); --left) {
    ConfigRecord& record = change.written.emplace_back();
    record.key = ReadKey(reader);
    record.value = reader.GetBlob(kSharedConfigBytesMax);
    reader(record.changed_ms, record.request);
  }
  absl::Status status = reader.Finish("change of the shared configuration");
  if (!status.ok()) return status;
  return change;
}

SharedConfig::Records SharedConfig::OfKind(ConfigKind kind) const {
  const auto kind_of = [](const auto& record) { return record->key.kind; };
  return {std::ranges::lower_bound(records_, kind, {}, kind_of),
          std::ranges::upper_bound(records_, kind, {}, kind_of)};
}

const ConfigRecord* SharedConfig::Find(ConfigKind kind, std::string_view name) const {
  const Records records = OfKind(kind);
  const auto found = std::ranges::lower_bound(
      records, name, {}, [](const auto& record) { return std::string_view(record->key.name); });
  return found != records.end() && (*found)->key.name == name ? found->get() : nullptr;
}

SharedConfig SharedConfig::With(const ConfigChange& change,
                                const ledger::ConfigDigest& digest) const {
  std::map<ConfigKey, const ConfigRecord*> patch;
  for (const ConfigKey& key : change.erased) patch[key] = nullptr;
  for (const ConfigRecord& record : change.written) patch[record.key] = &record;
  const auto bytes_of = [](const ConfigRecord& record) {
    return record.key.name.size() + record.value.size() + record.request.size() +
           kRecordOverheadBytes;
  };
  SharedConfig next;
  next.bytes_ = bytes_;
  next.records_.reserve(records_.size() + change.written.size());
  auto kept = records_.begin();
  for (const auto& [key, record] : patch) {
    const auto place = std::ranges::lower_bound(kept, records_.end(), key, {}, &ConfigRecord::key);
    next.records_.insert(next.records_.end(), kept, place);
    kept = place;
    if (kept != records_.end() && (*kept)->key == key) next.bytes_ -= bytes_of(**kept++);
    if (record == nullptr) continue;
    next.records_.push_back(std::make_shared<const ConfigRecord>(*record));
    next.bytes_ += bytes_of(*record);
  }
  next.records_.insert(next.records_.end(), kept, records_.end());
  if (!next.empty()) next.digest_ = digest;
  return next;
}

ConfigChange SharedConfig::AsChange() const {
  ConfigChange change;
  change.written.reserve(records_.size());
  for (const auto& record : records_) change.written.push_back(*record);
  return change;
}

std::vector<ConfigKey> DifferingKeys(SharedConfig::Records a, SharedConfig::Records b) {
  std::vector<ConfigKey> keys;
  while (!a.empty() || !b.empty()) {
    const bool both = !a.empty() && !b.empty();
    if (both && (a[0] == b[0] || a[0]->key == b[0]->key)) {
      if (a[0] != b[0] && *a[0] != *b[0]) keys.push_back(a[0]->key);
      a = a.subspan(1);
      b = b.subspan(1);
      continue;
    }
    SharedConfig::Records& first = b.empty() || (both && a[0]->key < b[0]->key) ? a : b;
    keys.push_back(first[0]->key);
    first = first.subspan(1);
  }
  return keys;
}

}  // namespace slotmesh::node
