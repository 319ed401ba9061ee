#include "node/cluster/shared/secret_steps.h"

#include <memory>
#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

class SecretStepsTest : public testing::Test {
 protected:
  using Kind = SharedEdit::Kind;

  absl::Status Step(Kind kind, const std::string& value) {
    const std::string in_force = secret_.current.empty() ? old_ : secret_.current;
    const absl::StatusOr<RotatedSecret> after =
        AfterSecretStep(secret_, {.kind = kind, .value = value}, in_force, [&] { return drawn_; });
    if (after.ok()) secret_ = *after;
    return after.status();
  }

  void RotateTo(const std::string& wanted) {
    for (const Kind kind : {Kind::kAcceptSecret, Kind::kProveSecret, Kind::kRetireSecret}) {
      ASSERT_EQ(Step(kind, wanted), absl::OkStatus());
    }
  }

  // The secret that a node with that cluster-secret proves. Empty if it is the configured one.
  std::string ProvedBy(const std::string& configured) const {
    const SharedConfig stored = SharedConfig().With({.written = secret_.ToRecords()}, {});
    return RotatedSecret::For({.stored = std::make_shared<SharedConfig>(stored)}, configured)
        .current;
  }

  const std::string old_ = "the old secret";
  const std::string new_ = std::string(32, 'n');
  const std::string drawn_ = std::string(64, 'd');
  RotatedSecret secret_;
};

TEST_F(SecretStepsTest, Safety42MembersOneStepApartAcceptEachOther) {
  const auto accepts = [](const RotatedSecret& one, const RotatedSecret& other) {
    return other.current == one.current || other.current == one.other();
  };
  RotatedSecret before{.current = old_};
  for (const Kind kind : {Kind::kAcceptSecret, Kind::kProveSecret, Kind::kRetireSecret}) {
    ASSERT_EQ(Step(kind, new_), absl::OkStatus());
    EXPECT_TRUE(accepts(before, secret_) && accepts(secret_, before));
    before = secret_;
  }
  EXPECT_EQ(secret_.current, new_);
  EXPECT_EQ(secret_.other(), "");
}

TEST_F(SecretStepsTest, ARotationThatStoppedAfterAnyStepCanBeRunAgain) {
  const std::vector<Kind> steps = {Kind::kAcceptSecret, Kind::kProveSecret, Kind::kRetireSecret};
  RotateTo(new_);
  const RotatedSecret finished = secret_;
  for (size_t done = 1; done <= steps.size(); ++done) {
    secret_ = {};
    for (size_t i = 0; i < done; ++i) ASSERT_EQ(Step(steps[i], new_), absl::OkStatus());
    RotateTo(new_);
    EXPECT_EQ(secret_, finished) << done;
  }
}

TEST_F(SecretStepsTest, ARunningRotationKeepsItsSecret) {
  ASSERT_EQ(Step(Kind::kAcceptSecret, new_), absl::OkStatus());
  EXPECT_TRUE(absl::IsFailedPrecondition(Step(Kind::kAcceptSecret, drawn_)));
  EXPECT_TRUE(absl::IsFailedPrecondition(Step(Kind::kProveSecret, drawn_)));
  EXPECT_TRUE(absl::IsFailedPrecondition(Step(Kind::kRetireSecret, new_)));
  ASSERT_EQ(Step(Kind::kAcceptSecret, ""), absl::OkStatus());
  EXPECT_EQ(secret_.next, new_);
}

TEST_F(SecretStepsTest, AWeakOrUnprintableSecretIsRefused) {
  for (const std::string& bad : {std::string(kRotatedSecretBytesMin - 1, 'x'),
                                 std::string(kRotatedSecretBytesMax + 1, 'x'), new_ + " x"}) {
    EXPECT_TRUE(absl::IsInvalidArgument(Step(Kind::kAcceptSecret, bad))) << bad;
  }
}

TEST_F(SecretStepsTest, ARotatedSecretReplacesOnlyOneThatTheClusterHasHad) {
  std::string latest;
  for (size_t i = 0; i < RotatedSecret::kRetiredMax + 2; ++i) {
    latest = new_ + std::to_string(i);
    RotateTo(latest);
  }
  EXPECT_EQ(secret_.retired.size(), RotatedSecret::kRetiredMax);
  EXPECT_EQ(ProvedBy(old_), latest);
  EXPECT_EQ(ProvedBy(new_ + "100"), latest);
  EXPECT_EQ(ProvedBy(""), latest);
  EXPECT_EQ(ProvedBy("what the operator has put into all files"), "");
}

}  // namespace
}  // namespace slotmesh::node
