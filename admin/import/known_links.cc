#include "admin/import/known_links.h"

#include <tuple>
#include <utility>

#include "absl/hash/hash.h"
#include "admin/import/command_calls.h"

namespace slotmesh::admin {
namespace {

size_t HashOfName(int database, std::string_view key) {
  return absl::Hash<std::tuple<int, std::string_view>>()({database, key});
}

size_t HashOfPayload(std::string_view payload) { return absl::Hash<std::string_view>()(payload); }

}  // namespace

void KnownLinks::NoteStatistics(std::string_view command_stats) {
  const uint64_t calls = CountCalls(
      command_stats, {"ts.createrule", "ts.deleterule", "rename", "renamenx", "restore"});
  if (std::exchange(link_commands_, calls) != calls) known_.clear();
}

const SeriesLinks* KnownLinks::Find(int database, std::string_view key,
                                    std::string_view payload) const {
  const auto found = known_.find(HashOfName(database, key));
  if (found == known_.end() || found->second.payload_hash != HashOfPayload(payload)) return nullptr;
  return found->second.links != nullptr ? found->second.links.get() : &no_links_;
}

void KnownLinks::Remember(int database, std::string_view key, std::string_view payload,
                          SeriesLinks links) {
  Known& known = known_[HashOfName(database, key)];
  known.payload_hash = HashOfPayload(payload);
  known.links = links.empty() ? nullptr : std::make_unique<SeriesLinks>(std::move(links));
}

void KnownLinks::Forget(int database, std::string_view key) {
  if (known_.empty()) return;
  const auto gone = known_.extract(HashOfName(database, key));
  if (gone.empty() || gone.mapped().links == nullptr) return;
  const SeriesLinks& links = *gone.mapped().links;
  if (links.source) known_.erase(HashOfName(database, *links.source));
  for (const SeriesLinks::Rule& rule : links.rules) known_.erase(HashOfName(database, rule.target));
}

}  // namespace slotmesh::admin
