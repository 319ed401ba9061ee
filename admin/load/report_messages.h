// Converts the reports of admin/load/reports.h to and from serialized messages of
// admin/load/reports.proto. Only its source includes the generated header. Pure functions.
#ifndef SLOTMESH_ADMIN_LOAD_REPORT_MESSAGES_H_
#define SLOTMESH_ADMIN_LOAD_REPORT_MESSAGES_H_

#include <optional>
#include <string>
#include <string_view>

namespace slotmesh::admin {

// These two exist for the same types as EncodeReport().
template <typename Report>
std::string SerializeReport(const Report& report);
// Absent if `bytes` are malformed, or if a number is out of range. Skips unknown fields.
template <typename Report>
std::optional<Report> ParseReport(std::string_view bytes);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_LOAD_REPORT_MESSAGES_H_
