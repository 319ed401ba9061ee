// Splits a text file that people edit, such as a configuration or ACL file, into lines.
#ifndef SLOTMESH_NODE_RESP_TEXT_LINES_H_
#define SLOTMESH_NODE_RESP_TEXT_LINES_H_

#include <string_view>
#include <vector>

#include "absl/status/status.h"

namespace slotmesh::node {

// The lines point into `text`. They exclude the line feed and a UTF-8 byte order mark at the start
// of the text. The last line needs no line feed. Carriage returns separate lines only in a text
// without any line feed; otherwise they stay in their lines.
std::vector<std::string_view> TextLines(std::string_view text);

// Refuses UTF-16, which Windows PowerShell writes by default. The message says how to fix the file.
absl::Status CheckTextEncoding(std::string_view text);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_RESP_TEXT_LINES_H_
