#include "admin/view/health_report.h"

#include <string>

#include "gossip/message.h"
#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

HealthReport Typical() {
  return {.version = "0.2.0",
          .keys = 5'000'000,
          .memory_bytes = 900'000'000,
          .memory_limit_bytes = 2'000'000'000,
          .clients = 100,
          .commands_per_second = 100'000,
          .wall_seconds = 1'800'000'000,
          .certificate_expiry_seconds = 1'810'000'000};
}

TEST(HealthReport, SurvivesEncoding) {
  HealthReport report = Typical();
  report.machine = 0xfedc'ba98;
  report.ordinal_limit = 6;
  report.leader_term = 3;
  report.leader_index = 400;
  report.silent_replicas = {slots::NodeId::FromBytes(std::string(20, 'n'))};
  report.fault = {report.silent_replicas[0], node::PeerFault::Kind::kDuplicate, "10.0.0.9:7000"};
  report.Set(Symptom::kMemoryFull);
  report.Set(Symptom::kSaveFailed, false);
  report.moves = {{.plan = slots::PlanId::FromBytes(std::string(20, 'p')),
                   .keys = 1,
                   .bytes = 2,
                   .age_seconds = 3,
                   .stalled = true}};
  report.moves[0].keys_total = 9;
  EXPECT_EQ(DecodeHealthReport(EncodeHealthReport(report)), report);
  EXPECT_TRUE(report.Has(Symptom::kMemoryFull));
  EXPECT_FALSE(report.Has(Symptom::kSaveFailed));
}

TEST(HealthReport, SkipsFieldsOfLaterVersions) {
  HealthReport complete = Typical();
  complete.backup_age_seconds = 7;
  EXPECT_EQ(DecodeHealthReport(EncodeHealthReport(complete) + "later"), complete);
}

TEST(HealthReport, RefusesEveryTruncationButTheReportOfProtocol3) {
  const std::string bytes = EncodeHealthReport(Typical());
  constexpr size_t kProtocol3Bytes = 38;
  ASSERT_LT(kProtocol3Bytes, bytes.size());
  for (size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_EQ(DecodeHealthReport(bytes.substr(0, size)),
              size == kProtocol3Bytes ? std::optional(Typical()) : std::nullopt)
        << size;
  }
}

TEST(HealthReport, RefusesControlCharactersAndOversizedParts) {
  HealthReport report = Typical();
  report.version = "1\x1b[2J";
  EXPECT_EQ(DecodeHealthReport(EncodeHealthReport(report)), std::nullopt);
  report.version.assign(HealthReport::kVersionBytesMax + 1, '1');
  EXPECT_EQ(DecodeHealthReport(EncodeHealthReport(report)), std::nullopt);
  report = Typical();
  report.moves.resize(HealthReport::kMovesMax + 1);
  EXPECT_EQ(DecodeHealthReport(EncodeHealthReport(report)), std::nullopt);
  report = Typical();
  report.silent_replicas.resize(HealthReport::kSilentReplicasMax + 1);
  EXPECT_EQ(DecodeHealthReport(EncodeHealthReport(report)), std::nullopt);
}

TEST(HealthReport, FitsAGossipMessage) {
  EXPECT_LE(EncodeHealthReport(Typical()).size(), gossip::kReportBytesTypical);
  constexpr uint64_t kMost = UINT64_MAX;
  HealthReport largest{std::string(HealthReport::kVersionBytesMax, '1'),
                       kMost,
                       kMost,
                       kMost,
                       kMost,
                       kMost,
                       kMost,
                       UINT32_MAX,
                       UINT32_MAX};
  largest.leader_term = largest.leader_index = kMost;
  largest.silent_replicas.resize(HealthReport::kSilentReplicasMax);
  largest.moves.assign(HealthReport::kMovesMax, {{}, kMost, kMost, UINT32_MAX, true});
  largest.fault = {{}, {}, std::string(HealthReport::kAddressBytesMax, '1')};
  EXPECT_LE(EncodeHealthReport(largest).size(), gossip::kReportBytesMax);
}

}  // namespace
}  // namespace slotmesh::admin
