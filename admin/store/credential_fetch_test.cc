// This test has a socket, because the end-to-end tests disable IMDS in every process.
#include "admin/store/credential_fetch.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <string>
#include <thread>

#include "admin/http/curl_session.h"
#include "admin/store/testing/fake_machine.h"
#include "gtest/gtest.h"
#include "slots/base/check.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

// Serves IMDSv2 on loopback, and refuses IMDSv1.
class LoopbackImds {
 public:
  LoopbackImds() {
    socklen_t size = sizeof(address_);
    auto* const generic = reinterpret_cast<sockaddr*>(&address_);
    CHECK(bind(listener_, generic, size) == 0 && listen(listener_, 1) == 0);
    CHECK(getsockname(listener_, generic, &size) == 0);
    thread_ = std::thread([this] { Serve(); });
  }
  ~LoopbackImds() {
    shutdown(listener_, SHUT_RDWR);
    thread_.join();
    close(listener_);
  }

  std::string Endpoint() const { return StrCat("http://127.0.0.1:", ntohs(address_.sin_port)); }

 private:
  // Empty for a refusal.
  static std::string Answer(const std::string& head) {
    const std::string roles = "GET /latest/meta-data/iam/security-credentials/";
    if (head.starts_with("PUT /latest/api/token "))
      return absl::StrContains(head, "\nx-aws-ec2-metadata-token-ttl-seconds: ") ? "pass" : "";
    if (!absl::StrContains(head, "\nx-aws-ec2-metadata-token: pass\r")) return "";
    if (head.starts_with(roles + " ")) return "the+role\n";
    if (!head.starts_with(roles + "the+role ")) return "";
    return R"({"Code": "Success", "AccessKeyId": "id", "SecretAccessKey": "secret",
               "Token": "token", "Expiration": "1970-01-01T01:00:00Z"})";
  }

  void Serve() const {
    for (int client = 0; (client = accept(listener_, nullptr, nullptr)) >= 0; close(client)) {
      std::string head;
      for (char c = 0; !head.ends_with("\r\n\r\n") && read(client, &c, 1) == 1;) head += c;
      const std::string body = Answer(head);
      const std::string reply = StrCat("HTTP/1.0 ", body.empty() ? 401 : 200, " -\r\n\r\n", body);
      send(client, reply.data(), reply.size(), MSG_NOSIGNAL);
    }
  }

  const int listener_ = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address_{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  std::thread thread_;
};

TEST(CredentialFetchTest, AnInstanceRoleComesFromImdsVersion2WithoutAProxy) {
  const LoopbackImds imds;
  FakeMachine machine;
  machine.options.s3_proxy = imds.Endpoint();  // It refuses the requests for a proxy.
  const admin::HttpSend curl = admin::OpenCurlSession([] { return false; }).value();
  const auto only_to_the_mock = [&](admin::HttpCall call) {
    CHECK(call.url.Text().starts_with(imds.Endpoint() + "/"));
    call.timeout = absl::Minutes(1);  // The machine may be overloaded.
    return curl(call);
  };
  const auto fetch = [&](const std::string& endpoint) {
    machine.variables["AWS_EC2_METADATA_SERVICE_ENDPOINT"] = endpoint;
    return FetchCredentials(ChooseCredentialSource(machine.Settings()).value(), only_to_the_mock,
                            machine.Environment());
  };
  EXPECT_EQ(fetch(imds.Endpoint()).value(),
            (S3Credentials{"id", "secret", "token", machine.now + absl::Hours(1)}));
  EXPECT_EQ(fetch(imds.Endpoint() + "/other").status().message(),
            StrCat(kNoCredentials, " (IMDSv2: HTTP 401)"));
}

TEST(CredentialFetchTest, ACancelledSessionFailsItsRequest) {
  const LoopbackImds imds;
  const admin::HttpCall call{.url = admin::Url::Parse(imds.Endpoint()).value()};
  bool cancelled = true;
  const admin::HttpSend curl = admin::OpenCurlSession([&] { return cancelled; }).value();
  EXPECT_TRUE(absl::IsUnavailable(curl(call).status()));
  cancelled = false;
  EXPECT_EQ(curl(call).value().status, 401);
}

}  // namespace
}  // namespace slotmesh::backup
