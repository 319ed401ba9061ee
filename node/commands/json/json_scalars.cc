// The commands that change numbers, strings and booleans.
#include <cmath>
#include <cstdint>
#include <utility>

#include "absl/status/statusor.h"
#include "node/commands/json/json_handlers.h"
#include "node/commands/json/json_update.h"
#include "node/json/value.h"

namespace slotmesh::node::json {
namespace {

enum class Operation : uint8_t { kAdd, kMultiply, kPower };

bool Overflows(Integer a, Operation operation, Integer b, Integer* result) {
  if (operation == Operation::kAdd) return __builtin_add_overflow(a, b, result);
  if (operation == Operation::kMultiply) return __builtin_mul_overflow(a, b, result);
  // Exponentiation by squaring. The last square is skipped, because it could overflow unused.
  for (*result = 1; b > 0; b /= 2) {
    if (b % 2 == 1 && __builtin_mul_overflow(*result, a, result)) return true;
    if (b > 1 && __builtin_mul_overflow(a, a, &a)) return true;
  }
  return b < 0;  // A negative exponent counts as an overflow.
}

double ComputeDouble(double a, Operation operation, double b) {
  if (operation == Operation::kPower) return std::pow(a, b);
  return operation == Operation::kAdd ? a + b : a * b;
}

// As in RedisJSON, two int64 give an int64, or OUT_OF_RANGE. With a larger integer, the result is
// exact if it fits 64 bits. Otherwise it is a double, as files of earlier releases expect.
absl::StatusOr<Value> Compute(View a, Operation operation, View b) {
  if (a.kind() == Kind::kInteger && b.kind() == Kind::kInteger) {
    const bool are_int64 = a.is_int64() && b.is_int64();
    const Integer largest = are_int64 ? Integer{INT64_MAX} : Integer{UINT64_MAX};
    Integer exact = 0;
    if (!Overflows(a.integer(), operation, b.integer(), &exact) && exact >= INT64_MIN &&
        exact <= largest) {
      return Value::OfInteger(exact);
    }
    if (are_int64) return absl::OutOfRangeError("numeric overflow");
  }
  const double result = ComputeDouble(a.number(), operation, b.number());
  if (!std::isfinite(result)) return absl::OutOfRangeError("result is not a number");
  return Value::OfDouble(result);
}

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
