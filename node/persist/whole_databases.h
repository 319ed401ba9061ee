// Whole databases (slots/whole_slots.h) in files and in the replication stream.
//
// Their keys follow an ordinary SELECT or SELECTDB of the database's slot. Any server with
// `databases 17408` can therefore read them. An RDB file also has one AUX field for each database,
// from which a new cluster restores the database's name and limit:
//
//   slotmesh-database   <slot>,<number>,<maxmemory>,<policy>,<user>
//
// The policy and the user may be empty. The user comes last, because its name may contain commas.
// Engine thread only.
#ifndef SLOTMESH_NODE_PERSIST_WHOLE_DATABASES_H_
#define SLOTMESH_NODE_PERSIST_WHOLE_DATABASES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "node/keyspace/keyspace.h"
#include "node/resp/args.h"
#include "slots/whole_slots.h"

namespace slotmesh::node {

inline constexpr std::string_view kDatabaseRecordNote = "slotmesh-database";

std::string RecordText(const slots::WholeDatabase& record);
// Absent if `text` is malformed or does not name a whole slot.
std::optional<slots::WholeDatabase> ParseRecord(std::string_view text);

// Appends one AUX field for each whole database that has a record.
void AppendRecordNotes(const Keyspace& keyspace,
                       std::vector<std::pair<std::string, std::string>>* aux);
// Gives a database the record from an AUX field's value. A database that has a record keeps it,
// because the ledger is newer than any file. Ignores malformed text.
void RestoreRecord(std::string_view text, Keyspace& keyspace);

// DATA_LOSS, with the directive to change, if `keyspace` cannot hold keys of database `index`.
absl::Status CheckDatabase(const Keyspace& keyspace, uint64_t index);
// The same if `words` select a whole database. A reader must stop there. If it only refused the
// SELECT, it would run the following commands in the wrong database.
absl::Status CheckSelect(const Keyspace& keyspace, Args words);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_WHOLE_DATABASES_H_
