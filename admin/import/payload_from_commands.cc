#include "admin/import/payload_from_commands.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "admin/resp/cause.h"
#include "node/codec/dump.h"
#include "node/codec/rdb_writer.h"
#include "node/types/stream.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

using node::RdbType;
using node::ReplyValue;

// The number of elements that one command asks for.
constexpr int kElementsPerPage = 1000;

// A scan may return a member twice. The value is a hash's value, a score, or empty.
using ScannedMembers = std::map<std::string, std::string>;

absl::StatusOr<ScannedMembers> ScanMembers(const char* command, const std::string& key,
                                           bool has_values, CallSource call) {
  ScannedMembers members;
  const size_t step = has_values ? 2 : 1;
  std::string cursor = "0";
  do {
    ASSIGN_OR_RETURN(ReplyValue page,
                     call({command, key, cursor, "COUNT", absl::StrCat(kElementsPerPage)}));
    if (page.elements.size() != 2) {
      return absl::DataLossError(absl::StrCat("a malformed reply to ", command));
    }
    cursor = page.elements[0].text;
    std::vector<ReplyValue>& words = page.elements[1].elements;
    for (size_t i = 0; i + step <= words.size(); i += step) {
      members[std::move(words[i].text)] = has_values ? std::move(words[i + 1].text) : "";
    }
  } while (cursor != "0");
  return members;
}

// Each encoder writes the type and body of a value, or nothing if the value is gone.

absl::Status EncodeString(const std::string& key, CallSource call, node::RdbWriter& writer) {
  const absl::StatusOr<ReplyValue> value = call({"GET", key});
  if (!value.ok() || value->is_null()) return value.status();
  writer.Type(RdbType::kString);
  writer.String(value->text);
  return absl::OkStatus();
}

absl::Status EncodeList(const std::string& key, CallSource call, node::RdbWriter& writer) {
  std::vector<std::string> elements;
  // A page that is not full is the last.
  for (size_t count = kElementsPerPage; count == kElementsPerPage;) {
    ASSIGN_OR_RETURN(ReplyValue page, call({"LRANGE", key, absl::StrCat(elements.size()),
                                            absl::StrCat(elements.size() + kElementsPerPage - 1)}));
    for (ReplyValue& element : page.elements) elements.push_back(std::move(element.text));
    count = page.elements.size();
  }
  if (elements.empty()) return absl::OkStatus();
  writer.Type(RdbType::kList);
  writer.Length(elements.size());
  for (const std::string& element : elements) writer.String(element);
  return absl::OkStatus();
}

absl::Status EncodeSet(const std::string& key, CallSource call, node::RdbWriter& writer) {
  const absl::StatusOr<ScannedMembers> members =
      ScanMembers("SSCAN", key, /*has_values=*/false, call);
  if (!members.ok() || members->empty()) return members.status();
  writer.Type(RdbType::kSet);
  writer.Length(members->size());
  for (const auto& [member, unused] : *members) writer.String(member);
  return absl::OkStatus();
}

absl::Status EncodeSortedSet(const std::string& key, CallSource call, node::RdbWriter& writer) {
  const absl::StatusOr<ScannedMembers> members =
      ScanMembers("ZSCAN", key, /*has_values=*/true, call);
  if (!members.ok() || members->empty()) return members.status();
  writer.Type(RdbType::kZset2);
  writer.Length(members->size());
  for (const auto& [member, text] : *members) {
    double score = 0;
    if (!absl::SimpleAtod(text, &score)) return absl::DataLossError("a score that is no number");
    writer.String(member);
    writer.BinaryDouble(score);
  }
  return absl::OkStatus();
}

// The expiry of each field that has one. A field that has gone since the scan has the expiry 1.
absl::StatusOr<std::map<std::string, int64_t>> FieldExpiries(const std::string& key,
                                                             const ScannedMembers& fields,
                                                             CallSource call) {
  std::map<std::string, int64_t> expiries;
  for (auto next = fields.begin(); next != fields.end();) {
    std::vector<std::string> names;
    for (; next != fields.end() && names.size() < kElementsPerPage; ++next) {
      names.push_back(next->first);
    }
    std::vector<std::string> words = {"HPEXPIRETIME", key, "FIELDS", absl::StrCat(names.size())};
    words.insert(words.end(), names.begin(), names.end());
    const absl::StatusOr<ReplyValue> times = call(std::move(words));
    // A server without the command has no expiries of fields.
    if (CauseOf(times.status()) == Cause::kUnknownCommand) break;
    if (!times.ok()) return times.status();
    for (size_t i = 0; i < std::min(names.size(), times->elements.size()); ++i) {
      const int64_t time = times->elements[i].integer;
      if (time != node::kRdbNoExpiry) expiries[names[i]] = std::max<int64_t>(time, 1);
    }
  }
  return expiries;
}

absl::Status EncodeHash(const std::string& key, CallSource call, node::RdbWriter& writer) {
  const absl::StatusOr<ScannedMembers> fields =
      ScanMembers("HSCAN", key, /*has_values=*/true, call);
  if (!fields.ok() || fields->empty()) return fields.status();
  ASSIGN_OR_RETURN(const auto expiries, FieldExpiries(key, *fields, call));
  writer.Type(RdbType::kHash2);
  writer.Length(fields->size());
  for (const auto& [field, value] : *fields) {
    writer.String(field);
    writer.String(value);
    const auto expiry = expiries.find(field);
    writer.Millis(expiry == expiries.end() ? node::kRdbNoExpiry : expiry->second);
  }
  return absl::OkStatus();
}

// The value behind a name in a reply of names and values. Null if the name is missing.
ReplyValue FieldOf(const ReplyValue& map, std::string_view name) {
  for (size_t i = 0; i + 1 < map.elements.size(); i += 2) {
    if (map.elements[i].text == name) return map.elements[i + 1];
  }
  return {};
}

// 0-0 if the reply is no id.
node::StreamId StreamIdIn(const ReplyValue& reply) {
  node::ParsedStreamId parsed;
  const bool valid = node::ParseStreamId(reply.text, node::StreamIdForm::kStrict, 0, &parsed);
  return valid ? parsed.id : node::StreamId();
}

// Reads the entries, counters, groups, consumers and pending entries of a stream. No command shows
// the ids that idempotent producers have used, so those are left out.
class StreamReader {
 public:
  StreamReader(const std::string& key, CallSource call) : key_(key), call_(call) {}

  absl::Status Read() {
    RETURN_IF_ERROR(ReadEntries());
    RETURN_IF_ERROR(ReadCounters());
    RETURN_IF_ERROR(ReadTime());  // The groups report idle times, but a payload has timestamps.
    return ReadGroups();
  }
  const node::Stream& stream() const { return stream_; }

 private:
  absl::Status ReadEntries();
  absl::Status ReadCounters();
  absl::Status ReadTime();
  absl::Status ReadGroups();
  absl::Status ReadConsumers(const std::string& name, node::StreamGroup& group);
  absl::Status ReadPending(const std::string& name, node::StreamGroup& group);
  int64_t TimeBefore(int64_t idle_ms) const {
    return now_ms_ - std::clamp<int64_t>(idle_ms, 0, now_ms_);
  }

  const std::string& key_;
  const CallSource call_;
  node::Stream stream_;
  int64_t now_ms_ = 0;  // By the source's clock.
};

absl::Status StreamReader::ReadEntries() {
  for (std::string from = "-";;) {
    ASSIGN_OR_RETURN(const ReplyValue page,
                     call_({"XRANGE", key_, from, "+", "COUNT", absl::StrCat(kElementsPerPage)}));
    for (const ReplyValue& entry : page.elements) {
      if (entry.elements.size() != 2) return absl::DataLossError("a malformed reply to XRANGE");
      const node::StreamId id = StreamIdIn(entry.elements[0]);
      std::vector<std::string_view> pairs;
      for (const ReplyValue& word : entry.elements[1].elements) pairs.push_back(word.text);
      if (id <= stream_.last_id() || pairs.empty() || pairs.size() % 2 != 0 ||
          !node::Stream::Fits(pairs)) {
        return absl::DataLossError("a malformed entry in the reply to XRANGE");
      }
      stream_.Add(id, pairs, {});
      from = absl::StrCat("(", entry.elements[0].text);
    }
    if (page.elements.size() < kElementsPerPage) return absl::OkStatus();
  }
}

absl::Status StreamReader::ReadCounters() {
  ASSIGN_OR_RETURN(const ReplyValue info, call_({"XINFO", "STREAM", key_}));
  // The stream may have changed since its entries were read. The counters must still cover them, or
  // the payload would be invalid.
  stream_.SetLastId(std::max(stream_.last_id(), StreamIdIn(FieldOf(info, "last-generated-id"))));
  stream_.SetMaxDeletedId(StreamIdIn(FieldOf(info, "max-deleted-entry-id")));
  const auto added = static_cast<uint64_t>(FieldOf(info, "entries-added").integer);
  stream_.SetEntriesAdded(std::max(stream_.size(), added));
  return absl::OkStatus();
}

absl::Status StreamReader::ReadTime() {
  ASSIGN_OR_RETURN(const ReplyValue time, call_({"TIME"}));
  uint32_t seconds = 0;
  uint32_t micros = 0;
  if (time.elements.size() != 2 || !absl::SimpleAtoi(time.elements[0].text, &seconds) ||
      !absl::SimpleAtoi(time.elements[1].text, &micros)) {
    return absl::DataLossError("a malformed reply to TIME");
  }
  now_ms_ = int64_t{seconds} * 1000 + micros / 1000;
  return absl::OkStatus();
}

absl::Status StreamReader::ReadGroups() {
  ASSIGN_OR_RETURN(const ReplyValue groups, call_({"XINFO", "GROUPS", key_}));
  for (const ReplyValue& info : groups.elements) {
    const std::string name = FieldOf(info, "name").text;
    const ReplyValue read = FieldOf(info, "entries-read");
    const bool known = !read.is_null() && read.integer >= 0;
    node::StreamGroup* group =
        stream_.AddGroup(name, StreamIdIn(FieldOf(info, "last-delivered-id")),
                         known ? read.integer : node::StreamGroup::kReadUnknown);
    if (group == nullptr) return absl::DataLossError("two groups of one name");
    RETURN_IF_ERROR(ReadConsumers(name, *group));
    RETURN_IF_ERROR(ReadPending(name, *group));
  }
  return absl::OkStatus();
}

absl::Status StreamReader::ReadConsumers(const std::string& name, node::StreamGroup& group) {
  ASSIGN_OR_RETURN(const ReplyValue consumers, call_({"XINFO", "CONSUMERS", key_, name}));
  for (const ReplyValue& info : consumers.elements) {
    const std::string consumer = FieldOf(info, "name").text;
    if (group.FindConsumer(consumer) != nullptr) continue;
    group.AddConsumer(consumer, TimeBefore(FieldOf(info, "idle").integer));
  }
  return absl::OkStatus();
}

absl::Status StreamReader::ReadPending(const std::string& name, node::StreamGroup& group) {
  for (std::string from = "-";;) {
    ASSIGN_OR_RETURN(const ReplyValue page,
                     call_({"XPENDING", key_, name, from, "+", absl::StrCat(kElementsPerPage)}));
    for (const ReplyValue& entry : page.elements) {
      if (entry.elements.size() != 4) return absl::DataLossError("a malformed reply to XPENDING");
      const node::StreamId id = StreamIdIn(entry.elements[0]);
      const std::string& owner = entry.elements[1].text;
      const int64_t idle_ms = entry.elements[2].integer;
      const auto deliveries = static_cast<uint64_t>(entry.elements[3].integer);
      from = absl::StrCat("(", entry.elements[0].text);
      if (owner.empty() && idle_ms < 0) {
        group.GiveBack(id, deliveries);  // XNACK has released it.
        continue;
      }
      node::StreamConsumer* consumer = group.FindConsumer(owner);
      // The consumer may be newer than the list of consumers.
      if (consumer == nullptr) consumer = group.AddConsumer(owner, now_ms_);
      group.Assign(id, consumer, TimeBefore(idle_ms), deliveries);
    }
    if (page.elements.size() < kElementsPerPage) return absl::OkStatus();
  }
}

absl::Status EncodeStream(const std::string& key, CallSource call, node::RdbWriter& writer) {
  StreamReader reader(key, call);
  RETURN_IF_ERROR(reader.Read());
  writer.Type(node::StreamType().RdbTypeOf(reader.stream()));
  node::StreamType().Serialise(reader.stream(), writer);
  return absl::OkStatus();
}

struct TypeEncoder {
  std::string_view name;  // As TYPE replies it.
  absl::Status (*encode)(const std::string& key, CallSource call, node::RdbWriter& writer);
};
constexpr TypeEncoder kTypeEncoders[] = {
    {"string", &EncodeString},  {"list", &EncodeList}, {"set", &EncodeSet},
    {"zset", &EncodeSortedSet}, {"hash", &EncodeHash}, {"stream", &EncodeStream},
};

}  // namespace

absl::StatusOr<std::string> ReadAsPayload(const std::string& key, CallSource call) {
  ASSIGN_OR_RETURN(const ReplyValue type, call({"TYPE", key}));
  std::string payload;
  if (type.text == "none") return payload;
  for (const TypeEncoder& encoder : kTypeEncoders) {
    if (encoder.name != type.text) continue;
    node::RdbWriter writer(&payload, /*compress=*/false);
    RETURN_IF_ERROR(encoder.encode(key, call, writer));
    if (!payload.empty()) node::SealDump(&payload);
    return payload;
  }
  return absl::UnimplementedError(absl::StrCat("it cannot load a value of the type ", type.text));
}

}  // namespace slotmesh::admin
