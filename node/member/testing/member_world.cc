#include "node/member/testing/member_world.h"

#include <cstdlib>

#include "gtest/gtest.h"
#include "slots/base/check.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr int kTestNodes = 5;  // Node 0 is no member.

}  // namespace

TestMember::TestMember(TestNode& test_node, FakeControlLink& control_link)
    : node(test_node),
      engine(node.engine().engine()),
      link(control_link),
      state(link, engine),
      synced_writes(state, engine, log),
      staged(engine, log, /*reclaimer=*/nullptr),
      role({.engine = engine,
            .state = state,
            .synced_writes = synced_writes,
            .staged = staged,
            .replication = node.replication(),
            .stored_view = &stored_view,
            .imports_running = [this] { return imports_running; },
            .approve_replies = [] {},
            .engine_turned = [this](absl::Duration within) { next_turn_within = within; }}) {
  link.OnPicture([this] {
    state.Refresh();
    role.FollowMap();
  });
}

void TestMember::Store(std::string_view key, int database) {
  engine.keyspace.database(database).SetString(HashKey(engine.keyspace, key), "value", {},
                                               engine.now_ms);
}

void TestMember::Configure(std::string_view name, const std::string& value) {
  CHECK(node.engine().settings().LoadText(StrCat(name, " ", value), "test").ok());
}

HealthSources TestMember::health_sources() const {
  return {engine, node.engine().clients(), files, node.replication(), state, moves};
}

MemberWorld::MemberWorld()
    : network_(kTestNodes, /*seed=*/1,
               StrCat("repl-diskless-sync-delay 0\ncluster-node-timeout ", kNodeTimeoutMillis),
               /*cluster=*/true) {
  std::string name = testing::TempDir() + "members-XXXXXX";
  CHECK(mkdtemp(name.data()) != nullptr);
  directory_ = name;
  std::filesystem::current_path(directory_);
}

MemberWorld::~MemberWorld() {
  std::filesystem::current_path(outer_directory_);
  std::filesystem::remove_all(directory_);
}

const slots::ShardInfo& MemberWorld::shard(int number) const {
  return *decided().FindShard(FakeControl::ShardIdOf(number));
}

TestMember& MemberWorld::Start(int number, FakeControlLink& link) {
  auto& member = members_[number] = std::make_unique<TestMember>(network_.node(number), link);
  Settle();
  return *member;
}

TestMember& MemberWorld::AddPrimary(int number, const slots::SlotSet& slots) {
  TestMember& member = Start(number, control_.AddNode(number));
  if (!slots.empty()) Commit(ledger::SlotsAssigned{shard(number).id, shard(number).epoch, slots});
  member.role.OnLoaded();
  return member;
}

TestMember& MemberWorld::AddReplica(int number, int shard) {
  TestMember& member = Start(number, control_.AddReplica(number, shard));
  member.role.OnLoaded();
  return member;
}

TestMember& MemberWorld::Restart(int number) {
  control_.Kill(IdOf(number));
  members_.erase(number);
  return Start(number, control_.Register(number, decided().BootOf(IdOf(number)) + 1));
}

void MemberWorld::Commit(const ledger::Change& change) {
  CHECK(control_.Apply(change).ok());
  Settle();
}

void MemberWorld::MakeSynced(int shard) {
  const slots::ShardInfo& info = this->shard(shard);
  Commit(ledger::WriteSafetyChanged{info.id, info.epoch, info.in_sync_version, /*synced=*/true});
}

void MemberWorld::DeclareDead(int number) {
  control_.SetHealth(IdOf(number), gossip::State::kDead);
  Settle();
}

void MemberWorld::Settle() {
  control_.RunUntil([] { return false; });
}

}  // namespace slotmesh::node
