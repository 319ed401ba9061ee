// The fields of a reply to INFO. Pure.
#ifndef SLOTMESH_ADMIN_RESP_INFO_FIELDS_H_
#define SLOTMESH_ADMIN_RESP_INFO_FIELDS_H_

#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_split.h"
#include "slots/strings.h"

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

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_RESP_INFO_FIELDS_H_
