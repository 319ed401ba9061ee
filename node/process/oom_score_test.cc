#include "node/process/oom_score.h"

#include <unistd.h>

#include <fstream>

#include "gtest/gtest.h"

namespace slotmesh::node {
namespace {

// A file stands in for the kernel's.
class OomScoreTest : public testing::Test {
 protected:
  OomScoreTest() { Write("7"); }
  ~OomScoreTest() override { unlink(path_.c_str()); }

  void Write(const std::string& text) const { std::ofstream(path_) << text; }
  std::string Read() const {
    std::string text;
    std::ifstream(path_) >> text;
    return text;
  }

  const std::string path_ = testing::TempDir() + "/oom_score_test." + std::to_string(getpid());
  Config config_ = {.oom_score_adj = OomScoreAdj::kRelative, .oom_score_adj_values = {10, 20, 30}};
};

TEST_F(OomScoreTest, IsRelativeToWhatWasFound) {
  OomScore score(path_);
  ASSERT_TRUE(score.Apply(config_, OomScore::Role::kPrimary).ok());
  EXPECT_EQ(Read(), "17");
  ASSERT_TRUE(score.Apply(config_, OomScore::Role::kReplica).ok());
  EXPECT_EQ(Read(), "27");
  ASSERT_TRUE(score.Apply(config_, OomScore::Role::kChild).ok());
  EXPECT_EQ(Read(), "37");
  config_.oom_score_adj = OomScoreAdj::kAbsolute;
  ASSERT_TRUE(score.Apply(config_, OomScore::Role::kReplica).ok());
  EXPECT_EQ(Read(), "20");
}

TEST_F(OomScoreTest, StaysWithinWhatTheKernelKnows) {
  OomScore score(path_);
  config_.oom_score_adj_values = {2000, -2000, 0};
  ASSERT_TRUE(score.Apply(config_, OomScore::Role::kPrimary).ok());
  EXPECT_EQ(Read(), "1000");
  ASSERT_TRUE(score.Apply(config_, OomScore::Role::kReplica).ok());
  EXPECT_EQ(Read(), "-1000");
}

TEST_F(OomScoreTest, IsLeftAsItWasFound) {
  {
    OomScore score(path_);
    ASSERT_TRUE(score.Apply(config_, OomScore::Role::kPrimary).ok());
    config_.oom_score_adj = OomScoreAdj::kNo;
    ASSERT_TRUE(score.Apply(config_, OomScore::Role::kPrimary).ok());
    EXPECT_EQ(Read(), "7");
    Write("8");  // Somebody else's business while this is off.
    ASSERT_TRUE(score.Apply(config_, OomScore::Role::kReplica).ok());
    EXPECT_EQ(Read(), "8");
    config_.oom_score_adj = OomScoreAdj::kRelative;
    ASSERT_TRUE(score.Apply(config_, OomScore::Role::kPrimary).ok());
    EXPECT_EQ(Read(), "18");
  }
  EXPECT_EQ(Read(), "8");
}

TEST_F(OomScoreTest, GivesTheKernelsReason) {
  OomScore score("/nonexistent/score");
  EXPECT_FALSE(score.Apply(config_, OomScore::Role::kPrimary).ok());
  // Takes no bytes: a full disk's answer stands for the kernel's.
  OomScore full("/dev/full");
  EXPECT_FALSE(full.Apply(config_, OomScore::Role::kPrimary).ok());
}

}  // namespace
}  // namespace slotmesh::node
