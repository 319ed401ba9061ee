#include "node/search/definitions/index_edits.h"

#include <string_view>
#include <utility>

#include "node/resp/errors.h"
#include "node/search/parser/definition_words.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node::search {
namespace {

// Redis OM compares the whole text. The dash keeps ERR from being added.
constexpr std::string_view kUnknownIndex = "-Unknown index name";

// The index that has this name or alias, or null.
const IndexRecord* FindRecord(const DatabaseIndexes& indexes, const std::string& name) {
  for (const auto& [own_name, record] : indexes) {
    if (own_name == name || record.aliases.contains(name)) return &record;
  }
  return nullptr;
}

std::vector<std::string_view> ViewsOfWords(const std::vector<std::string>& words) {
  return {words.begin(), words.end()};
}

bool EraseAlias(DatabaseIndexes& indexes, const std::string& alias) {
  for (auto& [name, record] : indexes) {
    if (record.aliases.erase(alias) > 0) return true;
  }
  return false;
}

absl::Status InsertAlias(DatabaseIndexes& indexes, const std::string& alias,
                         const std::string& index) {
  const auto found = indexes.find(index);
  if (found == indexes.end()) return WireStatus("-Unknown index name (or name is an alias itself)");
  if (indexes.contains(alias)) return WireStatus("-Alias conflicts with an existing index name");
  if (FindRecord(indexes, alias) != nullptr) return WireStatus("-Alias already exists");
  found->second.aliases.insert(alias);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Definition> DefinitionOf(const IndexRecord& record) {
  return ParseDefinition(ViewsOfWords(record.words));
}

IndexEdit CreateIndex(const Definition& definition) {
  return [words = DefinitionWords(definition)](DatabaseIndexes& indexes) {
    if (FindRecord(indexes, words[0]) != nullptr) return WireStatus("-Index already exists");
    indexes[words[0]].words = words;
    return absl::OkStatus();
  };
}

IndexEdit AlterIndex(std::vector<std::string> words) {
  return [words = std::move(words)](DatabaseIndexes& indexes) -> absl::Status {
    const IndexRecord* const record = FindRecord(indexes, words[0]);
    if (record == nullptr) return WireStatus(kUnknownIndex);
    ASSIGN_OR_RETURN(const Definition before, DefinitionOf(*record));
    ASSIGN_OR_RETURN(const Definition after, AlterDefinition(before, ViewsOfWords(words)));
    indexes[before.name].words = DefinitionWords(after);
    return absl::OkStatus();
  };
}

IndexEdit DropIndex(std::string name) {
  return [name = std::move(name)](DatabaseIndexes& indexes) {
    const IndexRecord* const record = FindRecord(indexes, name);
    if (record == nullptr) return WireStatus(kUnknownIndex);
    indexes.erase(indexes.find(record->words[0]));
    return absl::OkStatus();
  };
}

IndexEdit DropIfUnchanged(Definition definition) {
  return [definition = std::move(definition)](DatabaseIndexes& indexes) -> absl::Status {
    const auto found = indexes.find(definition.name);
    if (found == indexes.end()) return WireStatus(kUnknownIndex);
    ASSIGN_OR_RETURN(const Definition present, DefinitionOf(found->second));
    if (present != definition) return WireStatus(kUnknownIndex);
    indexes.erase(found);
    return absl::OkStatus();
  };
}

IndexEdit AddAlias(std::string alias, std::string index) {
  return [alias = std::move(alias), index = std::move(index)](DatabaseIndexes& indexes) {
    return InsertAlias(indexes, alias, index);
  };
}

IndexEdit UpdateAlias(std::string alias, std::string index) {
  return [alias = std::move(alias), index = std::move(index)](DatabaseIndexes& indexes) {
    EraseAlias(indexes, alias);
    return InsertAlias(indexes, alias, index);
  };
}

IndexEdit DeleteAlias(std::string alias) {
  return [alias = std::move(alias)](DatabaseIndexes& indexes) {
    return EraseAlias(indexes, alias) ? absl::OkStatus() : WireStatus("-Alias does not exist");
  };
}

}  // namespace slotmesh::node::search
