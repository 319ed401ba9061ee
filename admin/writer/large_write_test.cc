#include "admin/writer/large_write.h"

#include <map>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "node/codec/dump.h"
#include "node/codec/rdb_writer.h"
#include "slots/hash_slot.h"

namespace slotmesh::admin {
namespace {

// A shard with lists, whose clock stands still. It keeps the first byte of each element.
class FaultyListShard {
 public:
  struct Key {
    std::string elements;
    int64_t deadline = -1;
  };
  using Keys = std::map<std::string, Key>;

  FaultyListShard(uint64_t seed, int faults) : random_(seed), faults_(faults) {}

  node::ReplyValue Call(OwnerCall& call) {
    const bool fails = random_() % 4 == 0 && faults_-- > 0;
    if (fails && random_() % 2 == 0) {  // The reply is lost.
      Run(call);
      call.may_have_run = true;
    } else if (fails && !history.empty()) {  // A replica that lags takes over.
      history.resize(1 + random_() % history.size());
      keys = history.back();
    }
    if (evicts) keys.clear();
    return Run(call);
  }

  Keys keys;
  std::vector<Keys> history;  // After each call.
  bool evicts = false;

 private:
  static node::ReplyValue Number(int64_t value) {
    return {.kind = node::ReplyKind::kInteger, .integer = value};
  }

  node::ReplyValue Run(OwnerCall& call) {
    node::ReplyReader reader;
    const auto feed = [&reader](std::string_view bytes) {
      reader.Feed(bytes);
      return absl::OkStatus();
    };
    EXPECT_TRUE(call.write(feed).ok());
    node::ReplyValue replies{.kind = node::ReplyKind::kArray};
    while (const auto request = reader.Next().value()) {
      if (request->elements.size() > 1) replies.elements.push_back(Execute(request->elements));
    }
    history.push_back(keys);
    return replies;
  }

  node::ReplyValue Execute(const std::vector<node::ReplyValue>& words) {
    const std::string& command = words[0].text;
    const std::string& key = words[1].text;
    const std::string& last = words.back().text;
    const bool exists = keys.contains(key);
    if (command == "PEXPIRETIME") return Number(exists ? keys[key].deadline : -2);
    if (command == "PEXPIRE" && exists) keys[key].deadline = std::stoll(last);
    if (command == "PERSIST" && exists) keys[key].deadline = -1;
    for (size_t i = 1; i < words.size(); ++i) {
      if (command == "UNLINK") keys.erase(words[i].text);
      if (command == "RPUSH" && i > 1) keys[key].elements += words[i].text.front();
    }
    if (!command.starts_with("RENAME")) return Number(exists ? 1 : 0);
    if (!exists) return {.kind = node::ReplyKind::kError, .text = "ERR no such key"};
    if (command == "RENAMENX" && keys.contains(last)) return Number(0);
    keys[last] = keys.extract(key).mapped();
    return Number(1);
  }

  std::mt19937_64 random_;
  int faults_;
};

class LargeWriteTest : public testing::Test {
 protected:
  static constexpr std::string_view kElements = "abcdefgh";

  LargeWriteTest() {
    node::RdbWriter writer(&payload_, /*compress=*/false);
    writer.Type(node::RdbType::kList);
    writer.Length(kElements.size());
    for (const char first : kElements) writer.String(std::string(100'000, first));
    node::SealDump(&payload_);
  }

  absl::StatusOr<bool> Write(FaultyListShard& shard, bool replace) {
    const EncodedValue value = EncodedValue::OfPayload(payload_);
    return LargeWrite({[&shard](OwnerCall& call) { return shard.Call(call); },
                       {RequestLimit::kBytesMin},
                       &absl::UnixEpoch,
                       go_on_},
                      value, {"key", replace})
        .Run();
  }

  std::string payload_;
  std::function<bool()> go_on_;
};

TEST_F(LargeWriteTest, LostRepliesAndFailoversShowNoPartOfAValueAndLeaveNoLastingKey) {
  for (uint64_t seed = 0; seed < 200; ++seed) {
    SCOPED_TRACE(seed);
    FaultyListShard shard(seed, LargeWrite::kStartsMax - 1);
    ASSERT_TRUE(Write(shard, /*replace=*/seed % 2 == 0).value_or(false));
    ASSERT_TRUE(shard.keys.contains("key"));
    for (const FaultyListShard::Keys& keys : shard.history) {
      for (const auto& [name, key] : keys)
        ASSERT_TRUE(name == "key" ? key.elements == kElements && key.deadline < 0
                                  : key.deadline > 0);
    }
  }
}

TEST_F(LargeWriteTest, AKeyThatExistsStaysUnlessItIsToBeReplaced) {
  FaultyListShard shard(0, 0);
  shard.keys["key"].elements = "own";
  for (const bool replace : {false, true}) {
    EXPECT_EQ(Write(shard, replace).value(), replace);
    EXPECT_EQ(shard.keys["key"].elements, replace ? kElements : "own");
    EXPECT_EQ(shard.keys.size(), 1);
  }
}

TEST_F(LargeWriteTest, EvictionsAndAnInterruptionEndTheWriteWithoutAKey) {
  FaultyListShard shard(0, 0);
  go_on_ = [&shard] { return shard.keys.empty(); };
  EXPECT_TRUE(absl::IsCancelled(Write(shard, true).status()));
  EXPECT_TRUE(shard.keys.empty());
  go_on_ = nullptr;
  shard.evicts = true;
  EXPECT_TRUE(absl::IsFailedPrecondition(Write(shard, true).status()));
}

TEST(PartialKeyNameTest, IsInTheSlotOfItsKey) {
  for (const char* const key : {"", "plain", "a}b", "{}x", "{tag}x"})
    EXPECT_EQ(slots::HashSlot(PartialKeyName(key, 1)), slots::HashSlot(key)) << key;
}

}  // namespace
}  // namespace slotmesh::admin
