#include "node/codec/dump.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>

#include "absl/strings/escaping.h"
#include "bazel/peer_data.h"
#include "node/codec/crc64.h"

namespace slotmesh::node {
namespace {

TEST(DumpTest, StringsComeBack) {
  for (const std::string& value :
       {std::string(), std::string("12"), std::string("hello"), std::string(1000, 'x')}) {
    const std::string payload = DumpString(value);
    const absl::StatusOr<DumpedValue> opened = OpenDump(payload);
    ASSERT_TRUE(opened.ok());
    EXPECT_EQ(opened->type, RdbType::kString);
    EXPECT_EQ(opened->version, 10);
    EXPECT_EQ(LoadString(*opened).value(), value);
  }
  EXPECT_EQ(DumpInteger(-3000), DumpString("-3000"));
  EXPECT_EQ(DumpInteger(1ll << 62), DumpString(std::to_string(1ll << 62)));
}

TEST(DumpTest, AnyChangedByteIsRefused) {
  std::string payload = DumpString("hello world");
  for (size_t i = 0; i < payload.size(); ++i) {
    payload[i] = static_cast<char>(payload[i] ^ 1);
    const absl::StatusOr<DumpedValue> opened = OpenDump(payload);
    ASSERT_FALSE(opened.ok()) << i;
    EXPECT_EQ(opened.status().message(), "DUMP payload version or checksum are wrong");
    payload[i] = static_cast<char>(payload[i] ^ 1);
  }
  for (size_t n = 0; n < payload.size(); ++n) EXPECT_FALSE(OpenDump(payload.substr(0, n)).ok());
}

// A reader that knows the version but not the form would take the bytes for something else.
TEST(DumpTest, AFormThatOldReadersDoNotKnowSaysSo) {
  std::string payload(1, static_cast<char>(RdbType::kHash2));
  SealDump(&payload);
  EXPECT_EQ(OpenDump(payload)->version, 80);
}

TEST(DumpTest, AnotherVersionIsTakenWhereAnyIs) {
  std::string payload("\0\1a\x63\0", 5);
  const uint64_t crc = Crc64(0, payload);
  for (int i = 0; i < 8; ++i) payload.push_back(static_cast<char>(crc >> (8 * i)));
  EXPECT_FALSE(OpenDump(payload).ok());
  EXPECT_EQ(OpenDump(payload, /*any_version=*/true)->version, 99);
  payload.back() = static_cast<char>(payload.back() + 1);
  EXPECT_FALSE(OpenDump(payload, /*any_version=*/true).ok());
}

TEST(DumpTest, BodyMustEndWhereTheValueEnds) {
  std::string payload("\0\1ax", 4);
  SealDump(&payload);
  const absl::StatusOr<DumpedValue> opened = OpenDump(payload);
  ASSERT_TRUE(opened.ok());
  EXPECT_FALSE(LoadString(*opened).ok());
}

// Goal: what Debian's Redis dumps is what we dump, byte for byte.
TEST(DumpTest, StringsOfRedisAreTheSameBytes) {
  const absl::StatusOr<std::string> path = PeerFile("files/expected.json");
  if (!path.ok()) GTEST_SKIP() << path.status().message();
  std::ifstream file(*path);
  const nlohmann::json expected = nlohmann::json::parse(file);
  int compared = 0;
  for (const auto& [key, facts] : expected.at("databases").at("0").items()) {
    std::string payload;
    ASSERT_TRUE(absl::Base64Unescape(facts.at("dump").get<std::string>(), &payload)) << key;
    const absl::StatusOr<DumpedValue> opened = OpenDump(payload);
    ASSERT_TRUE(opened.ok()) << key;
    if (opened->type != RdbType::kString) continue;
    const absl::StatusOr<std::string> value = LoadString(*opened);
    ASSERT_TRUE(value.ok()) << key;
    // Redis states its own RDB version. We state 10, as Redis 7.0 does.
    if (opened->version > 10) {
      payload.resize(payload.size() - sizeof(uint16_t) - sizeof(uint64_t));
      SealDump(&payload);
    }
    EXPECT_EQ(DumpString(*value), payload) << key;
    if (facts.contains("value") && facts["value"].is_string()) {
      EXPECT_EQ(*value, facts["value"].get<std::string>()) << key;
    }
    ++compared;
  }
  EXPECT_GE(compared, 14);
}

}  // namespace
}  // namespace slotmesh::node
