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

ClusterEvent SeenAt(uint64_t second, EventKind kind, const std::string& command = "") {
  return {.time = MoveAt(second).time,
          .kind = kind,
          .text = std::string(NameOf(kind)),
          .sequence = second,
          .actor = {command, command},
          .boot = 7,
          .serial = second,
          .command = command};
}

TEST(EventHistory, AFloodDisplacesOnlyItself) {
  const EventHistory rare{.events = {SeenAt(1, EventKind::kNodeDown), SeenAt(2, EventKind::kUser),
                                     SeenAt(3, EventKind::kRequest, "ACL SETUSER")}};
  EventHistory flood;
  for (uint64_t second = 10; second < 1200; ++second) {
    flood.events.push_back(MoveAt(second));
    flood.events.push_back(SeenAt(second, EventKind::kRequest, "CLUSTER SETSLOT"));
  }
  EventHistory history = rare;
  history.Merge(flood);
  EXPECT_EQ(history.events.size(), EventHistory::kEventsMax);
  history.events.resize(3);
  EXPECT_EQ(history, rare);
}

TEST(EventHistory, AShutdownExplainsOnlyWhatFollowedIt) {
  const EventHistory history{
      .events = {SeenAt(1, EventKind::kNodeDown), SeenAt(60, EventKind::kStop, "ann"),
                 SeenAt(61, EventKind::kNodeDown), SeenAt(62, EventKind::kRestart)}};
  std::string shown;
  for (const ClusterEvent& event : history.Condensed())
    shown += event.text + ":" + event.actor.user + " ";
  EXPECT_EQ(shown, "restart:ann stop:ann node-down: ");
}

TEST(EventHistory, OlderReleasesGetVersion1AndCannotEraseAnActor) {
  const EventHistory history{
      .events = {SeenAt(1, EventKind::kUser, "ann"), SeenAt(2, EventKind::kRequest)}};
  const std::string for_members = EncodeEventsForOldMembers(history);
  const std::string for_tools = EncodeEventsForOldTools(history);
  EXPECT_EQ(for_members[0], 1);
  EXPECT_EQ(for_tools[0], 1);
  EXPECT_EQ(DecodeEvents(for_tools).value_or(EventHistory()).events.size(), 2);
  EventHistory returned = DecodeEvents(for_members).value_or(EventHistory());
  ASSERT_EQ(returned.events.size(), 1);
  EXPECT_FALSE(EventHistory(history).Merge(returned));
  returned.Merge(history);
  EXPECT_EQ(returned.events[0].actor.user, "ann");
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
  const EventHistory history{.events = {MoveAt(1), SeenAt(2, EventKind::kRequest, "FLUSHDB")}};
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
