#include "admin/import/import_plan.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/import/compare.h"
#include "admin/import/destination_capacity.h"
#include "admin/import/index_copy.h"
#include "admin/import/library_copy.h"
#include "admin/import/side_checks.h"
#include "admin/resp/backup_calls.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

constexpr int kSampledKeys = 64;  // For each database of each primary.

struct KeySize {
  uint64_t bytes = 0;  // It is 0 if the server does not report it.
  // A large set, sorted set or stream, which slotmesh may store in a sixth of other servers' bytes.
  bool may_shrink = false;
};

// Returns the sizes of random keys by name.
std::map<std::string, KeySize> SampleKeySizes(const OpenConnection& open, const HostPort& server,
                                              int database) {
  constexpr uint64_t kLargeBytes = 4096;
  std::map<std::string, KeySize> sizes;
  absl::StatusOr<RespClient> client = open(server);
  if (!client.ok()) return sizes;
  if (database != 0 && !StatusOfReply(server, client->Ask({"SELECT", absl::StrCat(database)})).ok())
    return sizes;
  for (int i = 0; i < kSampledKeys; ++i) {
    const absl::StatusOr<node::ReplyValue> key = client->Ask({"RANDOMKEY"});
    if (!StatusOfReply(server, key).ok()) break;
    const absl::StatusOr<node::ReplyValue> size = client->Ask({"MEMORY", "USAGE", key->text});
    if (!size.ok()) break;
    KeySize& sample = sizes[key->text];
    sample.bytes = std::max<int64_t>(0, size->integer);
    if (sample.bytes < kLargeBytes) continue;
    const absl::StatusOr<node::ReplyValue> type = client->Ask({"TYPE", key->text});
    sample.may_shrink =
        type.ok() && (type->text == "set" || type->text == "zset" || type->text == "stream");
  }
  return sizes;
}

struct SampledDatabase {
  int number = 0;
  KeyPool pool;
  uint64_t replacing_percent = 0;  // The share of its keys that the destination has already.
  double shrinking_share = 0;      // Of its bytes, those in keys that may shrink.
};

// Fills in the bytes and the two shares.
void SampleDatabase(const ImportOptions& options, const HostPort& server, ClusterWriter& writer,
                    SampledDatabase* database) {
  std::vector<KeyState> states;
  uint64_t bytes = 0;
  uint64_t shrinking_bytes = 0;
  for (const auto& [key, size] : SampleKeySizes(options.open_source, server, database->number)) {
    states.push_back({database->number, key});
    bytes += size.bytes;
    shrinking_bytes += size.may_shrink ? size.bytes : 0;
  }
  if (bytes > 0)
    database->shrinking_share = static_cast<double>(shrinking_bytes) / static_cast<double>(bytes);
  const uint64_t sampled = states.size();
  // A key counts at least one byte, because MeasureSource() divides by the sum.
  const uint64_t bytes_per_key = bytes == 0 ? 1 : 1 + bytes / sampled;
  database->pool.bytes = database->pool.keys * bytes_per_key;
  // A mirror overwrites or deletes each key of the destination.
  database->replacing_percent = options.mirror || options.replace ? 100 : 0;
  if (!options.replace || sampled == 0) return;
  std::vector<std::string> found;
  if (writer.Write(std::move(states), {.action = WriteAction::kLookUp, .existing = &found}).ok())
    database->replacing_percent = 100 * found.size() / sampled;
}

void SpreadOverSlots(const SampledDatabase& database, const slots::SlotSet& slots,
                     DestinationCapacity* capacity) {
  std::map<Arrival*, uint64_t> slot_counts;
  slots.ForEach(
      [&](slots::Slot slot) { ++slot_counts[capacity->ArrivalAt(database.number, slot)]; });
  for (const auto& [arrival, count] : slot_counts) {
    if (arrival == nullptr) continue;
    const KeyPool share = database.pool.Part(database.pool.bytes * count / slots.count());
    arrival->Add(share);
    arrival->replaced_bytes += share.bytes * database.replacing_percent / 100;
  }
}

// The mean bytes of a key in the copied search indexes, by database. `infos` has the INFO of each
// part. MEMORY USAGE omits these bytes, and the server's total in INFO includes them.
std::map<int, double> MeasureIndexes(const CopySide& source, const std::vector<InfoFields>& infos,
                                     const std::set<int>& databases) {
  std::map<int, double> bytes_per_key;
  for (const int number : databases) {
    uint64_t keys = 0;
    const HostPort* server = nullptr;
    for (size_t i = 0; i < infos.size(); ++i) {
      const CopySide::Part& part = source.parts()[i];
      // The sizes in the FT.INFO of other servers are partial, so only their totals count.
      if (part.whole_database.value_or(number) != number || !infos[i].contains("slotmesh_version"))
        continue;
      keys += KeysOfInfo(infos[i], number).keys;
      server = &part.server;
    }
    if (keys == 0) continue;
    bytes_per_key[number] = static_cast<double>(ReadIndexBytes(source.open(), *server, number)) /
                            static_cast<double>(keys);
  }
  return bytes_per_key;
}

// Estimates what the source adds to the destination, from its INFO, its FT.INFO and some random
// keys. It takes all slots of one primary as equally large. What a server denies makes the estimate
// lower.
void MeasureSource(const ImportOptions& options, const CopySide& source,
                   const std::set<int>& databases, DestinationCapacity* capacity) {
  // Then the server's memory also holds keys that are not copied.
  const bool shares_server =
      source.kind() == CopySide::Kind::kWholeDatabases || OmitsWholeDatabases(source);
  ClusterWriter writer(options.destination);
  std::vector<InfoFields> infos;
  for (const CopySide::Part& part : source.parts())
    infos.push_back(InfoOrEmpty(source.open(), part.server, part.whole_database.value_or(0)));
  std::map<int, double> index_bytes_per_key;
  if (!options.without_indexes && !options.exports)
    index_bytes_per_key = MeasureIndexes(source, infos, databases);
  for (size_t i = 0; i < infos.size(); ++i) {
    const CopySide::Part& part = source.parts()[i];
    const InfoFields& info = infos[i];
    std::vector<SampledDatabase> samples;
    uint64_t sampled_bytes = 0;
    for (const int number : databases) {
      SampledDatabase database{number, KeysOfInfo(info, number)};
      if (database.pool.keys == 0 || part.whole_database.value_or(number) != number) continue;
      SampleDatabase(options, part.server, writer, &database);
      database.pool.bytes += static_cast<uint64_t>(index_bytes_per_key[number] *
                                                   static_cast<double>(database.pool.keys));
      sampled_bytes += database.pool.bytes;
      samples.push_back(std::move(database));
    }
    // INFO gives the total, and the samples divide it among the databases.
    const auto bytes = static_cast<double>(EstimateCopiedBytes(info, sampled_bytes, shares_server));
    for (SampledDatabase& database : samples) {
      double share = static_cast<double>(database.pool.bytes) / static_cast<double>(sampled_bytes);
      // The estimate has halved another server's bytes. A third of that is a sixth.
      if (!info.contains("slotmesh_version")) share *= 1 - database.shrinking_share * 2 / 3;
      database.pool.bytes = static_cast<uint64_t>(bytes * share);
      SpreadOverSlots(database, part.slots.HashSlots(), capacity);
    }
  }
}

void PlanEvictions(const ImportOptions& options, const CopySide& source,
                   const CopySide& destination, ImportPlan* plan) {
  DestinationCapacity capacity(options.destination);
  // Sampling costs requests at the source, and matters only if the destination can evict.
  if (!capacity.MayEvict(plan->databases)) return;
  MeasureSource(options, source, plan->databases, &capacity);
  plan->eviction_forecast = capacity.Forecast();
  // Behind a single port, a neighbour may cause the evictions.
  plan->stops_at_evictions = !options.accepted.Has(Loss::kEvictions) && !capacity.EvictsAnyway() &&
                             destination.kind() != CopySide::Kind::kWholeDatabases;
}

// Finds what a mirror would delete, and refuses without consent. Extra data is the only sign that
// the user has swapped the two sides.
absl::Status PlanMirror(const ImportOptions& options, const CopySide& source,
                        const CopySide& destination, ImportPlan* plan) {
  std::vector<std::string> losses;
  if (plan->rules.removes_extras) {
    const ReadEnvironment environment{options.destination.now, options.destination.sleep};
    ReadRate unlimited(0);  // The source sends only names.
    KeyComparer comparer(source, destination, unlimited, {environment});
    ASSIGN_OR_RETURN(const Differences found, FindDifferences(comparer,
                                                              {.source = source,
                                                               .destination = destination,
                                                               .databases = plan->databases,
                                                               .extras_only = true},
                                                              environment, [](uint64_t) {}));
    plan->extra_keys = found.extra;
    if (found.extra > 0) {
      const ComparedKey& key = found.examples.front();
      losses.push_back(absl::StrCat(Counted(found.extra, "key"), " (such as \"",
                                    absl::CHexEscape(key.name), "\" in database ", key.database,
                                    ")"));
    }
  }
  // The users of a spared database may need the destination's libraries.
  plan->mirrors_libraries = !plan->skips_libraries && plan->rules.spared_databases.empty();
  if (plan->mirrors_libraries) {
    ASSIGN_OR_RETURN(const auto libraries, CompareLibraries(source, destination));
    for (const auto& [name, match] : libraries) {
      if (match != KeyMatch::kExtra) continue;
      plan->extra_libraries.insert(name);
      losses.push_back(absl::StrCat("the function library '", name, "'"));
    }
  }
  if (losses.empty() || options.accepted.Has(Loss::kDestinationKeys)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("--mirror would delete from ", ToText(destination.seed()), " what the source ",
                   ToText(source.seed()), " lacks: ", absl::StrJoin(losses, ", "),
                   plan->eviction_forecast.empty() ? "" : ". Also, ", plan->eviction_forecast,
                   ". Check the direction, and add ", ConsentTo(Loss::kDestinationKeys)));
}

}  // namespace

absl::StatusOr<ImportPlan> PlanImport(const ImportOptions& options, const CopySide& source,
                                      const CopySide& destination) {
  ASSIGN_OR_RETURN(const std::set<int> source_databases, source.Databases());
  // A plain import does not need the right to INFO at the destination.
  const absl::StatusOr<std::set<int>> destination_databases = destination.Databases();
  if (!destination_databases.ok() && (options.mirror || options.exports))
    return destination_databases.status();

  ImportPlan plan{.databases = source_databases,
                  .rules = {.replace = options.replace},
                  .skips_libraries = DeniesLibraries(source)};
  if (source.kind() != CopySide::Kind::kWholeDatabases) plan.databases.insert(0);
  // A whole database that the source does not use may belong to another application.
  const bool mirrors_all = options.mirror && destination.kind() != CopySide::Kind::kWholeDatabases;
  std::set<int> checked = plan.databases;
  for (const int database : destination_databases.value_or(std::set<int>())) {
    if (mirrors_all) plan.databases.insert(database);
    // An export expects an empty destination, even in the databases that it does not copy.
    if (options.exports) checked.insert(database);
    if (!plan.databases.contains(database)) {
      plan.rules.spared_databases.insert(database);
    } else if (options.mirror) {
      plan.rules.removes_extras = true;
    }
  }
  absl::Status may_write =
      ClusterWriter(options.destination).CheckRoom(checked, options.replace || options.mirror);
  if (absl::IsAlreadyExists(may_write)) {
    return absl::FailedPreconditionError(
        absl::StrCat(may_write.message(), ". To resume an earlier copy, give --mirror"));
  }
  RETURN_IF_ERROR(may_write);
  PlanEvictions(options, source, destination, &plan);
  if (options.mirror) RETURN_IF_ERROR(PlanMirror(options, source, destination, &plan));
  if (!options.accepted.Has(Loss::kEvictions))
    RETURN_IF_ERROR(RefuseEvictions(plan.eviction_forecast));
  return plan;
}

}  // namespace slotmesh::admin
