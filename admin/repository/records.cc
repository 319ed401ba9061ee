#include "admin/repository/records.h"

#include <algorithm>
#include <concepts>
#include <limits>
#include <nlohmann/json.hpp>
#include <type_traits>
#include <utility>

#include "absl/strings/escaping.h"

namespace slotmesh::backup {
namespace {

using Json = nlohmann::json;

template <typename Visit>
void Fields(Visit& visit, Position& x) {
  visit("run", x.run);
  visit("offset", x.offset);
}

template <typename Visit>
void Fields(Visit& visit, slots::DatabaseLimit& x) {
  visit("maxmemory", x.maxmemory);
  visit("policy", x.policy);
}

template <typename Visit>
void Fields(Visit& visit, slots::WholeDatabase& x) {
  visit("slot", x.slot);
  visit("user", x.name.user);
  visit("number", x.name.number);
  visit("limit", x.limit);
}

template <typename Visit>
void Fields(Visit& visit, slots::UserNamespace& x) {
  visit("user", x.user);
  visit("isolated", x.isolated);
  visit("limit", x.limit);
}

template <typename Visit>
void Fields(Visit& visit, ShardState& x) {
  visit("source", x.source);
  visit("shard", x.shard);
  visit("clustered", x.clustered);
  visit("generation", x.generation);
  visit("sequence", x.sequence);
  visit("epoch", x.epoch);
  visit("slots", x.slots);
  visit("open", x.open);
  visit("importing", x.importing);
  visit("assigned", x.assigned);
  visit("shards", x.shards);
  visit("databases", x.databases);
  visit("ordinary_databases", x.ordinary_databases);
  visit("skew_ms", x.skew_ms);
  visit("fork", x.fork);
  visit("resumes", x.resumes);
  visit("resumed", x.resumed, /*may_lack=*/true);
  visit("clock_step_ms", x.clock_step_ms, /*may_lack=*/true);
  visit("recorder", x.recorder, /*may_lack=*/true);
}

template <typename Visit>
void Fields(Visit& visit, StateChange& x) {
  visit("offset", x.offset);
  visit("ms", x.ms);
  visit("state", x.state);
}

template <typename Visit>
void Fields(Visit& visit, StoredFile& x) {
  visit("name", x.name);
  visit("pieces", x.pieces);
  visit("bytes", x.bytes);
  visit("keys", x.keys);
}

template <typename Visit>
void Fields(Visit& visit, BaseManifest& x) {
  visit("file", x.file);
  visit("database", x.database);
  visit("keep_ms", x.keep_ms, /*may_lack=*/true);
  visit("state", x.state);
}

template <typename Visit>
void Fields(Visit& visit, RequiredModule& x) {
  visit("name", x.name);
  visit("min_version", x.min_version);
}

template <typename Visit>
void Fields(Visit& visit, ClusterRecord& x) {
  visit("users", x.users);
  visit("deleted_users", x.deleted_users);
  visit("settings", x.settings);
  visit("namespaces", x.namespaces);
  visit("required_modules", x.required_modules, /*may_lack=*/true);
  visit("indexes", x.indexes, /*may_lack=*/true);
  visit("roles", x.roles, /*may_lack=*/true);
  visit("deleted_roles", x.deleted_roles, /*may_lack=*/true);
}

template <typename Visit>
void Fields(Visit& visit, FullPart& x) {
  visit("file", x.file);
  visit("node", x.node);
  visit("ms", x.ms);
  visit("state", x.state);
  visit("slots", x.slots);
  visit("overlay", x.overlay);
}

template <typename Visit>
void Fields(Visit& visit, FullManifest& x) {
  visit("first_ms", x.first_ms);
  visit("last_ms", x.last_ms);
  visit("parts", x.parts);
  visit("record", x.record);
}

template <typename Visit>
void Fields(Visit& visit, admin::HostPort& x) {
  visit("host", x.host);
  visit("port", x.port);
}

template <typename Visit>
void Fields(Visit& visit, ShardLayout& x) {
  visit("id", x.id);
  visit("slots", x.slots);
  visit("importing", x.importing);
  visit("primary", x.primary);
  visit("replicas", x.replicas);
}

template <typename Visit>
void Fields(Visit& visit, Layout& x) {
  visit("clustered", x.clustered);
  visit("shards", x.shards);
  visit("databases", x.databases);
}

template <typename Visit>
void Fields(Visit& visit, NodePosition& x) {
  visit("history", x.history);
  visit("offset", x.offset);
  visit("ms", x.ms);
  visit("state", x.state);
  visit("changes", x.changes);
}

template <typename Visit>
void Fields(Visit& visit, SnapshotProgress& x) {
  visit("cut", x.cut);
  visit("done", x.done);
  visit("keys", x.keys);
  visit("bytes", x.bytes);
  visit("keys_total", x.keys_total);
}

using TextMap = std::map<std::string, std::string>;

// Names and values may be any bytes, so texts have the escapes of C.
struct JsonWriter {
  static Json Of(const std::string& text) { return absl::CEscape(text); }
  static Json Of(const slots::SlotSet& slots) { return slots.ToString(); }
  static Json Of(const RunId& run) { return run.Text(); }
  static Json Of(const TextMap& map) {
    Json object = Json::object();
    for (const auto& [name, value] : map) object[absl::CEscape(name)] = Of(value);
    return object;
  }
  template <typename T>
  static Json Of(const std::vector<T>& items) {
    Json array = Json::array();
    for (const T& item : items) array.push_back(Of(item));
    return array;
  }
  template <typename T>
  static Json Of(const std::optional<T>& value) {
    return value.has_value() ? Of(*value) : Json();
  }
  template <typename T>
  static Json Of(const T& value) {
    if constexpr (std::integral<T>) {
      return value;
    } else {
      Json object;
      const auto visit = [&object](const char* name, const auto& field, bool /*may_lack*/ = false) {
        object[name] = Of(field);
      };
      Fields(visit, const_cast<T&>(value));
      return object;
    }
  }
};

// Checked after parsing, because slots index arrays and names become paths.
bool IsValid(const auto&) { return true; }
bool AreHashSlots(const std::vector<slots::Slot>& list) {
  return std::ranges::all_of(list, [](slots::Slot slot) { return slot < slots::kSlotCount; });
}
bool IsValid(const slots::WholeDatabase& database) { return slots::IsWholeSlot(database.slot); }
bool IsValid(const ShardLayout& shard) { return AreHashSlots(shard.importing); }
bool IsValid(const StoredFile& file) { return !file.name.contains(".."); }
bool IsValid(const ShardState& state) {
  return IsShardName(state.shard) && AreHashSlots(state.open) && AreHashSlots(state.importing);
}

struct JsonReader {
  static bool Read(const Json& json, std::string& text) {
    return json.is_string() && absl::CUnescape(json.get_ref<const std::string&>(), &text);
  }
  static bool Read(const Json& json, slots::SlotSet& slots) {
    return ReadParsed(json, slots, &slots::SlotSet::ParseAny);
  }
  static bool Read(const Json& json, RunId& run) { return ReadParsed(json, run, &RunId::Parse); }
  static bool Read(const Json& json, bool& value) {
    value = json == true;
    return json.is_boolean();
  }
  static bool Read(const Json& json, TextMap& map) {
    if (!json.is_object()) return false;
    for (auto item = json.begin(); item != json.end(); ++item) {
      std::string name;
      if (!absl::CUnescape(item.key(), &name) || !Read(*item, map[name])) return false;
    }
    return true;
  }
  template <typename T>
  static bool Read(const Json& json, std::vector<T>& items) {
    return json.is_array() && std::all_of(json.begin(), json.end(), [&items](const Json& item) {
             return Read(item, items.emplace_back());
           });
  }
  template <typename T>
  static bool Read(const Json& json, std::optional<T>& value) {
    return json.is_null() || Read(json, value.emplace());
  }
  template <typename T>
  static bool Read(const Json& json, T& value) {
    if constexpr (std::integral<T>) {
      // The sum of two signed numbers cannot overflow.
      constexpr uint64_t kMax = std::numeric_limits<T>::max() / (std::is_signed_v<T> ? 2 : 1);
      if (!json.is_number_unsigned() || json.get<uint64_t>() > kMax) return false;
      value = json.get<T>();
      return true;
    } else {
      bool ok = true;
      const auto visit = [&](const char* name, auto& field, bool may_lack = false) {
        const auto found = json.find(name);
        ok = ok && (found == json.end() ? may_lack : Read(*found, field));
      };
      Fields(visit, value);
      return ok && IsValid(std::as_const(value));
    }
  }
  template <typename T>
  static bool ReadParsed(const Json& json, T& value, std::optional<T> (*parse)(std::string_view)) {
    const auto parsed = json.is_string() ? parse(json.get_ref<const std::string&>()) : std::nullopt;
    if (parsed.has_value()) value = *parsed;
    return parsed.has_value();
  }
};

}  // namespace

template <typename Record>
std::string ToJson(const Record& record) {
  return JsonWriter::Of(record).dump();
}

template <typename Record>
std::optional<Record> FromJson(std::string_view text) {
  Record record;
  const Json json = Json::parse(text, nullptr, /*allow_exceptions=*/false);
  return JsonReader::Read(json, record) ? std::optional(std::move(record)) : std::nullopt;
}

template std::string ToJson(const ShardState&);
template std::optional<ShardState> FromJson(std::string_view);
template std::string ToJson(const std::vector<StateChange>&);
template std::optional<std::vector<StateChange>> FromJson(std::string_view);
template std::string ToJson(const BaseManifest&);
template std::optional<BaseManifest> FromJson(std::string_view);
template std::string ToJson(const FullManifest&);
template std::optional<FullManifest> FromJson(std::string_view);
template std::string ToJson(const ClusterRecord&);
template std::optional<ClusterRecord> FromJson(std::string_view);
template std::string ToJson(const Layout&);
template std::optional<Layout> FromJson(std::string_view);
template std::string ToJson(const NodePosition&);
template std::optional<NodePosition> FromJson(std::string_view);
template std::string ToJson(const SnapshotProgress&);
template std::optional<SnapshotProgress> FromJson(std::string_view);

}  // namespace slotmesh::backup
