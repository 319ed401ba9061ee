// Runs the completion script in bash. A shell function stands in for `slotmesh`.
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include "absl/strings/str_cat.h"
#include "admin/cli/invocation.h"
#include "admin/cli/testing/cli_testing.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

class CompletionTest : public CliTest {
 protected:
  void SetUp() override {
    std::filesystem::create_directories(folder_ + "/data");
    std::ofstream(folder_ + "/dump one.rdb") << "";
  }

  // Returns the sorted candidates, each followed by "|". `words` are split as bash splits them.
  std::string Complete(const std::string& words) {
    EXPECT_EQ(Run({"completion", "bash"}), kExitOk);
    std::ofstream(folder_ + "/script")
        << out_ << "slotmesh() { echo \"$*\" > asked; printf '%s\\n' h:7000 h:7001 abcd; }\n"
        << "COMP_WORDS=(slotmesh " << words << "); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))\n"
        << "_slotmesh; printf '%s\\n' \"${COMPREPLY[@]}\" | sort | tr '\\n' '|' > reply\n";
    // NOLINTNEXTLINE(bugprone-command-processor): the script under test needs a shell.
    EXPECT_EQ(std::system(absl::StrCat("cd '", folder_, "' && bash script 2> errors").c_str()), 0);
    EXPECT_EQ(Read("errors"), "");
    return Read("reply");
  }
  std::string Read(const std::string& name) const {
    std::ifstream file(folder_ + "/" + name);
    return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
  }

  const std::string folder_ = testing::TempDir() + "/completion";
};

TEST_F(CompletionTest, OffersSubcommandsAndOptions) {
  EXPECT_EQ(Complete("dev up --pri"), "--primaries|");
  EXPECT_EQ(Complete("--node x reb"), "rebalance|");
  EXPECT_EQ(Complete("--user dev --node h : 1 reb"), "rebalance|");
  EXPECT_EQ(Complete("help dev u"), "up|");
  EXPECT_EQ(Complete("functions d"), "delete|diff|");
  EXPECT_EQ(Complete("failover --fo"), "--force|");
  EXPECT_EQ(Complete("rebalance --y"), "--yes|");
}

TEST_F(CompletionTest, OffersValues) {
  EXPECT_EQ(Complete("status -o ''"), "json|table|");
  EXPECT_EQ(Complete("status --output = j"), "json|");
  EXPECT_EQ(Complete("status --output ="), "json|table|");
  EXPECT_EQ(Complete("completion z"), "zsh|");
  EXPECT_EQ(Complete("reshard --slots ''"), "|");
}

TEST_F(CompletionTest, OffersFilesAndDirectories) {
  EXPECT_EQ(Complete("check-rdb du"), "dump one.rdb|");
  EXPECT_EQ(Complete("check-aof --fix d"), "data|dump one.rdb|");
  EXPECT_EQ(Complete("functions load du"), "dump one.rdb|");
  EXPECT_EQ(Complete("status --tls-ca du"), "dump one.rdb|");
  EXPECT_EQ(Complete("dev up --dir d"), "data|");
}

TEST_F(CompletionTest, OffersMembers) {
  EXPECT_EQ(Complete("failover ''"), "abcd|h:7000|h:7001|");
  EXPECT_EQ(Complete("reshard --to h : 7"), "7000|7001|");
  EXPECT_EQ(Complete("reshard --from abcd,h"), "abcd,h:7000|abcd,h:7001|");
  EXPECT_EQ(Complete("replace-node abcd h"), "|");
}

TEST_F(CompletionTest, AsksForMembersWithTheTypedConnectionOptions) {
  Complete("--node h : 1 --tls -o json failover --password = '$(false)' --force a");
  EXPECT_EQ(Read("asked"),
            "completion --list members --timeout 1 --node=h:1 --tls --password=$(false)\n");
}

TEST_F(CompletionTest, AsksForUsersSettingsAndProfiles) {
  for (const auto& [words, asked] :
       {std::pair("users delete a", "--list users"),
        {"config reset timeout a", "--list settings"},
        {"status --profile a", "--list profiles"},
        {"--node redis : //u : p @ h : 1 drain a", "--node=redis://u:p@h:1"}}) {
    EXPECT_EQ(Complete(words), "abcd|");
    EXPECT_THAT(Read("asked"), testing::HasSubstr(asked));
  }
}

TEST_F(CompletionTest, MembersAreListedByAddressHostNameAndId) {
  FakeNode node({}, TestMapData({"0-16383"}));
  node.control().data_.nodes[0].hostname = "db.example";
  EXPECT_EQ(Run({"completion", "--members"}, &node), kExitOk) << err_;
  EXPECT_EQ(out_, TestNode(1).ToHex() + "\n127.0.0.1:7000\ndb.example:7000\n");
}

TEST_F(CompletionTest, ZshUsesTheScriptOfBash) {
  ASSERT_EQ(Run({"completion", "zsh"}), kExitOk);
  EXPECT_THAT(out_, testing::HasSubstr("bashcompinit"));
}

}  // namespace
}  // namespace slotmesh::admin
