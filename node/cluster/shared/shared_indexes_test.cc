#include "node/cluster/shared/shared_indexes.h"

#include <memory>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/keyspace/index_records.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

class SharedIndexesTest : public testing::Test {
 protected:
  static constexpr slots::Slot kWhole = slots::kSlotCount;

  void SetUp() override { SetDatabases({{kWhole, {"shop", 0}}, {kWhole + 1, {"shop", 1}}}); }

  static IndexEdit Create(const std::string& name, size_t bytes = 1) {
    return [=](DatabaseIndexes& indexes) {
      const bool added = indexes.emplace(name, IndexRecord{{name, std::string(bytes, 'x')}}).second;
      return added ? absl::OkStatus() : absl::AlreadyExistsError("exists");
    };
  }
  static IndexEdit Drop(const std::string& name) {
    return [=](DatabaseIndexes& indexes) {
      return indexes.erase(name) > 0 ? absl::OkStatus() : absl::NotFoundError("unknown");
    };
  }

  void SetDatabases(const std::vector<slots::WholeDatabase>& databases) {
    const auto view = std::make_shared<ledger::View>();
    view->members.emplace_back();
    view->databases = databases;
    picture_.decided = view;
    shared_.Follow(picture_, 0);
  }

  // Applies the change as if another node had made it.
  std::string Edit(int database, const IndexEdit& edit) {
    const absl::StatusOr<PlannedChange> planned = shared_.Plan(database, edit);
    if (!planned.ok()) return std::string(planned.status().message());
    picture_.config.stored = std::make_shared<SharedConfig>(stored().With(planned->change, {}));
    shared_.Follow(picture_, 0);
    return planned->change.empty() ? "repeated" : "OK";
  }

  const SharedConfig& stored() const { return *picture_.config.stored; }

  ClusterPicture picture_;
  IndexRecords records_;
  SharedIndexes shared_{records_};
};

TEST_F(SharedIndexesTest, RecordsKeepTheirKindAndNames) {
  Edit(0, Create("a b"));
  Edit(kWhole + 1, Create("i"));
  EXPECT_NE(stored().Find(ConfigKind{5}, "0 a b"), nullptr);
  EXPECT_NE(stored().Find(ConfigKind{5}, "16385,1,shop i"), nullptr);
}

TEST_F(SharedIndexesTest, AnotherNodesEditMayBeRepeatedOnceAndSoon) {
  ASSERT_EQ(Edit(0, Create("i")), "OK");
  ASSERT_EQ(Edit(0, Create("other")), "OK");
  EXPECT_EQ(Edit(0, Create("i", 2)), "exists");
  EXPECT_EQ(Edit(0, Create("i")), "repeated");
  EXPECT_EQ(Edit(0, Create("i")), "exists");
  ASSERT_EQ(Edit(0, Drop("i")), "OK");
  EXPECT_EQ(Edit(0, Drop("i")), "repeated");
  EXPECT_EQ(Edit(0, Drop("i")), "unknown");
  shared_.Follow(picture_, kRepeatedEditMillis * kNanosPerMilli);
  EXPECT_EQ(Edit(0, Create("other")), "exists");
}

TEST_F(SharedIndexesTest, OvertakenEditsAndThoseOfWholeDatabasesAreNotRepeated) {
  Edit(0, Create("i"));
  Edit(0, Drop("i"));
  Edit(0, Create("i", 2));
  EXPECT_EQ(Edit(0, Create("i")), "exists");
  for (size_t i = 0; i < SharedIndexes::kRecentChangesMax; ++i) Edit(0, Create(StrCat(i)));
  EXPECT_EQ(Edit(0, Create("i", 2)), "exists");
  Edit(kWhole, Create("i"));
  EXPECT_EQ(Edit(kWhole, Create("i")), "exists");
}

TEST_F(SharedIndexesTest, TheNextDatabaseInASlotInheritsNothing) {
  Edit(kWhole, Create("i"));
  SetDatabases({{kWhole, {"blog", 0}}});
  EXPECT_TRUE(records_.all().empty());
  EXPECT_TRUE(shared_.has_orphans());
  EXPECT_THAT(Edit(kWhole + 1, Create("i")), testing::HasSubstr("does not exist"));
  Edit(0, [](DatabaseIndexes&) { return absl::OkStatus(); });
  EXPECT_TRUE(stored().empty());
}

TEST_F(SharedIndexesTest, ANodeWithoutAMapKeepsAllIndexes) {
  Edit(kWhole, Create("i"));
  picture_.decided = std::make_shared<ledger::View>();
  shared_.Follow(picture_, 0);
  EXPECT_EQ(records_.In(kWhole).size(), 1u);
  EXPECT_FALSE(shared_.has_orphans());
}

TEST_F(SharedIndexesTest, UsersDatabasesAndTheClusterHaveLimits) {
  EXPECT_EQ(Edit(kWhole, Create("i", SharedIndexes::kUserBytesMax / 2)), "OK");
  EXPECT_THAT(Edit(kWhole + 1, Create("i", SharedIndexes::kUserBytesMax / 2)),
              testing::HasSubstr("256 KiB"));
  EXPECT_THAT(Edit(0, Create("i", kDatabaseIndexBytesMax)), testing::HasSubstr("1 MiB"));
  const IndexEdit large = Create("i", kDatabaseIndexBytesMax - 100);
  for (const int database : {1, 2, 3}) EXPECT_EQ(Edit(database, large), "OK");
  EXPECT_THAT(Edit(4, large), testing::HasSubstr("4 MiB"));
  Edit(3, Drop("i"));
  EXPECT_EQ(Edit(4, large), "OK");
  const auto fill = [](DatabaseIndexes& indexes) {
    for (size_t i = 0; i < kDatabaseIndexesMax; ++i) indexes[StrCat(i)].words = {StrCat(i)};
    return absl::OkStatus();
  };
  EXPECT_EQ(Edit(0, fill), "OK");
  EXPECT_THAT(Edit(0, Create("i")), testing::HasSubstr("1024 indexes"));
}

}  // namespace
}  // namespace slotmesh::node
