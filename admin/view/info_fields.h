// The fields of a reply to INFO. Pure.
#ifndef SLOTMESH_ADMIN_VIEW_INFO_FIELDS_H_
#define SLOTMESH_ADMIN_VIEW_INFO_FIELDS_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {

using InfoFields = std::map<std::string, std::string>;

inline InfoFields ParseInfoFields(std::string_view info) {
  InfoFields fields;
  for (const absl::string_view line : absl::StrSplit(ToAbsl(info), "\r\n")) {
    fields.insert(
        std::pair<std::string, std::string>(absl::StrSplit(line, absl::MaxSplits(':', 1))));
  }
  return fields;
}

// Empty if the field is missing.
inline std::string InfoField(const InfoFields& fields, const std::string& name) {
  const auto found = fields.find(name);
  return found == fields.end() ? "" : found->second;
}

// 0 if the field is missing or no number.
inline uint64_t InfoNumber(const InfoFields& fields, const std::string& name) {
  uint64_t number = 0;
  return absl::SimpleAtoi(InfoField(fields, name), &number) ? number : 0;
}

// The keys of all databases. The field of one is "db0:keys=1,expires=0".
inline uint64_t InfoKeys(const InfoFields& fields) {
  uint64_t all = 0;
  for (const auto& [name, value] : fields) {
    if (!name.starts_with("db") || !value.starts_with("keys=")) continue;
    const size_t begin = value.find('=') + 1;
    uint64_t keys = 0;
    if (absl::SimpleAtoi(value.substr(begin, value.find(',') - begin), &keys)) all += keys;
  }
  return all;
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_INFO_FIELDS_H_
