// A server on a unix socket with an engine in memory, and clients of it, for tests of connections.
//
// The engine is on the test's thread: Loop() runs what there is to run. Not thread-safe.
#ifndef SLOTMESH_NODE_NET_TESTING_LOCAL_SERVER_H_
#define SLOTMESH_NODE_NET_TESTING_LOCAL_SERVER_H_

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "boost/asio/io_context.hpp"
#include "node/commands/lists/lists.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/server_family.h"
#include "node/commands/testing/test_engine.h"
#include "node/net/server.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

// The other end of a connection.
class LocalPeer {
 public:
  explicit LocalPeer(const std::string& path) : socket_(socket(AF_UNIX, SOCK_STREAM, 0)) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    path.copy(address.sun_path, sizeof(address.sun_path) - 1);
    EXPECT_EQ(connect(socket_, reinterpret_cast<sockaddr*>(&address), sizeof(address)), 0);
  }
  ~LocalPeer() { close(socket_); }
  LocalPeer(const LocalPeer&) = delete;
  LocalPeer& operator=(const LocalPeer&) = delete;

  void Send(std::string_view bytes) {
    ASSERT_EQ(send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL),
              static_cast<ssize_t>(bytes.size()));
  }
  void EndSending() { shutdown(socket_, SHUT_WR); }
  // What has come so far; "closed" at the end.
  std::string Receive() {
    char bytes[4096];
    const ssize_t count = recv(socket_, bytes, sizeof(bytes), MSG_DONTWAIT);
    if (count < 0) return "";
    return count == 0 ? "closed" : std::string(bytes, static_cast<size_t>(count));
  }

 private:
  const int socket_;
};

class LocalServerTest : public testing::Test {
 protected:
  LocalServerTest() { EXPECT_TRUE(server_.listeners().Open().ok()); }
  ~LocalServerTest() override { server_.Stop(); }

  // A socket's path has at most 107 bytes, fewer than a test's own folder may have. Tests in
  // different sandboxes share /tmp and often have the same process id, but not the same folder.
  static std::string Path() {
    return StrCat("/tmp/slotmesh-net-test-", getpid(), "-",
                  std::hash<std::string>()(testing::TempDir()));
  }
  static TestEngine::Options Options() {
    TestEngine::Options options;
    options.config = StrCat("port 0\nunixsocket ", Path(), "\n");
    options.families = SessionFamilies();
    options.families.push_back({.rows = StringCommands()});
    options.families.push_back({.rows = ListCommands()});
    return options;
  }
  void Loop() {
    io_.restart();
    while (io_.poll() > 0) {
    }
  }
  std::unique_ptr<LocalPeer> Connect() {
    auto peer = std::make_unique<LocalPeer>(Path());
    Loop();
    return peer;
  }
  // What comes of the requests when all of them have run.
  std::string Ask(LocalPeer& peer, std::string_view requests) {
    peer.Send(requests);
    Loop();
    return peer.Receive();
  }

  TestEngine engine_{Options()};
  boost::asio::io_context io_;
  Tls tls_;
  AllocatorGauge gauge_;
  Server server_{io_, engine_.engine(), engine_.dispatcher(), engine_.clients(), tls_, gauge_};
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_NET_TESTING_LOCAL_SERVER_H_
