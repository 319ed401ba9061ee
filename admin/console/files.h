// The console's files, which the build embeds: those of admin/console/web/, and Debian's the chart
// library.
#ifndef SLOTMESH_ADMIN_CONSOLE_FILES_H_
#define SLOTMESH_ADMIN_CONSOLE_FILES_H_

#include <span>
#include <string_view>

namespace slotmesh::admin {

struct ConsoleFile {
  std::string_view name;  // Such as "index.html".
  std::string_view bytes;
};

// The bytes live as long as the program.
std::span<const ConsoleFile> ConsoleFiles();

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CONSOLE_FILES_H_
