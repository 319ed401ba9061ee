#include "admin/repository/envelope.h"

#include <optional>
#include <string>

#include "gtest/gtest.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

TEST(EnvelopeTest, AnyChangeOfAnObjectIsNoticed) {
  const EncryptionKey key = *EncryptionKey::FromText(std::string(40, 'k'));
  for (const auto& used : {std::optional<EncryptionKey>(), std::optional(key)}) {
    const Envelope envelope{std::string(kRepositoryIdBytes, 'r'), used};
    const std::string object = envelope.Wrap("name", "content");
    EXPECT_EQ(envelope.Open("name", object).value_or(""), "content");
    EXPECT_EQ(object.contains("content"), !used.has_value());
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
  EXPECT_FALSE(keyed.Open("name", Envelope{id}.Wrap("name", "forged")).ok());
  EXPECT_FALSE(EncryptionKey::FromText("short").ok());
}

TEST(EnvelopeTest, OnlyAContentThatShrinksIsCompressed) {
  const Envelope envelope{std::string(kRepositoryIdBytes, 'r')};
  const std::string content(100'000, 'c');
  const std::string object = envelope.Wrap("name", content, Compression::kZstd);
  EXPECT_LT(object.size(), 200U);
  EXPECT_EQ(envelope.Open("name", object).value_or(""), content);
  EXPECT_EQ(envelope.Wrap("name", "short", Compression::kZstd), envelope.Wrap("name", "short"));
}

TEST(EnvelopeTest, AKeyFitsWithEitherLineEndAndMayBeRawBytes) {
  const std::string line(40, 'k');
  for (const char* const wrapped_with : {"\n", "\r\n"}) {
    Envelope envelope{std::string(kRepositoryIdBytes, 'r'),
                      *EncryptionKey::FromText(StrCat(line, wrapped_with, line))};
    const std::string object = envelope.Wrap("name", "content");
    for (const char* const end : {"\n", "\r\n"}) {
      envelope.key = EncryptionKey::FromText(StrCat(line, end, line, end))->VariantFor(object);
      EXPECT_TRUE(envelope.Open("name", object).ok());
    }
  }
  EXPECT_TRUE(EncryptionKey::FromText(std::string(31, '\xF0') + "\n").ok());
  EXPECT_FALSE(EncryptionKey::FromText(std::string(31, 'k') + "\n").ok());
}

}  // namespace
}  // namespace slotmesh::backup
