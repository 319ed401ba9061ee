// What members of every version say to each other about the ledger, and what their files hold, is
// understood (bazel/corpus.h).
#include "bazel/corpus.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "gossip/sim/disk.h"
#include "slots/encoding.h"
#include "slots/ledger/ledger_messages.h"
#include "slots/ledger/map_codec.h"
#include "slots/ledger/state.h"
#include "slots/ledger/storage.h"
#include "slots/ledger/testing/change_name.h"
#include "slots/ledger/testing/log_disk_sim.h"
#include "slots/ledger/testing/random_entries.h"

namespace slotmesh::ledger {
namespace {

using testing::Log;
using testing::Node;
using testing::Shard;

constexpr ServerId kCorpusServer = 42;
// The stored entries of protocol 1 were drawn at random from this many kinds.
constexpr size_t kKindsOfProtocol1 = 27;

State SomeState() {
  State state;
  state.Apply({{}, LogCreated{Log(1), absl::FromUnixSeconds(1000), 1}});
  state.Apply({{}, VotersChanged{{Node(1)}}});
  state.Apply({{Node(1), 7, 1}, MemberJoined{testing::Info(1), 7}});
  state.Apply({{Node(1), 7, 2}, ShardCreated{Shard(1), {Node(1), 7}}});
  state.Apply({{Node(1), 7, 3}, SlotsAssigned{Shard(1), 0, slots::SlotSet::Of(5, 4000)}});
  state.Apply({{Node(1), 7, 4}, EpochBumped{Shard(9), 1}});  // Refused.
  return state;
}

SnapshotPtr SomeSnapshot() {
  auto snapshot = std::make_shared<Snapshot>();
  snapshot->index = 2;
  snapshot->term = 1;
  snapshot->configuration = {{{kCorpusServer, Node(1)}}, {{43, Node(2)}}};
  snapshot->data = SomeState().Serialize();
  return snapshot;
}

// All files of a folder as one text.
std::string Pack(sim::SimDisk& disk) {
  slots::Writer writer;
  for (const std::string& name : disk.List()) {
    writer.PutBlob(name);
    writer.PutBlob(*disk.Read(name));
  }
  return writer.Take();
}

std::string SomeFiles() {
  sim::SimDisk disk{sim::Random(1)};
  SimLogDisk files(disk);
  FileStorage storage(files);
  EXPECT_TRUE(storage.Load().ok() && storage.Initialize(kCorpusServer, Log(1)).ok());
  Persist step{.hard = {1, kCorpusServer}, .snapshot = SomeSnapshot()};
  EXPECT_TRUE(storage.Write(step).ok());
  const std::string entry = EncodeEntry({{Node(1), 7, 5}, EpochBumped{Shard(1), 0}});
  step = {.hard = {2, 0}, .entries = {{3, 2, LogKind::kNoop, ""}, {4, 2, LogKind::kEntry, entry}}};
  EXPECT_TRUE(storage.Write(step).ok());
  return Pack(disk);
}

absl::StatusOr<std::string> FilesAgain(const std::string& bytes) {
  sim::SimDisk disk{sim::Random(1)};
  for (slots::Reader reader(bytes); reader.ok() && reader.left() > 0;) {
    const std::string_view name = reader.GetBlob(100);
    if (!disk.Append(name, reader.GetBlob(1 << 20)).ok()) return absl::InternalError("no disk");
  }
  SimLogDisk files(disk);
  const absl::StatusOr<StoredLog> log = FileStorage(files).Load();
  if (!log.ok()) return log.status();
  const absl::StatusOr<State> state = State::Restore(log->snapshot->data);
  if (!state.ok()) return state.status();
  if (log->entries.size() != 2) return absl::DataLossError("the log's entries are missing");
  return Pack(disk);
}

std::map<std::string, std::string> Messages() {
  const ProposalId proposal{Node(3), 9, 4};
  const LeaseTerms terms{Shard(1), 5, 7};
  const std::string entry = EncodeEntry({proposal, EpochBumped{Shard(1), 5}});
  const std::pair<std::string, LedgerBody> bodies[] = {
      {"consensus", ConsensusFrame{"raft"}},
      {"propose", ProposeFrame{entry}},
      {"result", ResultFrame{proposal, {Refusal::kEpochMoved, "why", 12, true, true}}},
      {"not_leader", NotLeaderFrame{proposal, Node(4)}},
      {"map_request", MapRequestFrame{1, 300, 43}},
      {"map_reply", MapReplyFrame{Node(4), 500, EncodeView(SomeState().view())}},
      {"map_changes", MapChangesFrame{Node(4), 500, 1, 299, {entry}, 77}},
      {"invite", InviteFrame{}},
      {"accept", AcceptFrame{43}},
      {"rolled_back", RolledBackFrame{43}},
      {"lease_ask", LeaseAskFrame{terms, absl::FromUnixNanos(1234567890123), 300}},
      {"lease_grant",
       LeaseGrantFrame{terms, absl::FromUnixNanos(1234567890123), absl::Milliseconds(5)}},
      {"lease_release", UnstampedReleaseFrame{terms}},
      {"lease_release_stamped", LeaseReleaseFrame{terms, absl::FromUnixNanos(1234567890123)}},
  };
  EXPECT_EQ(std::size(bodies), std::variant_size_v<LedgerBody>);
  std::map<std::string, std::string> messages;
  for (const auto& [name, body] : bodies) {
    messages["message." + name] = EncodeLedgerMessage({Log(1), body});
  }
  return messages;
}

void AddRaft(std::map<std::string, std::string>& messages) {
  using Type = RaftMessage::Type;
  RaftMessage message{.from = 42, .to = 43, .term = 5, .index = 7, .log_term = 4, .round = 600};
  const auto add = [&](const std::string& name, Type type) {
    message.type = type;
    messages["raft." + name] = EncodeRaftMessage(message);
  };
  add("vote", Type::kVote);
  message.ok = message.pre = true;
  add("vote_reply", Type::kVoteReply);
  message.pre = false;
  message.hint = 3;
  add("append_reply", Type::kAppendReply);
  message.ok = false;
  message.commit = 6;
  message.entries = {{8, 5, LogKind::kNoop, ""},
                     {9, 5, LogKind::kConfiguration, EncodeConfiguration({{{42, Node(1)}}, {}})}};
  add("append", Type::kAppend);
  message.entries.clear();
  message.snapshot = SomeSnapshot();
  add("snapshot", Type::kSnapshot);
}

void AddDatabases(std::map<std::string, std::string>& messages) {
  constexpr slots::Slot kSlot = slots::kSlotCount;
  const slots::DatabaseName name{"celery", 5};
  State state = SomeState();
  const auto add = [&](const Change& change) {
    const Entry entry{{}, change};
    EXPECT_TRUE(state.Apply(entry).changed) << ChangeName(change);
    messages["entry." + std::string(ChangeName(change))] = EncodeEntry(entry);
  };
  add(DatabaseCreated{{"", 0}, {}, Shard(1)});
  add(DatabaseCreated{name, {1 << 30, "noeviction"}, Shard(1), kSlot + 7});
  add(DatabaseLimited{kSlot + 7, name, {1 << 20, "allkeys-lru"}});
  add(DatabaseDeleted{kSlot, {"", 0}});
  messages["view.databases"] = EncodeView(state.view());
  add(DatabaseDropped{kSlot, state.view().map.version.sequence});
}

void AddPorts(std::map<std::string, std::string>& messages) {
  const Entry entry{{}, PortsAnnounced{{Node(1), 7}, {30001, 30101}}};
  State state = SomeState();
  EXPECT_TRUE(state.Apply(entry).changed);
  messages["entry.PortsAnnounced"] = EncodeEntry(entry);
  messages["view.ports"] = EncodeView(state.view());
}

void AddNamespace(std::map<std::string, std::string>& messages) {
  const Entry entry{{}, NamespaceChanged{{"shop", true, {5 << 20, "allkeys-lru"}}}};
  State state = SomeState();
  EXPECT_TRUE(state.Apply(entry).changed);
  messages["entry.SpaceChanged"] = EncodeEntry(entry);
  messages["view.spaces"] = EncodeView(state.view());
}

void AddSharedConfig(std::map<std::string, std::string>& messages) {
  State state = SomeState();
  for (const Change& change :
       {Change(ConfigChanged{{}, testing::IdOf<ConfigDigest>(5)}),
        Change(ModuleRequired{{"search", 20800}}),
        Change(ModulesReported{{Node(1), 7}, {{"json", 1}, {"search", 20801}}})}) {
    const Entry entry{{}, change};
    EXPECT_TRUE(state.Apply(entry).changed) << ChangeName(change);
    messages["entry." + std::string(ChangeName(change))] = EncodeEntry(entry);
  }
  messages["view.config"] = EncodeView(state.view());
}

template <typename Value, typename Encode>
absl::StatusOr<std::string> Again(const absl::StatusOr<Value>& value, Encode encode) {
  if (!value.ok()) return value.status();
  return encode(*value);
}

absl::StatusOr<std::string> ReadAndWrite(const std::string& name, const std::string& bytes) {
  const std::string kind = name.substr(0, name.find('.'));
  if (kind == "entry") return Again(DecodeEntry(bytes), EncodeEntry);
  if (kind == "message") return Again(DecodeLedgerMessage(bytes), EncodeLedgerMessage);
  if (kind == "raft") return Again(DecodeRaftMessage(bytes), EncodeRaftMessage);
  if (kind == "view") return Again(DecodeView(bytes), EncodeView);
  if (kind == "files") return FilesAgain(bytes);
  return absl::NotFoundError("nothing is called that");
}

TEST(LedgerCorpus, WhatEachVersionWroteIsUnderstood) {
  Corpus corpus{.package = "slots/ledger", .today = Messages(), .again = ReadAndWrite};
  AddRaft(corpus.today);
  testing::RandomEntries random(1);
  for (int i = 0; i < 2000; ++i) {
    const Entry entry = random.Any(kKindsOfProtocol1);
    corpus.today.emplace("entry." + std::string(ChangeName(entry.change)), EncodeEntry(entry));
  }
  AddDatabases(corpus.today);
  AddPorts(corpus.today);
  AddNamespace(corpus.today);
  AddSharedConfig(corpus.today);
  const auto is_entry = [](const auto& message) { return message.first.starts_with("entry."); };
  EXPECT_EQ(static_cast<size_t>(std::count_if(corpus.today.begin(), corpus.today.end(), is_entry)),
            std::variant_size_v<Change>);
  corpus.today["view"] = EncodeView(SomeState().view());
  State labelled = SomeState();
  labelled.Apply({{}, MemberLabelled{{Node(1), 7}, {.human_name = "one", .no_failover = true}}});
  corpus.today["view.labelled"] = EncodeView(labelled.view());
  State forked = SomeState();
  forked.SetFork(3);
  corpus.today["view.forked"] = EncodeView(forked.view());
  corpus.today["files"] = SomeFiles();
  CheckCorpus(corpus);
}

}  // namespace
}  // namespace slotmesh::ledger
