#include "node/clients/watch_table.h"

#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr int kMany = 40'000;

bool Present(int, std::string_view) { return true; }
bool Absent(int, std::string_view) { return false; }

TEST(WatchTableTest, AChangeBreaksWhoWatchesTheKey) {
  WatchTable table;
  Client a(1, nullptr);
  Client b(2, nullptr);
  table.Watch(a, 0, "k", /*expired=*/false);
  table.Watch(a, 0, "k", /*expired=*/false);
  table.Watch(b, 1, "k", /*expired=*/false);
  EXPECT_EQ(table.CountOf(a), 1u);
  table.Touch(0, "k", &Present);
  EXPECT_TRUE(a.watch_broken);
  EXPECT_FALSE(b.watch_broken);
  // Nothing that follows can matter to it.
  EXPECT_EQ(table.CountOf(a), 0u);
  table.Forget(a);
  EXPECT_FALSE(a.watch_broken);
  table.Forget(b);
  EXPECT_EQ(table.watched_keys(), 0u);
  EXPECT_EQ(table.watching_clients(), 0u);
}

TEST(WatchTableTest, TheRemovalOfAKeyThatHadExpiredBreaksNothing) {
  WatchTable table;
  Client client(1, nullptr);
  table.Watch(client, 0, "k", /*expired=*/true);
  EXPECT_FALSE(table.AnyWatchedExpired(client, &Present));
  table.Touch(0, "k", &Absent);
  EXPECT_FALSE(client.watch_broken);
  table.Touch(0, "k", &Present);
  EXPECT_TRUE(client.watch_broken);
  table.Forget(client);
}

TEST(WatchTableTest, ManyKeysOfOneClientCostAStepEach) {
  WatchTable table;
  Client client(1, nullptr);
  for (int i = 0; i < 2 * kMany; ++i) table.Watch(client, 0, StrCat(i % kMany), /*expired=*/false);
  EXPECT_EQ(table.CountOf(client), size_t{kMany});
  EXPECT_FALSE(table.AnyWatchedExpired(client, &Absent));
  table.Forget(client);
  EXPECT_EQ(table.watched_keys(), 0u);
  EXPECT_LE(table.steps(), 4u * kMany);
}

TEST(WatchTableTest, ManyClientsOfOneKeyCostAStepEach) {
  WatchTable table;
  std::vector<std::unique_ptr<Client>> clients;
  for (int i = 0; i < kMany; ++i) {
    clients.push_back(std::make_unique<Client>(i + 1, nullptr));
    table.Watch(*clients.back(), 0, "k", /*expired=*/false);
  }
  for (int i = 0; i < kMany / 2; ++i) {
    EXPECT_FALSE(table.AnyWatchedExpired(*clients[i], &Absent));
    table.Forget(*clients[i]);
  }
  // Only the first change finds the others.
  for (int i = 0; i < kMany; ++i) table.Touch(0, "k", &Present);
  for (int i = kMany / 2; i < kMany; ++i) {
    EXPECT_TRUE(clients[i]->watch_broken);
    table.Forget(*clients[i]);
  }
  EXPECT_EQ(table.watching_clients(), 0u);
  EXPECT_LE(table.steps(), 4u * kMany);
}

}  // namespace
}  // namespace slotmesh::node
