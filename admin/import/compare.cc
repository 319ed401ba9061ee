#include "admin/import/compare.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "admin/import/library_copy.h"
#include "admin/import/loop_checks.h"
#include "admin/import/side_checks.h"
#include "admin/resp/cause.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// Bounds the memory for names when most keys differ.
constexpr size_t kRereadKeysMax = 100'000;
constexpr absl::Duration kRereadPause = absl::Milliseconds(250);  // Lets a running copy catch up.
constexpr int kComparisonsMax = 3;

// The elements of the seed's reply to a command that lists things. Empty if the server lacks the
// command, and absent after any other error.
std::optional<std::vector<node::ReplyValue>> AskForList(const CopySide& side,
                                                        const std::vector<std::string>& words) {
  absl::StatusOr<RespClient> client = side.open()(side.seed());
  const auto list = client.ok() ? client->Ask(words) : client.status();
  if (!list.ok() || (list->is_error() && CauseOf(*list) != Cause::kUnknownCommand))
    return std::nullopt;
  return list->elements;
}

std::set<std::string> LackingNames(const CopySide& source, const CopySide& destination,
                                   const std::vector<std::string>& words) {
  const auto at_source = AskForList(source, words);
  const auto at_destination = AskForList(destination, words);
  if (!at_source.has_value() || !at_destination.has_value()) return {};
  std::set<std::string> names;
  for (const node::ReplyValue& name : *at_source) names.insert(name.text);
  for (const node::ReplyValue& name : *at_destination) names.erase(name.text);
  return names;
}

// Leaves out what is built into the source: Valkey's Lua, and the modules with an empty path.
std::set<std::string> LackingModules(const CopySide& source, const CopySide& destination) {
  const auto at_source = AskForList(source, {"MODULE", "LIST"});
  const auto at_destination = AskForList(destination, {"MODULE", "LIST"});
  if (!at_source.has_value() || !at_destination.has_value()) return {};
  std::set<std::string> names;
  for (const node::ReplyValue& module : *at_source) {
    auto fields = ConfigPairs(module);
    if (!fields.contains("path") || !fields["path"].empty()) names.insert(fields["name"]);
  }
  names.erase("lua");
  for (const node::ReplyValue& module : *at_destination) {
    const std::string name = ConfigPairs(module)["name"];
    names.erase(name);
    if (name == "ReJSON") names.erase("json");  // valkey-json has the same type and commands.
  }
  return names;
}

// True if the layout is still the same.
absl::StatusOr<bool> RefreshLayout(CopySide& side) {
  const std::vector<CopySide::Part> before = side.parts();
  RETURN_IF_ERROR(side.Refresh(/*probes=*/true));
  return std::ranges::equal(before, side.parts(), [](const auto& a, const auto& b) {
    return a.name() == b.name() && a.slots == b.slots && a.importing == b.importing;
  });
}

absl::StatusOr<Differences> CompareStableSides(CopySide& source, CopySide& destination,
                                               ReadRate& rate, const ReadEnvironment& environment,
                                               OnKeysCompared on_progress) {
  KeyComparer comparer(source, destination, rate, {environment});
  for (int attempt = 0; attempt < kComparisonsMax; ++attempt) {
    std::set<int> databases;
    for (const CopySide* side : {&source, &destination}) {
      ASSIGN_OR_RETURN(std::set<int> used, side->Databases());
      databases.merge(used);
    }
    absl::StatusOr<Differences> found =
        FindDifferences(comparer, {source, destination, databases}, environment, on_progress);
    bool stable = true;
    for (CopySide* side : {&source, &destination}) {
      ASSIGN_OR_RETURN(const bool same, RefreshLayout(*side));
      stable = stable && same;
    }
    // A scan may miss the keys of a moving slot, or fail because of the move. So neither a result
    // nor an error counts unless both layouts are unchanged.
    if (stable) return found;
  }
  return absl::AbortedError("slots kept moving during the comparison: repeat it after the moves");
}

}  // namespace

absl::StatusOr<Differences> FindDifferences(KeyComparer& comparer, const KeyComparer::Walk& walk,
                                            const ReadEnvironment& environment,
                                            OnKeysCompared on_progress) {
  Differences found;
  std::map<int, std::vector<std::string>> to_reread;
  size_t rereads = 0;
  uint64_t total = 0;
  const auto tally = [&](absl::Span<const ComparedKey> keys, size_t /*compared*/) {
    for (const ComparedKey& key : keys) {
      if (key.match == KeyMatch::kSameType) ++found.by_type_only;
      if (walk.extras_only ? key.match == KeyMatch::kExtra : IsDifference(key.match))
        found.Add(key);
    }
  };
  // The two sides are read at different moments, so a write in between looks like a difference.
  const auto on_batch = [&](absl::Span<const ComparedKey> keys, size_t compared) {
    for (const ComparedKey& key : keys) {
      if (IsDifference(key.match) && ++rereads <= kRereadKeysMax) {
        to_reread[key.database].push_back(key.name);
      } else {
        tally({key}, 1);
      }
    }
    total += compared;
    on_progress(total);
  };
  RETURN_IF_ERROR(comparer.CompareAll(walk, on_batch));
  if (!to_reread.empty()) environment.sleep(kRereadPause);
  for (auto& [database, names] : to_reread) {
    std::ranges::sort(names);
    RETURN_IF_ERROR(comparer.Compare({database}, names, tally));
  }
  return found;
}

absl::StatusOr<SidesCompared> CompareSides(CopySide source, CopySide destination, ReadRate& rate,
                                           const ReadEnvironment& environment,
                                           OnKeysCompared on_progress) {
  RETURN_IF_ERROR(CheckDistinct(source, destination, environment.now()));
  SidesCompared result;
  const auto report = [&](uint64_t keys) {
    result.keys = keys;
    on_progress(keys);
  };
  ASSIGN_OR_RETURN(result.differences,
                   CompareStableSides(source, destination, rate, environment, report));
  result.skips_libraries = DeniesLibraries(source) || DeniesLibraries(destination);
  if (!result.skips_libraries) {
    ASSIGN_OR_RETURN(result.differences.libraries, CompareLibraries(source, destination));
  }
  result.omits_whole_databases = OmitsWholeDatabases(source) || OmitsWholeDatabases(destination);
  result.users = LackingNames(source, destination, {"ACL", "USERS"});
  result.modules = LackingModules(source, destination);
  result.indexes = LackingNames(source, destination, {"FT._LIST"});
  return result;
}

}  // namespace slotmesh::admin
