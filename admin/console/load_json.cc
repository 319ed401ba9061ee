#include "admin/console/load_json.h"

#include <algorithm>
#include <optional>
#include <string>

#include "absl/strings/str_split.h"
#include "slots/base/plain_text.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

double FromThousandths(uint64_t value) { return static_cast<double>(value) / 1000; }

// Calls `visit` with the name and the value of each field.
template <typename Visit>
void VisitNodeLoad(const NodeLoad& load, Visit visit) {
  const auto rate = [](std::optional<uint64_t> value) {
    return value.has_value() ? Json(FromThousandths(*value)) : Json();
  };
  visit("unix_seconds", load.unix_seconds);
  visit("primary", load.primary);
  visit("requests_per_second", load.requests);
  visit("hits_per_second", load.hits);
  visit("misses_per_second", load.misses);
  visit("bytes_in_per_second", load.bytes_in);
  visit("bytes_out_per_second", load.bytes_out);
  visit("cpu_micros_per_second", load.cpu_micros);
  visit("p50_micros", load.p50_micros);
  visit("p99_micros", load.p99_micros);
  visit("memory_bytes", load.memory_bytes);
  visit("maxmemory_bytes", load.maxmemory_bytes);
  visit("keys", load.keys);
  visit("clients", load.clients);
  visit("errors_per_second", rate(load.millierrors));
  visit("evictions_per_second", rate(load.millievictions));
  visit("lag_bytes", OrNull(load.lag_bytes));
  visit("lag_seconds", OrNull(load.lag_seconds));
}

Json ClientLinkJson(ClientLink link) {
  switch (link) {
    case ClientLink::kNone:
      return nullptr;
    case ClientLink::kReplica:
      return "replica";
    case ClientLink::kPrimary:
      return "primary";
    case ClientLink::kRelay:
      return "relay";
    case ClientLink::kModule:
      return "module";
  }
  return "other";
}

}  // namespace

Json JsonOf(const NodeLoad& load) {
  Json object;
  VisitNodeLoad(load, [&](const char* name, const Json& value) { object[name] = value; });
  return object;
}

Json NodeLoadRow(const NodeLoad& load) {
  Json values;
  VisitNodeLoad(load, [&](const char*, const Json& value) { values.push_back(value); });
  return values;
}

Json NodeLoadColumns() {
  Json names;
  VisitNodeLoad({}, [&](const char* name, const Json&) { names.push_back(name); });
  return names;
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

Json JsonOf(const FunctionLoad& function) {
  Json last_error;
  if (function.error_unix_millis != 0) {
    Json traceback = Json::array();
    for (const absl::string_view line : absl::StrSplit(function.traceback, '\n', absl::SkipEmpty()))
      traceback.push_back(PrintableText(ToStd(line)));
    last_error = {{"unix_millis", function.error_unix_millis},
                  {"node", function.node},
                  {"text", PrintableText(function.error)},
                  {"traceback", traceback}};
  }
  return {{"name", PrintableText(function.name)},
          {"library", PrintableText(function.library)},
          {"user", PrintableText(function.user)},
          {"id", PrintableText(function.id)},
          {"blocked", function.blocked},
          {"calls", function.calls},
          {"errors", function.errors},
          {"micros", function.micros},
          {"longest_micros", function.longest_micros},
          {"commands", function.commands},
          {"last_error", last_error}};
}

Json JsonOf(const UserLoad& user) {
  const uint64_t last_request = user.last_request_unix_millis;
  return {{"name", PrintableText(user.name)},
          {"limits", PrintableText(user.limits)},
          {"connections", user.connections},
          {"requests_per_second", user.requests},
          {"errors_per_second", user.errors},
          {"cpu_micros_per_second", user.cpu_micros},
          {"bytes_in_per_second", user.bytes_in},
          {"bytes_out_per_second", user.bytes_out},
          {"delayed_micros_per_second", user.delayed_micros},
          {"last_request_unix_millis", last_request == 0 ? Json() : Json(last_request)},
          {"busiest_node", user.node},
          {"busiest_node_cpu_micros_per_second", user.node_cpu_micros}};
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
          {"commands", client.commands},
          {"internal", client.link != ClientLink::kNone},
          {"link", ClientLinkJson(client.link)}};
}

Json JsonOf(const ClusterEvent& event) {
  using enum EventKind;
  const auto subject_of = [&](std::initializer_list<EventKind> kinds) {
    return std::ranges::contains(kinds, event.kind) ? PrintableText(event.subject) : "";
  };
  const std::optional<EventKind> outage = OutageOf(event.kind);
  const char* const phase = outage == event.kind ? "begins" : "ends";
  return {{"time", absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", event.time, absl::UTCTimeZone())},
          {"unix_ms", absl::ToUnixMillis(event.time)},
          {"kind", NameOf(event.kind)},
          {"text", PrintableText(event.Sentence())},
          {"cause", PrintableText(event.cause)},
          {"user", PrintableText(event.actor.user)},
          {"address", PrintableText(event.actor.address)},
          {"outage", outage.has_value() ? phase : ""},
          {"node", subject_of({kJoin, kRemoval, kRole, kRestart, kNodeDown, kNodeUp, kRequest})},
          {"shard", subject_of({kFailover, kShardDown, kShardUp})},
          {"count", std::max<uint64_t>(event.repeats, 1)}};
}

}  // namespace slotmesh::admin
