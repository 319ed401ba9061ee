#include "node/app/http_access.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "node/commands/testing/test_engine.h"
#include "node/engine/access_control.h"

namespace slotmesh::node {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

constexpr CommandSpec kInfo[] = {{
    .name = "info",
    .handler = [](CommandContext&, Args) {},
    .arity = Arity::AtLeast(1),
    .group = "server",
    .since = "1.0.0",
    .summary = "Says something.",
}};

class HttpAccessTest : public testing::Test {
 protected:
  // The status that the page answers with.
  int Ask(std::string_view path, std::string_view name_and_password) {
    const std::string header =
        name_and_password.empty()
            ? ""
            : "Basic " + absl::Base64Escape({name_and_password.data(), name_and_password.size()});
    return Status(path, header);
  }
  int Status(std::string_view path, std::string_view header) {
    const auto refusal = RefuseHttp(engine_.engine(), path, header);
    return refusal.has_value() ? refusal->status : 200;
  }
  AccessControl& access() { return engine_.engine().access; }

  TestEngine engine_{{.families = {{.rows = kInfo}}, .config = "http-auth yes\n"}};
};

TEST_F(HttpAccessTest, PagesNeedAUserWhoMayRunInfo) {
  ASSERT_TRUE(access().SetUser("default", {"resetpass", ">top:secret"}).ok());
  ASSERT_TRUE(access().SetUser("prometheus", {"on", ">scrape", "+info"}).ok());
  ASSERT_TRUE(access().SetUser("reader", {"on", ">read", "~*"}).ok());
  ASSERT_TRUE(access().SetUser("gone", {"off", ">gone", "+@all"}).ok());
  for (const char* path : {"/", "/metrics", "/nothing"}) {
    EXPECT_EQ(Ask(path, ""), 401) << path;
    EXPECT_EQ(Ask(path, "default:top:secret"), 200) << path;
    EXPECT_EQ(Ask(path, ":top:secret"), 200) << path;
    EXPECT_EQ(Ask(path, "prometheus:scrape"), 200) << path;
    EXPECT_EQ(Ask(path, "prometheus:scrape2"), 401) << path;
    EXPECT_EQ(Ask(path, "reader:read"), 403) << path;
    EXPECT_EQ(Ask(path, "gone:gone"), 401) << path;
    EXPECT_EQ(Ask(path, "nobody:"), 401) << path;
  }
  EXPECT_EQ(Ask("/healthz", ""), 200);
}

TEST_F(HttpAccessTest, WrongPasswordsAreInTheLog) {
  ASSERT_TRUE(access().SetUser("default", {"resetpass", ">secret"}).ok());
  EXPECT_EQ(Ask("/", ""), 401);  // A browser's first request.
  EXPECT_THAT(access().log().entries(), IsEmpty());
  EXPECT_EQ(Ask("/", "alice:guess"), 401);
  ASSERT_EQ(access().log().entries().size(), 1u);
  EXPECT_EQ(access().log().entries().front().event.user, "alice");
  EXPECT_EQ(engine_.engine().stats.acl_denials.auth, 1u);
}

TEST_F(HttpAccessTest, WithoutAPasswordNobodyIsLetIn) {
  EXPECT_EQ(Ask("/", ""), 401);
  EXPECT_EQ(Ask("/", "default:"), 401);
  EXPECT_EQ(Ask("/", "default:anything"), 401);
}

TEST_F(HttpAccessTest, MalformedHeadersAreNoLogin) {
  ASSERT_TRUE(access().SetUser("default", {"resetpass", ">secret"}).ok());
  for (const char* header :
       {"Basic", "Basic ", "Basic !!!", "Basic c2VjcmV0", "Bearer ZGVmYXVsdDpzZWNyZXQ=", "x"}) {
    EXPECT_EQ(Status("/", header), 401) << header;
  }
  EXPECT_EQ(Status("/", "bAsIc ZGVmYXVsdDpzZWNyZXQ="), 200);
}

TEST(OpenPages, AreWarnedOfWhereClientsNeedMore) {
  const auto warning = [](const std::string& config, bool password) {
    TestEngine engine{{.config = config}};
    AccessControl& access = engine.engine().access;
    const std::vector<std::string_view> rules = {"resetpass", ">secret"};
    EXPECT_TRUE(!password || access.SetUser("default", rules).ok());
    return WarningOfOpenPages(engine.engine());
  };
  EXPECT_THAT(warning("http-bind 0.0.0.0\n", true), HasSubstr("0.0.0.0"));
  EXPECT_THAT(warning("http-bind 127.0.0.1 10.0.0.1\ntls-port 1\n", false), HasSubstr("http-auth"));
  EXPECT_EQ(warning("http-bind 0.0.0.0\n", false), "");
  EXPECT_EQ(warning("http-bind 0.0.0.0\nhttp-auth yes\n", true), "");
  EXPECT_EQ(warning("http-bind 0.0.0.0\nhttp-port -1\n", true), "");
  EXPECT_EQ(warning("", true), "");
}

}  // namespace
}  // namespace slotmesh::node
