// What the words of VADD and VSIM have in common: a vector, and options with a number.
//
// Pure but for the errors that are replied.
#ifndef SLOTMESH_NODE_COMMANDS_VECTOR_SETS_VECTOR_WORDS_H_
#define SLOTMESH_NODE_COMMANDS_VECTOR_SETS_VECTOR_WORDS_H_

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "node/commands/common/lookup.h"
#include "node/types/vector_set.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

inline constexpr std::string_view kInvalidVector = "ERR invalid vector specification";

// How many candidates a search may keep (EF).
inline constexpr int64_t kEffortMax = 1'000'000;

// FP32 bytes | VALUES n number ...: from word *at on, which is moved behind them. Empty if they are
// no vector, or one whose length is not finite.
std::vector<float> ParseVector(Args args, size_t* at);

inline void ReplyDimensionMismatch(CommandContext& ctx, size_t got, uint32_t dimensions) {
  ctx.reply().Error(
      StrCat("ERR Vector dimension mismatch - got ", got, " but set has ", dimensions));
}
inline void ReplyReductionMismatch(CommandContext& ctx, size_t got, uint32_t dimensions) {
  ctx.reply().Error(StrCat("ERR Input dimension mismatch for projection - got ", got,
                           " but projection expects ", dimensions));
}

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_VECTOR_SETS_VECTOR_WORDS_H_
