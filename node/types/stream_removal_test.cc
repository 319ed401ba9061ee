// Which entries go, and which stay pending, by what groups have to say.
#include "node/types/stream_removal.h"

#include <gtest/gtest.h>

#include <memory>
#include <string_view>
#include <vector>

namespace slotmesh::node {
namespace {

using Ids = std::vector<uint64_t>;
using Outcome = StreamRemoval::Outcome;

constexpr std::string_view kName = "group";

// Entries 1 to 9, two in a block. The group was given the first 8; 1, 6 and 7 are pending.
std::unique_ptr<Stream> RemovalSample() {
  auto stream = std::make_unique<Stream>();
  const std::vector<std::string_view> pairs = {"field", "value"};
  for (uint64_t i = 1; i <= 9; ++i) stream->Add({i, 0}, pairs, {.stream_node_max_entries = 2});
  StreamGroup* const group = stream->AddGroup(kName, {8, 0}, 8);
  StreamConsumer* const consumer = group->AddConsumer("consumer", 0);
  for (const uint64_t ms : {1, 6, 7}) group->Assign({ms, 0}, consumer, 0, 1);
  return stream;
}

Ids EntryIds(const Stream& stream) {
  Ids ids;
  stream.Walk({}, kStreamIdMax, /*backwards=*/false,
              [&](const StreamBlock&, const StreamEntry& entry) {
                ids.push_back(entry.id.ms);
                return true;
              });
  return ids;
}

Ids Pending(const Stream& stream) {
  Ids ids;
  for (const auto& [id, pending] : stream.FindGroup(kName)->pending()) ids.push_back(id.ms);
  return ids;
}

Ids Milliseconds(const std::vector<StreamId>& from) {
  Ids ids;
  for (const StreamId id : from) ids.push_back(id.ms);
  return ids;
}

TEST(StreamRemovalTest, RemovingHeedsWhatIsPending) {
  const auto stream = RemovalSample();
  StreamRemoval acked(*stream, StreamReferences::kAcked);
  EXPECT_EQ(acked.Remove({1, 0}), Outcome::kReferenced);
  EXPECT_EQ(acked.Remove({9, 0}), Outcome::kReferenced);  // Not read yet.
  EXPECT_EQ(acked.Remove({2, 0}), Outcome::kRemoved);
  EXPECT_EQ(acked.Remove({2, 0}), Outcome::kAbsent);
  EXPECT_EQ(Milliseconds(acked.removed()), (Ids{2}));

  StreamRemoval keep(*stream, StreamReferences::kKeep);
  EXPECT_EQ(keep.Remove({6, 0}), Outcome::kRemoved);
  EXPECT_EQ(Pending(*stream), (Ids{1, 6, 7}));

  StreamRemoval all(*stream, StreamReferences::kDelete);
  EXPECT_EQ(all.Remove({7, 0}), Outcome::kRemoved);
  EXPECT_EQ(all.Remove({6, 0}), Outcome::kAbsent);  // Its reference goes all the same.
  EXPECT_EQ(Pending(*stream), (Ids{1}));
  EXPECT_EQ(Milliseconds(all.acknowledged().at(kName)), (Ids{7, 6}));
  stream->CheckInvariants();
}

TEST(StreamRemovalTest, AcknowledgingComesFirst) {
  const auto stream = RemovalSample();
  StreamGroup& group = *stream->FindGroup(kName);
  StreamRemoval removal(*stream, StreamReferences::kAcked);
  EXPECT_EQ(removal.Acknowledge(kName, group, {2, 0}), Outcome::kAbsent);
  EXPECT_EQ(removal.Acknowledge(kName, group, {1, 0}), Outcome::kRemoved);
  stream->Delete({6, 0});
  EXPECT_EQ(removal.Acknowledge(kName, group, {6, 0}), Outcome::kRemoved);
  StreamGroup* const other = stream->AddGroup("other", {8, 0}, 8);
  other->Assign({7, 0}, other->AddConsumer("consumer", 0), 0, 1);
  EXPECT_EQ(removal.Acknowledge(kName, group, {7, 0}), Outcome::kReferenced);
  EXPECT_EQ(EntryIds(*stream), (Ids{2, 3, 4, 5, 7, 8, 9}));
  EXPECT_EQ(Pending(*stream), Ids{});
}

TEST(StreamRemovalTest, TrimmingHeedsWhatIsPending) {
  struct Case {
    StreamReferences references;
    StreamTrim trim;
    Ids left;
    Ids pending;
    Ids removed = {};
  };
  constexpr auto kById = StreamTrim::By::kId;
  constexpr auto kByLength = StreamTrim::By::kLength;
  const Case cases[] = {
      {StreamReferences::kKeep, {kByLength, true, 4}, {5, 6, 7, 8, 9}, {1, 6, 7}},
      {StreamReferences::kDelete, {kByLength, true, 4}, {6, 7, 8, 9}, {6, 7}},
      {StreamReferences::kDelete, {kByLength, true, 4, {}, 3}, {3, 4, 5, 6, 7, 8, 9}, {6, 7}},
      {StreamReferences::kDelete, {kById, false, 0, {7, 0}}, {7, 8, 9}, {7}},
      {StreamReferences::kDelete, {kByLength, false, 0}, {}, {}},
      {StreamReferences::kAcked, {kByLength, false, 4}, {1, 6, 7, 9}, {1, 6, 7}, {2, 3, 4, 5, 8}},
      {StreamReferences::kAcked, {kByLength, false, 0}, {1, 6, 7, 9}, {1, 6, 7}, {2, 3, 4, 5, 8}},
      {StreamReferences::kAcked,
       {kByLength, true, 0, {}, 4},
       {1, 5, 6, 7, 8, 9},
       {1, 6, 7},
       {2, 3, 4}},
      {StreamReferences::kAcked,
       {kById, true, 0, {4, 0}},
       {1, 4, 5, 6, 7, 8, 9},
       {1, 6, 7},
       {2, 3}},
  };
  for (const Case& each : cases) {
    SCOPED_TRACE(&each - cases);
    const auto stream = RemovalSample();
    StreamRemoval removal(*stream, each.references);
    EXPECT_EQ(removal.Trim(each.trim), 9 - each.left.size());
    EXPECT_EQ(EntryIds(*stream), each.left);
    EXPECT_EQ(Pending(*stream), each.pending);
    EXPECT_EQ(Milliseconds(removal.removed()), each.removed);
    EXPECT_TRUE(stream->max_deleted_id().is_zero());
    stream->CheckInvariants();
  }
}

TEST(StreamRemovalTest, WhatGoesFromTheStartIsNotNoted) {
  const auto stream = RemovalSample();
  stream->FindGroup(kName)->RemovePending({1, 0});
  StreamRemoval removal(*stream, StreamReferences::kAcked);
  EXPECT_EQ(removal.Trim({.by = StreamTrim::By::kLength, .length_max = 5}), 4u);
  EXPECT_TRUE(removal.removed().empty());
  EXPECT_EQ(removal.Trim({.by = StreamTrim::By::kLength, .length_max = 0}), 2u);
  EXPECT_EQ(Milliseconds(removal.removed()), (Ids{8}));
  EXPECT_EQ(EntryIds(*stream), (Ids{6, 7, 9}));
}

}  // namespace
}  // namespace slotmesh::node
