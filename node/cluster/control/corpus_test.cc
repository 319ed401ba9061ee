// What nodes ask each other before they are of one cluster, and what a node's own file says, is
// understood, whatever version wrote it (bazel/corpus.h).
#include "bazel/corpus.h"

#include "gossip/sim/disk.h"
#include "gtest/gtest.h"
#include "node/cluster/control/config_file.h"
#include "node/cluster/control/config_questions.h"
#include "node/cluster/control/detour_frame.h"
#include "node/cluster/control/node_record.h"
#include "node/cluster/control/questions.h"
#include "node/cluster/control/recovery_questions.h"
#include "node/cluster/link/library_digest.h"
#include "node/cluster/testing/ids.h"
#include "slots/ledger/testing/log_disk_sim.h"

namespace slotmesh::node {
namespace {

using test_ids::IdOf;

template <typename Value>
absl::StatusOr<std::string> Again(const absl::StatusOr<Value>& value) {
  if (!value.ok()) return value.status();
  return Encode(*value);
}

ConfigChange SomeConfigChange() {
  return {.salt = IdOf<ledger::ConfigDigest>('s'),
          .erased = {{ConfigKind::kDeletedUser, "app"}},
          .written = {{{ConfigKind::kUser, "app"}, "on nopass", 1'700'000'000'000, "request"},
                      {{ConfigKind::kSetting, "timeout"}, "7"}}};
}

// The file has a frame of each kind.
std::string SomeConfigFile() {
  sim::SimDisk disk{sim::Random(1)};
  ledger::SimLogDisk folder(disk);
  const std::unique_ptr<ConfigFile> file = *ConfigFile::Open(folder, "file");
  const std::string change = Encode(SomeConfigChange());
  EXPECT_TRUE(file->Stage(change).ok() &&
              file->Reach(LibraryDigestOf(change), {IdOf<slots::LogId>('l'), 1, 300}).ok());
  return disk.Read("file").value_or("");
}

absl::StatusOr<std::string> ConfigFileAgain(const std::string& bytes) {
  sim::SimDisk disk{sim::Random(1)};
  ledger::SimLogDisk folder(disk);
  EXPECT_TRUE(disk.Append("file", bytes).ok());
  const absl::StatusOr<std::unique_ptr<ConfigFile>> file = ConfigFile::Open(folder, "file");
  if (!file.ok()) return file.status();
  EXPECT_EQ((*file)->config()->AsChange().written, SomeConfigChange().written);
  return bytes;
}

absl::StatusOr<std::string> ReadAndWrite(const std::string& name, const std::string& bytes) {
  if (name == "hello_request") return Again(DecodeHelloRequest(bytes));
  if (name == "hello") return Again(DecodeHello(bytes));
  if (name == "meet_request") return Again(DecodeMeetRequest(bytes));
  if (name == "join_request") return Again(DecodeJoinRequest(bytes));
  if (name == "join_answer") return Again(DecodeJoinAnswer(bytes));
  if (name == "secret_request") return Again(DecodeSecretRequest(bytes));
  if (name == "secret_answer") return Again(DecodeSecretAnswer(bytes));
  if (name == "introduction") return Again(DecodeIntroduction(bytes));
  if (name == "introduced") return Again(DecodeIntroduced(bytes));
  if (name == "recovery_request") return Again(DecodeRecoveryRequest(bytes));
  if (name == "config_message") return Again(DecodeConfigMessage(bytes));
  if (name == "config_change") return Again(DecodeConfigChange(bytes));
  if (name == "config_file") return ConfigFileAgain(bytes);
  if (name == "detour") return Again(DecodeDetourFrame(bytes));
  if (name == "standing") return Again(DecodeStandingAnswer(bytes));
  const absl::StatusOr<NodeRecord> record = DecodeNodeRecord(bytes);
  if (!record.ok()) return record.status();
  return EncodeNodeRecord(*record);
}

TEST(ControlCorpus, WhatEachVersionSaidIsUnderstood) {
  const auto node = IdOf<slots::NodeId>('n');
  const auto log = IdOf<slots::LogId>('l');
  const std::vector<KnownPeer> peers = {{node, "10.0.0.1:17000"}};
  Corpus corpus{.package = "node/cluster/control", .again = ReadAndWrite};
  corpus.today["hello_request"] = Encode(HelloRequest{node, log, log});
  corpus.today["hello"] =
      Encode(Hello{.node = node, .log = log, .sequence = 300, .member = true, .peers = peers});
  corpus.today["meet_request"] = Encode(MeetRequest{"10.0.0.1:17000", node, true});
  corpus.today["join_request"] = Encode(JoinRequest{log, "entry"});
  corpus.today["join_answer"] = Encode(JoinAnswer{
      .refusal = ledger::Refusal::kSealed, .message = "why", .log = log, .peers = peers});
  corpus.today["secret_request"] = Encode(SecretRequest{log, "secret", "digest", true, true});
  corpus.today["secret_answer"] = Encode(SecretAnswer{true, true, true});
  corpus.today["introduction"] = Encode(Introduction{log, {"secret", true}, true, {"proof"}});
  corpus.today["introduced"] = Encode(Introduced{{"secret", true}, true});
  corpus.today["recovery_request"] = Encode(RecoveryRequest{node, log});
  corpus.today["detour"] = Encode(
      DetourFrame{node, 7, 4, IdOf<slots::NodeId>('t'), true, bus::FrameKind::kLedger, "frame"});
  corpus.today["standing"] =
      Encode(StandingAnswer{{node, 7, true, 1, 300, {5, 6}, 2, 9, {{7, node}}}, true, false});
  corpus.today["nodes_conf"] = EncodeNodeRecord({.id = node,
                                                 .log = log,
                                                 .founder = true,
                                                 .begun = true,
                                                 .member_since = 300,
                                                 .peers = peers,
                                                 .ended = {log}});
  corpus.today["config_change"] = Encode(SomeConfigChange());
  corpus.today["config_message"] = Encode(ConfigMessage{.version = {log, 1, 300},
                                                        .digest = IdOf<ledger::ConfigDigest>('d'),
                                                        .changes = {Encode(SomeConfigChange())}});
  corpus.today["config_file"] = SomeConfigFile();
  CheckCorpus(corpus);
}

}  // namespace
}  // namespace slotmesh::node
