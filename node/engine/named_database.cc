#include "node/engine/named_database.h"

#include <utility>

#include "node/engine/single_port.h"
#include "node/resp/errors.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

template <typename T>
std::optional<T> OrReply(CommandContext& ctx, absl::StatusOr<T> found) {
  if (found.ok()) return *std::move(found);
  ctx.reply().Error(ToStd(found.status().message()));
  return std::nullopt;
}

// Only the journal may name a whole database by its index.
bool IsIndex(CommandContext& ctx, int64_t number) {
  if (number < 0 || number > INT32_MAX) return false;
  if (number < ctx.keyspace().database_count()) return true;
  return IsReplayed(ctx.origin()) && ctx.keyspace().Has(static_cast<int>(number));
}

}  // namespace

std::optional<int> NamedDatabaseOrReply(CommandContext& ctx, int64_t number) {
  const Client& client = ctx.client();
  SinglePort* const port = client.single_port ? ctx.engine().single_port : nullptr;
  if (port != nullptr ? !port->IsValidNumber(client, number) : !IsIndex(ctx, number)) {
    ctx.reply().Error(errors::kDbIndexOutOfRange);
    return std::nullopt;
  }
  if (port == nullptr) return static_cast<int>(number);
  return OrReply(ctx, port->FindHere(client, static_cast<int>(number)));
}

std::optional<std::vector<int>> VisibleDatabasesOrReply(CommandContext& ctx) {
  const Client& client = ctx.client();
  if (!client.single_port || client.single.flushes_selected) {
    return std::vector<int>{client.database};
  }
  return OrReply(ctx, ctx.engine().single_port->FindAllHere(client));
}

}  // namespace slotmesh::node
