#include "node/load/peer_histories.h"

#include <functional>
#include <random>
#include <utility>
#include <vector>

#include "gtest/gtest.h"
#include "node/commands/testing/test_engine.h"
#include "node/engine/testing/absent_peers.h"

namespace slotmesh::node {
namespace {

// Notes the questions, and answers each with `reply` when the test says so.
class AskedPeers : public AbsentPeers {
 public:
  bool CallOne(const slots::NodeId&, Topic, Args request, Ticket* ticket) override {
    counts_.push_back(
        admin::DecodeReport<admin::LoadQuestion>(request[0]).value_or(admin::LoadQuestion()).count);
    *ticket = 1;
    return true;
  }
  bool IsPending(Ticket) const override { return true; }
  void Await(Ticket, std::function<void(const Answers&)> done) override {
    waiting_.push_back(std::move(done));
  }

  // Returns the number of steps that each open question has asked for.
  std::vector<uint32_t> AnswerAll(const Answers& reply) {
    std::vector<uint32_t> counts = std::exchange(counts_, {});
    for (const auto& done : std::exchange(waiting_, {})) done(reply);
    return counts;
  }

 private:
  std::vector<uint32_t> counts_;
  std::vector<std::function<void(const Answers&)>> waiting_;
};

class PeerHistoriesTest : public testing::Test {
 protected:
  using Counts = std::vector<uint32_t>;
  static constexpr int64_t kNow = FakeClock::kStartMicros / 1'000'000;

  std::mt19937_64 random_{1};
  TestEngine node_{{.cluster = true}};
  ClientTable clients_;
  LoadRecorder own_{node_.engine(), clients_};
  AskedPeers nodes_;
  PeerHistories histories_{nodes_, own_};
};

TEST_F(PeerHistoriesTest, ItRestoresItsPastAndThenAsksOnlyForTheStepsThatItLacks) {
  const slots::NodeId peer = slots::NodeId::Random(random_);
  const admin::LoadHistory past{{{.unix_seconds = kNow - 100}, {.unix_seconds = kNow + 100}}};
  const AllNodes::Answers reply = {{peer.ToHex(), admin::EncodeReport(past)}};
  own_.Tick({});
  histories_.Step({peer}, kNow);
  EXPECT_EQ(nodes_.AnswerAll(reply), Counts({360}));
  EXPECT_EQ(nodes_.AnswerAll(reply), Counts({360}));
  EXPECT_EQ(own_.History(360).steps.size(), 1U);
  EXPECT_TRUE(own_.History(6).steps.empty());
  histories_.Step({peer}, kNow + 1);
  EXPECT_EQ(nodes_.AnswerAll({}), Counts());
  histories_.Step({peer}, kNow + 10);
  EXPECT_EQ(nodes_.AnswerAll(reply), Counts({360}));
  histories_.Step({peer}, kNow + 20);
  EXPECT_EQ(nodes_.AnswerAll({}), Counts({2}));
  histories_.Step({peer}, kNow + 30);
  EXPECT_EQ(nodes_.AnswerAll(reply), Counts({3}));
  histories_.Step({}, kNow + 40);
  EXPECT_FALSE(histories_.CopiesExcept({}, 360).empty());
  EXPECT_TRUE(histories_.CopiesExcept({peer.ToHex()}, 360).empty());
}

TEST_F(PeerHistoriesTest, ItSpreadsFullCopiesOverTime) {
  std::vector<slots::NodeId> peers(PeerHistories::kFullCopiesMax + 1);
  for (slots::NodeId& peer : peers) peer = slots::NodeId::Random(random_);
  histories_.Step(peers, kNow);
  EXPECT_EQ(nodes_.AnswerAll({}).size(), peers.size() - 1);
  histories_.Step(peers, kNow + 1);
  EXPECT_EQ(nodes_.AnswerAll({}).size(), 1U);
}

}  // namespace
}  // namespace slotmesh::node
