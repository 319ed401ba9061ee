// Any bytes from a peer are decoded or refused, and a decoded report survives encoding.
#include <cstddef>
#include <cstdint>

#include "admin/view/health_report.h"
#include "slots/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using slotmesh::admin::DecodeHealthReport;
  const auto report = DecodeHealthReport({reinterpret_cast<const char*>(data), size});
  if (report.has_value()) CHECK(DecodeHealthReport(EncodeHealthReport(*report)) == report);
  return 0;
}
