#include "node/snapshot/buffer_account.h"

#include <gtest/gtest.h>

#include <optional>

namespace slotmesh::node {
namespace {

TEST(BufferAccountTest, FreedBytesStayExemptUntilTheGaugeIsRefreshed) {
  constexpr uint64_t kDrift = BufferAccount::kDriftBytesMax;
  const BufferAccount account;
  int refreshes = 0;
  const auto exempt = [&] { return account.ExemptBytes([&] { ++refreshes; }); };
  std::optional<BufferCharge> charge(std::in_place, account, kDrift + 5);
  charge->Release(kDrift - 1);
  EXPECT_EQ(account.bytes(), 6U);
  EXPECT_EQ(exempt(), kDrift + 5);
  EXPECT_EQ(refreshes, 0);
  charge->Set(5);
  EXPECT_EQ(exempt(), 5U);
  charge.reset();
  EXPECT_EQ(exempt(), 0U);
  EXPECT_EQ(exempt(), 0U);
  EXPECT_EQ(refreshes, 2);
}

}  // namespace
}  // namespace slotmesh::node
