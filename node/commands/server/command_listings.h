// Caches the replies that describe commands. Cluster clients request COMMAND when they connect,
// and redis-cli requests COMMAND DOCS. Each of these takes several hundred microseconds to build.
//
// Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_SERVER_COMMAND_LISTINGS_H_
#define SLOTMESH_NODE_COMMANDS_SERVER_COMMAND_LISTINGS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <tuple>

#include "absl/functional/function_ref.h"
#include "node/engine/command_context.h"

namespace slotmesh::node {

class CommandListings {
 public:
  enum class Kind : uint8_t { kCount, kInfo, kDocs };

  // Replies what `build` writes. Calls it only if no client that sees the same commands has asked
  // since the registry last changed. `only` is set if the reply describes just that command.
  void Send(CommandContext& ctx, Kind kind, absl::FunctionRef<void(Reply&)> build,
            const Command* only = nullptr);

 private:
  // The kind, the one command, the protocol, and the two fields that Client::Sees() reads.
  using Key = std::tuple<Kind, const Command*, Protocol, bool, bool>;

  uint64_t registry_version_ = 0;
  std::map<Key, std::shared_ptr<const std::string>> replies_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_SERVER_COMMAND_LISTINGS_H_
