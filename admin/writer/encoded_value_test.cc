#include "admin/writer/encoded_value.h"

#include <iterator>
#include <optional>
#include <random>
#include <string>

#include "admin/writer/value_commands.h"
#include "gtest/gtest.h"
#include "node/codec/dump.h"
#include "node/codec/rdb_writer.h"
#include "node/types/load_value.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// The fields with odd numbers expire at their number plus `shift`.
std::string ExpiringHashBody(int fields, bool for_redis, int shift) {
  std::string body;
  node::RdbWriter writer(&body);
  if (for_redis) writer.Millis(0);
  writer.Length(fields);
  for (int i = 0; i < fields; ++i) {
    const int deadline = i % 2 == 1 ? i + shift : -1;
    if (for_redis) writer.Length(deadline + 1);
    writer.String(StrCat(i));
    writer.String(std::string(i % 50, 'v'));
    if (!for_redis) writer.Millis(deadline);
  }
  return body;
}

auto CollectParts(std::string* all) {
  return [all](std::string_view part) {
    EXPECT_LE(part.size(), EncodedValue::kPartBytes);
    *all += part;
    return absl::OkStatus();
  };
}

TEST(EncodedValueTest, DeadlinesOfFieldsAreShiftedInEachOutput) {
  constexpr int kFields = 20'000;
  for (const bool of_redis : {false, true}) {
    const std::string file = ExpiringHashBody(kFields, of_redis, 0) + "the next key";
    EncodedValue value = *EncodedValue::AtStartOf(
        of_redis ? node::RdbType::kHashExpiries : node::RdbType::kHash2, file, nullptr);
    value.set_deadline_shift([](int64_t deadline) { return deadline + 7; });
    std::string body;
    ASSERT_TRUE(value.WriteBody(/*for_redis=*/true, CollectParts(&body)).ok());
    EXPECT_TRUE(body == ExpiringHashBody(kFields, true, 7));
    std::string payload;
    ASSERT_TRUE(value.WritePayload(CollectParts(&payload)).ok());
    EXPECT_EQ(value.CountPayloadBytes(), payload.size());
    EXPECT_TRUE(node::OpenDump(payload).value().body == ExpiringHashBody(kFields, false, 7));
    size_t fields = 0;
    size_t deadlines = 0;
    const auto count = [&](node::Args words) {
      if (words[0] == "HSET") fields += words.size() / 2 - 1;
      if (words[0] == "HPEXPIREAT" && words[2] == StrCat(std::stoi(std::string(words[5])) + 7))
        ++deadlines;
      return absl::OkStatus();
    };
    ASSERT_TRUE(EmitValueCommands(value, "key", count).ok());
    EXPECT_EQ(fields, kFields);
    EXPECT_EQ(deadlines, kFields / 2);
  }
}

TEST(EncodedValueTest, ADamagedPayloadIsNeverSplit) {
  std::string payload = node::DumpString("value");
  EXPECT_TRUE(HasValueCommands(EncodedValue::OfPayload(payload)));
  payload[3] ^= 1;
  EXPECT_FALSE(HasValueCommands(EncodedValue::OfPayload(payload)));
}

TEST(EncodedValueTest, RandomBytesAreRefusedOrEndWhereTheLoaderEnds) {
  int loaded = 0;
  std::mt19937_64 random(62);
  for (int round = 0; round < 100'000; ++round) {
    const node::RdbType form = node::kRdbForms[random() % std::size(node::kRdbForms)].type;
    std::string bytes(random() % 64, 0);
    for (char& byte : bytes) byte = static_cast<char>(random() % 12 == 0 ? random() : random() % 3);
    const std::optional<EncodedValue> value = EncodedValue::AtStartOf(form, bytes, nullptr);
    if (!value.has_value()) continue;
    std::string payload;
    ASSERT_TRUE(value->WritePayload(CollectParts(&payload)).ok()) << round;
    ASSERT_EQ(EncodedValue::OfPayload(payload).kind(), value->kind()) << round;
    if (!HasValueCommands(*value)) continue;
    const absl::Status emitted =
        EmitValueCommands(*value, "key", [](node::Args) { return absl::OkStatus(); });
    node::RdbReader reader(bytes);
    const absl::StatusOr<node::Object*> object = node::LoadValue(form, reader, {});
    if (!object.ok()) continue;
    FreeLoadedValue()(*object);
    ++loaded;
    ASSERT_EQ(reader.position(), value->body().size()) << round;
    ASSERT_FALSE(absl::IsDataLoss(emitted)) << round;
  }
  EXPECT_GT(loaded, 1000);
}

}  // namespace
}  // namespace slotmesh::admin
