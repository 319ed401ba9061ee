// The libraries of two voters, between which the test carries the requests.
#include "node/cluster/control/replicated_libraries.h"

#include <memory>
#include <random>
#include <string>

#include "gossip/sim/disk.h"
#include "gtest/gtest.h"
#include "node/cluster/control/testing/machine_sim.h"
#include "slots/ledger/testing/log_disk_sim.h"

namespace slotmesh::node {
namespace {

using machine_sim::NodeOf;

struct LibraryNode {
  void Open() { libraries = *ReplicatedLibraries::Open(folder, random, last_ask, &out); }

  std::mt19937_64 random{1};
  sim::SimDisk disk{sim::Random(1)};
  ledger::SimLogDisk folder{disk};
  uint64_t last_ask = 0;
  ControlOutput out;
  std::unique_ptr<ReplicatedLibraries> libraries;
};

// Node 0 has a pending change with the ticket 5, and has sent its text to node 1.
class ReplicatedLibrariesTest : public testing::Test {
 protected:
  ReplicatedLibrariesTest() {
    view_.map.version = log_.view().map.version;
    for (const int number : {0, 1}) {
      view_.map.nodes.push_back(machine_sim::InfoOf(number));
      view_.map.nodes.back().voter = true;
      view_.voters.push_back(NodeOf(number));
    }
    proposer_.Open();
    voter_.Open();
    proposer_.libraries->OnChange(kNow, {.ticket = 5, .texts = {text_}});
    EXPECT_TRUE(Step().ok());
  }

  ControlFacts FactsOf(int node) const {
    return {.now = kNow,
            .self = NodeOf(node),
            .log = view_.map.version.log,
            .view = view_,
            .map = *log_.state().map(),
            .peers = peers_,
            .local = local_,
            .has_majority = has_majority_};
  }
  absl::StatusOr<ReplicatedLibraries::Progress> Step() {
    return proposer_.libraries->Step(FactsOf(0), &proposer_.out);
  }
  absl::Status DeliverRequest() {
    const ControlOutput::Ask& ask = proposer_.out.asks.at(0);
    EXPECT_TRUE(ReplicatedLibraries::Handles(ask.method));
    absl::Status disk =
        voter_.libraries->OnRpcRequest(FactsOf(1), {ask.ask, ask.method, ask.payload}, &voter_.out);
    EXPECT_TRUE(proposer_.libraries->OnAnswered(kNow, {ask.ask, voter_.out.answers.at(0).answer}));
    return disk;
  }

  static constexpr absl::Time kNow = machine_sim::kStart;
  const LibraryText text_ = std::make_shared<const std::string>("#!lua name=a");
  machine_sim::Log log_;
  machine_sim::Peers peers_;
  LocalState local_;
  ledger::View view_;
  bool has_majority_ = true;
  LibraryNode proposer_;
  LibraryNode voter_;
};

TEST_F(ReplicatedLibrariesTest, AChangeIsReadyOnceBothVotersHaveStoredItsText) {
  ReplicatedLibraries::Progress progress = *Step();
  EXPECT_TRUE(progress.texts_changed);
  EXPECT_TRUE(progress.ready.empty());

  ASSERT_TRUE(DeliverRequest().ok());
  progress = *Step();
  EXPECT_FALSE(progress.texts_changed);
  EXPECT_EQ(progress.ready.at(0).first, 5);

  voter_.disk.Crash();
  voter_.Open();
  EXPECT_TRUE(voter_.libraries->texts()->contains(LibraryDigestOf(*text_)));
}

TEST_F(ReplicatedLibrariesTest, NoChangeIsReadyWhileTheLedgerLacksAMajority) {
  ASSERT_TRUE(DeliverRequest().ok());
  has_majority_ = false;
  EXPECT_TRUE(Step()->ready.empty());
  has_majority_ = true;
  EXPECT_EQ(Step()->ready.size(), 1);
}

TEST_F(ReplicatedLibrariesTest, APendingChangeFailsWhenTheNodeSwitchesLogs) {
  proposer_.libraries->OnLogSwitched();
  EXPECT_TRUE(Step()->ready.empty());
  EXPECT_EQ(proposer_.out.decided.at(0).ticket, 5);
  EXPECT_FALSE(proposer_.out.decided.at(0).status.ok());
}

TEST_F(ReplicatedLibrariesTest, AnErrorOfTheDiskReachesTheCaller) {
  voter_.disk.FailNext(sim::DiskCall::kWrite);
  EXPECT_FALSE(DeliverRequest().ok());
  proposer_.disk.FailNext(sim::DiskCall::kWrite);
  EXPECT_FALSE(Step().ok());
}

}  // namespace
}  // namespace slotmesh::node
