#include "admin/import/key_match.h"

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "node/codec/dump.h"
#include "node/codec/rdb_format.h"
#include "node/codec/rdb_reader.h"
#include "node/codec/type_id.h"
#include "node/data/hash.h"
#include "node/data/hyperloglog.h"
#include "node/extensions/families.h"
#include "node/json/json_type.h"
#include "node/json/number_text.h"
#include "node/types/hash.h"
#include "node/types/load_value.h"
#include "node/types/stream.h"

namespace slotmesh::admin {
namespace {

// The digits of the mantissa, without leading and trailing zeros.
std::string SignificantDigits(std::string_view number) {
  std::string digits(number.substr(0, number.find_first_of("eE")));
  std::erase_if(digits, [](char c) { return !absl::ascii_isdigit(c); });
  digits.erase(digits.find_last_not_of('0') + 1);
  digits.erase(0, digits.find_first_not_of('0'));
  return digits;
}

// False if loading the number into a 64-bit integer or a double changes its digits.
bool SurvivesLoading(std::string_view number) {
  const std::optional<node::json::Value> loaded = node::json::ParseNumber(number);
  if (!loaded.has_value()) return false;
  char buffer[node::json::kNumberTextMax];
  const std::string_view printed(buffer, node::json::FormatNumber(loaded->view(), buffer));
  if (printed == number) return true;
  const std::string digits = SignificantDigits(number);
  // A double's spelling with 17 digits, such as 0.10000000000000001 for 0.1, loses nothing.
  return digits == SignificantDigits(printed) ||
         digits == SignificantDigits(absl::StrFormat("%.17g", loaded->view().number()));
}

// valkey-json stores the text of a number with any number of digits, but slotmesh and RedisJSON
// round it. Returns a digest of the positions and digits of the numbers that would change, or 0 if
// there are none. REQUIRES: valid JSON.
uint64_t HashOfExcessDigits(std::string_view json) {
  uint64_t hash = 0;
  uint64_t ordinal = 0;
  bool in_string = false;
  for (size_t at = 0; at < json.size();) {
    const char c = json[at];
    if (in_string || (c != '-' && !absl::ascii_isdigit(c))) {
      if (c == '"') in_string = !in_string;
      at += c == '\\' ? 2 : 1;  // An escaped quote does not end a string.
      continue;
    }
    const size_t end = std::min(json.find_first_not_of("0123456789+-.eE", at), json.size());
    const std::string_view number = json.substr(at, end - at);
    if (!SurvivesLoading(number)) hash += node::HashBytes(SignificantDigits(number), ordinal);
    ++ordinal;
    at = end;
  }
  return hash;
}

class ValueHasher final : public node::DigestSink {
 public:
  void Ordered(std::string_view part) override { hash_ = node::HashBytes(part, hash_); }
  void Unordered(std::initializer_list<std::string_view> parts) override {
    uint64_t element = 0;
    for (const std::string_view part : parts) element = node::HashBytes(part, element);
    // Addition makes the digest independent of the order of the elements.
    hash_ += element;
  }
  void Numbers(std::initializer_list<uint64_t> numbers) {
    Ordered({reinterpret_cast<const char*>(numbers.begin()), numbers.size() * sizeof(uint64_t)});
  }
  uint64_t hash() const { return hash_; }

 private:
  uint64_t hash_ = 0;
};

struct ValueSummary {
  node::ValueKind kind = node::ValueKind::kString;
  std::optional<uint64_t> module_type;  // TypeId::NameBits() of a value in a module's form.
  uint64_t content = 0;                 // A digest. The kind kModule has none.
  uint64_t groups = 0;
  uint64_t excess_digits = 0;  // `content` has the numbers of a JSON document only as loaded.
  bool expires_whole = false;  // A hash whose fields are all about to expire.
};

uint64_t HashOfGroups(const node::Stream& stream) {
  ValueHasher hasher;
  hasher.Numbers({stream.last_id().ms, stream.last_id().seq, stream.max_deleted_id().ms,
                  stream.max_deleted_id().seq, stream.entries_added()});
  for (const auto& [name, group] : stream.groups()) {
    hasher.Ordered(name);
    hasher.Numbers({group->last_id.ms, group->last_id.seq,
                    static_cast<uint64_t>(group->entries_read), group->consumers().size(),
                    group->pending().size()});
    for (const auto& [consumer, unused] : group->consumers()) hasher.Ordered(consumer);
    for (const auto& [id, pending] : group->pending()) {
      hasher.Numbers({id.ms, id.seq, pending.deliveries});
      hasher.Ordered(pending.owner());
    }
  }
  return hasher.hash();
}

ValueSummary SummariseObject(const node::Object& object, int64_t horizon_ms) {
  ValueSummary summary{.kind = object.type()->kind()};
  ValueHasher hasher;
  // A field that is about to expire may be gone on one side already, so it is left out.
  if (summary.kind == node::ValueKind::kHash) {
    summary.expires_whole = true;
    static_cast<const node::Hash&>(object).ForEach(
        {.now = horizon_ms}, [&](const node::Hash::Pair& pair) {
          summary.expires_whole = false;
          hasher.Unordered({pair.field,
                            pair.value,
                            {reinterpret_cast<const char*>(&pair.expiry), sizeof(pair.expiry)}});
        });
  } else {
    object.type()->Digest(object, hasher);
  }
  summary.content = hasher.hash();
  if (summary.kind == node::ValueKind::kStream) {
    summary.groups = HashOfGroups(static_cast<const node::Stream&>(object));
  }
  return summary;
}

// PFCOUNT is a read, but stores its result in a HyperLogLog's header.
void ClearCachedCount(std::string* text) {
  constexpr size_t kCountAt = 8;
  constexpr size_t kCountBytes = 8;
  if (node::IsHll(*text)) text->replace(kCountAt, kCountBytes, kCountBytes, '\0');
}

// Leaves out the hash fields that expire before `horizon_ms`. Absent for a malformed payload.
std::optional<ValueSummary> SummarisePayload(std::string_view payload, int64_t horizon_ms) {
  const absl::StatusOr<node::DumpedValue> value = node::OpenDump(payload, /*any_version=*/true);
  if (!value.ok()) return std::nullopt;
  if (value->type == node::RdbType::kString) {
    absl::StatusOr<std::string> text = node::LoadString(*value);
    if (!text.ok()) return std::nullopt;
    ClearCachedCount(&*text);
    return ValueSummary{.content = node::HashBytes(*text, 0)};
  }
  node::RdbReader reader(value->body);
  uint64_t type_id = 0;
  const bool has_type_id =
      value->type == node::RdbType::kModule2 && node::RdbReader(reader).Length(&type_id);
  const absl::StatusOr<node::Object*> object = node::LoadValue(
      value->type, reader, {.sanitize = true, .extension_types = &node::AllExtensionTypes()});
  // The tool cannot load a foreign module's value, but can still compare its type.
  if (!object.ok() && !has_type_id) return std::nullopt;
  ValueSummary summary{.kind = node::ValueKind::kModule};
  if (object.ok()) {
    summary = SummariseObject(**object, horizon_ms);
    (*object)->type()->Free(*object);
  }
  if (has_type_id) summary.module_type = node::TypeId::NameBits(type_id);
  // Loading has rounded the numbers of a JSON document, so its text is examined too.
  if (has_type_id && object.ok()) {
    std::string scratch;
    if (const auto text = node::ReadJsonText(node::RdbReader(value->body), &scratch))
      summary.excess_digits = HashOfExcessDigits(*text);
  }
  return summary;
}

std::string_view WithoutDumpFooter(std::string_view payload) {
  if (payload.size() > node::kDumpFooterSize) payload.remove_suffix(node::kDumpFooterSize);
  return payload;
}

KeyMatch MatchValues(std::string_view source, std::string_view destination, int64_t horizon_ms) {
  // The footer has the server's RDB version. Equal bodies need no decoding.
  if (WithoutDumpFooter(source) == WithoutDumpFooter(destination)) return KeyMatch::kEqual;
  const std::optional<ValueSummary> of_source = SummarisePayload(source, horizon_ms);
  const std::optional<ValueSummary> of_destination = SummarisePayload(destination, horizon_ms);
  if (!of_source.has_value() || !of_destination.has_value()) return KeyMatch::kOtherValue;
  if (of_source->module_type != of_destination->module_type) return KeyMatch::kOtherType;
  if (of_source->kind == node::ValueKind::kModule ||
      of_destination->kind == node::ValueKind::kModule)
    return KeyMatch::kSameType;
  if (of_source->kind != of_destination->kind) return KeyMatch::kOtherType;
  if (of_source->content != of_destination->content) return KeyMatch::kOtherValue;
  if (of_source->excess_digits != of_destination->excess_digits) return KeyMatch::kRounded;
  return of_source->groups == of_destination->groups ? KeyMatch::kEqual : KeyMatch::kOtherGroups;
}

// Between clocks that disagree, a copy keeps the remaining time instead of the deadline.
bool HaveSameDeadline(const KeyReading& a, const KeyReading& b) {
  if (a.deadline_ms == 0 || b.deadline_ms == 0) return a.deadline_ms == b.deadline_ms;
  const int64_t distance = a.deadline_ms - b.deadline_ms;
  const auto is_near = [distance](int64_t skew) {
    return distance >= skew - kDeadlineSlackMillis && distance <= skew + kDeadlineSlackMillis;
  };
  return is_near(0) || is_near(a.clock_ahead_ms - b.clock_ahead_ms);
}

int64_t ExpiryHorizon(const KeyReading& key, int64_t now_ms) {
  return now_ms + key.clock_ahead_ms + kDeadlineSlackMillis;
}

bool IsGoneSoon(const KeyReading& key, int64_t now_ms) {
  const int64_t horizon_ms = ExpiryHorizon(key, now_ms);
  if (key.payload.empty() || (key.deadline_ms != 0 && key.deadline_ms <= horizon_ms)) return true;
  return SummarisePayload(key.payload, horizon_ms).value_or(ValueSummary()).expires_whole;
}

}  // namespace

const char* KeyMatchName(KeyMatch match) {
  switch (match) {
    case KeyMatch::kEqual:
    case KeyMatch::kSameType:
      break;
    case KeyMatch::kMissing:
      return "missing";
    case KeyMatch::kExtra:
      return "extra";
    case KeyMatch::kOtherType:
      return "type";
    case KeyMatch::kOtherValue:
      return "value";
    case KeyMatch::kOtherDeadline:
      return "deadline";
    case KeyMatch::kOtherGroups:
      return "groups";
    case KeyMatch::kRounded:
      return "rounded";
  }
  return "equal";
}

KeyMatch MatchKey(const KeyReading& source, const KeyReading& destination, int64_t now_ms) {
  // A key that is about to expire may be gone on one side, because the sides are read in turn.
  if (destination.payload.empty())
    return IsGoneSoon(source, now_ms) ? KeyMatch::kEqual : KeyMatch::kMissing;
  if (source.payload.empty())
    return IsGoneSoon(destination, now_ms) ? KeyMatch::kEqual : KeyMatch::kExtra;
  const KeyMatch match =
      MatchValues(source.payload, destination.payload, ExpiryHorizon(source, now_ms));
  if (match == KeyMatch::kOtherType || match == KeyMatch::kOtherValue) return match;
  // Another deadline outranks the remaining results, of which some do not count as differences.
  return HaveSameDeadline(source, destination) ? match : KeyMatch::kOtherDeadline;
}

// Only the forms of streams have a stream id, the letter i, in their shape.
bool IsStreamPayload(std::string_view payload) {
  if (payload.empty()) return false;
  const char* const shape = node::RdbFormOf(static_cast<node::RdbType>(payload.front())).shape;
  return shape != nullptr && absl::StrContains(shape, 'i');
}

bool HasUnknownForm(std::string_view payload) {
  // All servers agree on the lower forms, so most payloads need no checksum here.
  if (payload.empty() || static_cast<node::RdbType>(payload.front()) < node::RdbType::kHash2)
    return false;
  const absl::StatusOr<node::DumpedValue> value = node::OpenDump(payload, /*any_version=*/true);
  return value.ok() && value->type == node::kRdbUnknownType;
}

}  // namespace slotmesh::admin
