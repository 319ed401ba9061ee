// A node without an engine, for the tests of the command line: a client port that answers the few
// questions that are asked there, and a real bus with the Admin service over a FakeControl.
//
// Thread-safe apart from construction.
#ifndef SLOTMESH_ADMIN_CLI_TESTING_FAKE_NODE_H_
#define SLOTMESH_ADMIN_CLI_TESTING_FAKE_NODE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "absl/status/status.h"
#include "absl/synchronization/mutex.h"
#include "admin/service/service.h"
#include "admin/view/testing/fake_control.h"
#include "gossip/bus/auth.h"
#include "gossip/bus/grpc_transport.h"
#include "gossip/bus/testing/loop_thread.h"
#include "node/resp/reply_reader.h"

namespace slotmesh::admin {

struct FakeNodeOptions {
  int port = 0;  // 0: any.
  int bus_port = 0;
  std::string secret;
  bool tells_secret = true;  // CONFIG GET cluster-secret shows it.
  std::string password;
  bool cluster_enabled = true;
  slots::NodeId listed_id = TestNode(1);  // Its own id in CLUSTER NODES.
};

// A loopback port that the test owns and on which no node answers.
class DeadPort {
 public:
  enum class Kind : uint8_t { kRefuses, kStaysSilent };

  explicit DeadPort(Kind kind = Kind::kRefuses);
  ~DeadPort();
  DeadPort(const DeadPort&) = delete;
  DeadPort& operator=(const DeadPort&) = delete;

  uint16_t port() const { return port_; }
  std::string address() const { return "127.0.0.1:" + std::to_string(port_); }

 private:
  int fd_ = -1;
  uint16_t port_ = 0;
};

// In its map, the node itself has its real bus port. The other members have a DeadPort.
class FakeNode {
 public:
  FakeNode(FakeNodeOptions options, slots::SlotMapData map);
  ~FakeNode();

  const absl::Status& status() const { return status_; }
  int port() const { return port_; }
  int bus_port() const { return transport_ == nullptr ? 0 : transport_->port(); }
  int dead_port() const { return dead_.port(); }
  std::string address() const { return "127.0.0.1:" + std::to_string(port_); }
  FakeControl& control() { return control_; }

 private:
  absl::Status ListenForClients();
  void AcceptClients();
  void Serve(int fd);
  std::string Answer(const node::ReplyValue& request, bool* authenticated) const;

  const FakeNodeOptions options_;
  const DeadPort dead_;
  FakeControl control_;
  absl::Status status_;
  int port_ = 0;
  int listener_ = -1;
  std::unique_ptr<bus::Authenticator> auth_;
  std::unique_ptr<AdminService> admin_;
  std::unique_ptr<bus::GrpcTransport> transport_;
  std::optional<bus::LoopThread> loop_;
  std::thread thread_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_TESTING_FAKE_NODE_H_
