#include "admin/import/compare.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "admin/import/identity.h"
#include "admin/import/library_copy.h"
#include "admin/import/side_checks.h"
#include "admin/resp/cause.h"

namespace slotmesh::admin {
namespace {

constexpr size_t kRereadKeysMax = 100'000;
constexpr absl::Duration kRereadPause = absl::Milliseconds(250);  // Lets a running copy catch up.
constexpr int kComparisonsMax = 3;

// The elements of the seed's reply to a command that lists things. Absent if it denies the command.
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
  const auto wanted = AskForList(source, words);
  const auto held = AskForList(destination, words);
  if (!wanted.has_value() || !held.has_value()) return {};
  std::set<std::string> names;
  for (const node::ReplyValue& name : *wanted) names.insert(name.text);
  for (const node::ReplyValue& name : *held) names.erase(name.text);
  return names;
}

// Leaves out what is built into the source: Valkey's Lua, and the modules with an empty path.
std::set<std::string> LackingModules(const CopySide& source, const CopySide& destination) {
  const auto wanted = AskForList(source, {"MODULE", "LIST"});
  const auto held = AskForList(destination, {"MODULE", "LIST"});
  if (!wanted.has_value() || !held.has_value()) return {};
  std::set<std::string> names;
  for (const node::ReplyValue& module : *wanted) {
    auto fields = ConfigPairs(module);
    if (!fields.contains("path") || !fields["path"].empty()) names.insert(fields["name"]);
  }
  names.erase("lua");
  for (const node::ReplyValue& module : *held) {
    const std::string name = ConfigPairs(module)["name"];
    names.erase(name);
    if (name == "ReJSON") names.erase("json");  // valkey-json has the same type and commands.
  }
  return names;
}

// True if the layout is still the same.
absl::StatusOr<bool> RefreshLayout(CopySide& side) {
  const std::vector<CopySide::Part> before = side.parts();
  if (absl::Status refreshed = side.Refresh(/*probes=*/true); !refreshed.ok()) return refreshed;
  return std::ranges::equal(before, side.parts(), [](const auto& a, const auto& b) {
    return a.name() == b.name() && a.slots == b.slots && a.arriving == b.arriving;
  });
}

absl::StatusOr<Differences> CompareStableSides(CopySide& source, CopySide& destination,
                                               ReadRate& rate, const ReadEnvironment& environment,
                                               OnKeysCompared on_progress) {
  KeyComparer comparer(source, destination, rate, {environment});
  for (int attempt = 0; attempt < kComparisonsMax; ++attempt) {
    std::set<int> databases;
    for (const CopySide* side : {&source, &destination}) {
      absl::StatusOr<std::set<int>> used = side->Databases();
      if (!used.ok()) return used.status();
      databases.merge(*used);
    }
    absl::StatusOr<Differences> found =
        FindDifferences(comparer, {source, destination, databases}, environment, on_progress);
    bool stable = true;
    for (CopySide* side : {&source, &destination}) {
      const absl::StatusOr<bool> same = RefreshLayout(*side);
      if (!same.ok()) return same.status();
      stable = stable && *same;
    }
    if (stable) return found;
  }
  return absl::AbortedError("slots kept moving during the comparison: repeat it after the moves");
}

}  // namespace

absl::StatusOr<Differences> FindDifferences(KeyComparer& comparer, const KeyComparer::Walk& walk,
                                            const ReadEnvironment& environment,
                                            OnKeysCompared on_progress) {
  Differences found;
  std::map<int, std::vector<std::string>> doubtful;
  size_t rereads = 0;
  uint64_t total = 0;
  const auto count = [&](absl::Span<const ComparedKey> keys, size_t /*compared*/) {
    for (const ComparedKey& key : keys) {
      if (key.match == KeyMatch::kSameType) ++found.by_type_only;
      if (walk.extras_only ? key.match == KeyMatch::kExtra : IsDifference(key.match))
        found.Add(key);
    }
  };
  absl::Status done =
      comparer.CompareAll(walk, [&](absl::Span<const ComparedKey> keys, size_t compared) {
        for (const ComparedKey& key : keys) {
          if (IsDifference(key.match) && ++rereads <= kRereadKeysMax) {
            doubtful[key.database].push_back(key.name);
          } else {
            count({key}, 1);
          }
        }
        on_progress(total += compared);
      });
  if (!doubtful.empty()) environment.sleep(kRereadPause);
  for (auto& [database, names] : doubtful) {
    std::ranges::sort(names);
    if (done.ok()) done = comparer.Compare({database}, names, count);
  }
  if (!done.ok()) return done;
  return found;
}

absl::StatusOr<SidesCompared> CompareSides(CopySide source, CopySide destination, ReadRate& rate,
                                           const ReadEnvironment& environment,
                                           OnKeysCompared on_progress) {
  if (absl::Status apart = CheckDistinct(source, destination, environment.now()); !apart.ok())
    return apart;
  SidesCompared result;
  absl::StatusOr<Differences> found =
      CompareStableSides(source, destination, rate, environment,
                         [&](uint64_t keys) { on_progress(result.keys = keys); });
  if (!found.ok()) return found.status();
  result.differences = *std::move(found);
  result.skips_libraries = DeniesLibraries(source) || DeniesLibraries(destination);
  if (!result.skips_libraries) {
    auto libraries = CompareLibraries(source, destination);
    if (!libraries.ok()) return libraries.status();
    result.differences.libraries = *std::move(libraries);
  }
  result.omits_whole_databases = OmitsWholeDatabases(source) || OmitsWholeDatabases(destination);
  result.users = LackingNames(source, destination, {"ACL", "USERS"});
  result.modules = LackingModules(source, destination);
  result.indexes = LackingNames(source, destination, {"FT._LIST"});
  return result;
}

}  // namespace slotmesh::admin
