#include "node/member/secret_probe.h"

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

// The interval at whose end the probe fails, or -1. The node refuses the first `refusals` calls.
int IntervalOfFailure(bool configured, int refusals) {
  SecretProbe probe(configured, /*now_ns=*/0);
  const auto call = [&refusals] {
    EXPECT_GE(refusals, 0) << "a call follows one that has succeeded";
    return refusals-- > 0 ? absl::UnauthenticatedError("") : absl::OkStatus();
  };
  for (int interval = 0; interval < 20; ++interval) {
    if (!probe.Step(interval * SecretProbe::kIntervalNanos, call).ok()) return interval;
  }
  return -1;
}

TEST(SecretProbeTest, OneRefusalOfAConfiguredSecretEndsTheJoin) {
  EXPECT_EQ(IntervalOfFailure(/*configured=*/true, 0), -1);
  EXPECT_EQ(IntervalOfFailure(/*configured=*/true, 1), 1);
}

TEST(SecretProbeTest, AnAgreedSecretGetsTimeToReachTheNode) {
  constexpr int kLimit = SecretProbe::kRefusalsOfAgreedSecret;
  EXPECT_EQ(IntervalOfFailure(/*configured=*/false, kLimit - 1), -1);
  EXPECT_EQ(IntervalOfFailure(/*configured=*/false, kLimit), kLimit);
}

}  // namespace
}  // namespace slotmesh::node
