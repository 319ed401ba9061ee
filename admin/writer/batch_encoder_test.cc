#include "admin/writer/batch_encoder.h"

#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "node/resp/reply_reader.h"

namespace slotmesh::admin {
namespace {

class BatchEncoderTest : public testing::Test {
 protected:
  using Sizes = std::vector<size_t>;

  PendingKey& Add(KeyState state) {
    pending_.push_back({.state = &states_.emplace_back(std::move(state))});
    return *keys_.emplace_back(&pending_.back());
  }
  PendingKey& AddText(const char* key, size_t bytes = 1) {
    return Add({.key = key, .payload = std::string(bytes, 'v'), .is_text = true});
  }
  // The requests of the first part, each with a semicolon at its end.
  std::string Text(WriteAction action) const {
    std::string part;
    BatchEncoder(keys_, action).NextPart(&part);
    node::ReplyReader reader;
    reader.Feed(part);
    std::string text;
    while (const auto request = reader.Next().value()) {
      for (const node::ReplyValue& word : request->elements) text += word.text + " ";
      text.back() = ';';
    }
    return text;
  }
  // The number of keys in each request of the first part.
  Sizes Runs() const {
    BatchEncoder encoder(keys_, WriteAction::kReplace);
    std::string part;
    encoder.NextPart(&part);
    Sizes sizes;
    for (const BatchEncoder::Keys keys : encoder.requests()) sizes.push_back(keys.size());
    return sizes;
  }

  std::deque<KeyState> states_;
  std::deque<PendingKey> pending_;
  std::vector<PendingKey*> keys_;
};

TEST_F(BatchEncoderTest, EachActionHasItsCommands) {
  AddText("a");
  AddText("b");
  Add({.key = "c", .payload = "v", .ttl_ms = 7, .absolute_ttl = true, .is_text = true});
  Add({.key = "d", .payload = "dump", .ttl_ms = 8, .absolute_ttl = true});
  EXPECT_EQ(Text(WriteAction::kAdd), "MSETNX a v b v;SET c v NX PXAT 7;RESTORE d 8 dump ABSTTL;");
  EXPECT_EQ(Text(WriteAction::kLookUp), "EXISTS a;EXISTS b;EXISTS c;EXISTS d;");
  Add({.key = "e"});
  EXPECT_EQ(Text(WriteAction::kReplace),
            "MSET a v b v;SET c v PXAT 7;RESTORE d 8 dump REPLACE ABSTTL;DEL e;");
}

TEST_F(BatchEncoderTest, ARunEndsAtItsLimitsAtARefusedKeyAndAtAnotherSlot) {
  for (size_t i = 0; i <= BatchEncoder::kRunKeysMax; ++i) AddText("a");
  AddText("b", BatchEncoder::kRunValueBytesMax);
  AddText("c", BatchEncoder::kRunValueBytesMax + 1);
  AddText("d");
  AddText("e").goes_alone = true;
  AddText("f");
  AddText("g").slot = 1;
  EXPECT_EQ(Runs(), Sizes({BatchEncoder::kRunKeysMax, 2, 1, 1, 1, 1, 1}));
}

TEST_F(BatchEncoderTest, ALargeBatchComesInParts) {
  for (const char* key : {"a", "b", "c"}) AddText(key, BatchEncoder::kPartBytes / 2);
  BatchEncoder encoder(keys_, WriteAction::kReplace);
  Sizes requests;
  for (std::string part; encoder.NextPart(&part);) requests.push_back(encoder.requests().size());
  EXPECT_EQ(requests, Sizes({2, 3}));
}

}  // namespace
}  // namespace slotmesh::admin
