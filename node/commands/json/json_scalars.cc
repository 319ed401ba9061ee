// The commands that change numbers, strings and booleans.
#include <utility>

#include "node/commands/json/json_handlers.h"
#include "node/commands/json/json_update.h"
#include "node/json/arithmetic.h"

namespace slotmesh::node::json {
namespace {

void ChangeNumbers(CommandContext& ctx, Args args, Operation operation) {
  Update update(ctx, args[2]);
  Value operand;
  if (ctx.reply().resp3()) update.ReplyForEachMatch();
  if (!update.Open(&View::is_number, "Path does not exist or does not contains a number")) return;
  if (!update.targets().empty() && !ParseValue(ctx, args[3], &operand)) return;
  for (Update::Target& target : update.targets()) {
    if (!operand.view().is_number()) return ctx.reply().Error("-bad input number");
    absl::StatusOr<Value> result = Compute(target.value, operation, operand.view());
    if (!Succeeds(ctx, result.status())) return;
    target.result = *std::move(result);
  }
  update.Apply([](Value& root, Update::Target& target) {
    Replace(root, target.location, Value::CopyOf(target.result->view()));
  });
  ctx.reply().resp3() ? update.ReplyResults(ReplyFormat::kExpand) : update.ReplyResultsAsText();
}

}  // namespace

void NumIncrBy(CommandContext& ctx, Args args) { ChangeNumbers(ctx, args, Operation::kAdd); }
void NumMultBy(CommandContext& ctx, Args args) { ChangeNumbers(ctx, args, Operation::kMultiply); }
void NumPowBy(CommandContext& ctx, Args args) { ChangeNumbers(ctx, args, Operation::kPower); }

void StrAppend(CommandContext& ctx, Args args) {
  const bool has_path = args.size() > 3;
  Update update(ctx, has_path ? args[2] : ".");
  Value suffix;
  if (!update.Open(&View::is_string, "Path does not exist or not a string")) return;
  if (!update.targets().empty()) {
    if (!ParseValue(ctx, args[has_path ? 3 : 2], &suffix)) return;
    if (!suffix.view().is_string()) return ctx.reply().Error(kExpectedString);
    if (!update.Admit(suffix.view().string().size())) return;
  }
  update.Apply([&](Value& root, Update::Target& target) {
    Value joined = Value::OfString(target.value.string(), suffix.view().string());
    target.result = Value::OfInteger(joined.view().string().size());
    Replace(root, target.location, std::move(joined));
  });
  update.ReplyResults(ReplyFormat::kExpand);
}

void Toggle(CommandContext& ctx, Args args) {
  Update update(ctx, args[2]);
  if (!update.Open(&View::is_boolean, "Path does not exist or not a bool")) return;
  update.Apply([&](Value& root, Update::Target& target) {
    const bool toggled = !target.value.boolean();
    Replace(root, target.location, Value::OfBoolean(toggled));
    target.result = update.legacy() ? Value::OfBoolean(toggled) : Value::OfInteger(toggled);
  });
  update.ReplyResults(update.legacy() ? ReplyFormat::kText : ReplyFormat::kExpand);
}

}  // namespace slotmesh::node::json
