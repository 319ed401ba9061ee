#include "admin/view/byte_text.h"

#include "absl/strings/str_format.h"

namespace slotmesh::admin {

std::string HumanBytes(uint64_t bytes) {
  if (bytes < 1000) return absl::StrFormat("%d B", bytes);
  double value = static_cast<double>(bytes);
  for (const char* unit : {"kB", "MB", "GB", "TB", "PB"}) {
    value /= 1000;
    if (value < 999.95) return absl::StrFormat("%.*f %s", value < 9.995 ? 2 : 1, value, unit);
  }
  return absl::StrFormat("%.0f EB", value / 1000);
}

}  // namespace slotmesh::admin
