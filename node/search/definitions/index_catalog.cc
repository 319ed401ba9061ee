#include "node/search/definitions/index_catalog.h"

#include "node/resp/split_args.h"
#include "node/search/definitions/index_edits.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {

std::shared_ptr<const Definition> IndexCatalog::Find(int database, std::string_view name) const {
  const auto names = databases_.find(database);
  if (names == databases_.end()) return nullptr;
  const auto found = names->second.find(name);
  return found == names->second.end() ? nullptr : found->second;
}

std::vector<IndexCatalog::Listed> IndexCatalog::All() const {
  std::vector<Listed> all;
  for (const auto& [database, names] : databases_) {
    for (const auto& [name, definition] : names) {
      if (name == definition->name) all.push_back({database, definition});  // Skips aliases.
    }
  }
  return all;
}

void IndexCatalog::SetOffered(bool offered) {
  databases_.clear();
  if (offered) {
    records_.set_listener(std::bind_front(&IndexCatalog::OnRecordsChanged, this));
    for (const auto& [database, indexes] : records_.all()) OnRecordsChanged(database, {});
  } else {
    records_.set_listener(nullptr);
    if (on_change_) on_change_();
  }
}

std::shared_ptr<const Definition> IndexCatalog::Parse(const IndexRecord& record) {
  absl::StatusOr<Definition> parsed = DefinitionOf(record);
  if (parsed.ok()) return std::make_shared<const Definition>(*std::move(parsed));
  log_.Warning(StrCat("This node cannot use the search index ", QuoteArg(record.words.front()),
                      ": ", ToStd(parsed.status().message())));
  return nullptr;
}

void IndexCatalog::OnRecordsChanged(int database, const DatabaseIndexes& before) {
  Names names;
  for (const auto& [name, record] : records_.In(database)) {
    const auto old = before.find(name);
    const bool same = old != before.end() && old->second.words == record.words;
    // An unchanged definition keeps its address, so that its index is not built again.
    const std::shared_ptr<const Definition> definition =
        same ? Find(database, name) : Parse(record);
    if (definition == nullptr) continue;
    names[name] = definition;
    for (const std::string& alias : record.aliases) names.emplace(alias, definition);
  }
  databases_[database] = std::move(names);
  if (on_change_) on_change_();
}

}  // namespace slotmesh::node::search
