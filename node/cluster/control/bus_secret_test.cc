// How a node's inputs and outputs reach the agreement on a secret.
#include "node/cluster/control/bus_secret.h"

#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/control/questions.h"
#include "node/cluster/control/testing/machine_sim.h"

namespace slotmesh::node {
namespace {

using machine_sim::NodeOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr char kOwnSecret[] = "the secret that this node makes for the bus";
constexpr char kOfferedSecret[] = "a secret that another member offers to it";

struct FakeSecretFile : public SecretFile {
  absl::StatusOr<AgreedSecret> Load() override {
    if (!error.ok()) return error;
    return content;
  }
  absl::Status Save(const AgreedSecret& secret) override {
    if (error.ok()) content = secret;
    return error;
  }

  AgreedSecret content;
  absl::Status error;
};

// Node 0 leads a cluster of three.
class BusSecretTest : public testing::Test {
 protected:
  BusSecretTest() {
    log_.AddPrimary(0, 0, slots::SlotSet::All());
    log_.AddReplica(1, 0);
    log_.AddReplica(2, 0);
  }

  absl::Status Open(SecretFile* file) {
    return secret_.Open(
        file, [] { return std::string(kOwnSecret); }, &out_);
  }
  BusSecret::Own Own() const { return {log_.Facts(kNow, NodeOf(0), peers_, local_)}; }
  void Step() {
    out_ = {};
    secret_.Step(Own(), &out_);
  }
  void ReceiveOffer(std::string_view method) {
    const SecretRequest request{.log = Own().facts.log, .secret = kOfferedSecret};
    secret_.OnRpcRequest(
        Own(), {.call = 7, .method = std::string(method), .payload = Encode(request)}, &out_);
  }
  // The members that get the secret when an operator closes the bus while node 2 is dead.
  std::vector<slots::NodeId> CalledMembers(uint32_t protocol_of_node_1) {
    peers_.Hear(kNow, {.node = NodeOf(1), .protocol = protocol_of_node_1});
    peers_.Hear(kNow, {.node = NodeOf(2), .protocol = kPinSecretSince});
    peers_.DeclareDead(kNow, NodeOf(2));
    secret_.OnCloseBus(kNow, {.ticket = 1}, &out_);
    Step();
    std::vector<slots::NodeId> called;
    called.reserve(out_.asks.size());
    for (const ControlOutput::Ask& ask : out_.asks) called.push_back(ask.node);
    return called;
  }

  static constexpr absl::Time kNow = machine_sim::kStart;
  machine_sim::Log log_;
  machine_sim::Peers peers_;
  LocalState local_;
  FakeSecretFile file_;
  uint64_t last_ask_ = 100;
  BusSecret secret_{last_ask_};
  ControlOutput out_;
};

TEST_F(BusSecretTest, AConfiguredSecretRefusesOffersAndCountsAsClosed) {
  ASSERT_TRUE(Open(nullptr).ok());
  ReceiveOffer(kAskSecret);
  secret_.OnCloseBus(kNow, {.ticket = 3}, &out_);
  EXPECT_EQ(out_.answers.at(0).answer.status().message(), kSecretIsConfigured);
  EXPECT_EQ(out_.decided.at(0).ticket, 3);
  EXPECT_TRUE(out_.decided.at(0).status.ok());
  EXPECT_FALSE(out_.secret.has_value());
  EXPECT_EQ(secret_.NextDeadline(), absl::InfiniteFuture());
}

TEST_F(BusSecretTest, OpenFailsIfTheFileIsDamaged) {
  file_.error = absl::DataLossError("damaged");
  EXPECT_EQ(Open(&file_), file_.error);
}

TEST_F(BusSecretTest, ReportsTheStoredSecretAndEachChangeOnce) {
  file_.content = {.secret = kOwnSecret};
  ASSERT_TRUE(Open(&file_).ok());
  EXPECT_EQ(out_.secret, file_.content);
  Step();
  EXPECT_FALSE(out_.secret.has_value());

  ReceiveOffer(kAskPinSecret);
  Step();
  EXPECT_EQ(out_.secret, (AgreedSecret{.secret = kOfferedSecret, .pinned = true}));
  Step();
  EXPECT_FALSE(out_.secret.has_value());
}

TEST_F(BusSecretTest, WarnsAndUsesNoSecretThatItCannotSave) {
  ASSERT_TRUE(Open(&file_).ok());
  file_.error = absl::ResourceExhaustedError("no space left");
  ReceiveOffer(kAskSecret);
  EXPECT_FALSE(out_.answers.at(0).answer.ok());
  EXPECT_THAT(out_.warnings, ElementsAre(HasSubstr("no space left")));
  Step();
  EXPECT_FALSE(out_.secret.has_value());
}

TEST_F(BusSecretTest, SkipsDeadMembers) {
  ASSERT_TRUE(Open(&file_).ok());
  EXPECT_THAT(CalledMembers(kPinSecretSince), ElementsAre(NodeOf(1)));
}

TEST_F(BusSecretTest, WaitsForDeadMembersIfAnyMemberCannotPinASecret) {
  ASSERT_TRUE(Open(&file_).ok());
  EXPECT_THAT(CalledMembers(kPinSecretSince - 1), ElementsAre(NodeOf(1), NodeOf(2)));
}

TEST_F(BusSecretTest, IntroducesItselfOnAMeetAndTakesOnlyTheAnswerToThatRequest) {
  ASSERT_TRUE(Open(&file_).ok());
  Step();
  ASSERT_THAT(out_.asks, IsEmpty());
  secret_.OnMeet(kNow, {.address = "192.0.2.9:17000"});
  Step();
  EXPECT_EQ(out_.asks.at(0).method, kAskIntroduce);
  EXPECT_EQ(out_.asks.at(0).ask, 101);
  EXPECT_FALSE(secret_.OnAnswered(Own(), {.ask = 100}, &out_));
  EXPECT_TRUE(secret_.OnAnswered(Own(), {.ask = 101}, &out_));
}

}  // namespace
}  // namespace slotmesh::node
