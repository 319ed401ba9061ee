// Two ends of a connection, talking through strings.
#include "node/tls/tls.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <openssl/err.h>

#include <cstdlib>
#include <filesystem>
#include <utility>

#include "absl/strings/match.h"

namespace slotmesh::node {
namespace {

// Certificates made by the openssl program: an authority's, one signed by it, and a stranger's.
class TlsTest : public testing::Test {
 protected:
  TlsTest() {
    const std::string script =
        "mkdir -p " + folder_ + " && cd " + folder_ +
        " && echo subjectAltName=URI:urn:a,DNS:node,URI:urn:b > names"
        " && for ca in ca other; do openssl req -x509 -newkey ec -pkeyopt "
        "ec_paramgen_curve:prime256v1 -nodes -keyout $ca.key -out $ca.pem -days 2 -subj /CN=$ca && "
        "openssl req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout $ca-node.key "
        "-out $ca-node.csr -subj /CN=node && openssl x509 -req -in $ca-node.csr -CA $ca.pem -CAkey "
        "$ca.key -CAcreateserial -days 2 -extfile names -out $ca-node.pem || exit 1; done "
        "2>/dev/null && "
        "openssl ec -in ca-node.key -aes256 -passout pass:1234 -out locked.key 2>/dev/null";
    EXPECT_EQ(std::system(script.c_str()), 0) << "is the openssl program here?";
  }

  std::string File(const std::string& name) { return folder_ + "/" + name; }
  Config Settings(const std::string& authority = "ca") {
    Config config;
    config.tls_port = 1;
    config.tls_cert_file = File(authority + "-node.pem");
    config.tls_key_file = File(authority + "-node.key");
    config.tls_ca_cert_file = File(authority + ".pem");
    return config;
  }
  std::string ErrorOf(const Config& config) { return std::string(Tls().Apply(config).message()); }

  // Carries what either says to the other, until neither says anything. What came in clear.
  struct Talk {
    std::string to_server;
    std::string to_client;
  };
  static Talk Carry(TlsSession& client, TlsSession& server) {
    Talk talk;
    const auto pass = [](TlsSession& from, TlsSession& to, std::string* clear) {
      const std::string bytes = std::exchange(from.output(), "");
      to.Take(bytes);
      std::string space(7, '\0');  // Shorter than what is said.
      while (const size_t read = to.Read(absl::MakeSpan(space))) clear->append(space, 0, read);
      return !bytes.empty();
    };
    for (bool passed = true; passed;) {
      passed = pass(client, server, &talk.to_server);
      passed |= pass(server, client, &talk.to_client);
    }
    return talk;
  }

  const std::string folder_ = testing::TempDir() + "/certificates";
};

using State = TlsSession::State;
using testing::ElementsAre;
using testing::IsEmpty;

TEST_F(TlsTest, BothSidesReadWhatTheOtherWrote) {
  Tls tls;
  ASSERT_TRUE(tls.Apply(Settings()).ok());
  const auto server = tls.Accept();
  const auto client = tls.Connect();
  EXPECT_FALSE(client->Write("too early"));
  Carry(*client, *server);
  ASSERT_EQ(server->state(), State::kOpen) << server->error();
  ASSERT_EQ(client->state(), State::kOpen) << client->error();
  const std::string large(100000, 'x');
  ASSERT_TRUE(client->Write("PING\r\n"));
  ASSERT_TRUE(client->Write(large));
  ASSERT_TRUE(server->Write("+PONG\r\n"));
  EXPECT_FALSE(absl::StrContains(client->output(), "PING"));
  const Talk talk = Carry(*client, *server);
  EXPECT_EQ(talk.to_server, "PING\r\n" + large);
  EXPECT_EQ(talk.to_client, "+PONG\r\n");
  client->Close();
  Carry(*client, *server);
  EXPECT_EQ(server->state(), State::kEnded);
  EXPECT_FALSE(server->Write("into the void"));
}

TEST_F(TlsTest, AnErrorThatAModuleLeftInOpenSslEndsNoSession) {
  const auto leave_error = [] { ERR_raise(ERR_LIB_PEM, ERR_R_PASSED_INVALID_ARGUMENT); };
  Tls tls;
  ASSERT_TRUE(tls.Apply(Settings()).ok());
  const auto server = tls.Accept();
  leave_error();
  const auto client = tls.Connect();
  Carry(*client, *server);
  leave_error();
  std::string space(100, '\0');
  EXPECT_EQ(server->Read(absl::MakeSpan(space)), 0u);
  ASSERT_EQ(server->state(), State::kOpen) << server->error();
  leave_error();
  ASSERT_TRUE(client->Write("PING"));
  EXPECT_EQ(Carry(*client, *server).to_server, "PING");
  leave_error();
  client->Close();
  Carry(*client, *server);
  EXPECT_EQ(server->state(), State::kEnded);
}

TEST_F(TlsTest, HalfARecordIsNothingToRead) {
  Tls tls;
  ASSERT_TRUE(tls.Apply(Settings()).ok());
  const auto server = tls.Accept();
  const auto client = tls.Connect();
  Carry(*client, *server);
  ASSERT_TRUE(client->Write("PING"));
  ASSERT_TRUE(client->Write("PONG"));
  const std::string bytes = std::exchange(client->output(), "");
  std::string space(100, '\0');
  server->Take(std::string_view(bytes).substr(0, bytes.size() - 1));
  EXPECT_TRUE(server->has_unread());
  EXPECT_EQ(server->Read(absl::MakeSpan(space)), 4u);
  EXPECT_TRUE(server->has_unread());  // As far as anybody knows.
  EXPECT_EQ(server->Read(absl::MakeSpan(space)), 0u);
  EXPECT_FALSE(server->has_unread());
  server->Take(std::string_view(bytes).substr(bytes.size() - 1));
  EXPECT_EQ(server->Read(absl::MakeSpan(space)), 4u);
  EXPECT_FALSE(server->has_unread());
}

TEST_F(TlsTest, AStrangerIsNotTrusted) {
  Tls tls;
  Tls stranger;
  ASSERT_TRUE(tls.Apply(Settings()).ok());
  ASSERT_TRUE(stranger.Apply(Settings("other")).ok());
  const auto server = tls.Accept();
  const auto client = stranger.Connect();
  Carry(*client, *server);
  EXPECT_EQ(client->state(), State::kFailed);
  EXPECT_THAT(client->error(), testing::StartsWith("certificate verify failed: "));
  EXPECT_EQ(server->state(), State::kFailed);
}

TEST_F(TlsTest, ClientsNeedACertificateAsTheSettingSays) {
  Config anonymous = Settings("other");
  anonymous.tls_ca_cert_file = File("ca.pem");  // Trusts the server, which does not know it.
  for (const TlsAuthClients auth :
       {TlsAuthClients::kYes, TlsAuthClients::kOptional, TlsAuthClients::kNo}) {
    Config config = Settings();
    config.tls_auth_clients = auth;
    Tls tls;
    Tls other;
    ASSERT_TRUE(tls.Apply(config).ok());
    ASSERT_TRUE(other.Apply(anonymous).ok());
    const auto server = tls.Accept();
    const auto client = other.Connect();
    Carry(*client, *server);
    EXPECT_EQ(server->state() == State::kOpen, auth == TlsAuthClients::kNo);
  }
}

TEST_F(TlsTest, ACertificateNamesItsOwner) {
  Config config = Settings();
  config.tls_auth_clients = TlsAuthClients::kOptional;
  Tls tls;
  Tls anonymous;
  ASSERT_TRUE(tls.Apply(config).ok());
  ASSERT_TRUE(anonymous.ApplyToClient(config).ok());
  const auto server = tls.Accept();
  const auto client = tls.Connect();
  EXPECT_THAT(server->PeerNames(TlsUser::kCommonName), IsEmpty());
  Carry(*client, *server);
  EXPECT_THAT(server->PeerNames(TlsUser::kCommonName), ElementsAre("node"));
  EXPECT_THAT(server->PeerNames(TlsUser::kUri), ElementsAre("urn:a", "urn:b"));
  EXPECT_THAT(server->PeerNames(TlsUser::kOff), IsEmpty());
  const auto other = tls.Accept();
  const auto nobody = anonymous.Connect();
  Carry(*nobody, *other);
  EXPECT_EQ(other->state(), State::kOpen);
  EXPECT_THAT(other->PeerNames(TlsUser::kCommonName), IsEmpty());
}

TEST_F(TlsTest, ChangedFilesAreDescribedAnew) {
  const Config config = Settings();
  const std::string before = DescribeTlsFiles(config);
  EXPECT_EQ(DescribeTlsFiles(config), before);
  std::filesystem::copy_file(File("ca-node.pem"), File("renewed.pem"),
                             std::filesystem::copy_options::overwrite_existing);
  std::filesystem::rename(File("renewed.pem"), File("ca-node.pem"));
  const std::string after = DescribeTlsFiles(config);
  EXPECT_NE(after, before);
  std::filesystem::remove(File("ca-node.pem"));
  EXPECT_NE(DescribeTlsFiles(config), after);
}

TEST_F(TlsTest, AProgramThatOnlyConnectsNeedsNoCertificate) {
  Config config = Settings();
  config.tls_auth_clients = TlsAuthClients::kNo;
  Tls tls;
  Tls program;
  ASSERT_TRUE(tls.Apply(config).ok());
  ASSERT_TRUE(program.ApplyToClient(config).ok());
  const auto server = tls.Accept();
  const auto client = program.Connect();
  Carry(*client, *server);
  EXPECT_EQ(server->state(), State::kOpen);
}

TEST_F(TlsTest, ClearTextIsAnError) {
  Tls tls;
  ASSERT_TRUE(tls.Apply(Settings()).ok());
  const auto server = tls.Accept();
  server->Take("*1\r\n$4\r\nPING\r\n");
  std::string space(100, '\0');
  EXPECT_EQ(server->Read(absl::MakeSpan(space)), 0u);
  EXPECT_EQ(server->state(), State::kFailed);
  EXPECT_EQ(server->error(), "wrong version number");
}

TEST_F(TlsTest, NothingIsEncryptedUnlessASettingWantsIt) {
  Tls tls;
  ASSERT_TRUE(tls.Apply(Config()).ok());
  EXPECT_EQ(tls.Accept(), nullptr);
  EXPECT_EQ(tls.Connect(), nullptr);
}

TEST_F(TlsTest, ErrorsNameTheSetting) {
  Config config = Settings();
  config.tls_cert_file = "";
  EXPECT_EQ(ErrorOf(config), "no tls-cert-file is set");
  config = Settings();
  config.tls_cert_file = File("missing");
  EXPECT_TRUE(absl::StartsWith(ErrorOf(config), "tls-cert-file '" + File("missing") + "': "));
  config = Settings();
  config.tls_key_file = File("other-node.key");
  EXPECT_TRUE(absl::StrContains(ErrorOf(config), "key values mismatch")) << ErrorOf(config);
  config = Settings();
  config.tls_ca_cert_file = "";
  EXPECT_TRUE(absl::StartsWith(ErrorOf(config), "tls-ca-cert-file or tls-ca-cert-dir must"));
  config = Settings();
  config.tls_protocols = "TLSv1.2 SSLv3";
  EXPECT_TRUE(absl::StartsWith(ErrorOf(config), "tls-protocols: 'SSLv3' is none of"));
  config = Settings();
  config.tls_ciphers = "nonsense";
  EXPECT_TRUE(absl::StartsWith(ErrorOf(config), "tls-ciphers 'nonsense': "));
}

TEST_F(TlsTest, AKeyMayHaveAPassword) {
  Config config = Settings();
  config.tls_key_file = File("locked.key");
  EXPECT_TRUE(absl::StartsWith(ErrorOf(config), "tls-key-file '"));
  config.tls_key_file_pass = "1234";
  EXPECT_EQ(ErrorOf(config), "");
}

TEST_F(TlsTest, AfterAnErrorTheOldSettingsStay) {
  Tls tls;
  ASSERT_TRUE(tls.Apply(Settings()).ok());
  Config config = Settings();
  config.tls_cert_file = "";
  EXPECT_FALSE(tls.Apply(config).ok());
  const auto server = tls.Accept();
  const auto client = tls.Connect();
  Carry(*client, *server);
  EXPECT_EQ(server->state(), State::kOpen);
}

}  // namespace
}  // namespace slotmesh::node
