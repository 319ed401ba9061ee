// The interface between the engine and the single port, on which a cluster acts as one server.
//
// node/cluster/single implements it, as docs/internals/relay.md explains. Engine::single_port is
// null outside cluster mode. Engine thread only.
#ifndef SLOTMESH_NODE_ENGINE_SINGLE_PORT_H_
#define SLOTMESH_NODE_ENGINE_SINGLE_PORT_H_

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/clients/client.h"
#include "node/engine/refusal.h"

namespace slotmesh::node {

struct Request;

class SinglePort {
 public:
  // Brings Client::database and SinglePortState::namespace_name up to date. Client::database is
  // kAbsentDatabase if the selected database does not exist yet.
  virtual void Resolve(Client& client) = 0;
  // True if SELECT accepts the number, whether or not that database exists yet.
  virtual bool IsValidNumber(const Client& client, int64_t number) const = 0;
  // The index of the client's database `number` if this node may change it now. Otherwise the
  // message of the status is a wire error.
  virtual absl::StatusOr<int> FindHere(const Client& client, int number) = 0;
  // The same for all databases that the client sees.
  virtual absl::StatusOr<std::vector<int>> FindAllHere(const Client& client) = 0;
  // The index of the database whose owner answers commands such as SAVE and INFO: the selected one,
  // or the client's lowest if that does not exist. kAbsentDatabase if the client sees none.
  virtual int RepresentativeDatabase(const Client& client) const = 0;
  // True if this node is the primary of the shard that owns the whole database with this index.
  virtual bool Owns(int index) const = 0;
  // True if, beyond that, the node has all keys of the database and no other node may change them.
  virtual bool HasCurrentKeys(int index) const = 0;
  // The tenant whose database has this index. Empty if it belongs to none.
  virtual std::string_view TenantOf(int index) const = 0;

  // False while this node belongs to no formed cluster, so that it knows none of the databases.
  virtual bool IsInFormedCluster() const = 0;
  // False from the node's start until it has reached the other members, for a few seconds at most.
  // Until then, messages between the nodes would be lost.
  virtual bool HasMetPeers() = 0;
  // False while a restarted node cannot tell whether a user is a tenant.
  virtual bool KnowsTenants() const = 0;
  // True while this node reaches a majority of the voters.
  virtual bool HasMajority() const = 0;
  // The number of members besides this node, dead ones included.
  virtual size_t OtherMembers() const = 0;
  // The IP at which the other members reach this node. Valid during the current request.
  virtual std::string_view OwnIp() const = 0;

  // Decides whether a request that uses a database runs on this node now. RefusalCode::kRelay
  // means that it does not. REQUIRES: the client is resolved.
  virtual Verdict Admit(Request& request) = 0;
  // Passes a request on to the owner of its database. The client waits until all its relayed
  // requests are answered.
  virtual void Relay(const Request& request) = 0;
  // True if a waiting client's next request may follow those that it has relayed in this turn.
  virtual bool RelaysMore(const Client& client) const = 0;
  // CLIENT UNBLOCK for a client that waits at the owner. Returns false if it does not.
  virtual bool Unblock(Client& client, bool with_error) = 0;
  // Called after each local request of a client with CLIENT TRACKING.
  virtual void FollowTracking(Client& client) = 0;
  // Answers SYNC with an RDB file of the client's databases, and then closes the client.
  // REQUIRES: the client may block, and gets no pushes.
  virtual void SendFile(Client& client) = 0;
  // A Sentinel client has asked for this service, so it may expect events under that name.
  virtual void NoteService(std::string_view name) = 0;
  // The client is going away.
  virtual void Forget(Client& client) = 0;

 protected:
  ~SinglePort() = default;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_ENGINE_SINGLE_PORT_H_
