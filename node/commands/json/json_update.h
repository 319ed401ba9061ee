// A command that changes each selected value of one kind, and replies with a result for each.
//
// The handler opens the update, checks all targets, applies the change, and replies. So an error
// changes nothing. A value that the path selects twice changes once. Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_JSON_JSON_UPDATE_H_
#define SLOTMESH_NODE_COMMANDS_JSON_JSON_UPDATE_H_

#include <optional>
#include <string_view>

#include "absl/container/inlined_vector.h"
#include "absl/functional/function_ref.h"
#include "node/commands/json/json_replies.h"
#include "node/commands/json/json_request.h"

namespace slotmesh::node::json {

class Update {
 public:
  using Result = std::optional<Value>;
  struct Target {
    View value;
    Location location;
    Result result = {};
  };

  Update(CommandContext& ctx, std::string_view path)
      : ctx_(ctx), key_(ctx.Key(1)), path_(path), legacy_(Path::IsLegacy(path)) {}

  bool legacy() const { return legacy_; }
  // Makes a legacy path behave like a JSONPath.
  void ReplyForEachMatch() { legacy_ = false; }

  // Finds the values that `accepts` is true of. A legacy path without one gives `legacy_error`.
  // Returns false after an error reply, as Admit() does.
  bool Open(bool (View::*accepts)() const, std::string_view legacy_error);
  absl::Span<Target> targets() { return absl::MakeSpan(targets_); }
  // Checks that each target may grow by so much.
  bool Admit(size_t bytes) { return AdmitGrowth(ctx_, *document_, bytes * targets_.size()); }

  // Calls `change` for each target, with a fresh view. A target without a result is unchanged.
  void Apply(absl::FunctionRef<void(Value& root, Target& target)> change);

  // Replies with the last result for a legacy path, and else with one or null for each match.
  void ReplyResults(ReplyFormat format) const;
  // The same as one JSON text.
  void ReplyResultsAsText() const;

 private:
  // `index` is one of Targets::matches(). Null if that match has no result.
  const Value* ResultOf(uint32_t index) const;

  CommandContext& ctx_;
  const HashedKey key_;
  const std::string_view path_;
  bool legacy_;
  Document* document_ = nullptr;
  Targets selected_;
  absl::InlinedVector<Target, 2> targets_;
  absl::InlinedVector<const Target*, 2> accepted_;  // For each of selected_.all(), or null.
};

}  // namespace slotmesh::node::json

#endif  // SLOTMESH_NODE_COMMANDS_JSON_JSON_UPDATE_H_
