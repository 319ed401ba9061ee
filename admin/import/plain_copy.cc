#include "admin/import/plain_copy.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "admin/import/stream_copy.h"
#include "admin/resp/cause.h"
#include "node/codec/dump.h"
#include "node/codec/rdb_writer.h"

namespace slotmesh::admin {
namespace {

using node::RdbType;

// A scan may return a member twice. The value is a hash's value, a score, or empty.
using ScannedMembers = std::map<std::string, std::string>;

absl::StatusOr<ScannedMembers> ScanMembers(const char* command, const std::string& key,
                                           bool has_values, AskSource ask) {
  ScannedMembers members;
  const size_t step = has_values ? 2 : 1;
  std::string cursor = "0";
  do {
    absl::StatusOr<node::ReplyValue> page =
        ask({command, key, cursor, "COUNT", absl::StrCat(kElementsPerPage)});
    if (!page.ok()) return page.status();
    if (page->elements.size() != 2) {
      return absl::DataLossError(absl::StrCat("a malformed reply to ", command));
    }
    cursor = page->elements[0].text;
    std::vector<node::ReplyValue>& words = page->elements[1].elements;
    for (size_t i = 0; i + step <= words.size(); i += step) {
      members[std::move(words[i].text)] = has_values ? std::move(words[i + 1].text) : "";
    }
  } while (cursor != "0");
  return members;
}

// Each of the following writes the type and body of a value, or nothing if the value is gone.

absl::Status CopyString(const std::string& key, AskSource ask, node::RdbWriter& writer) {
  const absl::StatusOr<node::ReplyValue> value = ask({"GET", key});
  if (!value.ok() || value->is_null()) return value.status();
  writer.Type(RdbType::kString);
  writer.String(value->text);
  return absl::OkStatus();
}

absl::Status CopyList(const std::string& key, AskSource ask, node::RdbWriter& writer) {
  std::vector<std::string> elements;
  for (size_t count = kElementsPerPage; count == kElementsPerPage;) {
    absl::StatusOr<node::ReplyValue> page =
        ask({"LRANGE", key, absl::StrCat(elements.size()),
             absl::StrCat(elements.size() + kElementsPerPage - 1)});
    if (!page.ok()) return page.status();
    for (node::ReplyValue& element : page->elements) elements.push_back(std::move(element.text));
    count = page->elements.size();
  }
  if (elements.empty()) return absl::OkStatus();
  writer.Type(RdbType::kList);
  writer.Length(elements.size());
  for (const std::string& element : elements) writer.String(element);
  return absl::OkStatus();
}

absl::Status CopySet(const std::string& key, AskSource ask, node::RdbWriter& writer) {
  const absl::StatusOr<ScannedMembers> members = ScanMembers("SSCAN", key, false, ask);
  if (!members.ok() || members->empty()) return members.status();
  writer.Type(RdbType::kSet);
  writer.Length(members->size());
  for (const auto& [member, unused] : *members) writer.String(member);
  return absl::OkStatus();
}

absl::Status CopySortedSet(const std::string& key, AskSource ask, node::RdbWriter& writer) {
  const absl::StatusOr<ScannedMembers> members = ScanMembers("ZSCAN", key, true, ask);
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
                                                             AskSource ask) {
  std::map<std::string, int64_t> expiries;
  for (auto next = fields.begin(); next != fields.end();) {
    std::vector<std::string> names;
    for (; next != fields.end() && names.size() < kElementsPerPage; ++next) {
      names.push_back(next->first);
    }
    std::vector<std::string> words = {"HPEXPIRETIME", key, "FIELDS", absl::StrCat(names.size())};
    words.insert(words.end(), names.begin(), names.end());
    const absl::StatusOr<node::ReplyValue> times = ask(std::move(words));
    if (CauseOf(times.status()) == Cause::kUnknownCommand) break;
    if (!times.ok()) return times.status();
    for (size_t i = 0; i < std::min(names.size(), times->elements.size()); ++i) {
      const int64_t time = times->elements[i].integer;
      if (time != node::kRdbNoExpiry) expiries[names[i]] = std::max<int64_t>(time, 1);
    }
  }
  return expiries;
}

absl::Status CopyHash(const std::string& key, AskSource ask, node::RdbWriter& writer) {
  const absl::StatusOr<ScannedMembers> fields = ScanMembers("HSCAN", key, true, ask);
  if (!fields.ok() || fields->empty()) return fields.status();
  const auto expiries = FieldExpiries(key, *fields, ask);
  if (!expiries.ok()) return expiries.status();
  writer.Type(RdbType::kHash2);
  writer.Length(fields->size());
  for (const auto& [field, value] : *fields) {
    writer.String(field);
    writer.String(value);
    const auto expiry = expiries->find(field);
    writer.Millis(expiry == expiries->end() ? node::kRdbNoExpiry : expiry->second);
  }
  return absl::OkStatus();
}

struct PlainType {
  std::string_view name;  // As TYPE replies it.
  absl::Status (*copy)(const std::string& key, AskSource ask, node::RdbWriter& writer);
};
constexpr PlainType kPlainTypes[] = {
    {"string", &CopyString},  {"list", &CopyList}, {"set", &CopySet},
    {"zset", &CopySortedSet}, {"hash", &CopyHash}, {"stream", &CopyStream},
};

}  // namespace

absl::StatusOr<std::string> ReadAsPayload(const std::string& key, AskSource ask) {
  const absl::StatusOr<node::ReplyValue> type = ask({"TYPE", key});
  if (!type.ok()) return type.status();
  std::string payload;
  if (type->text == "none") return payload;
  for (const PlainType& plain : kPlainTypes) {
    if (plain.name != type->text) continue;
    node::RdbWriter writer(&payload, /*compress=*/false);
    if (absl::Status copied = plain.copy(key, ask, writer); !copied.ok()) return copied;
    if (!payload.empty()) node::SealDump(&payload);
    return payload;
  }
  return absl::UnimplementedError(absl::StrCat("it cannot load a value of the type ", type->text));
}

}  // namespace slotmesh::admin
