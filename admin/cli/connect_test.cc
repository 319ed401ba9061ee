#include "admin/session/connect.h"

#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "admin/cli/invocation.h"
#include "admin/cli/testing/cli_testing.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class ConnectTest : public CliTest {
 protected:
  // Gives member `index` of node_'s map this client port.
  void Announce(size_t index, int port) {
    node_.control().data_.nodes[index].port = static_cast<uint16_t>(port);
  }

  FakeNode node_{{}, TestMapData({"0-8191", "8192-16383"})};
};

TEST_F(ConnectTest, VariableNamesTheMembersUnlessTheOptionDoes) {
  env_["SLOTMESH_NODE"] = absl::StrCat(dead_.address(), ", ", node_.address());
  EXPECT_EQ(Run({"slots"}), kExitOk) << err_;
  EXPECT_EQ(Run({"slots", "--node", dead_.address()}), kExitUnreachable);
}

TEST_F(ConnectTest, SilentMemberDoesNotCostTheTimeout) {
  const DeadPort silent(DeadPort::Kind::kStaysSilent);
  const std::string list = absl::StrCat(silent.address(), ",", node_.address());
  // The test would time out before this timeout ends.
  EXPECT_EQ(Run({"slots", "--node", list, "--timeout", "3600"}), kExitOk) << err_;
  EXPECT_THAT(err_, AllOf(HasSubstr(silent.address()), HasSubstr("asking " + node_.address())));
}

TEST_F(ConnectTest, ErrorNamesEveryMemberAndTheNextStep) {
  const DeadPort silent(DeadPort::Kind::kStaysSilent);
  const std::string list = absl::StrCat(silent.address(), ",", dead_.address());
  EXPECT_EQ(Run({"status", "--node", list, "--timeout", "0.1"}), kExitUnreachable);
  EXPECT_THAT(err_, AllOf(HasSubstr("none of the 2 members answers"), HasSubstr(silent.address()),
                          HasSubstr(dead_.address()), HasSubstr("Start the nodes")));
}

TEST_F(ConnectTest, RefusedPasswordIsReportedRatherThanDeadMembers) {
  const FakeNode locked({.password = "pw"}, TestMapData({"0-16383"}));
  EXPECT_EQ(Run({"status", "--node", absl::StrCat(dead_.address(), ",", locked.address())}),
            kExitRefused);
}

TEST_F(ConnectTest, ListIsBounded) {
  std::string list = dead_.address();
  for (int i = 0; i < 256; ++i) absl::StrAppend(&list, ",", dead_.address());
  EXPECT_EQ(Run({"status", "--node", list}), kExitUsage);
  EXPECT_EQ(Run({"status", "--node", " "}), kExitUsage);
}

TEST_F(ConnectTest, UnreachableBusIsNamed) {
  EXPECT_EQ(Run({"status", "--bus", dead_.address()}), kExitUnreachable);
  EXPECT_THAT(err_, HasSubstr(absl::StrCat("the bus at ", dead_.address(), " does not answer")));
}

TEST_F(ConnectTest, IdInNodeOptionIsLookedUpThroughTheVariable) {
  Announce(0, node_.port());
  Announce(1, dead_.port());
  env_["SLOTMESH_NODE"] = node_.address();
  EXPECT_EQ(Run({"accept-empty", "--node", "111111"}), kExitOk) << err_;
  EXPECT_EQ(Run({"accept-empty", "--node", "222222"}), kExitUnreachable);
  EXPECT_EQ(Run({"accept-empty", "222222"}), kExitUnreachable);
  EXPECT_EQ(Run({"slots", "--node", "2222aaaa"}), kExitUsage);
}

TEST_F(ConnectTest, AnotherNodeAtAMembersAddressIsNotUsed) {
  Announce(1, node_.port());
  env_["SLOTMESH_NODE"] = node_.address();
  const std::string id = TestNode(2).ToHex();
  EXPECT_EQ(Run({"accept-empty", id}), kExitFailed);
  EXPECT_THAT(err_, HasSubstr("answers there now"));
  EXPECT_EQ(Run({"accept-empty", "--node", id}), kExitFailed);
  EXPECT_EQ(Run({"call", id, "PING"}), kExitFailed);
}

TEST_F(ConnectTest, SilentClientPortIsBypassedAtTheDefaultBusPortOfThatNodeOnly) {
  const DeadPort silent(DeadPort::Kind::kStaysSilent);
  environment_.port_to_dial = [&](uint16_t port) {
    return port == silent.port() + 10000 ? node_.bus_port() : dead_.port();
  };
  const std::vector<std::string> logs = {"logs", silent.address(), "--timeout", "0.5"};
  EXPECT_EQ(Run(logs), kExitUnreachable);
  Announce(0, silent.port());
  EXPECT_EQ(Run(logs), kExitOk) << err_;
}

TEST_F(ConnectTest, SilentNodeWhoseBusWantsTheSecretIsNotToBeStarted) {
  const DeadPort silent(DeadPort::Kind::kStaysSilent);
  const FakeNode guarded({.secret = "0123456789"}, TestMapData({"0-16383"}));
  environment_.port_to_dial = [&](uint16_t) { return guarded.bus_port(); };
  EXPECT_EQ(Run({"check", "--node", silent.address(), "--timeout", "0.5"}), kExitUnreachable);
  EXPECT_THAT(err_, AllOf(HasSubstr("the node runs"), HasSubstr("SLOTMESH_SECRET")));
}

TEST_F(ConnectTest, WatchContinuesWithTheNextMember) {
  auto first = std::make_unique<FakeNode>(FakeNodeOptions(), TestMapData({"0-16383"}));
  const std::string list = absl::StrCat(first->address(), ",", node_.address());
  environment_.sleep = [&](absl::Duration) { first.reset(); };
  EXPECT_EQ(Run({"watch", "--count", "2", "--node", list}), kExitOk) << err_;
  EXPECT_THAT(out_, AllOf(HasSubstr("1 online"), HasSubstr("2 online")));
}

}  // namespace
}  // namespace slotmesh::admin
