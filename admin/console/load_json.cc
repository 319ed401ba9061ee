#include "admin/console/load_json.h"

#include <string>

#include "slots/base/plain_text.h"

namespace slotmesh::admin {
namespace {

double FromThousandths(uint64_t value) { return static_cast<double>(value) / 1000; }

}  // namespace

Json JsonOf(const NodeLoad& load) {
  return {{"unix_seconds", load.unix_seconds},
          {"requests_per_second", load.requests},
          {"hits_per_second", load.hits},
          {"misses_per_second", load.misses},
          {"bytes_in_per_second", load.bytes_in},
          {"bytes_out_per_second", load.bytes_out},
          {"cpu_micros_per_second", load.cpu_micros},
          {"p50_micros", load.p50_micros},
          {"p99_micros", load.p99_micros},
          {"memory_bytes", load.memory_bytes},
          {"maxmemory_bytes", load.maxmemory_bytes},
          {"keys", load.keys},
          {"clients", load.clients}};
}

Json JsonOf(const SlotLoad& load) {
  return {{"slot", load.slot},
          {"keys", load.keys},
          {"bytes", load.bytes},
          {"requests_per_second", FromThousandths(load.millirequests)},
          {"cpu_micros_per_second", FromThousandths(load.cpu_nanos)}};
}

// A row is about either size or traffic.
Json JsonOf(const KeyLoad& key) {
  Json object = {{"name", PrintableText(key.name)},
                 {"database", key.database.number},
                 {"whole", key.whole()},
                 {"user", PrintableText(key.database.user)}};
  if (!key.node.empty()) object.update(Json{{"node", key.node}, {"slot", key.slot}});
  if (!key.type.empty()) object["type"] = PrintableText(key.type);
  if (key.keys > 0) {
    object.update(Json{{"keys", key.keys}, {"bytes", key.bytes}});
  } else {
    object.update(Json{{"requests_per_second", FromThousandths(key.millirequests)},
                       {"cpu_micros_per_second", FromThousandths(key.cpu_nanos)}});
  }
  return object;
}

Json JsonOf(const SlowCommand& command) {
  Json words = Json::array();
  for (const std::string& word : command.words) words.push_back(PrintableText(word));
  return {{"node", command.node},
          {"unix_seconds", command.unix_seconds},
          {"micros", command.micros},
          {"words", words},
          {"client", PrintableText(command.client)},
          {"client_name", PrintableText(command.client_name)}};
}

Json JsonOf(const ClientLoad& client) {
  return {{"node", client.node},
          {"id", client.id},
          {"address", PrintableText(client.address)},
          {"name", PrintableText(client.name)},
          {"user", PrintableText(client.user)},
          {"library", PrintableText(client.library)},
          {"flags", PrintableText(client.flags)},
          {"command", PrintableText(client.command)},
          {"age_seconds", client.age_seconds},
          {"idle_seconds", client.idle_seconds},
          {"memory_bytes", client.memory_bytes},
          {"commands", client.commands}};
}

Json JsonOf(const ClusterEvent& event) {
  return {{"time", absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", event.time, absl::UTCTimeZone())},
          {"unix_ms", absl::ToUnixMillis(event.time)},
          {"kind", NameOf(event.kind)},
          {"text", PrintableText(event.Sentence())},
          {"cause", PrintableText(event.cause)}};
}

}  // namespace slotmesh::admin
