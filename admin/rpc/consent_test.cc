#include "admin/rpc/consent.h"

#include "admin/rpc/admin.pb.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

TEST(Consent, EverySetOfLossesArrivesAsItIsAndAnOlderMemberAcceptsNoMore) {
  for (uint32_t bits = 0; bits < 1U << kLossNames.size(); ++bits) {
    Losses accepted;
    for (size_t i = 0; i < kLossNames.size(); ++i) {
      if ((bits >> i & 1) != 0) accepted = accepted.With({static_cast<Loss>(i)});
    }
    wire::RemoveNodeRequest request;
    SetConsent(accepted, &request);
    EXPECT_EQ(ConsentOf(request), accepted) << bits;
    request.clear_accepted_losses();
    EXPECT_TRUE(accepted.HasAll(ConsentOf(request))) << bits;
  }
}

TEST(Consent, TheFieldsOfAnOlderToolKeepTheirMeaning) {
  wire::RemoveNodeRequest request;
  EXPECT_EQ(ConsentOf(request), kLossesOfMoves);
  request.set_accept_data_loss(true);
  EXPECT_EQ(ConsentOf(request), Losses::All());
}

}  // namespace
}  // namespace slotmesh::admin
