#include "node/keyspace/index_records.h"

#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

size_t IndexBytes(const DatabaseIndexes& indexes) {
  constexpr size_t kBytesPerRecord = 64;
  constexpr size_t kBytesPerWord = 3;
  size_t bytes = 0;
  for (const auto& [name, record] : indexes) {
    bytes += name.size() + kBytesPerRecord;
    for (const std::string& word : record.words) bytes += word.size() + kBytesPerWord;
    for (const std::string& alias : record.aliases) bytes += alias.size() + kBytesPerWord;
  }
  return bytes;
}

const DatabaseIndexes& IndexRecords::In(int database) const {
  const auto found = databases_.find(database);
  return found == databases_.end() ? none_ : found->second;
}

absl::StatusOr<DatabaseIndexes> IndexRecords::Edited(int database, const IndexEdit& edit) const {
  DatabaseIndexes edited = In(database);
  RETURN_IF_ERROR(edit(edited));
  const size_t before = IndexBytes(In(database));
  const size_t after = IndexBytes(edited);
  if (after <= before) return edited;
  if (edited.size() > kDatabaseIndexesMax) {
    return absl::ResourceExhaustedError(
        StrCat("A database has at most ", kDatabaseIndexesMax, " indexes"));
  }
  if (after > kDatabaseIndexBytesMax || bytes_ - before + after > kAllIndexBytesMax) {
    return absl::ResourceExhaustedError(
        StrCat("The definitions of indexes take at most ", kDatabaseIndexBytesMax >> 20,
               " MiB in a database, and ", kAllIndexBytesMax >> 20, " MiB in all"));
  }
  return edited;
}

void IndexRecords::Replace(int database, DatabaseIndexes indexes) {
  if (indexes == In(database)) return;
  bytes_ = bytes_ - IndexBytes(In(database)) + IndexBytes(indexes);
  const DatabaseIndexes before = std::exchange(databases_[database], std::move(indexes));
  if (In(database).empty()) databases_.erase(database);
  if (has_listener()) listener_(database, before);
}

void IndexRecords::Clear() {
  while (!databases_.empty()) Replace(databases_.begin()->first, {});
}

}  // namespace slotmesh::node
