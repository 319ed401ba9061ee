#include "node/persist/whole_databases.h"

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr int kRecordFields = 5;

bool IsWholeIndex(uint64_t index) {
  return index < slots::kAllSlotCount && slots::IsWholeSlot(static_cast<int>(index));
}

}  // namespace

std::string RecordText(const slots::WholeDatabase& record) {
  return StrCat(record.slot, ",", record.name.number, ",", record.limit.maxmemory, ",",
                record.limit.policy, ",", record.name.user);
}

std::optional<slots::WholeDatabase> ParseRecord(std::string_view text) {
  const std::vector<std::string> fields =
      absl::StrSplit(ToAbsl(text), absl::MaxSplits(',', kRecordFields - 1));
  uint64_t slot = 0;
  slots::WholeDatabase record;
  if (fields.size() != kRecordFields || !absl::SimpleAtoi(fields[0], &slot) ||
      !IsWholeIndex(slot) || !absl::SimpleAtoi(fields[1], &record.name.number) ||
      !absl::SimpleAtoi(fields[2], &record.limit.maxmemory)) {
    return std::nullopt;
  }
  record.slot = static_cast<slots::Slot>(slot);
  record.limit.policy = fields[3];
  record.name.user = fields[4];
  return record;
}

void AppendRecordNotes(const Keyspace& keyspace,
                       std::vector<std::pair<std::string, std::string>>* aux) {
  for (const int index : keyspace.whole_indexes()) {
    const std::optional<slots::WholeDatabase>& record = keyspace.database(index).record();
    if (record.has_value()) aux->emplace_back(kDatabaseRecordNote, RecordText(*record));
  }
}

void RestoreRecord(std::string_view text, Keyspace& keyspace) {
  const std::optional<slots::WholeDatabase> record = ParseRecord(text);
  if (!record.has_value() || !keyspace.allows_whole()) return;
  Database& database = keyspace.database(record->slot);
  if (!database.record().has_value()) database.set_record(record);
}

absl::Status CheckDatabase(const Keyspace& keyspace, uint64_t index) {
  if (index < static_cast<uint64_t>(keyspace.database_count())) return absl::OkStatus();
  if (!IsWholeIndex(index)) {
    return absl::DataLossError(StrCat("the file has keys in database ", index, ", this server has ",
                                      keyspace.database_count(),
                                      " databases: see the directive databases"));
  }
  if (keyspace.allows_whole()) return absl::OkStatus();
  return absl::DataLossError(
      StrCat("the data includes a whole database of a cluster, stored as database ", index,
             ": start this server with 'databases ", slots::kAllSlotCount, "' and SELECT ", index,
             ", or start it in cluster mode with 'cluster-databases' at most ", slots::kSlotCount));
}

absl::Status CheckSelect(const Keyspace& keyspace, Args words) {
  uint64_t index = 0;
  const bool selects_whole = words.size() == 2 && EqualsIgnoreCase(words[0], "select") &&
                             absl::SimpleAtoi(ToAbsl(words[1]), &index) && IsWholeIndex(index);
  return selects_whole ? CheckDatabase(keyspace, index) : absl::OkStatus();
}

}  // namespace slotmesh::node
