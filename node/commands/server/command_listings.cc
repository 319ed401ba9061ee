#include "node/commands/server/command_listings.h"

#include <utility>

namespace slotmesh::node {

void CommandListings::Send(CommandContext& ctx, Kind kind, absl::FunctionRef<void(Reply&)> build,
                           const Command* only) {
  const uint64_t version = ctx.engine().registry.version();
  if (std::exchange(registry_version_, version) != version) replies_.clear();
  const Protocol protocol = ctx.reply().protocol();
  std::shared_ptr<const std::string>& cached =
      replies_[{kind, only, protocol, ctx.client().single_port, ctx.client().internal}];
  if (cached == nullptr) {
    OutputBuffer buffer;
    Reply reply(&buffer, protocol);
    build(reply);
    cached = std::make_shared<const std::string>(buffer.ToString());
  }
  ctx.reply().buffer().AppendShared(cached, *cached);
}

}  // namespace slotmesh::node
