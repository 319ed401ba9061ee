#include "admin/service/request_text.h"

#include "admin/rpc/admin.pb.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

std::string TextWithoutView(const google::protobuf::Message& request) {
  return ArgumentsText(request,
                       []() -> absl::StatusOr<ClusterView> { return absl::UnavailableError(""); });
}

TEST(ArgumentsText, ShowsAddressesFlagsAndDatabaseZero) {
  wire::AddNodeRequest add;
  add.mutable_node()->set_host("::1");
  add.mutable_node()->set_port(7000);
  add.set_replica_of("a\nb");
  add.set_accept_data_loss(true);
  EXPECT_EQ(TextWithoutView(add), " [::1]:7000 replica-of=a\\x0ab accept-data-loss");
  wire::DeleteDatabaseRequest remove;
  remove.mutable_name()->set_user("app");
  EXPECT_EQ(TextWithoutView(remove), " 0 owner=app");
}

TEST(ArgumentsText, OmitsSecrets) {
  wire::RotateSecretRequest request;
  request.set_secret("hidden");
  request.set_keep_old(true);
  EXPECT_EQ(TextWithoutView(request), " keep-old");
}

TEST(ArgumentsText, IsBounded) {
  wire::ReshardRequest request;
  for (int i = 0; i < 1000; ++i) request.add_from("member");
  EXPECT_EQ(TextWithoutView(request).size(), kArgumentsTextBytesMax + 4);
}

}  // namespace
}  // namespace slotmesh::admin
