// AROP: one result from all elements of a range.
#include <cmath>
#include <cstdio>
#include <variant>

#include "node/commands/arrays/arrays_handlers.h"
#include "node/commands/common/lookup.h"
#include "node/types/array_numbers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kUnknownOperation = "ERR unknown operation";
constexpr std::string_view kMatchWithoutValue = "ERR MATCH requires a value argument";

enum class Counted : uint8_t { kAll = 0, kEqual = 1 };

struct ArrayOperation {
  std::string_view name;
  std::variant<NumberFold, BitFold, Counted> result;
};

constexpr ArrayOperation kOperations[] = {
    {"SUM", NumberFold::kSum}, {"MIN", NumberFold::kLeast}, {"MAX", NumberFold::kGreatest},
    {"AND", BitFold::kAnd},    {"OR", BitFold::kOr},        {"XOR", BitFold::kXor},
    {"USED", Counted::kAll},   {"MATCH", Counted::kEqual},
};

const ArrayOperation* OperationOrReply(CommandContext& ctx, Args args) {
  for (const ArrayOperation& operation : kOperations) {
    if (!EqualsIgnoreCase(args[4], operation.name)) continue;
    const Counted* counted = std::get_if<Counted>(&operation.result);
    const bool takes_value = counted != nullptr && *counted == Counted::kEqual;
    if (args.size() == (takes_value ? 6 : 5)) return &operation;
    ctx.reply().Error(takes_value ? std::string(kMatchWithoutValue)
                                  : WrongArity(ctx.command().full_name()));
    return nullptr;
  }
  ctx.reply().Error(kUnknownOperation);
  return nullptr;
}

void ReplyNumber(Reply& reply, std::optional<long double> number) {
  if (!number) return reply.Null();
  if (std::isnan(*number)) return reply.Bulk("nan");
  char text[64];
  const int size = std::snprintf(text, sizeof(text), "%.17Lg", *number);
  reply.Bulk({text, static_cast<size_t>(size)});
}

}  // namespace

// AROP key start end SUM|MIN|MAX|AND|OR|XOR|USED
// AROP key start end MATCH value
void ArOp(CommandContext& ctx, Args args) {
  const std::optional<uint64_t> first = ArrayIndexOrReply(ctx, args[2]);
  if (!first) return;
  const std::optional<uint64_t> last = ArrayIndexOrReply(ctx, args[3]);
  if (!last) return;
  const ArrayOperation* operation = OperationOrReply(ctx, args);
  if (operation == nullptr) return;
  const Array* array;
  if (!FindObject(ctx, ctx.Key(1), &array)) return;
  Reply& reply = ctx.reply();
  const Counted* counted = std::get_if<Counted>(&operation->result);
  if (array == nullptr) return counted == nullptr ? reply.Null() : reply.Integer(0);
  if (const auto* numbers = std::get_if<NumberFold>(&operation->result)) {
    return ReplyNumber(reply, FoldNumbers(*array, *first, *last, *numbers));
  }
  if (const auto* bits = std::get_if<BitFold>(&operation->result)) {
    const std::optional<int64_t> result = FoldBits(*array, *first, *last, *bits);
    return result ? reply.Integer(*result) : reply.Null();
  }
  uint64_t count = 0;
  array->Walk(*first, *last, [&](uint64_t, std::string_view text) {
    count += *counted == Counted::kAll || text == args[5];
    return true;
  });
  ReplyUnsigned(reply, count);
}

}  // namespace slotmesh::node
