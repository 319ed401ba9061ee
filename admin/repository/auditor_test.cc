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
  constexpr uint64_t kAudits = 30;
  store.requests = 0;
  for (uint64_t i = 0; i < kAudits; ++i) {
    const Audit audit = auditor.Run(repository, upload()).value();
    ASSERT_EQ(audit.restorable_ms, last.last_ms);
  }
  EXPECT_LE(store.requests, kAudits * 2 * Auditor::kRequestsPerAudit);
  ASSERT_TRUE(auditor.Run(repository, upload())->base.has_value());
  store.objects.erase(name_of(first));
  for (int audits = 0; auditor.Run(repository, upload())->base.has_value(); ++audits)
    ASSERT_LT(audits, 10);
}

}  // namespace
}  // namespace slotmesh::backup
