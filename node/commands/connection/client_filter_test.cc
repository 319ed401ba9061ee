#include "node/commands/connection/client_filter.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "node/acl/testing/fake_commands.h"
#include "node/acl/user.h"
#include "node/commands/connection/client_line.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

absl::StatusOr<ClientFilter> Parse(const std::vector<std::string_view>& words) {
  const auto is_user = [](std::string_view name) { return name == "default"; };
  return ClientFilter::Parse(words, {.is_user = is_user, .databases = 16});
}

std::string ErrorOf(const std::vector<std::string_view>& words) {
  return std::string(ToStd(Parse(words).status().message()));
}

TEST(ClientFilter, AllOptionsMustMatch) {
  Client client(7, nullptr);
  client.address = "1.2.3.4:5";
  client.local_address = "9.9.9.9:6379";
  client.created_ms = 1000;
  EXPECT_TRUE(Parse({})->Matches(client, 1000));
  EXPECT_TRUE(Parse({"id", "3", "7"})->Matches(client, 1000));
  EXPECT_FALSE(Parse({"ID", "3"})->Matches(client, 1000));
  EXPECT_TRUE(Parse({"ID", "7", "ADDR", "1.2.3.4:5"})->Matches(client, 1000));
  EXPECT_FALSE(Parse({"ID", "7", "ADDR", "1.2.3.4:6"})->Matches(client, 1000));
  EXPECT_FALSE(Parse({"LADDR", "1.2.3.4:5"})->Matches(client, 1000));
  EXPECT_FALSE(Parse({"USER", "default"})->Matches(client, 1000));
  const FakeAclCommands commands;
  const AclEnvironment environment{commands};
  client.user = std::make_shared<AclUser>("default", environment);
  EXPECT_TRUE(Parse({"TYPE", "normal", "USER", "default"})->Matches(client, 1000));
  EXPECT_FALSE(Parse({"TYPE", "pubsub"})->Matches(client, 1000));
  EXPECT_FALSE(Parse({"MAXAGE", "5"})->Matches(client, 5999));
  EXPECT_TRUE(Parse({"MAXAGE", "5"})->Matches(client, 6000));
}

// Each trait as a client has it and as another has it.
constexpr std::pair<std::string_view, std::pair<std::string_view, std::string_view>> kTraits[] = {
    {"ID", {"7", "8"}},
    {"TYPE", {"normal", "pubsub"}},
    {"USER", {"default", "other"}},
    {"ADDR", {"1.2.3.4:5", "1.2.3.4:6"}},
    {"LADDR", {"9.9.9.9:6379", "1.2.3.4:5"}},
    {"IP", {"1.2.3.4", "1.2.3"}},
    {"NAME", {"worker", "work"}},
    {"FLAGS", {"xr", "xP"}},
    {"CAPA", {"r", ""}},
    {"LIB-NAME", {"redis-py", "jedis"}},
    {"LIB-VER", {"5.0", "5"}},
    {"DB", {"3", "0"}},
};

TEST(ClientFilter, EachTraitIsWantedOrUnwanted) {
  Client client(7, nullptr);
  const FakeAclCommands commands;
  client.user = std::make_shared<AclUser>("default", AclEnvironment{commands});
  client.address = "1.2.3.4:5";
  client.local_address = "9.9.9.9:6379";
  client.name = "worker";
  client.transaction.active = client.readonly = client.understands_redirect = true;
  client.lib_name = "redis-py";
  client.lib_version = "5.0";
  client.database = 3;
  const auto parse = [](std::string_view option, std::string_view value) {
    const std::string_view words[] = {option, value};
    return ClientFilter::Parse(words,
                               {.is_user = [](std::string_view) { return true; }, .databases = 16});
  };
  for (const auto& [option, values] : kTraits) {
    SCOPED_TRACE(std::string(option));
    const std::string negated = StrCat("not-", option);
    EXPECT_TRUE(parse(option, values.first)->Matches(client, 0));
    EXPECT_FALSE(parse(negated, values.first)->Matches(client, 0));
    if (values.second.empty()) continue;
    EXPECT_FALSE(parse(option, values.second)->Matches(client, 0));
    EXPECT_TRUE(parse(negated, values.second)->Matches(client, 0));
  }
  client.understands_redirect = false;
  EXPECT_FALSE(parse("CAPA", "r")->Matches(client, 0));
}

TEST(ClientFilter, NoneOfTheUnwantedTraitsMayHold) {
  Client client(7, nullptr);
  client.name = "worker";
  EXPECT_TRUE(Parse({"NOT-ID", "8", "NOT-NAME", "x"})->Matches(client, 0));
  EXPECT_FALSE(Parse({"NOT-ID", "8", "NOT-NAME", "worker"})->Matches(client, 0));
  EXPECT_FALSE(Parse({"ID", "7", "NOT-FLAGS", "N"})->Matches(client, 0));
  EXPECT_TRUE(Parse({"ID", "6", "ID", "7"})->Matches(client, 0));
}

TEST(ClientFilter, TextThatIsNotSetEqualsNothing) {
  const Client client(7, nullptr);
  EXPECT_FALSE(Parse({"NAME", ""})->Matches(client, 0));
  EXPECT_TRUE(Parse({"NOT-NAME", ""})->Matches(client, 0));
}

TEST(ClientFilter, IpIsTheAddressWithoutItsPort) {
  Client client(7, nullptr);
  client.address = "[::1]:5";
  EXPECT_TRUE(Parse({"IP", "::1"})->Matches(client, 0));
  client.address = "/run/slotmesh.sock:0";
  EXPECT_FALSE(Parse({"IP", "/run/slotmesh.sock"})->Matches(client, 0));
}

TEST(ClientFilter, IdleCountsFromTheLastCommand) {
  Client client(7, nullptr);
  client.last_interaction_ms = 1000;
  EXPECT_FALSE(Parse({"IDLE", "5"})->Matches(client, 5999));
  EXPECT_TRUE(Parse({"IDLE", "5"})->Matches(client, 6000));
}

TEST(ClientFilter, RefusesWhatItDoesNotUnderstand) {
  EXPECT_EQ(ErrorOf({"ID"}), "syntax error");
  EXPECT_EQ(ErrorOf({"ID", "x"}), "syntax error");
  EXPECT_EQ(ErrorOf({"NOT-ID", "0"}), "client-id should be greater than 0");
  EXPECT_EQ(ErrorOf({"NOT-SKIPME", "yes"}), "syntax error");
  EXPECT_EQ(ErrorOf({"NAME", "x", "IDLE"}), "syntax error");
  EXPECT_EQ(ErrorOf({"IDLE", "x"}), "idle is not an integer or out of range");
  EXPECT_EQ(ErrorOf({"IDLE", "0"}), "idle should be greater than 0");
  EXPECT_EQ(ErrorOf({"FLAGS", "NZ"}), "Unknown flags found in the provided filter: NZ");
  EXPECT_EQ(ErrorOf({"NOT-FLAGS", "Q"}), "Unknown flags found in the NOT-FLAGS filter: Q");
  EXPECT_EQ(ErrorOf({"CAPA", "x"}), "Unknown capa found in the provided filter: x");
  EXPECT_EQ(ErrorOf({"NOT-CAPA", "x"}), "Unknown capa found in the NOT-CAPA filter: x");
  EXPECT_EQ(ErrorOf({"DB", "x"}), "DB is not an integer or out of range");
  EXPECT_EQ(ErrorOf({"DB", "16"}), "DB number should be between 0 and 15");
  EXPECT_EQ(ErrorOf({"NOT-DB", "-1"}), "NOT-DB number should be between 0 and 15");
  EXPECT_EQ(ErrorOf({"ID", "0"}), "client-id should be greater than 0");
  EXPECT_EQ(ErrorOf({"ID", "1", "-1"}), "client-id should be greater than 0");
  EXPECT_EQ(ErrorOf({"TYPE", "x"}), "Unknown client type 'x'");
  EXPECT_EQ(ErrorOf({"USER", "bob"}), "No such user 'bob'");
  EXPECT_EQ(ErrorOf({"SKIPME", "maybe"}), "syntax error");
  EXPECT_EQ(ErrorOf({"MAXAGE", "x"}), "maxage is not an integer or out of range");
  EXPECT_EQ(ErrorOf({"MAXAGE", "0"}), "maxage should be greater than 0");
  EXPECT_EQ(ErrorOf({"FOO", "1"}), "syntax error");
}

TEST(ClientLine, FlagsAreLetters) {
  Client client(1, nullptr);
  EXPECT_EQ(ClientFlagLetters(client), "N");
  client.transaction.active = true;
  client.watch_broken = true;
  client.no_evict = true;
  EXPECT_EQ(ClientFlagLetters(client), "xde");
}

TEST(ClientLine, TellsTimesInSecondsAndTransactionsByLength) {
  Client client(1, nullptr);
  client.address = "1.2.3.4:5";
  client.created_ms = 1000;
  client.last_interaction_ms = 3500;
  client.name = "bob";
  const std::string line = ClientLine(client, 2, 11'999);
  EXPECT_NE(line.find("id=1 addr=1.2.3.4:5 "), std::string::npos) << line;
  EXPECT_NE(line.find(" name=bob age=10 idle=8 flags=N capa= db="), std::string::npos) << line;
  EXPECT_NE(line.find(" multi=-1 watch=2 "), std::string::npos) << line;
  client.transaction.active = true;
  EXPECT_NE(ClientLine(client, 0, 11'999).find(" multi=0 watch=0 "), std::string::npos);
}

}  // namespace
}  // namespace slotmesh::node
