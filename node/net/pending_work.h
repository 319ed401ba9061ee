// The work that connections leave for the server's current or next turn.
//
// Engine thread only. An entry with a client id may outlast its connection. The server removes a
// connection from `writes` before it destroys the connection.
#ifndef SLOTMESH_NODE_NET_PENDING_WORK_H_
#define SLOTMESH_NODE_NET_PENDING_WORK_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>

namespace slotmesh::node {

class Connection;

struct PendingWork {
  void AddWrite(Connection& connection) {
    writes.push_back(&connection);
    if (!in_turn) ask_for_turn();
  }
  void AddResume(uint64_t client_id) {
    resumes.push_back(client_id);
    if (!in_turn) ask_for_turn();
  }

  std::function<void()> ask_for_turn;
  bool in_turn = false;
  std::deque<Connection*> writes;  // Connections with replies to send, or that must close.
  std::deque<uint64_t> resumes;    // Clients whose wait has ended.
  // Clients with held replies, by the journal offset that the first of these waits for.
  std::multimap<uint64_t, uint64_t> held;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_PENDING_WORK_H_
