// Passes an error up to the caller of a function that returns absl::Status or absl::StatusOr.
#ifndef SLOTMESH_SLOTS_BASE_STATUS_MACROS_H_
#define SLOTMESH_SLOTS_BASE_STATUS_MACROS_H_

#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

#define RETURN_IF_ERROR(...)                                                                \
  do {                                                                                      \
    if (absl::Status macro_status = (__VA_ARGS__); !macro_status.ok()) return macro_status; \
  } while (false)

// As in `ASSIGN_OR_RETURN(const int port, ParsePort(text));`. It expands to several statements, so
// the body of an `if` or a loop needs braces.
#define ASSIGN_OR_RETURN(variable, ...) \
  SLOTMESH_ASSIGN_THROUGH(SLOTMESH_NUMBERED(__LINE__), variable, __VA_ARGS__)

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are declarations.
#define SLOTMESH_ASSIGN_THROUGH(result, variable, ...) \
  auto result = (__VA_ARGS__);                         \
  if (!result.ok()) return result.status();            \
  variable = *std::move(result)
// NOLINTEND(bugprone-macro-parentheses)
#define SLOTMESH_NUMBERED(line) SLOTMESH_PASTED(line)
#define SLOTMESH_PASTED(line) macro_result_##line

#endif  // SLOTMESH_SLOTS_BASE_STATUS_MACROS_H_
