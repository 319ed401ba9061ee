// The listening sockets of the bus, and the thread that accepts their connections.
//
// The bus does not use gRPC's own listener, because gRPC 1.51 never accepts again after accept()
// has failed once, for example because the process had no free descriptor.
//
// One thread owns the object. The callbacks run on the object's thread, and never after its
// destructor has returned.
#ifndef SLOTMESH_GOSSIP_BUS_LISTENERS_H_
#define SLOTMESH_GOSSIP_BUS_LISTENERS_H_

#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"

namespace slotmesh::bus {

class Listeners {
 public:
  struct Callbacks {
    // Takes ownership of `socket`, which does not block.
    std::function<void(int listener, int socket)> on_connection;
    // Receives the errno of a failed accept(). The thread retries after kAcceptPause.
    std::function<void(int error)> on_failure;
    // Lets the thread do other work. Returns the longest time until it must be called again.
    std::function<absl::Duration()> between_waits;
  };

  static constexpr absl::Duration kAcceptPause = absl::Milliseconds(100);

  // The kernel closes a connection whose data stays unacknowledged for `send_timeout`.
  explicit Listeners(absl::Duration send_timeout) : send_timeout_(send_timeout) {}
  ~Listeners();
  Listeners(const Listeners&) = delete;
  Listeners& operator=(const Listeners&) = delete;

  // Listens at "host:port" or "[host]:port" and returns the port. Port 0 selects a free one.
  // 0.0.0.0 and :: each cover IPv4 and IPv6. UNAVAILABLE if the host has no address that can be
  // bound. REQUIRES: Start() has not been called.
  absl::StatusOr<int> Add(const std::string& address);
  // Starts the thread. REQUIRES: called at most once.
  absl::Status Start(Callbacks callbacks);

 private:
  void Run();
  // Returns false if accept() failed.
  bool Accept(int listener);

  const absl::Duration send_timeout_;
  std::vector<int> sockets_;
  int wildcard_port_ = 0;  // The port that is bound on all addresses, or 0.
  int stop_event_ = -1;
  Callbacks callbacks_;
  std::thread thread_;
};

}  // namespace slotmesh::bus

#endif  // SLOTMESH_GOSSIP_BUS_LISTENERS_H_
