#include "admin/repository/auditor.h"

#include <cstdint>
#include <string>

#include "admin/repository/testing/memory_store.h"
#include "gtest/gtest.h"

namespace slotmesh::backup {
namespace {

TEST(AuditorTest, Safety49ALongLogCostsFewRequestsAndItsLostSegmentIsFound) {
  MemoryStore store;
  Repository repository = store.Open(std::string(kRepositoryIdBytes, 'r')).value();
  const RunId run{0, 0, 1};
  ASSERT_TRUE(
      StoreManifest(repository, {{{run, 0}, 1}, {.state = {.shard = kStandaloneShard}}}).ok());
  const auto name_of = [](const Segment& one) {
    return ShardFolders(kStandaloneShard).log + "/" + one.Name();
  };
  Segment last{run};
  const auto upload = [&] {
    last = {run, last.end, last.end + 1, last.last_ms + 1, last.last_ms + 1};
    store.objects[name_of(last)];
    return AuditRequest{kStandaloneShard, {last}};
  };
  const Segment first = upload().uploaded[0];
  while (last.end < 30'000) upload();
  Auditor auditor;
  store.requests = 0;
  const uint64_t stated = auditor.Run(repository, upload())->requests;
  EXPECT_EQ(store.requests, stated + 1);
  const Audit confirmed = auditor.Run(repository, upload()).value();
  EXPECT_EQ(confirmed.restorable_ms, last.last_ms);
  EXPECT_EQ(store.requests, stated + 1 + 5);

  store.objects.erase(name_of(first));
  EXPECT_FALSE(AuditFully(repository, {kStandaloneShard, {last}})->base.has_value());
  store.objects[name_of(first)];
  store.objects.erase(name_of(last));
  EXPECT_FALSE(auditor.Run(repository, upload())->base.has_value());
}

TEST(AuditorTest, NoSegmentGoesIntoARepositoryThatHasReplacedTheOpenOne) {
  MemoryStore store;
  Repository local = store.Open(std::string(kRepositoryIdBytes, 'l')).value();
  store.objects.clear();
  ASSERT_TRUE(store.Open(std::string(kRepositoryIdBytes, 's')).ok());
  EXPECT_FALSE(StoreSegment(local, {kStandaloneShard, {.end = 1}, "x"}).ok());
  EXPECT_EQ(store.objects.size(), 1U);
}

}  // namespace
}  // namespace slotmesh::backup
