#include "admin/load/events.h"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <random>
#include <string>
#include <vector>

#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

ClusterEvent MoveAt(uint64_t sequence, const std::string& subject = "a") {
  return {.time = absl::FromUnixSeconds(static_cast<int64_t>(sequence)),
          .subject = subject,
          .text = "moved",
          .slots = 10,
          .after = sequence - 1,
          .sequence = sequence};
}

TEST(EventHistory, MembersAgreeWhateverTheirClocksAndTheOrderOfMerging) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(20);
  for (uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    std::mt19937_64 random(seed);
    std::vector<EventHistory> members(4);
    for (uint64_t sequence = 1; sequence <= 30; ++sequence) {
      ClusterEvent event = MoveAt(sequence, std::to_string(random() % 3));
      for (EventHistory& member : members) {
        event.time += absl::Milliseconds(random() % 5000);
        if (random() % 2 == 0) member.events.push_back(event);
      }
      event.cause = "an operator";
      event.source = ClusterEvent::Source::kInitiator;
      members[random() % members.size()].Merge({.events = {event}});
    }
    EventHistory first;
    EventHistory second;
    for (const EventHistory& member : members) first.Merge(member);
    std::ranges::shuffle(members, random);
    for (const EventHistory& member : members) second.Merge(member);
    EXPECT_EQ(first, second) << seed;
    EXPECT_EQ(std::ranges::count(first.events, "an operator", &ClusterEvent::cause), 30) << seed;
    EXPECT_FALSE(first.Merge(members[0])) << seed;
  }
}

TEST(EventHistory, PreciseEventsReplaceTheOneOfAMemberThatWasAway) {
  ClusterEvent summary = MoveAt(9);
  summary.after = 2;
  summary.slots = 20;
  const EventHistory precise{.events = {MoveAt(4), MoveAt(6)}};
  EventHistory history{.events = {summary}};
  EXPECT_TRUE(history.Merge(precise));
  EXPECT_FALSE(history.Merge({.events = {summary}}));
  EXPECT_EQ(history, precise);
}

TEST(EventHistory, KeepsTheNewestEventsOfItsOwnCluster) {
  EventHistory many;
  for (uint64_t sequence = 1; sequence <= 1200; ++sequence) many.events.push_back(MoveAt(sequence));
  EventHistory history;
  history.Merge(many);
  ASSERT_EQ(history.events.size(), EventHistory::kEventsMax);
  EXPECT_EQ(history.events.front().sequence, 201);
  EXPECT_FALSE(history.Merge({slots::LogId::FromBytes(std::string(20, 'x')), {MoveAt(5000)}}));
}

TEST(EventHistory, ThePartsOfOneMoveShowAsOne) {
  const EventHistory history{.events = {MoveAt(1), MoveAt(2), MoveAt(3, "b"), MoveAt(4000, "b")}};
  std::vector<std::string> sentences;
  for (const ClusterEvent& event : history.Condensed()) sentences.push_back(event.Sentence());
  EXPECT_EQ(sentences,
            std::vector<std::string>({"10 slots moved", "10 slots moved", "20 slots moved"}));
}

TEST(EventHistory, ReadsAFileOfVersion1) {
  std::ifstream file("admin/load/corpus/events.bin", std::ios::binary);
  const std::string bytes(std::istreambuf_iterator<char>(file), {});
  const EventHistory history = DecodeEvents(bytes).value_or(EventHistory());
  ASSERT_EQ(history.events.size(), 2);
  EXPECT_TRUE(history.events[1].Sentence().starts_with("16384 slots assigned to 127.0.0.1:"));
  EXPECT_EQ(history.events[1].cause, "slotmesh create");
}

TEST(EventHistory, EveryDamagedByteIsNoticed) {
  const EventHistory history{.events = {MoveAt(1), MoveAt(2)}};
  const std::string bytes = EncodeEvents(history);
  EXPECT_EQ(DecodeEvents(bytes), history);
  for (size_t at = 0; at < bytes.size(); ++at) {
    std::string damaged = bytes;
    damaged[at] ^= 4;
    EXPECT_EQ(DecodeEvents(damaged), std::nullopt) << at;
    EXPECT_EQ(DecodeEvents(bytes.substr(0, at)), std::nullopt) << at;
  }
}

}  // namespace
}  // namespace slotmesh::admin
