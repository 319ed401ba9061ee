// Tests the rules for every subcommand. The tests walk the declarations, so they cover new ones.
#include "admin/cli/commands.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "admin/cli/syntax/help.h"
#include "admin/cli/syntax/parser.h"
#include "admin/cli/testing/cli_testing.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/resp/split_args.h"

namespace slotmesh::admin {
namespace {

using Json = nlohmann::json;
using Words = std::vector<std::string>;

struct Leaf {
  Words path;
  Subcommand command;
};

std::vector<Leaf> LeavesOf(const std::vector<Subcommand>& commands, const Words& before = {}) {
  std::vector<Leaf> leaves;
  for (const Subcommand& command : commands) {
    Words path = before;
    path.push_back(command.name);
    if (command.action != nullptr) leaves.push_back({path, command});
    for (const Leaf& inner : LeavesOf(command.subcommands, path)) leaves.push_back(inner);
  }
  return leaves;
}

Words Plus(Words words, const Words& more) {
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

class CommandsTest : public CliTest {
 protected:
  // The command with a value for each required option. No node answers at any address in it.
  Words Minimal(const Leaf& leaf) const {
    Words words = leaf.path;
    for (const Option& option : leaf.command.options) {
      if (!option.required) continue;
      if (option.name.starts_with('-')) words.push_back(option.names().back());
      words.push_back(std::holds_alternative<int*>(option.value) ? "1" : dead_.address());
    }
    return words;
  }
  // The output as JSON. Not an object if the output is anything but one object.
  Json Output() const { return Json::parse(out_, nullptr, /*allow_exceptions=*/false); }

  const std::vector<Leaf> leaves_ = LeavesOf(AllCommands(environment_));
};

TEST_F(CommandsTest, EveryCommandPrintsOneJsonObjectWhenNoNodeAnswers) {
  ASSERT_GT(leaves_.size(), 25);
  for (const Leaf& leaf : leaves_) {
    SCOPED_TRACE(absl::StrJoin(leaf.path, " "));
    const int code = Run(Plus(Minimal(leaf), {"-o", "json"}));
    ASSERT_TRUE(Output().is_object()) << out_;
    EXPECT_EQ(Output().value("ok", true), code == kExitOk) << out_;
    EXPECT_EQ(Output().value("error", "").empty(), code == kExitOk) << out_;
  }
}

TEST_F(CommandsTest, EveryCommandReportsWrongArgumentsAsJson) {
  for (const Leaf& leaf : leaves_) {
    for (const Words& json : {Words{"-o", "json"}, Words{"--output=json"}, Words{"-ojson"}}) {
      EXPECT_EQ(Run(Plus(Plus(Minimal(leaf), {"--no-such-option"}), json)), kExitUsage);
      ASSERT_TRUE(Output().is_object()) << leaf.command.name << ": " << out_;
      EXPECT_THAT(Output().value("error", ""), testing::HasSubstr("--no-such-option"));
    }
  }
}

TEST_F(CommandsTest, EveryCommandThatChangesSomethingAcceptsYes) {
  std::set<std::string> refusing;
  for (const Leaf& leaf : leaves_) {
    Run(Plus(Minimal(leaf), {"--yes"}));
    if (err_.contains("option --yes")) {
      refusing.insert(absl::StrJoin(leaf.path, " "));
    }
  }
  EXPECT_THAT(refusing,
              testing::UnorderedElementsAre(
                  "compare", "status", "nodes", "slots", "check", "watch", "logs", "modules",
                  "functions list", "functions diff", "functions try", "functions top",
                  "functions errors", "database list", "users list", "config get", "config diff",
                  "check-rdb", "completion", "backup list", "backup verify", "top", "load", "keys",
                  "slowlog", "clients", "events", "help", "version"));
}

TEST_F(CommandsTest, EveryCommandHasExamplesThatParse) {
  for (const Leaf& leaf : leaves_) {
    const std::string name = "slotmesh " + absl::StrJoin(leaf.path, " ");
    EXPECT_FALSE(leaf.command.examples.empty()) << name;
    for (const Example& example : leaf.command.examples) {
      GlobalArguments global;
      const Subcommand tool = ToolCommand(&global, environment_);
      const ParsedArguments parsed =
          ParseArguments(tool, node::SplitArgs(example.arguments).value());
      EXPECT_TRUE(parsed.status.ok()) << example.arguments << ": " << parsed.status;
      EXPECT_EQ(CommandName(parsed.path), name) << example.arguments;
    }
  }
}

TEST_F(CommandsTest, EveryCommandBelongsToATask) {
  for (const Subcommand& command : AllCommands(environment_))
    EXPECT_NE(command.group, "") << command.name;
}

TEST_F(CommandsTest, EveryOptionHasHelpAndRefersOnlyToOptionsThatExist) {
  for (const Leaf& leaf : leaves_) {
    std::set<std::string> names = {""};
    for (const Option& option : leaf.command.options) names.insert(option.names().back());
    for (const Option& option : leaf.command.options) {
      SCOPED_TRACE(absl::StrJoin(leaf.path, " ") + " " + option.name);
      EXPECT_NE(option.help, "");
      EXPECT_TRUE(names.contains(option.needs) && names.contains(option.excludes));
    }
  }
}

TEST_F(CommandsTest, EveryCommandThatChangesSomethingHasADryRunOrAReason) {
  const std::map<std::string, std::string> reasons = {
      {"backup now", "It only reads the cluster, and adds to a repository."},
      {"check-aof", "It changes a file and no cluster, and only checks by default."},
      {"init", "It changes no cluster. Its bundles take effect through machine up."},
      {"pod-zone", "It only writes a file of its pod."}};
  for (const Leaf& leaf : leaves_) {
    if (leaf.command.read_only) continue;
    const std::string name = absl::StrJoin(leaf.path, " ");
    EXPECT_EQ(std::ranges::count(leaf.command.options, "--dry-run", &Option::name),
              reasons.contains(name) ? 0 : 1)
        << name;
  }
}

// Like a member of an older release, a FakeNode answers DryRun with UNIMPLEMENTED.
TEST_F(CommandsTest, ADryRunFailsOnAMemberThatCannotRehearse) {
  FakeNode node({}, TestMapData({"0-8191", "8192-16383"}));
  const slots::SlotMapData before = node.control().data_;
  for (const Words& words :
       {Words{"drain", "7001"}, Words{"remove-node", "7001"}, Words{"database", "create", "1"},
        Words{"reshard", "--to", "7001", "--slot-range", "5"}}) {
    EXPECT_EQ(Run(Plus(words, {"--dry-run"}), &node), kExitFailed) << words[0];
    EXPECT_THAT(err_, testing::HasSubstr("older release"));
  }
  EXPECT_TRUE(node.control().data_ == before);
}

TEST_F(CommandsTest, ACallThatGrpcCancelsNamesTheMemberThatShutsDown) {
  FakeNode node({}, TestMapData({"0-16383"}));
  node.control().view_error_ = absl::CancelledError("CANCELLED");
  EXPECT_EQ(Run({"nodes"}, &node), kExitUnreachable);
  EXPECT_THAT(err_, testing::HasSubstr(absl::StrCat(node.bus_port(), " is shutting down")));
}

TEST_F(CommandsTest, NamesInJsonAreEscaped) {
  FakeNode node({}, TestMapData({"0-16383"}));
  node.control().libraries_.libraries.push_back({.name = "a\"b\\"});
  EXPECT_EQ(Run({"functions", "delete", "a\"b\\", "-o", "json"}, &node), kExitOk) << err_;
  EXPECT_EQ(Output(), Json({{"deleted", "a\"b\\"}}));
}

}  // namespace
}  // namespace slotmesh::admin
