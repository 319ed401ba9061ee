#include "slots/ledger/recent_changes.h"

#include <gtest/gtest.h>

namespace slotmesh::ledger {
namespace {

using Entries = std::vector<std::string>;

const slots::LogId kChangedLog = slots::LogId::FromBytes(std::string(20, 'l'));

slots::MapVersion VersionAt(uint64_t sequence, uint64_t generation = 1) {
  return {kChangedLog, generation, sequence};
}

TEST(RecentChangesTest, WhoHasARecentVersionGetsWhatCameBehindIt) {
  RecentChanges recent;
  recent.Reach(VersionAt(10));
  recent.Add(VersionAt(11), "a");
  recent.Add(VersionAt(12), "b");
  EXPECT_EQ(recent.Since(1, 10), (Entries{"a", "b"}));
  EXPECT_EQ(recent.Since(1, 11), Entries{"b"});
  EXPECT_EQ(recent.Since(1, 12), Entries{});
  EXPECT_FALSE(recent.Since(1, 9).has_value());
  EXPECT_FALSE(recent.Since(1, 13).has_value());
  EXPECT_FALSE(recent.Since(0, 10).has_value());
}

TEST(RecentChangesTest, WhatDoesNotFollowIsNotTaken) {
  RecentChanges recent;
  recent.Reach(VersionAt(10));
  recent.Add(VersionAt(12), "too far");
  recent.Add(VersionAt(10), "known");
  recent.Add(VersionAt(11, 2), "of another generation");
  EXPECT_EQ(recent.Since(1, 10), Entries{});
  recent.Reach(VersionAt(10, 2));
  EXPECT_FALSE(recent.Since(1, 10).has_value());
  recent.Add(VersionAt(11, 2), "a");
  EXPECT_EQ(recent.Since(2, 10), Entries{"a"});
}

TEST(RecentChangesTest, OldOnesGo) {
  RecentChanges recent;
  recent.Reach(VersionAt(0));
  for (uint64_t i = 1; i <= 2 * kRecentChangesMax; ++i) recent.Add(VersionAt(i), "x");
  EXPECT_EQ(recent.Since(1, kRecentChangesMax)->size(), kRecentChangesMax);
  EXPECT_FALSE(recent.Since(1, kRecentChangesMax - 1).has_value());
  recent.Add(VersionAt(2 * kRecentChangesMax + 1), std::string(kRecentBytesMax + 1, 'x'));
  EXPECT_FALSE(recent.Since(1, 2 * kRecentChangesMax).has_value());
}

}  // namespace
}  // namespace slotmesh::ledger
