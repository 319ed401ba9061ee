#include "admin/cli/syntax/parser.h"

#include <random>

#include "absl/strings/str_split.h"
#include "admin/cli/syntax/help.h"
#include "admin/session/advice.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

class ArgumentParserTest : public testing::Test {
 protected:
  // The message and the advice. Empty if the arguments are right.
  std::string ErrorOf(const std::string& line) {
    const absl::Status status =
        ParseArguments(tool_, absl::StrSplit(line, ' ', absl::SkipEmpty())).status;
    return status.ok() ? "" : std::string(status.message()) + "\n" + AdviceOf(status);
  }

  absl::Duration interval_ = absl::Seconds(1);
  int count_ = 10;
  bool force_ = false;
  std::string node_, by_, file_;
  std::vector<std::string> patterns_;
  const Action nothing_ = [](const Invocation&) { return 0; };
  const Subcommand top_{
      .name = "top",
      .options = {{.name = "--interval",
                   .value = &interval_,
                   .range = Option::Range{0.1, 3600},
                   .shows_default = true},
                  {.name = "--count",
                   .value = &count_,
                   .old_name = "--lines",
                   .range = Option::Range{1, 99}},
                  {.name = "--by", .value = &by_, .choices = {"cpu", "memory"}},
                  {.name = "--force", .value = &force_, .needs = "--count", .excludes = "--by"}},
      .action = nothing_};
  const Subcommand verify_{.name = "verify",
                           .options = {{.name = "file", .value = &file_, .required = true},
                                       {.name = "--match", .value = &patterns_}},
                           .action = nothing_};
  const Subcommand tool_{.name = "slotmesh",
                         .options = {{.name = "--node", .value = &node_, .comma_separated = true}},
                         .subcommands = {top_, {.name = "backup", .subcommands = {verify_}}}};
};

TEST_F(ArgumentParserTest, ADurationHasAUnitOrCountsSeconds) {
  for (const std::string text : {"90", "90.0", "9e1", "90s", "1.5m", "1m30s", "90000ms"}) {
    interval_ = absl::ZeroDuration();
    EXPECT_EQ(ErrorOf("top --interval " + text), "");
    EXPECT_EQ(interval_, absl::Seconds(90)) << text;
  }
  for (const std::string text : {"0.1", "100ms", "1h"})
    EXPECT_EQ(ErrorOf("top --interval " + text), "");
  for (const std::string text : {"99ms", "61m", "-1", "nan", "inf", "ms", "2x"}) {
    EXPECT_THAT(ErrorOf("top --interval " + text),
                StartsWith("--interval takes a duration from 100ms to 1h, not '" + text));
  }
}

TEST_F(ArgumentParserTest, AnOldNameCountsAsTheNewOne) {
  EXPECT_EQ(ErrorOf("top --lines 5 --force"), "");
  EXPECT_EQ(count_, 5);
  EXPECT_TRUE(force_);
}

TEST_F(ArgumentParserTest, AListLeavesTheLastWordToARequiredArgument) {
  EXPECT_EQ(ErrorOf("--node a,b backup verify --node c --match x --match y top f"), "");
  EXPECT_EQ(node_, "a,b,c");
  EXPECT_THAT(patterns_, ElementsAre("x", "y", "top"));
  EXPECT_EQ(file_, "f");
}

TEST_F(ArgumentParserTest, ErrorsSayWhatIsWrongAndWhatIsClose) {
  for (const auto& [line, error] : {
           std::pair("tpo", "there is no command 'tpo'\nDid you mean top?\n"),
           {"verify", "there is no command 'verify'\nDid you mean backup verify?\n"},
           {"backup ver", "there is no command 'ver'\nDid you mean verify?\n"},
           {"fly", "there is no command 'fly'\nRun 'slotmesh --help'"},
           {"backup", "a command is required\n\nCommands:\n  verify"},
           {"top --cuont=secret", "there is no option --cuont\nDid you mean --count?\n"},
           {"top -node x", "there is no option -n\nDid you mean --node?\n"},
           {"--force top", "--force belongs after 'top'"},
           {"top --by mem", "--by takes cpu or memory, not 'mem'\nDid you mean memory?\n"},
           {"top --count 1.5", "--count takes a whole number from 1 to 99, not '1.5'"},
           {"top --count", "--count needs a value\nRun 'slotmesh top --help'"},
           {"top --count 1 --lines 2", "--count is given more than once"},
           {"top --force", "--force needs --count"},
           {"top --force --count 1 --by cpu", "--force excludes --by"},
           {"backup verify", "FILE is required"},
           {"top h\x1b", "unexpected argument 'h\\x1b'"},
       }) {
    EXPECT_THAT(ErrorOf(line), StartsWith(error));
  }
}

TEST_F(ArgumentParserTest, TheHelpShowsDefaultsWhateverIsGiven) {
  const ParsedArguments parsed = ParseArguments(tool_, {"top", "--interval", "5", "--no", "-h"});
  ASSERT_EQ(parsed.request, ParsedArguments::Request::kHelp);
  EXPECT_THAT(HelpText(parsed.path), HasSubstr("(default: 1s)"));
}

TEST_F(ArgumentParserTest, RandomArgumentsGiveAnErrorOrValuesInRange) {
  const std::vector<std::string> words = absl::StrSplit(
      "top backup verify --count --count= --interval --match --node -- - ++ , [] 0 7 1e99 3d -1 ",
      ' ');
  std::mt19937 random(1);
  for (int round = 0; round < 3000; ++round) {
    std::vector<std::string> arguments = {words[round % 2]};
    while (random() % 4 != 0) arguments.push_back(words[random() % words.size()]);
    SCOPED_TRACE(testing::PrintToString(arguments));
    const ParsedArguments parsed = ParseArguments(tool_, arguments);
    ASSERT_TRUE(absl::IsInvalidArgument(parsed.status) || parsed.path.back()->action != nullptr);
    ASSERT_TRUE(count_ >= 1 && count_ <= 99);
    ASSERT_TRUE(interval_ >= absl::Milliseconds(100) && interval_ <= absl::Hours(1));
  }
}

}  // namespace
}  // namespace slotmesh::admin
