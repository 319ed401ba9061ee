// The figures that INFO on the single port collects from all nodes, and the sections that show
// them.
//
// Each node counts the clients of its single port, and describes the user's databases of which it
// is the primary. Engine thread only.
#ifndef SLOTMESH_NODE_COMMANDS_INFO_SINGLE_PORT_H_
#define SLOTMESH_NODE_COMMANDS_INFO_SINGLE_PORT_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "node/command/all_nodes.h"
#include "node/command/client_table.h"
#include "node/command/engine.h"

namespace slotmesh::node {

struct ClientCounts {
  int64_t connected = 0;
  int64_t blocked = 0;
  int64_t tracking = 0;
  int64_t subscribed = 0;
};

struct SinglePortInfo {
  // The lines of one database in the sections Keyspace and Keysizes, with their line ends.
  struct Lines {
    std::string keyspace;
    std::string key_sizes;
  };

  ClientCounts clients;
  std::map<uint64_t, Lines> databases;  // By the number that the client knows.
  int64_t port = 0;
  std::string policy;  // Of the selected database. Empty if it has that of the node.
};

// The question of Topic::kInfo. It borrows the client's space.
std::vector<std::string_view> InfoQuestion(const Client& client, bool with_key_sizes);
AllNodes::Answer AnswerInfo(Engine& engine, const ClientTable& clients, Args question);
// `answers` includes that of this node.
SinglePortInfo CombineInfo(const Engine& engine, const Client& client,
                           const AllNodes::Answers& answers);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_INFO_SINGLE_PORT_H_
