#include "node/cluster/link/shared_config.h"

#include <map>
#include <random>
#include <string>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

ConfigKey RandomConfigKey(std::mt19937_64& random) {
  return {static_cast<ConfigKind>(1 + random() % 5), std::to_string(random() % 12)};
}

ConfigChange RandomConfigChange(std::mt19937_64& random) {
  ConfigChange change{.salt = ledger::ConfigDigest::Random(random)};
  for (uint64_t i = random() % 8; i > 0; --i) change.erased.push_back(RandomConfigKey(random));
  for (uint64_t i = random() % 4; i > 0; --i) {
    change.written.push_back(
        {RandomConfigKey(random), std::string(random() % 300, 'v'), random(), "request"});
  }
  return change;
}

TEST(SharedConfigTest, BehavesLikeAMapUnderRandomChanges) {
  std::mt19937_64 random(1);
  SharedConfig config;
  std::map<ConfigKey, ConfigRecord> model;
  for (int i = 0; i < 3000; ++i) {
    const ConfigChange change = RandomConfigChange(random);
    ASSERT_EQ(DecodeConfigChange(Encode(change)).value_or(ConfigChange()), change);
    config = config.With(change, change.salt);
    for (const ConfigKey& key : change.erased) model.erase(key);
    for (const ConfigRecord& record : change.written) model[record.key] = record;

    ConfigChange expected;
    for (const auto& [key, record] : model) expected.written.push_back(record);
    ASSERT_EQ(config.AsChange(), expected);
    ASSERT_EQ(config.digest(), model.empty() ? ledger::ConfigDigest() : change.salt);
    ASSERT_EQ(config.bytes(), SharedConfig().With(expected, {}).bytes());
    ASSERT_GE(config.bytes() + Encode(ConfigChange()).size(), Encode(expected).size());
    const ConfigKey key = RandomConfigKey(random);
    ASSERT_EQ(config.Find(key.kind, key.name) != nullptr, model.contains(key));
  }
}

TEST(SharedConfigTest, AChangeCopiesNoOtherRecord) {
  const SharedConfig before = SharedConfig().With(
      {.written = {{{ConfigKind::kUser, "a"}}, {{ConfigKind::kUser, "b"}}}}, {});
  const SharedConfig after = before.With({.written = {{{ConfigKind::kUser, "b"}, "on"}}}, {});
  EXPECT_EQ(after.Find(ConfigKind::kUser, "a"), before.Find(ConfigKind::kUser, "a"));
  EXPECT_EQ(before.Find(ConfigKind::kUser, "b")->value, "");
}

}  // namespace
}  // namespace slotmesh::node
