#include "node/persist/index_notes.h"

#include <algorithm>
#include <climits>
#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "node/resp/split_args.h"
#include "slots/base/strings.h"
#include "slots/encoding.h"

namespace slotmesh::node {
namespace {

constexpr uint8_t kStoredIndexVersion = 1;

std::vector<std::string> ReadIndexWords(slots::Reader& reader) {
  std::vector<std::string> words;
  for (uint64_t left = reader.GetVarint(); left > 0 && reader.ok(); --left)
    words.emplace_back(reader.GetBlob(kDatabaseIndexBytesMax));
  return words;
}

// Empty if the node takes the file's indexes of this database.
std::string_view ObstacleToIndex(const Keyspace& keyspace, int database) {
  if (keyspace.cluster()) return "a cluster does not take indexes from the files of its nodes";
  if (!keyspace.index_records().has_listener()) return "built-in search is off or replaced";
  return keyspace.Has(database) ? "" : "this server lacks that database";
}

}  // namespace

std::string EncodeIndex(const StoredIndex& index) {
  slots::Writer writer;
  writer(kStoredIndexVersion);
  writer.PutVarint(index.database);
  writer.PutVarint(index.record.words.size());
  for (const std::string& word : index.record.words) writer(word);
  writer.PutVarint(index.record.aliases.size());
  for (const std::string& alias : index.record.aliases) writer(alias);
  return writer.Take();
}

std::optional<StoredIndex> DecodeIndex(std::string_view bytes) {
  slots::Reader reader(bytes);
  uint8_t version = 0;
  reader(version);
  const uint64_t database = reader.GetVarint();
  if (version != kStoredIndexVersion || database > INT_MAX) return std::nullopt;
  StoredIndex index{static_cast<int>(database), {ReadIndexWords(reader)}};
  for (std::string& alias : ReadIndexWords(reader)) index.record.aliases.insert(std::move(alias));
  if (!reader.Finish("index").ok() || index.record.words.empty()) return std::nullopt;
  return index;
}

std::vector<std::vector<std::string>> IndexCommands(const IndexRecord& record) {
  std::vector<std::vector<std::string>> commands = {record.words};
  commands[0].insert(commands[0].begin(), "FT.CREATE");
  for (const std::string& alias : record.aliases)
    commands.push_back({"FT.ALIASADD", alias, record.words.front()});
  return commands;
}

std::string CommandLine(const std::vector<std::string>& words) {
  return absl::StrJoin(words, " ", [](std::string* line, const std::string& word) {
    const auto is_plain = [](char c) { return absl::ascii_isgraph(c) && c != '"' && c != '\''; };
    *line += !word.empty() && std::ranges::all_of(word, is_plain) ? word : QuoteArg(word);
  });
}

void AppendIndexNotes(const Keyspace& keyspace,
                      std::vector<std::pair<std::string, std::string>>* aux) {
  for (const auto& [database, indexes] : keyspace.index_records().all()) {
    for (const auto& [name, record] : indexes)
      aux->emplace_back(kIndexNote, EncodeIndex({database, record}));
  }
}

void RestoreIndexNotes(const std::vector<std::pair<std::string, std::string>>& aux,
                       Keyspace& keyspace, const std::function<void(const std::string&)>& warn) {
  IndexRecords& records = keyspace.index_records();
  std::map<int, DatabaseIndexes> restored = records.all();
  for (const auto& [note, bytes] : aux) {
    if (note != kIndexNote) continue;
    const std::optional<StoredIndex> index = DecodeIndex(bytes);
    if (!index.has_value()) {
      if (warn) warn("Skipped a search index whose stored form is unknown. Create it again.");
      continue;
    }
    const std::string_view obstacle = ObstacleToIndex(keyspace, index->database);
    if (obstacle.empty()) {
      restored[index->database][index->name()] = index->record;
    } else if (warn && !records.In(index->database).contains(index->name())) {
      warn(StrCat("Skipped a search index of database ", index->database, ", because ", obstacle,
                  ". If it is still needed, run: ", CommandLine(IndexCommands(index->record)[0])));
    }
  }
  for (auto& [database, indexes] : restored) records.Replace(database, std::move(indexes));
}

bool IsSearchModuleType(std::string_view type) {
  return type == "ft_index0" || type == "scdtype00" || type == "Vk-Search";
}

std::string WarningOfSkippedIndexes(std::string_view type) {
  return StrCat("Skipped the indexes of a search module (", type,
                "), but not their documents. Create the indexes again with FT.CREATE, or copy the "
                "running server with 'slotmesh import HOST:PORT', which recreates them.");
}

}  // namespace slotmesh::node
