// The figures that INFO on the single port collects from all nodes, and the sections that show
// them.
//
// Each node counts the clients of its single port, and describes the user's databases of which it
// is the primary. The owner of the selected database also writes the sections of InfoPlace::kOwner.
// In those, the counts of connections and subscriptions are sums over all nodes. Engine thread
// only.
#ifndef SLOTMESH_NODE_COMMANDS_SERVER_INFO_SINGLE_PORT_H_
#define SLOTMESH_NODE_COMMANDS_SERVER_INFO_SINGLE_PORT_H_

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "node/commands/server/server.h"
#include "node/engine/all_nodes.h"
#include "node/engine/engine.h"

namespace slotmesh::node {

struct ClientCounts {
  int64_t connected = 0;
  int64_t blocked = 0;
  int64_t tracking = 0;
  int64_t subscribed = 0;
};

// Figures of the section Clients that the node of the keys counts.
inline constexpr std::array<std::string_view, 5> kWaitFields = {
    "watching_clients", "clients_in_timeout_table", "total_watched_keys", "total_blocking_keys",
    "total_blocking_keys_on_nokey"};
using WaitCounts = std::array<uint64_t, kWaitFields.size()>;
WaitCounts CountWaits(const Engine& engine);

// The name in SinglePortInfo::of_owner for the sections of modules. An owner always sends it.
inline constexpr std::string_view kSectionsOfModules = "of-modules";

struct SinglePortInfo {
  // The lines of one database in the sections Keyspace and Keysizes, with their line ends.
  struct Lines {
    std::string keyspace;
    std::string key_sizes;
  };

  ClientCounts clients;
  std::map<uint64_t, Lines> databases;  // By the number that the client knows.
  WaitCounts waits = {};
  int64_t port = 0;
  const Database* selected = nullptr;
  // The sections that the owner has written, by name. Empty if it has not answered.
  std::map<std::string, std::string, std::less<>> of_owner;
};

// The request of Topic::kInfo for an INFO command with these words. The owner of the database with
// index `database` is to write its sections.
OwnedArgs InfoRequest(const Client& client, int database, Args words);
AllNodes::Answer AnswerInfo(Engine& engine, ServerFamily& family, Args request);
// `answers` includes that of this node.
SinglePortInfo CombineInfo(const Engine& engine, const Client& client,
                           const AllNodes::Answers& answers);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_SERVER_INFO_SINGLE_PORT_H_
