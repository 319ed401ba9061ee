#include "admin/import/source_size.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "admin/import/side_checks.h"
#include "admin/resp/backup_calls.h"

namespace slotmesh::admin {
namespace {

constexpr int kSampledKeys = 64;  // For each database of each primary.

// Returns the sizes of random keys by name. A size is 0 if the server does not report it.
std::map<std::string, uint64_t> SampleKeySizes(const OpenConnection& open, const HostPort& server,
                                               int database) {
  std::map<std::string, uint64_t> sizes;
  absl::StatusOr<RespClient> client = open(server);
  if (!client.ok()) return sizes;
  if (database != 0 && !StatusOfReply(server, client->Ask({"SELECT", absl::StrCat(database)})).ok())
    return sizes;
  for (int i = 0; i < kSampledKeys; ++i) {
    const absl::StatusOr<node::ReplyValue> key = client->Ask({"RANDOMKEY"});
    if (!StatusOfReply(server, key).ok()) break;
    const absl::StatusOr<node::ReplyValue> size = client->Ask({"MEMORY", "USAGE", key->text});
    if (!size.ok()) break;
    sizes[key->text] = std::max<int64_t>(0, size->integer);
  }
  return sizes;
}

struct SampledDatabase {
  int number = 0;
  KeyPool pool;
  uint64_t replacing_percent = 0;  // The share of its keys that the destination has already.
};

// Fills in the bytes and `replacing_percent`.
void SampleDatabase(const ImportOptions& options, const HostPort& server, ClusterWriter& writer,
                    SampledDatabase* database) {
  std::vector<KeyState> states;
  uint64_t bytes = 0;
  for (const auto& [key, size] : SampleKeySizes(options.open_source, server, database->number)) {
    states.push_back({database->number, key});
    bytes += size;
  }
  const uint64_t sampled = states.size();
  database->pool.bytes = database->pool.keys * (bytes == 0 ? 1 : 1 + bytes / sampled);
  // A mirror overwrites or deletes each key of the destination.
  database->replacing_percent = options.mirror || options.replace ? 100 : 0;
  if (!options.replace || sampled == 0) return;
  std::vector<std::string> found;
  if (writer.Write(std::move(states), {.action = WriteAction::kLookUp, .existing = &found}).ok())
    database->replacing_percent = 100 * found.size() / sampled;
}

void SpreadOverSlots(const SampledDatabase& database, const slots::SlotSet& slots,
                     DestinationRoom* room) {
  std::map<Arrival*, uint64_t> slot_counts;
  slots.ForEach([&](slots::Slot slot) { ++slot_counts[room->ArrivalAt(database.number, slot)]; });
  for (const auto& [arrival, count] : slot_counts) {
    if (arrival == nullptr) continue;
    const KeyPool share = database.pool.Part(database.pool.bytes * count / slots.count());
    arrival->Add(share);
    arrival->replaced_bytes += share.bytes * database.replacing_percent / 100;
  }
}

}  // namespace

void MeasureSource(const ImportOptions& options, const CopySide& source,
                   const std::set<int>& databases, DestinationRoom* room) {
  const bool shares_server =
      source.kind() == CopySide::Kind::kWholeDatabases || OmitsWholeDatabases(source);
  ClusterWriter writer(options.destination);
  for (const CopySide::Part& part : source.parts()) {
    const InfoFields info = InfoOrEmpty(source.open(), part.server, part.only.value_or(0));
    std::vector<SampledDatabase> samples;
    uint64_t sampled_bytes = 0;
    for (const int number : databases) {
      SampledDatabase database{number, KeysOfInfo(info, number)};
      if (database.pool.keys == 0 || part.only.value_or(number) != number) continue;
      SampleDatabase(options, part.server, writer, &database);
      sampled_bytes += database.pool.bytes;
      samples.push_back(std::move(database));
    }
    const auto bytes = static_cast<double>(EstimateCopiedBytes(info, sampled_bytes, shares_server));
    for (SampledDatabase& database : samples) {
      database.pool.bytes = static_cast<uint64_t>(bytes * static_cast<double>(database.pool.bytes) /
                                                  static_cast<double>(sampled_bytes));
      SpreadOverSlots(database, part.slots.HashSlots(), room);
    }
  }
}

}  // namespace slotmesh::admin
