// What a restarted node knows of its cluster before the ledger has a majority.
#include "node/cluster/control/stored_map.h"

#include <memory>
#include <utility>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/control/testing/machine_sim.h"

namespace slotmesh::node {
namespace {

using machine_sim::NodeOf;
using testing::ElementsAre;

// The second process of node 0, in a cluster of two.
class StoredMapTest : public testing::Test {
 protected:
  using SharedView = std::shared_ptr<const ledger::View>;

  StoredMapTest() {
    log_.AddPrimary(0, 0, slots::SlotSet::All());
    older_ = CurrentView();
    log_.AddReplica(1, 0);
    files_ = {.view = CurrentView(),
              .log = log_.view().map.version.log,
              .log_has_begun = true,
              .ledger_has_entries = true};
  }

  SharedView CurrentView() const { return std::make_shared<const ledger::View>(log_.view()); }
  // The ledger adds nothing to the stored view.
  void Restore(StoredMap& stored) {
    const auto newest_view = [](const SharedView& view) {
      return view != nullptr ? view : std::make_shared<const ledger::View>();
    };
    stored.Restore(files_, newest_view, &out_);
  }
  bool ReportsAMissingLedger() {
    StoredMap stored(options_, NodeOf(0), machine_sim::kStart);
    Restore(stored);
    EXPECT_EQ(std::exchange(out_.warnings, {}).size(), stored.ledger_missing() ? 1 : 0);
    return stored.ledger_missing();
  }

  machine_sim::Log log_;
  SharedView older_;
  StoredMap::Files files_;
  const ControlOptions options_{.boot = 2};
  StoredMap stored_{options_, NodeOf(0), machine_sim::kStart};
  ControlOutput out_;
};

TEST_F(StoredMapTest, ShowsTheStoredMapUntilTheLedgerHasRegisteredThisProcess) {
  Restore(stored_);
  ASSERT_NE(stored_.map(), nullptr);
  EXPECT_EQ(stored_.map()->version(), files_.view->map.version);

  ASSERT_EQ(log_.Restart(0), options_.boot);
  const SharedView registered = CurrentView();
  stored_.OnView(registered, &out_);
  EXPECT_EQ(stored_.map(), nullptr);
  EXPECT_EQ(out_.store, registered);
}

TEST_F(StoredMapTest, IgnoresAStoredViewOfAnotherLog) {
  files_.log = machine_sim::IdOf<slots::LogId>(9);
  Restore(stored_);
  EXPECT_EQ(stored_.map(), nullptr);
  EXPECT_EQ(stored_.committed(), nullptr);
}

TEST_F(StoredMapTest, PrefersTheStoredViewToTheOldViewsOfAReplayedLog) {
  Restore(stored_);
  stored_.OnView(older_, &out_);
  EXPECT_EQ(out_.store, nullptr);
  EXPECT_TRUE(stored_.IsObsolete(older_->map.version));
  EXPECT_FALSE(stored_.IsObsolete(files_.view->map.version));
  EXPECT_EQ(&stored_.NewestCommitted(files_.log, *older_), files_.view.get());
  EXPECT_EQ(&stored_.NewestCommitted(machine_sim::IdOf<slots::LogId>(9), *older_), older_.get());
}

TEST_F(StoredMapTest, ReportsALedgerThatAMemberHasLost) {
  EXPECT_FALSE(ReportsAMissingLedger());
  files_.ledger_has_entries = false;
  files_.ledger_was_empty = true;
  EXPECT_TRUE(ReportsAMissingLedger());
  files_.log_has_begun = false;
  EXPECT_FALSE(ReportsAMissingLedger());
}

TEST_F(StoredMapTest, ReportsAnExistingLedgerWithoutEntriesOnlyOnAVoter) {
  files_.ledger_has_entries = false;
  const auto view = std::make_shared<ledger::View>(log_.view());
  files_.view = view;
  view->voters = {NodeOf(1)};
  EXPECT_FALSE(ReportsAMissingLedger());
  view->voters = {NodeOf(0), NodeOf(1)};
  EXPECT_TRUE(ReportsAMissingLedger());
}

TEST_F(StoredMapTest, WantsLinksToAllStoredMembersOnlyWhileItWaits) {
  Restore(stored_);
  EXPECT_TRUE(stored_.links_are_stale());
  EXPECT_THAT(stored_.WidenLinks({NodeOf(5)}), ElementsAre(NodeOf(0), NodeOf(1), NodeOf(5)));
  EXPECT_FALSE(stored_.links_are_stale());

  stored_.StopWaiting();
  EXPECT_TRUE(stored_.links_are_stale());
  EXPECT_THAT(stored_.WidenLinks({NodeOf(5)}), ElementsAre(NodeOf(5)));
}

TEST_F(StoredMapTest, WarnsOnceAfterItHasWaitedForANodeTimeout) {
  Restore(stored_);
  EXPECT_TRUE(stored_.Step(machine_sim::kStart, &out_));
  EXPECT_FALSE(stored_.Step(machine_sim::kStart, &out_));
  EXPECT_TRUE(out_.warnings.empty());
  EXPECT_TRUE(stored_.Step(machine_sim::kStart + options_.node_timeout, &out_));
  EXPECT_TRUE(stored_.Step(machine_sim::kStart + 2 * options_.node_timeout, &out_));
  EXPECT_THAT(out_.warnings, ElementsAre(testing::HasSubstr("recover-quorum")));
}

}  // namespace
}  // namespace slotmesh::node
