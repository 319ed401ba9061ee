// The stored form of a search index's definition, in RDB files, in the shared configuration and in
// backups (docs/internals/formats.md). The functions without a keyspace are pure.
#ifndef SLOTMESH_NODE_PERSIST_INDEX_NOTES_H_
#define SLOTMESH_NODE_PERSIST_INDEX_NOTES_H_

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/keyspace/index_records.h"
#include "node/keyspace/keyspace.h"

namespace slotmesh::node {

inline constexpr std::string_view kIndexNote = "slotmesh-index";

struct StoredIndex {
  const std::string& name() const { return record.words.front(); }

  int database = 0;  // Its index in the keyspace.
  IndexRecord record;

  friend bool operator==(const StoredIndex&, const StoredIndex&) = default;
};

std::string EncodeIndex(const StoredIndex& index);
// Absent if the bytes are malformed, or of an unknown version.
std::optional<StoredIndex> DecodeIndex(std::string_view bytes);

// FT.CREATE, and FT.ALIASADD for each alias.
std::vector<std::vector<std::string>> IndexCommands(const IndexRecord& record);
// A command as redis-cli reads it, on one printable line.
std::string CommandLine(const std::vector<std::string>& words);

// Appends one AUX field for each index.
void AppendIndexNotes(const Keyspace& keyspace,
                      std::vector<std::pair<std::string, std::string>>* aux);
// Adds the indexes of a loaded file to a standalone node with built-in search. Any other node
// passes the commands for those that it lacks to `warn`, which may be null.
void RestoreIndexNotes(const std::vector<std::pair<std::string, std::string>>& aux,
                       Keyspace& keyspace, const std::function<void(const std::string&)>& warn);

// True for the data types under which RediSearch and valkey-search save their indexes.
bool IsSearchModuleType(std::string_view type);
// Says that the data of such a type was skipped, and what to do.
std::string WarningOfSkippedIndexes(std::string_view type);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_INDEX_NOTES_H_
