// Sockets as the settings have them.
#include "node/net/server.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

#include "boost/asio/ip/tcp.hpp"
#include "node/commands/testing/test_engine.h"
#include "node/net/peer_connections.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using testing::HasSubstr;

sockaddr_in Loopback(int port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<uint16_t>(port));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return address;
}

// One that nobody listens on.
int FreePort() {
  const int probe = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address = Loopback(0);
  socklen_t size = sizeof(address);
  EXPECT_EQ(bind(probe, reinterpret_cast<sockaddr*>(&address), size), 0);
  EXPECT_EQ(getsockname(probe, reinterpret_cast<sockaddr*>(&address), &size), 0);
  close(probe);
  return ntohs(address.sin_port);
}

// A server, and its peers, which go through PeerConnections.
class Sockets : private PeerConnection::Listener {
 public:
  explicit Sockets(const std::string& config, const SocketKind& kind = {}, PeerTls tls = {})
      : engine_({.config = StrCat("bind 127.0.0.1\n", tls.begin ? "port 0\ntls-port " : "port ",
                                  port_, "\n", config)}),
        peers_(io_, source_, kind, std::move(tls)) {
    EXPECT_EQ(std::string(tls_.Apply(engine_.settings().config()).message()), "");
  }
  ~Sockets() override { server_.Stop(); }

  Server& server() { return server_; }
  TestEngine& engine() { return engine_; }
  // Until nothing is left to do.
  void Loop() {
    io_.restart();
    while (io_.poll() > 0) {
    }
  }
  void Connect() { connections_.push_back(peers_.Connect("127.0.0.1", port(), *this)); }
  // REQUIRES: there is one.
  Client& AwaitClient() {
    while (server_.connection_count() == 0) Loop();
    Client* found = nullptr;
    engine_.clients().ForEachFrom(0, 1, [&](Client& client) { found = &client; });
    return *found;
  }
  int Option(int level, int name) {
    int value = -1;
    socklen_t size = sizeof(value);
    EXPECT_EQ(getsockopt(AwaitClient().socket, level, name, &value, &size), 0);
    return value;
  }

  uint16_t port() const { return static_cast<uint16_t>(port_); }

 private:
  void OnConnected() override {}
  void OnBytes(std::string_view) override {}
  void OnSent(size_t) override {}
  void OnClosed() override { ADD_FAILURE() << "closed"; }

  const int port_ = FreePort();
  const std::string source_;
  TestEngine engine_;
  boost::asio::io_context io_;
  Tls tls_;
  AllocatorGauge gauge_;
  Server server_{io_, engine_.engine(), engine_.dispatcher(), engine_.clients(), tls_, gauge_};
  PeerConnections peers_;
  std::vector<std::unique_ptr<PeerConnection>> connections_;
};

std::string ErrorOf(const absl::Status& status) { return std::string(status.message()); }

TEST(ServerTest, ReplicasMayGetTheirPacketsLater) {
  Sockets sockets("");
  ASSERT_EQ(ErrorOf(sockets.server().listeners().Open()), "");
  sockets.Connect();
  Client& client = sockets.AwaitClient();
  ASSERT_TRUE(sockets.engine().settings().Set({"repl-disable-tcp-nodelay", "yes"}).ok());
  sockets.server().Housekeep();
  EXPECT_NE(sockets.Option(IPPROTO_TCP, TCP_NODELAY), 0);
  client.is_replica = true;
  sockets.server().Housekeep();
  EXPECT_EQ(sockets.Option(IPPROTO_TCP, TCP_NODELAY), 0);
  ASSERT_TRUE(sockets.engine().settings().Set({"repl-disable-tcp-nodelay", "no"}).ok());
  sockets.server().Housekeep();
  EXPECT_NE(sockets.Option(IPPROTO_TCP, TCP_NODELAY), 0);
}

TEST(ServerTest, ANewClientGetsTheKeepAliveOfTheMoment) {
  for (const int seconds : {300, 60, 0}) {
    Sockets sockets("tcp-keepalive 300\n");
    ASSERT_EQ(ErrorOf(sockets.server().listeners().Open()), "");
    ASSERT_TRUE(sockets.engine().settings().Set({"tcp-keepalive", StrCat(seconds)}).ok());
    sockets.Connect();
    EXPECT_EQ(sockets.Option(SOL_SOCKET, SO_KEEPALIVE) * sockets.Option(IPPROTO_TCP, TCP_KEEPIDLE),
              seconds);
  }
}

TEST(ServerTest, FewNewClientsComeInAtATime) {
  Sockets sockets("max-new-connections-per-cycle 2\n");
  ASSERT_EQ(ErrorOf(sockets.server().listeners().Open()), "");
  boost::asio::io_context io;
  std::vector<boost::asio::ip::tcp::socket> peers;
  for (int i = 0; i < 10; ++i) {
    peers.emplace_back(io).connect({boost::asio::ip::address_v4::loopback(), sockets.port()});
  }
  EXPECT_EQ(sockets.server().connection_count(), 0u);
  sockets.Loop();
  EXPECT_EQ(sockets.server().connection_count(), 10u);
  EXPECT_GE(sockets.engine().engine().stats.loop.turns, 5u);
}

TEST(ServerTest, ConnectionsTakeSeveralPathsWhereBothSidesCan) {
  Sockets sockets("mptcp yes\n", {.mptcp = true});
  const absl::Status listens = sockets.server().listeners().Open();
  if (!listens.ok()) {
    EXPECT_THAT(ErrorOf(listens), HasSubstr("'mptcp' cannot be had from this system"));
    GTEST_SKIP() << listens;
  }
  sockets.Connect();
  EXPECT_EQ(sockets.Option(SOL_SOCKET, SO_PROTOCOL), IPPROTO_MPTCP);
}

TEST(ServerTest, SocketsAreMarked) {
  Sockets sockets("socket-mark-id 77\n");
  const absl::Status listens = sockets.server().listeners().Open();
  if (!listens.ok()) {
    EXPECT_THAT(ErrorOf(listens), HasSubstr("'socket-mark-id' cannot be had from this system"));
    GTEST_SKIP() << listens;
  }
  sockets.Connect();
  EXPECT_EQ(sockets.Option(SOL_SOCKET, SO_MARK), 77);
}

TEST(ServerTest, ACertificateIsKnownBeforeTheFirstRequest) {
  const std::string folder = testing::TempDir();
  const std::string make = StrCat("cd ", folder,
                                  " && openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj "
                                  "/CN=alice -keyout key -out certificate 2>/dev/null");
  ASSERT_EQ(std::system(make.c_str()), 0) << "is the openssl program here?";
  const std::string files = StrCat("tls-cert-file ", folder, "/certificate\ntls-key-file ", folder,
                                   "/key\ntls-ca-cert-file ", folder, "/certificate\n");
  ConfigStore settings;
  ASSERT_TRUE(settings.LoadText(StrCat("tls-port 1\n", files), "").ok());
  Tls tls;
  ASSERT_TRUE(tls.Apply(settings.config()).ok());
  Sockets sockets(files, {}, {.begin = [&tls] { return tls.Connect(); }});
  std::vector<std::string> names;
  sockets.server().hooks().on_tls_open = [&](Client& client, const TlsSession& session) {
    EXPECT_EQ(&client, &sockets.AwaitClient());
    names = session.PeerNames(TlsUser::kCommonName);
  };
  ASSERT_EQ(ErrorOf(sockets.server().listeners().Open()), "");
  sockets.Connect();
  (void)sockets.AwaitClient();
  while (names.empty() && !HasFailure()) sockets.Loop();
  EXPECT_THAT(names, testing::ElementsAre("alice"));
}

TEST(ServerTest, TheGroupOfTheUnixSocketMustExist) {
  Sockets sockets(StrCat("unixsocket /tmp/slotmesh-server-test-", getpid(),
                         "\nunixsocketgroup no-such-group\n"));
  EXPECT_THAT(ErrorOf(sockets.server().listeners().Open()), HasSubstr("no group 'no-such-group'"));
}

TEST(UrgentByteTest, RequestsBehindItAreRead) {
  Sockets sockets("");
  ASSERT_TRUE(sockets.server().listeners().Open().ok());
  const int peer = socket(AF_INET, SOCK_STREAM, 0);
  const int on = 1;
  setsockopt(peer, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
  sockaddr_in address = Loopback(sockets.port());
  ASSERT_EQ(connect(peer, reinterpret_cast<sockaddr*>(&address), sizeof(address)), 0);
  sockets.AwaitClient();
  sockets.Loop();
  ASSERT_EQ(send(peer, "FIRST\r\n", 7, 0), 7);
  ASSERT_EQ(send(peer, "!", 1, MSG_OOB), 1);
  ASSERT_EQ(send(peer, "SECOND\r\n", 8, 0), 8);
  sockets.Loop();
  std::string replies(1000, '\0');
  ASSERT_GT(recv(peer, replies.data(), replies.size(), 0), 0);
  EXPECT_THAT(replies, HasSubstr("unknown command 'FIRST'"));
  EXPECT_THAT(replies, HasSubstr("unknown command 'SECOND'"));
  close(peer);
}

}  // namespace
}  // namespace slotmesh::node
