#include "admin/load/client_line.h"

#include <map>
#include <string>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "slots/strings.h"

namespace slotmesh::admin {

ClientLoad ParseClientLine(std::string_view line) {
  std::map<absl::string_view, absl::string_view> fields;
  for (const absl::string_view field : absl::StrSplit(ToAbsl(line), ' ')) {
    fields.insert(std::pair<absl::string_view, absl::string_view>(
        absl::StrSplit(field, absl::MaxSplits('=', 1))));
  }
  const auto text = [&](const char* name) {
    return std::string(fields[name].substr(0, kReportedTextBytesMax));
  };
  const auto number = [&](const char* name) {
    uint64_t value = 0;
    return absl::SimpleAtoi(fields[name], &value) ? value : 0;
  };
  return {.id = number("id"),
          .address = text("addr"),
          .name = text("name"),
          .user = text("user"),
          .library = text("lib-name"),
          .flags = text("flags"),
          .command = fields["cmd"] == "NULL" ? "" : text("cmd"),
          .age_seconds = number("age"),
          .idle_seconds = number("idle"),
          .memory_bytes = number("tot-mem"),
          .commands = number("tot-cmds")};
}

}  // namespace slotmesh::admin
