#include "admin/cli/render.h"

#include <nlohmann/json.hpp>
#include <string>

#include "absl/time/time.h"
#include "admin/cli/progress.h"
#include "admin/cli/render_reply.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

using Json = nlohmann::json;
using node::ReplyKind;
using node::ReplyValue;
using testing::ContainsRegex;
using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;

// A primary and its replica, as an older node describes them.
class RenderTest : public testing::Test {
 protected:
  wire::Node& Add(const char* id, const char* role, uint32_t port) {
    wire::Node& node = *status_.add_nodes();
    node.set_id(id);
    node.set_shard("s");
    node.set_host("192.0.2.1");
    node.set_port(port);
    node.set_role(role);
    node.set_health("online");
    return node;
  }

  wire::ClusterStatus status_;
  wire::Node& primary_ = Add("aaaa", "primary", 7000);
  wire::Node& replica_ = Add("bbbb", "replica", 7001);
};

wire::Finding NodeDown() {
  wire::Finding finding;
  finding.set_severity(wire::Finding::ERROR);
  finding.set_state("node-down");
  finding.set_text("The cause.");
  finding.set_consequence("The consequence.");
  finding.set_advice("Remove it: slotmesh remove-node bbbb");
  finding.set_command("slotmesh remove-node bbbb");
  finding.set_node("bbbb");
  return finding;
}

TEST_F(RenderTest, ReplicaShowsItsPrimaryLinkAndLag) {
  replica_.set_primary("aaaa");
  replica_.set_link("syncing");
  replica_.set_lag_bytes(1500);
  for (const std::string& text : {StatusText(status_), NodesText(status_)}) {
    EXPECT_THAT(text, ContainsRegex("PRIMARY +LINK +LAG\n"));
    EXPECT_THAT(text, ContainsRegex(":7001 +replica[^\n]+192.0.2.1:7000  syncing  1.50 kB\n"));
  }
  const Json row = Json::parse(NodesJson(status_))["nodes"][1];
  EXPECT_EQ(row["primary"], "aaaa");
  EXPECT_EQ(row["link"], "syncing");
  EXPECT_EQ(row["lag_bytes"], 1500);
}

TEST_F(RenderTest, OlderNodeGivesThePrimaryButNoLinkOrLag) {
  EXPECT_THAT(StatusText(status_), ContainsRegex("replica[^\n]+192.0.2.1:7000 +- +-\n"));
  EXPECT_EQ(Json::parse(StatusJson(status_))["nodes"][1]["primary"], "aaaa");
}

TEST_F(RenderTest, MemberWithOnlyATlsPortShowsThatAddress) {
  primary_.set_port(0);
  primary_.set_tls_port(7400);
  primary_.set_host("2001:db8::1");
  primary_.set_slots("0-5");
  for (const std::string& text : {StatusText(status_), NodesText(status_), SlotsText(status_),
                                  NodesJson(status_), SlotsJson(status_)}) {
    EXPECT_THAT(text, HasSubstr("[2001:db8::1]:7400"));
  }
}

TEST_F(RenderTest, CheckAndStatusPrintAFindingAlikeWithItsCommandAlone) {
  const std::string expected =
      "error    node-down: The cause.\n"
      "         Start time unknown.\n"
      "         The consequence.\n"
      "         Remove it:\n"
      "           slotmesh remove-node bbbb\n";
  wire::CheckReply check;
  *check.add_findings() = *status_.add_findings() = NodeDown();
  EXPECT_EQ(CheckText(check), expected);
  EXPECT_THAT(StatusText(status_), EndsWith(expected));
  EXPECT_THAT(StatusText(status_), HasSubstr("findings 1 error (see below)\n"));
  const Json findings = Json::parse(R"([{"severity": "error", "state": "node-down",
      "since_unix_ms": null,
      "safe_step": "", "destructive": false,
      "text": "The cause.", "consequence": "The consequence.", "node": "bbbb",
      "advice": "Remove it: slotmesh remove-node bbbb", "command": "slotmesh remove-node bbbb"}])");
  EXPECT_EQ(Json::parse(CheckJson(check))["findings"], findings);
  EXPECT_EQ(Json::parse(StatusJson(status_))["findings"], findings);
}

TEST_F(RenderTest, FindingOfAnOlderNodeHasOnlyTextAndAdvice) {
  wire::CheckReply check;
  check.add_findings()->set_severity(wire::Finding::WARNING);
  check.mutable_findings(0)->set_text("text");
  check.mutable_findings(0)->set_advice("advice");
  EXPECT_EQ(CheckText(check), "warning  text\n         Start time unknown.\n         advice\n");
}

TEST_F(RenderTest, StatusMakesNoDiagnosisOfItsOwn) {
  primary_.set_slot_count(5);
  replica_.set_health("failed");
  EXPECT_THAT(StatusText(status_), Not(HasSubstr("copy")));
}

TEST_F(RenderTest, RememberedMapIsMarkedAndUnknownKeysAreNotCountedAsZero) {
  primary_.set_health("unreachable");
  primary_.set_slot_count(5);
  EXPECT_THAT(StatusText(status_), Not(HasSubstr("remembered")));
  status_.set_remembered(true);
  for (const auto render : {StatusText, NodesText, SlotsText}) {
    EXPECT_THAT(render(status_, /*width=*/0), HasSubstr("remembered from the asked node's files"));
  }
  for (const auto render : {StatusJson, NodesJson, SlotsJson}) {
    EXPECT_EQ(Json::parse(render(status_))["remembered"], true);
  }
  EXPECT_THAT(StatusText(status_), HasSubstr("1 online, 1 unreachable\n"));
  EXPECT_THAT(StatusText(status_), HasSubstr("keys     0, without those of 1 primary\n"));
}

TEST(ProgressLine, FitsATerminalOfAnyWidth) {
  const std::string rewrite = "\r\x1b[K";
  wire::Progress progress;
  progress.set_phase("move");
  progress.set_slots_total(16384);
  progress.set_keys(123'456'789);
  progress.set_bytes(123'456'789'000);
  for (int width = 1; width <= 120; ++width) {
    ProgressLine line(/*terminal=*/true, width, absl::UnixEpoch());
    progress.set_slots_done(0);
    line.Update(progress, absl::UnixEpoch());
    progress.set_slots_done(12000);
    const std::string text = line.Update(progress, absl::FromUnixSeconds(7));
    EXPECT_LT(text.size() - rewrite.size(), width) << text;
    if (width == 40) {
      EXPECT_EQ(text, rewrite + " 73%  12000/16384 slots  1.7k slots/s");
    }
  }
}

TEST(ProgressLine, TheRateCountsOnlySlotsThatWereSeenToMoveOverSomeTime) {
  ProgressLine line(/*terminal=*/true, 200, absl::UnixEpoch());
  const auto update = [&](uint32_t done, absl::Duration after) {
    wire::Progress progress;
    progress.set_phase("move");
    progress.set_slots_done(done);
    progress.set_slots_total(16384);
    return line.Update(progress, absl::UnixEpoch() + after);
  };
  update(5000, absl::ZeroDuration());
  EXPECT_EQ(update(5512, absl::Microseconds(4)).find("slots/s"), std::string::npos);
  EXPECT_NE(update(6000, absl::Seconds(2)).find(" 500 slots/s"), std::string::npos);
}

TEST(Reply, NestedListsAreNumberedAndJsonKeepsTypesAndBytes) {
  const ReplyValue inner{.kind = ReplyKind::kArray,
                         .elements = {{.kind = ReplyKind::kInteger, .integer = -5}, ReplyValue()}};
  const ReplyValue reply{.kind = ReplyKind::kArray,
                         .elements = {inner,
                                      {.kind = ReplyKind::kArray},
                                      {.kind = ReplyKind::kError, .text = "ERR x"},
                                      {.kind = ReplyKind::kBulk, .text = "\xff"}}};
  EXPECT_EQ(ReplyText(reply, /*terminal=*/false),
            "1) 1) -5\n   2) (nil)\n2) (empty array)\n3) (error) ERR x\n4) \xff\n");
  EXPECT_EQ(Json::parse(ReplyJson("h:1", reply))["reply"],
            Json::parse(R"([[-5, null], [], {"error": "ERR x"}, {"base64": "/w=="}])"));
}

TEST(Reply, ControlCharactersAreEscapedOnlyForATerminal) {
  const ReplyValue reply{.kind = ReplyKind::kBulk, .text = "é\x1b[2J\r\n"};
  EXPECT_EQ(ReplyText(reply, /*terminal=*/true), "é\\x1b[2J\r\n");
  EXPECT_EQ(ReplyText(reply, /*terminal=*/false), reply.text);
  EXPECT_EQ(Json::parse(ReplyJson("h:1", reply))["reply"], reply.text);
}

TEST(StatusText, AMemberWithoutAVoteDoesNotCallTheLeaderUnknown) {
  wire::ClusterStatus status;
  status.add_nodes()->set_myself(true);
  EXPECT_EQ(StatusText(status).find("leader unknown"), std::string::npos);
  status.mutable_nodes(0)->set_voter(true);
  EXPECT_NE(StatusText(status).find("leader unknown"), std::string::npos);
}

}  // namespace
}  // namespace slotmesh::admin
