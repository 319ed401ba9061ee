// Text as the value of a metric's label.
//
// Some labels are what users chose: the code of an error that a script made up, the name of a
// module's command. Prometheus drops a whole page for one label that is not UTF-8, and long ones
// take its memory. Pure.
#ifndef SLOTMESH_ADMIN_MONITORING_LABEL_TEXT_H_
#define SLOTMESH_ADMIN_MONITORING_LABEL_TEXT_H_

#include <cstddef>
#include <string>
#include <string_view>

namespace slotmesh::admin {

inline constexpr size_t kLabelTextMax = 128;  // Bytes.

// The text with U+FFFD for each byte that belongs to no character, cut behind a character.
std::string LabelText(std::string_view text);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_MONITORING_LABEL_TEXT_H_
