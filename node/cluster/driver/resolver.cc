#include "node/cluster/driver/resolver.h"

#include <netdb.h>
#include <sys/socket.h>

#include <array>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

namespace slotmesh::node {

IpAddresses LookUpHost(const std::string& host) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const int error = getaddrinfo(host.c_str(), nullptr, &hints, &found);
  if (error != 0) return absl::UnavailableError(gai_strerror(error));
  std::vector<std::string> ips;
  for (const addrinfo* entry = found; entry != nullptr; entry = entry->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    if (getnameinfo(entry->ai_addr, entry->ai_addrlen, text.data(), text.size(), nullptr, 0,
                    NI_NUMERICHOST) == 0) {
      ips.emplace_back(text.data());
    }
  }
  freeaddrinfo(found);
  return ips;
}

struct Resolver::Shared {
  void Finish(const std::string& host, IpAddresses ips) {
    const std::lock_guard<std::mutex> lock(mutex);
    if (done) done(host, std::move(ips));
  }

  LookUp look_up;
  std::mutex mutex;
  Done done;  // Null once the resolver is destroyed.
};

Resolver::Resolver(Done done, LookUp look_up) : shared_(std::make_shared<Shared>()) {
  shared_->look_up = std::move(look_up);
  shared_->done = std::move(done);
}

Resolver::~Resolver() {
  const std::lock_guard<std::mutex> lock(shared_->mutex);
  shared_->done = nullptr;
}

void Resolver::Resolve(const std::string& host) {
  try {
    std::thread([shared = shared_, host] { shared->Finish(host, shared->look_up(host)); }).detach();
  } catch (const std::system_error& error) {  // The process has reached its limit of threads.
    shared_->Finish(host, absl::ResourceExhaustedError(error.what()));
  }
}

}  // namespace slotmesh::node
