#include "node/cluster/driver/picture_handover.h"

#include <algorithm>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

using ::testing::ElementsAre;

class PictureHandoverTest : public ::testing::Test {
 protected:
  void Offer(uint64_t index, bool is_routine) {
    handover_.Offer(std::make_shared<ClusterPicture>(ClusterPicture{.ledger_index = index}),
                    is_routine);
  }
  // Runs the posted tasks, and returns the pictures that they have adopted.
  std::vector<uint64_t> RunEngine() {
    for (const auto& task : std::exchange(tasks_, {})) task();
    return std::exchange(adopted_, {});
  }

  std::vector<std::function<void()>> tasks_;
  std::vector<uint64_t> adopted_;
  PictureHandover handover_{[this](auto task) { tasks_.push_back(std::move(task)); },
                            [this](const auto& one) { adopted_.push_back(one->ledger_index); }};
};

TEST_F(PictureHandoverTest, OnlyTheNewestRoutinePictureArrivesAndOnlyAtATick) {
  Offer(1, /*is_routine=*/true);
  Offer(2, /*is_routine=*/true);
  EXPECT_TRUE(tasks_.empty());
  handover_.OnTick();
  handover_.OnTick();
  EXPECT_THAT(RunEngine(), ElementsAre(2));
}

TEST_F(PictureHandoverTest, EveryOtherPictureArrivesAtOnceAndReplacesARoutineOne) {
  Offer(1, /*is_routine=*/true);
  Offer(2, /*is_routine=*/false);
  Offer(3, /*is_routine=*/false);
  handover_.OnTick();
  EXPECT_THAT(RunEngine(), ElementsAre(2, 3));
}

TEST_F(PictureHandoverTest, ARoutinePictureThatWasOvertakenIsDiscarded) {
  Offer(1, /*is_routine=*/true);
  handover_.OnTick();
  Offer(2, /*is_routine=*/false);
  std::ranges::reverse(tasks_);
  EXPECT_THAT(RunEngine(), ElementsAre(2));
}

}  // namespace
}  // namespace slotmesh::node
