#include "slots/base/check.h"

#include <cstdio>
#include <cstdlib>

namespace slotmesh {

void CheckFailed(const char* file, int line, const char* condition) {
  std::fprintf(stderr, "%s:%d: check failed: %s\n", file, line, condition);
  std::fflush(stderr);
  std::abort();
}

}  // namespace slotmesh
