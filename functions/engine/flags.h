// What scripts and functions declare of themselves, and the first line in which they do:
// `#!lua flags=no-writes,allow-stale` of a script, `#!lua name=mylib` of a library.
//
// Pure functions; safe from any thread. Errors are messages for the client, without a code.
#ifndef SLOTMESH_FUNCTIONS_ENGINE_FLAGS_H_
#define SLOTMESH_FUNCTIONS_ENGINE_FLAGS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "absl/status/statusor.h"
#include "node/registry/command_spec.h"
#include "slots/base/bitmask.h"

namespace slotmesh::functions {

enum class ScriptFlag : uint32_t {
  kNone = 0,
  kNoWrites = 1u << 0,
  kAllowOom = 1u << 1,
  kAllowStale = 1u << 2,
  kNoCluster = 1u << 3,
  kAllowCrossSlotKeys = 1u << 4,
  // A script without a first line of this kind: it declares nothing, and is judged by what it does.
  kUndeclared = 1u << 5,
};
std::true_type IsBitmask(ScriptFlag);

// "no-writes" and so on, exactly; nothing for another word.
std::optional<ScriptFlag> ParseFlag(std::string_view word);
// The names of the flags that are set.
std::vector<std::string_view> FlagNames(ScriptFlag flags);

// What a call needs, given what EVAL's or FCALL's row says and what its code declares: whether it
// writes, needs memory, may run on stale data.
node::Flag CommandFlags(node::Flag row, ScriptFlag flags);

// A script as EVAL gets it: its flags, and what there is to compile. Line numbers stay: the first
// line is kept as an empty one.
struct ScriptHead {
  std::string engine = "lua";
  ScriptFlag flags = ScriptFlag::kUndeclared;
  std::string_view body;
};
absl::StatusOr<ScriptHead> ParseScript(std::string_view text);

// A library as it is stored. That of a tenant has a prefix (slots/tenant_libraries.h).
struct LibraryHead {
  std::string engine;
  std::string name;       // With the prefix.
  std::string_view body;  // Begins with the first line's end.
};
absl::StatusOr<LibraryHead> ParseLibrary(std::string_view stored);

// Letters, digits and underscores, at least one.
bool IsLibraryName(std::string_view name);
inline constexpr std::string_view kBadName =
    "Library names can only contain letters, numbers, or underscores(_) and must be at least one "
    "character long";

}  // namespace slotmesh::functions

#endif  // SLOTMESH_FUNCTIONS_ENGINE_FLAGS_H_
