// A prefetch has no visible effect, so these tests watch which objects it reaches.
#include "node/keyspace/key_prefetch.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <set>
#include <string>

#include "node/keyspace/keyspace.h"
#include "node/keyspace/testing/test_object.h"

namespace slotmesh::node {
namespace {

constexpr UnixMillis kPrefetchNow = 1'700'000'000'000;
constexpr size_t kKeys = 100 * KeyPrefetch::kKeysMax;

struct WatchedType : TestValueType {
  void Prefetch(const Object& object) const override { reached.insert(&object); }
  mutable std::set<const Object*> reached;
};

class KeyPrefetchTest : public testing::Test {
 protected:
  const Object* Insert(int database, const std::string& name) {
    auto* object = new TestObject(type_, alive_);
    keyspace_.database(database).Insert(keyspace_.Hash(name),
                                        Entry::NewObject(name, object, kNoExpiry), kPrefetchNow);
    return object;
  }
  void Add(int database, const std::string& name, bool wants_object = true) {
    prefetch_.Add(keyspace_.database(database), keyspace_.Hash(name), wants_object);
  }

  WatchedType type_;
  int alive_ = 0;
  Keyspace keyspace_{{.hash_seed = 1}};
  KeyPrefetch prefetch_;
};

TEST_F(KeyPrefetchTest, ReachesOnlyTheObjectsThatAreWanted) {
  const Object* first = Insert(0, "a");
  const Object* second = Insert(1, "a");
  Insert(0, "unwanted");
  keyspace_.database(0).SetString(keyspace_.Hash("string"), "v", {}, kPrefetchNow);
  Add(0, "a");
  Add(1, "a");
  Add(2, "in an empty database");
  Add(0, "absent");
  Add(0, "string");
  Add(0, "unwanted", /*wants_object=*/false);
  prefetch_.Run();
  EXPECT_EQ(type_.reached, std::set({first, second}));
  type_.reached.clear();
  prefetch_.Run();
  EXPECT_TRUE(type_.reached.empty());
}

// At least 5% of the keys are in a chain's later buckets, and about 1% hide behind an equal tag.
TEST_F(KeyPrefetchTest, FollowsChains) {
  for (size_t i = 0; i < kKeys; ++i) Insert(0, std::to_string(i));
  for (size_t i = 0; i < kKeys; ++i) {
    Add(0, std::to_string(i));
    if ((i + 1) % KeyPrefetch::kKeysMax == 0) prefetch_.Run();
  }
  EXPECT_GT(type_.reached.size(), kKeys * 98 / 100);
}

}  // namespace
}  // namespace slotmesh::node
