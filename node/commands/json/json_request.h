// The first steps of the JSON commands: finding the document, the matches and the arguments.
//
// Engine thread only. A function that returns false has replied with the error.
#ifndef SLOTMESH_NODE_COMMANDS_JSON_JSON_REQUEST_H_
#define SLOTMESH_NODE_COMMANDS_JSON_JSON_REQUEST_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "absl/container/inlined_vector.h"
#include "absl/status/status.h"
#include "node/engine/command_context.h"
#include "node/json/document.h"
#include "node/json/targets.h"

namespace slotmesh::node::json {

inline constexpr char kNoKey[] = "could not perform this operation on a key that doesn't exist";
inline constexpr char kNoPath[] = "Path does not exist";
inline constexpr char kNoArray[] = "Path does not exist or not an array";
inline constexpr char kExpectedString[] = "WRONGTYPE wrong type of path value - expected string";

inline std::string_view PathOrRoot(Args args, size_t word) {
  return word < args.size() ? args[word] : ".";
}

// The element nearest to an index, which counts from the end if it is negative. REQUIRES: size > 0.
inline uint32_t ClampIndex(int64_t index, int64_t size) {
  return std::clamp<int64_t>(index < 0 ? size + index : index, 0, size - 1);
}

inline bool Succeeds(CommandContext& ctx, const absl::Status& status) {
  if (!status.ok()) ctx.reply().Error(status);
  return status.ok();
}
bool RefuseArity(CommandContext& ctx);
bool ParseValue(CommandContext& ctx, std::string_view text, Value* value);
bool ParseIndex(CommandContext& ctx, std::string_view text, int64_t* index);

// *document is null if the key is absent.
bool FindDocument(CommandContext& ctx, const HashedKey& key, const Document** document);
bool FindDocumentToWrite(CommandContext& ctx, const HashedKey& key, Document** document);

// The work that a request's paths may cause in a document. A copy repeats what its source has
// accepted, so it has no limit.
int64_t StepsFor(CommandContext& ctx, const Document& document);

using Matches = absl::InlinedVector<View, 4>;
absl::Status FindMatches(const Document& document, const Path& path, bool first_only,
                         int64_t* steps, Matches* matches);
bool FindTargets(CommandContext& ctx, const Document& document, std::string_view path,
                 Targets* targets);

// Checks the document's limit and maxmemory before a change allocates about so many bytes.
bool AdmitGrowth(CommandContext& ctx, const Document& document, size_t bytes);

// Reports a change to WATCH, tracking, the journal and the listeners of keyspace events. A module
// may change any key in its listener, so the caller must not use the document afterwards.
void FinishChange(CommandContext& ctx, const HashedKey& key, std::string_view event);
// The event has the command's name.
inline void FinishChange(CommandContext& ctx, const HashedKey& key) {
  FinishChange(ctx, key, ctx.command().spec().name);
}

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_COMMANDS_JSON_JSON_REQUEST_H_
