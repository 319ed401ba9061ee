#include <string>

#include "gtest/gtest.h"
#include "node/config/config_store.h"

namespace slotmesh::node {
namespace {

SettingOrigin OriginOfTimeout(const ConfigStore& store) {
  return store.StateOf("timeout").value_or(SettingState()).origin;
}

TEST(ConfigSharedTest, TheClustersValueHidesTheFilesUntilItIsReset) {
  ConfigStore store;
  EXPECT_EQ(OriginOfTimeout(store), SettingOrigin::kDefault);
  ASSERT_TRUE(store.LoadText("dir /tmp\ntimeout 5\n", "").ok());
  EXPECT_EQ(OriginOfTimeout(store), SettingOrigin::kFile);
  ASSERT_TRUE(store.Share("timeout", "6").ok() && store.Share("timeout", "7").ok());
  ASSERT_TRUE(store.Share("hz", "20").ok());
  EXPECT_EQ(store.config().timeout, 7);
  EXPECT_EQ(OriginOfTimeout(store), SettingOrigin::kCluster);
  EXPECT_EQ(store.RewriteText("dir /tmp\ntimeout 5\n"), "dir /tmp\ntimeout 5\n");
  ASSERT_TRUE(store.Unshare("timeout").ok());
  EXPECT_EQ(store.config().timeout, 5);
  EXPECT_EQ(OriginOfTimeout(store), SettingOrigin::kFile);
}

TEST(ConfigSharedTest, TheLaterOfConfigSetAndTheClusterWins) {
  ConfigStore store;
  ASSERT_TRUE(store.Share("timeout", "6").ok());
  ASSERT_TRUE(store.Set({"timeout", "6"}).ok());
  EXPECT_EQ(OriginOfTimeout(store), SettingOrigin::kCluster);
  ASSERT_TRUE(store.Set({"timeout", "7"}).ok());
  EXPECT_EQ(OriginOfTimeout(store), SettingOrigin::kNode);
  ASSERT_TRUE(store.Share("timeout", "6").ok());
  EXPECT_EQ(store.config().timeout, 6);
}

TEST(ConfigSharedTest, AValueThatAHookRefusesLeavesTheOldOne) {
  ConfigStore store;
  store.OnChange({"timeout"}, [](const Config& config) {
    return config.timeout > 9 ? absl::InvalidArgumentError("too long") : absl::OkStatus();
  });
  EXPECT_EQ(store.Share("timeout", "10").message(), "too long");
  EXPECT_EQ(store.config().timeout, 0);
  EXPECT_EQ(OriginOfTimeout(store), SettingOrigin::kDefault);
}

TEST(ConfigSharedTest, ACheckGivesTheCanonicalFormAndChangesNothing) {
  ConfigStore store;
  EXPECT_EQ(store.CheckShared("MIN-SLAVES-TO-WRITE", "7").value_or(ConfigStore::NameValue()),
            ConfigStore::NameValue("min-replicas-to-write", "7"));
  EXPECT_EQ(store.CheckShared("maxmemory", "1kb").value_or(ConfigStore::NameValue()).second,
            "1024");
  EXPECT_EQ(store.Get({"*"}), ConfigStore().Get({"*"}));
}

TEST(ConfigSharedTest, NothingThatNamesAMachineOrOpensAGuardCanBeShared) {
  for (const char* name :
       {"port", "bind", "dir", "dbfilename", "logfile", "unixsocket", "aclfile", "tls-cert-file",
        "tls-key-file-pass", "server-cpulist", "cluster-announce-ip", "availability-zone",
        "single-port", "loadmodule", "replicaof", "enable-debug-command", "cluster-secret"}) {
    EXPECT_FALSE(ConfigStore().CheckShared(name, "1").ok()) << name;
  }
}

// Each node stores the canonical form, and parses it again at every start.
TEST(ConfigSharedTest, EveryShareableValueSurvivesItsOwnText) {
  ConfigStore store;
  for (const SettingState& setting : store.States()) {
    if (!setting.shareable) continue;
    EXPECT_EQ(store.CheckShared(setting.name, setting.value).value_or(ConfigStore::NameValue()),
              ConfigStore::NameValue(setting.name, setting.value));
  }
}

}  // namespace
}  // namespace slotmesh::node
