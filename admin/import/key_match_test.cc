#include "admin/import/key_match.h"

#include <random>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "gtest/gtest.h"
#include "node/codec/dump.h"
#include "node/codec/module_items.h"
#include "node/codec/rdb_writer.h"
#include "node/codec/type_id.h"
#include "node/types/stream.h"

namespace slotmesh::admin {
namespace {

class KeyMatchTest : public testing::Test {
 protected:
  using Form = node::RdbType;
  static constexpr int64_t kNow = 1'000'000;

  static std::string Payload(Form form, absl::FunctionRef<void(node::RdbWriter&)> write) {
    std::string payload;
    node::RdbWriter writer(&payload);
    writer.Type(form);
    write(writer);
    node::SealDump(&payload);
    return payload;
  }
  static std::string Words(Form form, const std::vector<std::string>& words) {
    return Payload(form, [&](node::RdbWriter& writer) {
      writer.Length(form == Form::kHash ? words.size() / 2 : words.size());
      for (const std::string& word : words) writer.String(word);
    });
  }
  static std::string Fields(const std::vector<std::pair<std::string, int64_t>>& expiries) {
    return Payload(Form::kHash2, [&](node::RdbWriter& writer) {
      writer.Length(expiries.size());
      for (const auto& [field, expiry] : expiries) {
        writer.String(field);
        writer.String("v");
        writer.Millis(expiry);
      }
    });
  }
  static std::string Jobs(const char* owner, uint64_t deliveries, int64_t delivered_ms) {
    node::Stream stream;
    stream.Add({1, 1}, {"field", "value"}, {});
    node::StreamGroup& group = *stream.AddGroup("group", {1, 1}, 1);
    for (const char* name : {"a", "b"}) group.AddConsumer(name, delivered_ms);
    if (deliveries > 0) group.Assign({1, 1}, group.FindConsumer(owner), delivered_ms, deliveries);
    return Payload(node::StreamType().RdbTypeOf(stream),
                   [&](node::RdbWriter& writer) { node::StreamType().Serialise(stream, writer); });
  }
  static std::string OfJson(int version, std::string_view bytes) {
    return Payload(Form::kModule2, [&](node::RdbWriter& writer) {
      writer.Length(node::TypeId::Of("ReJSON-RL", version));
      node::ItemWriter(writer).Text(bytes);
      node::ItemWriter(writer).End();
    });
  }
  static std::string OfModule(uint64_t id, const char* content) {
    return Payload(Form::kModule2, [&](node::RdbWriter& writer) {
      writer.Length(id);
      writer.String(content);
    });
  }
  static KeyMatch Match(const std::string& a, const std::string& b) {
    return MatchKey({a}, {b}, kNow);
  }

  const std::string text_ = node::DumpString("text");
};

TEST_F(KeyMatchTest, IgnoresTheEncodingButNotTheContent) {
  const std::string long_text(500, 'x');
  EXPECT_EQ(Match(node::DumpString(long_text, true), node::DumpString(long_text, false)),
            KeyMatch::kEqual);
  EXPECT_EQ(Match(text_, node::DumpString("test")), KeyMatch::kOtherValue);
  EXPECT_EQ(Match(Words(Form::kSet, {"a", "b"}), Words(Form::kSet, {"b", "a"})), KeyMatch::kEqual);
  EXPECT_EQ(Match(Words(Form::kList, {"a", "b"}), Words(Form::kList, {"b", "a"})),
            KeyMatch::kOtherValue);
  EXPECT_EQ(
      Match(Words(Form::kHash, {"a", "1", "b", "2"}), Words(Form::kHash, {"a", "2", "b", "1"})),
      KeyMatch::kOtherValue);
  EXPECT_EQ(Match(Words(Form::kList, {"a"}), Words(Form::kSet, {"a"})), KeyMatch::kOtherType);
}

TEST_F(KeyMatchTest, OnlyAKeyThatIsAboutToExpireMayBeAbsent) {
  EXPECT_EQ(Match("", ""), KeyMatch::kEqual);
  EXPECT_EQ(Match("", text_), KeyMatch::kExtra);
  EXPECT_EQ(MatchKey({text_, kNow + 1000}, {}, kNow), KeyMatch::kEqual);
  EXPECT_EQ(MatchKey({text_, kNow + 1001}, {}, kNow), KeyMatch::kMissing);
  EXPECT_EQ(MatchKey({text_, kNow, -5000}, {}, kNow), KeyMatch::kMissing);
}

TEST_F(KeyMatchTest, DeadlinesMayDifferByASecondOrByTheSkewOfTheClocks) {
  const KeyReading source{text_, 2 * kNow};
  EXPECT_EQ(MatchKey(source, {text_, 2 * kNow + 1000}, kNow), KeyMatch::kEqual);
  EXPECT_EQ(MatchKey(source, {text_, 2 * kNow - 1001}, kNow), KeyMatch::kOtherDeadline);
  EXPECT_EQ(MatchKey(source, {text_}, kNow), KeyMatch::kOtherDeadline);
  EXPECT_EQ(MatchKey(source, {text_, 2 * kNow + 9000, 9000}, kNow), KeyMatch::kEqual);
  EXPECT_EQ(MatchKey(source, {text_, 2 * kNow - 9000, 9000}, kNow), KeyMatch::kOtherDeadline);
}

TEST_F(KeyMatchTest, ComparesTheExpiriesOfFieldsThatStay) {
  const std::string lasting = Words(Form::kHash, {"a", "v"});
  EXPECT_EQ(Match(Fields({{"a", 2 * kNow}}), lasting), KeyMatch::kOtherValue);
  EXPECT_EQ(Match(Fields({{"a", kNow}}), lasting), KeyMatch::kOtherValue);
  EXPECT_EQ(Match(Fields({{"a", node::kRdbNoExpiry}, {"b", kNow}}), lasting), KeyMatch::kEqual);
  EXPECT_EQ(Match(Fields({{"b", kNow}}), ""), KeyMatch::kEqual);
  EXPECT_EQ(Match(lasting, ""), KeyMatch::kMissing);
}

TEST_F(KeyMatchTest, ComparesPendingEntriesWithoutTheirTimes) {
  EXPECT_EQ(Match(Jobs("a", 1, 5), Jobs("a", 1, 6)), KeyMatch::kEqual);
  for (const std::string& other : {Jobs("a", 0, 5), Jobs("a", 2, 5), Jobs("b", 1, 5)}) {
    EXPECT_EQ(Match(Jobs("a", 1, 5), other), KeyMatch::kOtherGroups);
  }
}

TEST_F(KeyMatchTest, ComparesDifferentPayloadsOfModulesByType) {
  EXPECT_EQ(Match(OfModule(1024, "a"), OfModule(1024, "a")), KeyMatch::kEqual);
  EXPECT_EQ(Match(OfModule(1024, "a"), OfModule(1025, "b")), KeyMatch::kSameType);
  EXPECT_EQ(Match(OfModule(1024, "a"), OfModule(2048, "a")), KeyMatch::kOtherType);
}

TEST_F(KeyMatchTest, ComparesJsonByContentsInEveryKnownVersion) {
  const std::string cbor = OfJson(4, "\x82\x01\xf5");
  EXPECT_EQ(Match(cbor, OfJson(3, "[1, true]")), KeyMatch::kEqual);
  EXPECT_EQ(Match(cbor, OfJson(3, "[2, true]")), KeyMatch::kOtherValue);
  EXPECT_EQ(Match(cbor, OfJson(99, "unknown")), KeyMatch::kSameType);
  EXPECT_EQ(Match(cbor, OfModule(1024, "a")), KeyMatch::kOtherType);
}

TEST_F(KeyMatchTest, NoticesJsonNumbersThatWereRounded) {
  const auto match = [&](std::string_view source, std::string_view destination) {
    return Match(OfJson(3, source), OfJson(3, destination));
  };
  EXPECT_EQ(match("[3.14159265358979323846]", "[3.141592653589793]"), KeyMatch::kRounded);
  EXPECT_EQ(match("18446744073709551617", "1.8446744073709552e19"), KeyMatch::kRounded);
  EXPECT_EQ(match("-9007199254740993.0", "-9007199254740992.0"), KeyMatch::kRounded);
  EXPECT_EQ(match(R"({"\\":1e-400})", R"({"\\":0.0})"), KeyMatch::kRounded);
  EXPECT_EQ(match("[1e-400,0.0]", "[0.0,1e-400]"), KeyMatch::kRounded);
  EXPECT_EQ(match("[1.50, 1E+2, 0.10000000000000001, 0.00, 18446744073709551615]",
                  "[1.5,100.0,0.1,0.0,18446744073709551615]"),
            KeyMatch::kEqual);
  EXPECT_EQ(match("[ 3.14159265358979323846]", "[3.14159265358979323846]"), KeyMatch::kEqual);
  EXPECT_EQ(match(R"("\"1e-400")", R"("\"1\u0065-400")"), KeyMatch::kEqual);
}

TEST_F(KeyMatchTest, ADamagedPayloadNeverEqualsAnotherValue) {
  const std::string seeds[] = {Jobs("a", 1, 5), Fields({{"a", 2 * kNow}}),
                               Words(Form::kSet, {"a", "1"}), OfModule(1024, "a")};
  for (unsigned seed = 0; seed < 5000; ++seed) {
    std::mt19937 random(seed);
    std::string payload = seeds[seed % std::size(seeds)];
    payload.resize(payload.size() - node::kDumpFooterSize - random() % 2);
    payload[random() % payload.size()] = static_cast<char>(random());
    node::SealDump(&payload);
    ASSERT_TRUE(IsDifference(Match(payload, text_))) << "seed " << seed;
  }
}

}  // namespace

}  // namespace slotmesh::admin
