#include "node/registry/acl_categories.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using testing::ElementsAre;

TEST(AclCategoriesTest, TheServersOwnAreThereInAnyCase) {
  const AclCategories categories;
  EXPECT_EQ(categories.Find("SortedSet"), Acl::kSortedSet);
  EXPECT_EQ(categories.Find("graph"), std::nullopt);
  EXPECT_THAT(categories.NamesOf(Acl::kScripting | Acl::kRead), ElementsAre("read", "scripting"));
}

TEST(AclCategoriesTest, WhatIsAddedHasABitOfItsOwnUntilItGoes) {
  AclCategories categories;
  ASSERT_TRUE(categories.Add("graph").ok());
  ASSERT_TRUE(categories.Add("my-own_2").ok());
  const Acl graph = categories.Find("graph").value_or(Acl::kNone);
  const Acl own = categories.Find("MY-OWN_2").value_or(Acl::kNone);
  EXPECT_FALSE(Has(graph, own));
  EXPECT_THAT(categories.NamesOf(own | Acl::kRead | graph),
              ElementsAre("read", "graph", "my-own_2"));
  categories.RemoveLast(1);
  EXPECT_EQ(categories.Find("my-own_2"), std::nullopt);
  EXPECT_EQ(categories.Find("graph"), graph);
}

TEST(AclCategoriesTest, NamesThatAreNoneOrTakenAreRefused) {
  AclCategories categories;
  ASSERT_TRUE(categories.Add("graph").ok());
  EXPECT_TRUE(absl::IsAlreadyExists(categories.Add("GRAPH")));
  EXPECT_TRUE(absl::IsAlreadyExists(categories.Add("read")));
  EXPECT_TRUE(absl::IsInvalidArgument(categories.Add("")));
  EXPECT_TRUE(absl::IsInvalidArgument(categories.Add("a b")));
  EXPECT_TRUE(absl::IsInvalidArgument(categories.Add("@a")));
}

TEST(AclCategoriesTest, ThereAreAsManyAsBits) {
  AclCategories categories;
  size_t added = 0;
  while (categories.Add(StrCat("c", added)).ok()) ++added;
  EXPECT_EQ(added + 30, AclCategories::kMax);
  EXPECT_TRUE(absl::IsResourceExhausted(categories.Add("one-more")));
  EXPECT_NE(categories.Find(StrCat("c", added - 1)), std::nullopt);
}

}  // namespace
}  // namespace slotmesh::node
