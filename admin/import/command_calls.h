// Reads a server's INFO commandstats, to notice commands that tracking does not report. Pure.
#ifndef SLOTMESH_ADMIN_IMPORT_COMMAND_CALLS_H_
#define SLOTMESH_ADMIN_IMPORT_COMMAND_CALLS_H_

#include <cstdint>
#include <cstdlib>
#include <initializer_list>
#include <string>
#include <string_view>

#include "absl/strings/ascii.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {

// The sum of the calls of these commands, whose names must be in lower case.
inline uint64_t CountCalls(std::string_view command_stats,
                           std::initializer_list<std::string_view> commands) {
  // Redis shows a module's commands in the case in which the module has registered them.
  const std::string text = absl::AsciiStrToLower(ToAbsl(command_stats));
  uint64_t calls = 0;
  for (const std::string_view command : commands) {
    const std::string field = StrCat("cmdstat_", command, ":calls=");
    const size_t at = text.find(field);
    if (at != std::string::npos) calls += std::strtoull(&text[at + field.size()], nullptr, 10);
  }
  return calls;
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_COMMAND_CALLS_H_
