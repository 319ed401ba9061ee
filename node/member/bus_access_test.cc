#include "node/member/bus_access.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/commands/testing/test_engine.h"
#include "node/engine/access_control.h"

namespace slotmesh::node {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

void Nothing(CommandContext&, Args) {}

constexpr CommandSpec kGet[] = {{
    .name = "get",
    .handler = &Nothing,
    .arity = Arity::AtLeast(3),
    .group = "server",
    .since = "1.0.0",
    .summary = "Says something.",
}};
constexpr CommandSpec kConfig[] = {{
    .name = "config",
    .arity = Arity::AtLeast(2),
    .group = "server",
    .since = "1.0.0",
    .summary = "Holds something.",
    .subcommands = kGet,
}};

constexpr CommandSpec kSetUser[] = {{
    .name = "setuser",
    .handler = &Nothing,
    .arity = Arity::AtLeast(3),
    .group = "server",
    .since = "1.0.0",
    .summary = "Changes something.",
}};
constexpr CommandSpec kAcl[] = {{
    .name = "acl",
    .arity = Arity::AtLeast(2),
    .group = "server",
    .since = "1.0.0",
    .summary = "Holds something.",
    .subcommands = kSetUser,
}};

class BusAccessTest : public testing::Test {
 protected:
  // A node with that configuration, whose user `name` has these rules.
  std::unique_ptr<TestEngine> Make(const std::string& config, std::string_view name,
                                   const std::vector<std::string_view>& rules) {
    auto engine = std::make_unique<TestEngine>(
        TestEngine::Options{.families = {{.rows = kConfig}, {.rows = kAcl}}, .config = config});
    EXPECT_TRUE(engine->engine().access.SetUser(name, rules).ok());
    return engine;
  }
  bus::Authenticator::Sources Sources() {
    return {.now = [this] { return now_; }, .random = [this] { return ++random_; }};
  }
  std::vector<std::string> Prove(TestEngine& engine) {
    return ProvePasswords(engine.engine(), Sources());
  }
  bool Accepts(TestEngine& engine, const std::vector<std::string>& proofs) {
    return ProvesAdministrator(engine.engine(), proofs, Sources());
  }

  absl::Time now_ = absl::FromUnixSeconds(1'700'000'000);
  uint64_t random_ = 0;
};

TEST_F(BusAccessTest, AnAdministratorsPasswordIsProvenByHashOrMasterauth) {
  const auto member = Make("", "default", {"resetpass", ">secret", ">older"});
  const auto same = Make("", "default", {"resetpass", ">older"});
  const auto follower = Make("masterauth secret\n", "default", {"resetpass", ">other"});
  const auto stranger = Make("masterauth guess\n", "default", {"resetpass", ">other"});
  const auto without = Make("", "default", {"nopass"});
  EXPECT_TRUE(Accepts(*member, Prove(*same)));
  EXPECT_TRUE(Accepts(*member, Prove(*follower)));
  EXPECT_FALSE(Accepts(*member, Prove(*stranger)));
  EXPECT_THAT(Prove(*without), IsEmpty());
  EXPECT_FALSE(Accepts(*member, {}));
  EXPECT_FALSE(Accepts(*member, {"", "v1:0:x:y"}));
  EXPECT_GT(member->engine().stats.acl_denials.auth, 0u);
}

TEST_F(BusAccessTest, OtherUsersPasswordsOpenNothing) {
  const auto asker = Make("masterauth secret\n", "default", {"nopass"});
  EXPECT_FALSE(Accepts(*Make("", "reader", {"on", ">secret", "~*", "+@read"}), Prove(*asker)));
  EXPECT_FALSE(Accepts(*Make("", "gone", {"off", ">secret", "+@all"}), Prove(*asker)));
  EXPECT_FALSE(Accepts(*Make("", "admin", {"on", ">secret", "+config|get"}), Prove(*asker)));
  EXPECT_TRUE(
      Accepts(*Make("", "admin", {"on", ">secret", "+config|get", "+acl|setuser"}), Prove(*asker)));
}

TEST_F(BusAccessTest, ProofsHoldForAWhile) {
  const auto member = Make("", "default", {"resetpass", ">secret"});
  const std::vector<std::string> proofs = Prove(*member);
  EXPECT_THAT(proofs, SizeIs(1));
  now_ += bus::kProofAgeMax;
  EXPECT_TRUE(Accepts(*member, proofs));
  now_ += absl::Seconds(1);
  EXPECT_FALSE(Accepts(*member, proofs));
}

TEST_F(BusAccessTest, ASecretIsWantedWhereAdministratorsNeedAPassword) {
  const auto wants = [&](const std::vector<std::string_view>& rules) {
    return WantsSecret(Make("", "default", rules)->engine());
  };
  EXPECT_FALSE(wants({}));
  EXPECT_TRUE(wants({"resetpass", ">secret"}));
  EXPECT_TRUE(wants({"off"}));
  EXPECT_TRUE(wants({"-@all"}));

  const auto hidden = Make("", "default", {"resetpass", ">secret"});
  EXPECT_EQ(WarningOfHiddenConfig(hidden->engine()), "");
  ASSERT_TRUE(hidden->engine().registry.Rename("config", "").ok());
  EXPECT_FALSE(WantsSecret(hidden->engine()));
  EXPECT_THAT(WarningOfHiddenConfig(hidden->engine()), testing::HasSubstr("rename-command"));
}

TEST(BusSecurity, ComesFromTheSettings) {
  Config config;
  config.cluster_secret = "configured";
  config.tls_cert_file = "node.crt";
  EXPECT_EQ(BusSecurity(config)->secret, "configured");
  EXPECT_FALSE(BusSecurity(config)->tls());
  config.tls_cluster = true;
  EXPECT_EQ(BusSecurity(config)->certificate_file, "node.crt");
  config.tls_key_file_pass = "locked";
  EXPECT_TRUE(absl::IsInvalidArgument(BusSecurity(config).status()));
  config.cluster_bind = {"127.0.0.1", "::1", "-::2"};
  EXPECT_THAT(BusBinds(config, 17000), ElementsAre("127.0.0.1:17000", "[::1]:17000"));
}

TEST(BusBinds, IncludeAnOptionalAddressThatIsAnnounced) {
  Config config;
  config.cluster_announce_ip = "::1";
  EXPECT_THAT(BusBinds(config, 17000), ElementsAre("127.0.0.1:17000", "[::1]:17000"));
  EXPECT_EQ(WarningOfUnreachableBus(config), "");
}

TEST(BusBinds, OnAllAddressesAreWarnedOfUnlessOneIsAnnounced) {
  Config config;
  config.cluster_bind = {"0.0.0.0"};
  EXPECT_THAT(WarningOfUnreachableBus(config), testing::HasSubstr("set cluster-announce-ip"));
  config.cluster_announce_ip = "192.0.2.1";
  EXPECT_EQ(WarningOfUnreachableBus(config), "");
}

TEST(BusBinds, OnLoopbackAloneAreWarnedOfWhenAnotherAddressIsAnnounced) {
  Config config;
  EXPECT_EQ(WarningOfUnreachableBus(config), "");
  config.cluster_announce_ip = "192.0.2.1";
  EXPECT_THAT(WarningOfUnreachableBus(config), testing::HasSubstr("Set cluster-bind"));
  config.cluster_bind = {"::ffff:127.0.0.1"};
  EXPECT_THAT(WarningOfUnreachableBus(config), testing::HasSubstr("Set cluster-bind"));
  config.cluster_bind = {"10.0.0.1"};  // Behind address translation.
  EXPECT_EQ(WarningOfUnreachableBus(config), "");
}

}  // namespace
}  // namespace slotmesh::node
