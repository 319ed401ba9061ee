#include "node/sketches/sketch.h"

#include <cstdint>
#include <string_view>

#include "absl/status/status.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

absl::Status CheckSketchGrowth(uint64_t held, double more, AdmitBytes admit) {
  if (static_cast<double>(held) + more > kSketchBytesMax)
    return SketchLimitError(kSketchBytesMax, "bytes");
  return admit(static_cast<uint64_t>(more)) ? absl::OkStatus()
                                            : absl::CancelledError("not admitted");
}

absl::Status SketchLimitError(uint64_t most, std::string_view what) {
  return absl::OutOfRangeError(StrCat("the sketch would exceed the limit of ", most, " ", what));
}

}  // namespace slotmesh::node
