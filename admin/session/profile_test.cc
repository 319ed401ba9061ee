#include "admin/session/profile.h"

#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <random>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/resp/split_args.h"

namespace slotmesh::admin {
namespace {

using testing::HasSubstr;

class ProfileTest : public testing::Test {
 protected:
  ProfileTest() { std::filesystem::create_directories(folder_); }

  void Write(const std::string& name, const std::string& text) {
    std::ofstream(folder_ + name) << text;
  }
  absl::StatusOr<ConnectOptions> Complete(const std::string& profile, ConnectOptions typed = {}) {
    const auto getenv = [this](const char* name) -> std::optional<std::string> {
      return variables_[name];
    };
    absl::Status status = CompleteOptions(profile, {.getenv = getenv}, &typed);
    if (!status.ok()) return status;
    return typed;
  }

  const std::string home_ = testing::TempDir() + "/profile-home";
  const std::string folder_ = home_ + "/.config/slotmesh/";
  std::map<std::string, std::string> variables_ = {{"HOME", home_}};
};

TEST_F(ProfileTest, AProfileAsAnEditorSavesItSuppliesTheOptions) {
  Write("prod.conf",
        "\xEF\xBB\xBF# Ours\r\nnode a:1, b:2\r\n tls yes\r\ntls-ca ~/ca.pem\r\npassword-file pw");
  Write("pw", "two words\r\nrest");
  const absl::StatusOr<ConnectOptions> options = Complete("prod");
  ASSERT_TRUE(options.ok()) << options.status();
  EXPECT_EQ(options->node, "a:1,,b:2");
  EXPECT_TRUE(options->tls);
  EXPECT_EQ(options->tls_ca_file, home_ + "/ca.pem");
  EXPECT_EQ(options->login.password, "two words");
}

TEST_F(ProfileTest, WhiteSpaceStaysInAPasswordAndARefusalMentionsIt) {
  const std::string file = folder_ + "pw";
  Write("pw", "open sesame \n");
  const ClientLogin login = Complete("", {.password_file = file})->login;
  EXPECT_EQ(login.password, "open sesame ");
  EXPECT_THAT(login.advice, HasSubstr("The password in " + file + " ends with white space"));
  Write("pw", "open sesame\r\n");
  EXPECT_EQ(Complete("", {.password_file = file})->login.advice, kLoginAdvice);
  variables_["SLOTMESH_PASSWORD"] = "\tsesame";
  EXPECT_THAT(Complete("")->login.advice, HasSubstr("The password begins with white space"));
}

TEST_F(ProfileTest, OnlyTheUrlThatNamesTheClusterSuppliesALoginAndTls) {
  Write("prod.conf", "node a:1\n");
  variables_["SLOTMESH_NODE"] = "rediss://u:pw@b:2";
  variables_["SLOTMESH_TLS"] = "no";
  EXPECT_EQ(Complete("")->node, "b:2");
  EXPECT_EQ(Complete("")->login.password, "pw");
  EXPECT_TRUE(Complete("")->tls);
  EXPECT_EQ(Complete("prod")->login.password, "");
  EXPECT_FALSE(Complete("prod")->tls);
  variables_["SLOTMESH_PASSWORD"] = "variable";
  EXPECT_EQ(Complete("")->login.password, "variable");
}

TEST_F(ProfileTest, WhatIsTypedWinsOverTheVariables) {
  Write("prod.conf", "user profile\npassword profile\n");
  Write("pw", "file");
  variables_["SLOTMESH_USER"] = variables_["SLOTMESH_PASSWORD"] = "variable";
  variables_["SLOTMESH_PROFILE"] = "prod";
  EXPECT_EQ(Complete("")->login.user, "variable");
  EXPECT_EQ(Complete("prod")->login.user, "profile");
  EXPECT_EQ(Complete("prod", {.password_file = folder_ + "pw"})->login.password, "file");
}

TEST_F(ProfileTest, AProfilesNodeIsKeptForLookingUpATypedName) {
  Write("prod.conf", "node a:1\n");
  variables_["SLOTMESH_NODE"] = "b:2";
  const auto options = Complete("prod", {.node = "pod-0", .node_given = true});
  EXPECT_EQ(options->node, "pod-0");
  EXPECT_EQ(options->stored_node, "a:1");
}

TEST_F(ProfileTest, AnErrorNamesItsCauseAndShowsNoValue) {
  EXPECT_THAT(Complete("none").status().ToString(), HasSubstr("none.conf: No such file"));
  Write("bad.conf", "user a\npassword open sesame\n");
  EXPECT_THAT(Complete("bad").status().ToString(),
              AllOf(HasSubstr("line 2"), Not(HasSubstr("sesame"))));
  EXPECT_THAT(Complete("", {.password_file = folder_}).status().ToString(), HasSubstr("directory"));
  EXPECT_THAT(Complete("", {.password_file = "/dev/zero"}).status().ToString(), HasSubstr("64 kB"));
  variables_["SLOTMESH_TLS"] = "perhaps";
  EXPECT_THAT(Complete("").status().ToString(), HasSubstr("yes or no"));
}

TEST(ParseProfileTest, AnyQuotedValueReturnsUnchangedAndAnyTextIsAnswered) {
  const int seed = testing::GTEST_FLAG(random_seed);  // Set by --gtest_random_seed.
  std::mt19937 random(seed);
  for (int run = 0; run < 2000; ++run) {
    std::string value(1 + random() % 20, ' ');
    for (char& byte : value) byte = static_cast<char>(random());
    const absl::StatusOr<OptionValues> values = ParseProfile("password " + node::QuoteArg(value));
    ASSERT_TRUE(values.ok()) << node::QuoteArg(value);
    EXPECT_EQ(values->at("password"), value);
    const absl::Status raw = ParseProfile("user " + value).status();
    EXPECT_TRUE(raw.ok() || absl::IsInvalidArgument(raw));
  }
}

}  // namespace
}  // namespace slotmesh::admin
