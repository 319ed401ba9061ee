// What nodes of every version say on the bus is understood (bazel/corpus.h).
#include "bazel/corpus.h"

#include "gossip/bus/bus.pb.h"
#include "gossip/bus/codec.h"
#include "gtest/gtest.h"

namespace slotmesh::bus {
namespace {

using gossip::Kind;

slots::NodeId CorpusNode(char c) { return slots::NodeId::FromBytes(std::string(20, c)); }

std::string SomeGossip(Kind kind) {
  gossip::Message message{.kind = kind,
                          .beat = {.node = CorpusNode('a'),
                                   .boot = 5,
                                   .incarnation = 1'790'000'000'000,
                                   .number = 1000,
                                   .ledger_term = 12,
                                   .map = {slots::LogId::FromBytes(std::string(20, 'l')), 1, 50},
                                   .map_digest = 9,
                                   .view_digest = 7,
                                   .replication_offset = uint64_t{1} << 40,
                                   .load_permille = 250},
                          .probe = 300,
                          .target = CorpusNode('t'),
                          .updates = {{CorpusNode('b'), 5, 6, gossip::State::kSuspect, 9}},
                          .wanted_buckets = 3};
  if (kind == Kind::kSyncRequest) message.buckets.assign(gossip::kBucketCount, 77);
  return EncodeGossip(message);
}

std::string BeatOfAHub() {
  gossip::Message message = *DecodeGossip(SomeGossip(Kind::kBeat));
  message.news = {.hub = CorpusNode('a'), .term = 12, .hears_older_member = true};
  message.forwarded = {{.node = CorpusNode('f'), .boot = 3, .incarnation = 4, .report = "report"}};
  return EncodeGossip(message);
}

std::string SomeEnvelope() {
  wire::Envelope envelope;
  envelope.set_kind(wire::KIND_LEDGER);
  envelope.set_stream(700);
  envelope.set_log(std::string(20, 'l'));
  envelope.set_payload("payload");
  return envelope.SerializeAsString();
}

TEST(BusCorpus, WhatEachVersionSaidIsUnderstood) {
  const std::pair<std::string, Kind> kinds[] = {
      {"beat", Kind::kBeat},
      {"probe", Kind::kProbe},
      {"ack", Kind::kAck},
      {"probe_request", Kind::kProbeRequest},
      {"nack", Kind::kNack},
      {"sync_request", Kind::kSyncRequest},
      {"sync_records", Kind::kSyncRecords},
  };
  Corpus corpus{.package = "gossip/bus"};
  for (const auto& [name, kind] : kinds) corpus.today["gossip." + name] = SomeGossip(kind);
  corpus.today["gossip.hub_beat"] = BeatOfAHub();
  corpus.today["envelope"] = SomeEnvelope();
  corpus.again = [](const std::string& name,
                    const std::string& bytes) -> absl::StatusOr<std::string> {
    if (name == "envelope") {
      wire::Envelope envelope;
      if (!envelope.ParseFromString(bytes)) return absl::InvalidArgumentError("no envelope");
      return envelope.SerializeAsString();
    }
    const absl::StatusOr<gossip::Message> message = DecodeGossip(bytes);
    if (!message.ok()) return message.status();
    return EncodeGossip(*message);
  };
  CheckCorpus(corpus);
}

// A later version's fields are passed over.
TEST(BusCorpus, WhatANewerVersionSaysBesidesIsPassedOver) {
  const std::string known = SomeGossip(Kind::kBeat);
  const std::string unknown = known + std::string("\x78\x05\x82\x01\x03xyz", 8);  // 15, 16.
  const absl::StatusOr<gossip::Message> message = DecodeGossip(unknown);
  ASSERT_TRUE(message.ok()) << message.status();
  EXPECT_EQ(EncodeGossip(*message), known);
}

}  // namespace
}  // namespace slotmesh::bus
