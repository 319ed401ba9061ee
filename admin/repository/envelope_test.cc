#include "admin/repository/envelope.h"

#include <optional>
#include <string>

#include "gtest/gtest.h"

namespace slotmesh::backup {
namespace {

TEST(EnvelopeTest, AnyChangeOfAnObjectIsNoticed) {
  const EncryptionKey key = *EncryptionKey::FromText(std::string(40, 'k'));
  for (const auto& used : {std::optional<EncryptionKey>(), std::optional(key)}) {
    const Envelope envelope{std::string(kRepositoryIdBytes, 'r'), used};
    const std::string object = envelope.Seal("name", "content");
    EXPECT_EQ(envelope.Open("name", object).value_or(""), "content");
    EXPECT_EQ(object.find("content") == std::string::npos, used.has_value());
    EXPECT_FALSE(envelope.Open("other", object).ok());
    EXPECT_FALSE(envelope.Open("name", object + "x").ok());
    for (size_t i = 0; i < object.size(); ++i) {
      std::string changed = object;
      changed[i] ^= 1;
      EXPECT_FALSE(envelope.Open("name", changed).ok()) << i;
      EXPECT_FALSE(envelope.Open("name", object.substr(0, i)).ok()) << i;
    }
  }
}

TEST(EnvelopeTest, AKeyDoesNotAcceptAnObjectWithoutEncryption) {
  const std::string id(kRepositoryIdBytes, 'r');
  const Envelope keyed{id, *EncryptionKey::FromText(std::string(40, 'k'))};
  EXPECT_FALSE(keyed.Open("name", Envelope{id}.Seal("name", "forged")).ok());
  EXPECT_FALSE(EncryptionKey::FromText("short").ok());
}

}  // namespace
}  // namespace slotmesh::backup
