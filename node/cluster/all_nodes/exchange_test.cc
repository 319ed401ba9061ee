#include "node/cluster/all_nodes/exchange.h"

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/all_nodes/testing/test_network.h"

namespace slotmesh::node::all_nodes {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Optional;
using ::testing::SizeIs;
using Answer = AllNodes::Answer;
using Answers = AllNodes::Answers;

// Answers kInfo with its number and the request's words.
struct ExchangeMember {
  ExchangeMember(Wire& wire, int number, slots::BootId boot)
      : network(wire, number, boot), exchange(network, boot) {
    exchange.Serve(Topic::kInfo, [this, number](const AllNodes::Caller&, Args request) {
      ++asked;
      Answer answer = {std::to_string(number)};
      answer.insert(answer.end(), request.begin(), request.end());
      return answer;
    });
  }

  TestNetwork network;
  Exchange exchange;
  int asked = 0;
};

slots::MapVersion Version(uint64_t sequence) { return {slots::LogId(), 1, sequence}; }

// Three members, of which the first one asks.
class ExchangeTest : public testing::Test {
 protected:
  ExchangeTest() {
    for (int number = 1; number <= 3; ++number) Start(number, /*boot=*/1000);
  }
  void Start(int number, slots::BootId boot) {
    members_[IdOf(number)] = std::make_unique<ExchangeMember>(wire_, number, boot);
  }
  ExchangeMember& At(int number) { return *members_.at(IdOf(number)); }
  Exchange& caller() { return At(1).exchange; }

  // The result gets its value when the request ends.
  const std::optional<Answers>& Call(Topic topic = Topic::kInfo, Args request = {}) {
    std::optional<Answers>& result = results_.emplace_back();
    caller().Await(caller().Call(topic, request), [&result](const Answers& answers) {
      EXPECT_FALSE(result.has_value());
      result = answers;
    });
    return result;
  }
  void Deliver() {
    wire_.Deliver([&](const Wire::Frame& frame) {
      EXPECT_TRUE(members_.at(frame.to)->exchange.OnFrame({frame.from, frame.boot}, frame.bytes));
    });
  }
  void Pass(int64_t millis) {
    wire_.now_ms += millis;
    for (auto& [id, member] : members_) member->exchange.Poll();
    Deliver();
  }
  // The others drop a request, because the first member is missing from their maps for `millis`.
  void CallAsStranger(int64_t millis) {
    wire_.members.erase(IdOf(1));
    Call();
    Pass(millis);
    wire_.members.insert(IdOf(1));
  }
  void AwaitMap(uint64_t sequence) {
    caller().AwaitMapKnown(Version(sequence), [this] { ++maps_known_; });
    Deliver();
  }
  void GiveMap(int number, uint64_t sequence) {
    At(number).network.version = Version(sequence);
    Pass(0);
  }

  Wire wire_;
  std::map<slots::NodeId, std::unique_ptr<ExchangeMember>> members_;
  std::deque<std::optional<Answers>> results_;
  int maps_known_ = 0;
};

TEST_F(ExchangeTest, EveryOtherMemberAnswersEachRequest) {
  const auto& first = Call(Topic::kInfo, {"a", ""});
  const auto& second = Call(Topic::kInfo, {"b"});
  EXPECT_FALSE(first.has_value());
  Deliver();
  EXPECT_THAT(first, Optional(ElementsAre(Answer{"2", "a", ""}, Answer{"3", "a", ""})));
  EXPECT_THAT(second, Optional(ElementsAre(Answer{"2", "b"}, Answer{"3", "b"})));
  EXPECT_EQ(At(1).asked, 0);
}

TEST_F(ExchangeTest, AnUnknownTopicHasTheEmptyAnswer) {
  const auto& result = Call(static_cast<Topic>(200));
  Deliver();
  EXPECT_THAT(result, Optional(ElementsAre(IsEmpty(), IsEmpty())));
}

TEST_F(ExchangeTest, NobodyIsAwaitedWhoIsDeadOrDidNotTakeTheRequest) {
  wire_.full = true;
  EXPECT_EQ(caller().Call(Topic::kInfo, {}), 0U);
  wire_.full = false;
  wire_.dead = {IdOf(2), IdOf(3)};
  EXPECT_EQ(caller().Call(Topic::kInfo, {}), 0U);
  EXPECT_THAT(wire_.frames, IsEmpty());
}

TEST_F(ExchangeTest, ALostConnectionOrADeathEndsTheWait) {
  wire_.frozen = {IdOf(2), IdOf(3)};
  const auto& result = Call();
  caller().OnLost(IdOf(2));
  Pass(0);
  EXPECT_FALSE(result.has_value());
  wire_.dead = {IdOf(3)};
  Pass(0);
  EXPECT_THAT(result, Optional(IsEmpty()));
}

TEST_F(ExchangeTest, AFrozenMemberDelaysOnlyTheFirstRequestAndCountsAgainOnceItAnswers) {
  wire_.frozen = {IdOf(3)};
  const auto& first = Call();
  Pass(Exchange::kWaitMillis - 1);
  EXPECT_FALSE(first.has_value());
  Pass(1);
  EXPECT_THAT(first, Optional(ElementsAre(Answer{"2"})));
  const auto& second = Call();
  Deliver();
  EXPECT_THAT(second, Optional(SizeIs(1)));
  wire_.frozen.clear();
  Deliver();
  EXPECT_EQ(At(3).asked, 2);
  const auto& third = Call();
  Deliver();
  EXPECT_THAT(third, Optional(SizeIs(2)));
}

TEST_F(ExchangeTest, AMemberThatDroppedARequestIsStillAwaitedAtItsDeadline) {
  CallAsStranger(0);
  Pass(Exchange::kWaitMillis - 1);
  ++wire_.now_ms;
  caller().Poll();
  EXPECT_THAT(results_.front(), Optional(IsEmpty()));
  EXPECT_NE(caller().Call(Topic::kInfo, {}), 0U);
}

TEST_F(ExchangeTest, ASilentMemberIsProbedUntilItAnswers) {
  CallAsStranger(Exchange::kWaitMillis);
  Pass(Exchange::kWaitMillis);
  wire_.frozen = {IdOf(2), IdOf(3)};
  Pass(Exchange::kWaitMillis);
  EXPECT_THAT(wire_.frames, IsEmpty());
  EXPECT_NE(caller().Call(Topic::kInfo, {}), 0U);
}

TEST_F(ExchangeTest, AnUrgentRequestWaitsForASilentMemberToo) {
  wire_.frozen = {IdOf(3)};
  Call();
  Deliver();
  Pass(Exchange::kWaitMillis);
  const auto& result = Call(Topic::kScriptKill);
  EXPECT_TRUE(IsUrgentFrame(wire_.frames.back().bytes));
  Deliver();
  EXPECT_FALSE(result.has_value());
}

TEST_F(ExchangeTest, AnAnswerToAnEarlierProcessMatchesNoRequest) {
  Call(Topic::kInfo, {"old"});
  Start(1, /*boot=*/2000);
  const auto& result = Call(Topic::kInfo, {"new"});
  Deliver();
  EXPECT_THAT(result, Optional(ElementsAre(Answer{"2", "new"}, Answer{"3", "new"})));
}

TEST_F(ExchangeTest, StrangersAndDamagedFramesAreCountedAndOtherUsersFramesPassedOver) {
  const std::string request = Encode(RequestFrame{1, Topic::kInfo, {}});
  EXPECT_TRUE(caller().OnFrame({IdOf(9), 1}, request));
  EXPECT_TRUE(caller().OnFrame({IdOf(2), 1}, request + "x"));
  // Only an urgent topic may be marked as urgent.
  EXPECT_TRUE(caller().OnFrame({IdOf(2), 1}, "\x08" + request.substr(1)));
  EXPECT_FALSE(caller().OnFrame({IdOf(2), 1}, "\x01"));
  EXPECT_EQ(caller().bad_frames(), 3U);
  EXPECT_EQ(At(1).asked, 0);
}

TEST_F(ExchangeTest, AnOverlongAnswerLosesItsLastWords) {
  const std::string half(Exchange::kAnswerBytesMax / 2, 'x');
  const auto& result = Call(Topic::kInfo, {half, half});
  Deliver();
  EXPECT_THAT(result, Optional(ElementsAre(SizeIs(2), SizeIs(2))));
}

TEST_F(ExchangeTest, HeldAnswersAreBoundedAndReleased) {
  const std::string word(Exchange::kAnswerBytesMax - 1000, 'x');
  At(2).exchange.Serve(Topic::kInfo, [&](const AllNodes::Caller&, Args) { return Answer{word}; });
  wire_.frozen = {IdOf(3)};
  const size_t fitting = Exchange::kHeldBytesMax / word.size();
  for (int round = 0; round < 2; ++round) {
    size_t answered = 0;
    for (size_t i = 0; i < fitting + 2; ++i) {
      caller().Await(caller().Call(Topic::kInfo, {}),
                     [&](const Answers& answers) { answered += answers.size(); });
      Deliver();
    }
    caller().OnLost(IdOf(3));
    EXPECT_EQ(answered, fitting);
  }
}

TEST_F(ExchangeTest, RequestsBeyondTheLimitAreSentButNotAwaited) {
  wire_.dead = {IdOf(3)};
  for (size_t i = 0; i < Exchange::kPendingMax; ++i) ASSERT_NE(caller().Call(Topic::kInfo, {}), 0U);
  EXPECT_EQ(caller().Call(Topic::kInfo, {}), 0U);
  EXPECT_THAT(wire_.frames, SizeIs(Exchange::kPendingMax + 1));
  Deliver();
  EXPECT_NE(caller().Call(Topic::kInfo, {}), 0U);
}

TEST_F(ExchangeTest, AMapIsKnownOnceEveryMemberHasItOrANewerOne) {
  AwaitMap(5);
  GiveMap(2, 6);
  GiveMap(3, 4);
  GiveMap(1, 5);
  EXPECT_EQ(maps_known_, 0);
  GiveMap(3, 5);
  EXPECT_EQ(maps_known_, 1);
  caller().AwaitMapKnown(Version(5), [this] { ++maps_known_; });
  EXPECT_EQ(maps_known_, 2);
  EXPECT_THAT(wire_.frames, IsEmpty());
}

TEST_F(ExchangeTest, AMapIsNotKnownBeforeTheAskerHasItItself) {
  GiveMap(2, 5);
  GiveMap(3, 5);
  AwaitMap(5);
  EXPECT_EQ(maps_known_, 0);
  GiveMap(1, 5);
  EXPECT_EQ(maps_known_, 1);
}

TEST_F(ExchangeTest, ALostMapRequestIsRepeated) {
  for (int number = 1; number <= 3; ++number) GiveMap(number, 5);
  wire_.full = true;
  AwaitMap(5);
  wire_.full = false;
  EXPECT_EQ(maps_known_, 0);
  Pass(MapWaits::kAskAgainMillis);
  EXPECT_EQ(maps_known_, 1);
}

TEST_F(ExchangeTest, AMemberWithoutTheMapIsAwaitedUntilItsDeathOrTheLimit) {
  GiveMap(1, 5);
  GiveMap(2, 5);
  AwaitMap(5);
  Pass(MapWaits::kNodeTimeoutsMax * Wire::kNodeTimeoutMillis - 1);
  AwaitMap(5);
  EXPECT_EQ(maps_known_, 0);
  Pass(1);
  EXPECT_EQ(maps_known_, 1);
  wire_.dead = {IdOf(3)};
  Pass(0);
  EXPECT_EQ(maps_known_, 2);
}

}  // namespace
}  // namespace slotmesh::node::all_nodes
