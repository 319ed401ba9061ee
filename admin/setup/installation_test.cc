#include "admin/setup/installation.h"

#include <gtest/gtest.h>

#include "admin/setup/inventory.h"

namespace slotmesh::admin::setup {
namespace {

constexpr uint64_t kGibibyte = uint64_t{1} << 30;
constexpr Capacity kServer{.cores = 32, .memory_bytes = 96 * kGibibyte};

TEST(Installation, RunsANodeForEachCoreButOneAsFarAsTheMemoryAllows) {
  const Installation large = *PlanInstallation({}, {}, kServer);
  EXPECT_EQ(large.nodes(), 31u);
  EXPECT_EQ(large.memory(), 64 * kGibibyte);
  EXPECT_EQ(PlanInstallation({}, {}, {32, 6 * kGibibyte})->nodes(), 4u);
  EXPECT_EQ(PlanInstallation({}, {}, {1, kGibibyte})->nodes(), 1u);
}

TEST(Installation, KeepsItsNumbersOnAResizedHost) {
  const Installation first = *PlanInstallation({}, {}, {4, 12 * kGibibyte});
  EXPECT_EQ(PlanInstallation(first, {}, kServer)->SerializeAsString(), first.SerializeAsString());
}

TEST(Installation, ASmallerShareNeedsConsent) {
  const Installation first =
      *PlanInstallation({}, {.nodes = 2, .memory_bytes = 2 * kGibibyte}, kServer);
  EXPECT_TRUE(absl::IsFailedPrecondition(PlanInstallation(first, {.nodes = 4}, kServer).status()));
  EXPECT_TRUE(PlanInstallation(first, {.nodes = 4, .accepts_evictions = true}, kServer).ok());
  EXPECT_TRUE(PlanInstallation(first, {.nodes = 4, .memory_bytes = 4 * kGibibyte}, kServer).ok());
}

TEST(Installation, RefusesImpossibleMemory) {
  EXPECT_FALSE(PlanInstallation({}, {.memory_bytes = 48}, kServer).ok());
  EXPECT_FALSE(PlanInstallation({}, {.memory_bytes = 97 * kGibibyte}, kServer).ok());
}

TEST(Installation, RefusesABundleThatWouldAddALineOfSettings) {
  Passwords passwords;
  Bundle bundle;
  *bundle.mutable_cluster() = NewCluster("prod", 7000, &passwords);
  bundle.mutable_host()->set_address("10.0.0.1");
  EXPECT_TRUE(PlanInstallation({}, {.bundle = bundle}, kServer).ok());
  bundle.mutable_cluster()->add_users("user a\nloadmodule a.so");
  EXPECT_FALSE(PlanInstallation({}, {.bundle = bundle}, kServer).ok());
}

}  // namespace
}  // namespace slotmesh::admin::setup
