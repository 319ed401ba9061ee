// Resolves host names without blocking the caller.
//
// getaddrinfo can block for many seconds and cannot be cancelled. Each lookup therefore has a
// detached thread, so that a slow name delays neither other names nor a shutdown. The caller bounds
// the number of open lookups. Nothing is cached. Thread-safe.
#ifndef SLOTMESH_NODE_CLUSTER_DRIVER_RESOLVER_H_
#define SLOTMESH_NODE_CLUSTER_DRIVER_RESOLVER_H_

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace slotmesh::node {

using IpAddresses = absl::StatusOr<std::vector<std::string>>;

// All IPv4 and IPv6 addresses of `host`, as text. Blocks.
IpAddresses LookUpHost(const std::string& host);

class Resolver {
 public:
  using LookUp = std::function<IpAddresses(const std::string& host)>;
  using Done = std::function<void(const std::string& host, IpAddresses ips)>;

  // `done` runs on any thread, and never after the destructor has returned. It must not call the
  // resolver. A running `look_up` may outlive the resolver.
  explicit Resolver(Done done, LookUp look_up = LookUpHost);
  ~Resolver();
  Resolver(const Resolver&) = delete;
  Resolver& operator=(const Resolver&) = delete;

  void Resolve(const std::string& host);

 private:
  struct Shared;

  const std::shared_ptr<Shared> shared_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_DRIVER_RESOLVER_H_
