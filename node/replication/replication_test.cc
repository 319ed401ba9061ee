// Replication as a whole: nodes that follow each other over a network that breaks at any byte end
// up with the same data.
#include "node/replication/replication.h"

#include <gtest/gtest.h>

#include <memory>
#include <random>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "node/engine/server_observer.h"
#include "node/persist/output_file.h"
#include "node/persist/rdb_save.h"
#include "node/replication/stream_output.h"
#include "node/replication/testing/world.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// The way a copy is sent: at once, without a disk.
const std::string kDiskless = "repl-diskless-sync-delay 0\n";
const std::string kByDisk = "repl-diskless-sync no\n";

void Write(TestNode& node, std::mt19937_64& random) {
  const std::string key = StrCat("k", random() % 20);
  const std::string member = StrCat("m", random() % 50);
  switch (random() % 12) {
    case 0:
      node.Run({"SET", key, member});
      break;
    case 1:
      node.Run({"SET", key, member, "PX", StrCat(1 + random() % 3000)});
      break;
    case 2:
      node.Run({"DEL", key});
      break;
    case 3:
      node.Run({"SADD", StrCat("s", key), member, "a", "b"});
      break;
    case 4:
      node.Run({"SPOP", StrCat("s", key)});
      break;
    case 5:
      node.Run({"INCRBYFLOAT", StrCat("f", key), "0.3"});
      break;
    case 6:
      node.Run({"RPUSH", StrCat("l", key), std::string(random() % 300, 'x')});
      break;
    case 7:
      node.Run({"ZADD", StrCat("z", key), StrCat(random() % 100), member});
      break;
    case 8:
      node.Run({"HSET", StrCat("h", key), member, "v"});
      break;
    case 9:
      node.Run({"SELECT", StrCat(random() % 3)});
      break;
    case 10:
      node.Run({"EXPIRE", key, StrCat(random() % 3)});
      break;
    case 11:
      node.Run({"MULTI"});
      node.Run({"SADD", StrCat("s", key), member});
      node.Run({"SPOP", StrCat("s", key)});
      node.Run({"LPUSH", StrCat("l", key), member});
      node.Run({"EXEC"});
      break;
  }
}

// Both without what only waits to be removed.
void ExpectSame(World& world, TestNode& a, TestNode& b) {
  world.AdvanceMillis(10'000);
  for (TestNode* node : {&a, &b}) {
    if (node->replication().link() != nullptr) continue;
    for (int db = 0; db < 16; ++db) {
      node->engine().engine().keyspace.database(db).ExpireSome(node->engine().engine().now_ms,
                                                               1 << 20, [] { return false; });
    }
  }
  world.Settle();
  EXPECT_EQ(a.Digest(), b.Digest());
  EXPECT_EQ(a.engine().engine().journal.offset(), b.engine().engine().journal.offset());
}

class Seeds : public testing::TestWithParam<int> {};

TEST_P(Seeds, EveryNodeEndsWithTheSameDataHoweverConnectionsBreak) {
  const auto seed = static_cast<uint64_t>(GetParam());
  constexpr std::string_view kWays[] = {"disabled", "on-empty-db", "swapdb", "flush-before-load"};
  World world(4, seed,
              StrCat(seed % 2 == 0 ? kDiskless : kByDisk, "repl-diskless-load ",
                     kWays[seed / 2 % std::size(kWays)], "\n"));
  // 0 <- 1 <- 2, 0 <- 3
  world.node(1).Follow(world.node(0));
  world.node(2).Follow(world.node(1));
  world.node(3).Follow(world.node(0));
  std::mt19937_64& random = world.random();
  for (int step = 0; step < 600; ++step) {
    Write(world.node(0), random);
    if (random() % 2 == 0) world.Step();
    if (random() % 20 == 0) world.AdvanceMillis(static_cast<int64_t>(random() % 300));
    if (random() % 60 == 0) world.Cut();
    if (random() % 50 == 0) world.node(3).Follow(world.node(static_cast<int>(random() % 2)));
  }
  for (int i = 1; i < 4; ++i) ExpectSame(world, world.node(0), world.node(i));
}

TEST_P(Seeds, WhoHasAllGoesOnWithoutACopyWhenRolesChange) {
  World world(3, static_cast<uint64_t>(GetParam()), kDiskless);
  world.node(1).Follow(world.node(0));
  world.node(2).Follow(world.node(0));
  std::mt19937_64& random = world.random();
  for (int i = 0; i < 100; ++i) Write(world.node(0), random);
  world.Settle();
  int primary = 0;
  for (int turn = 0; turn < 6; ++turn) {
    const int next = (primary + 1 + static_cast<int>(random() % 2)) % 3;
    world.node(next).Run({"REPLICAOF", "NO", "ONE"});
    for (int i = 0; i < 3; ++i) {
      if (i != next) world.node(i).Follow(world.node(next));
    }
    primary = next;
    for (int i = 0; i < 50; ++i) {
      Write(world.node(primary), random);
      world.Step();
    }
    world.Settle();
  }
  uint64_t copies = 0;
  for (int i = 0; i < 3; ++i) {
    copies += world.node(i).engine().engine().stats.full_syncs;
    ExpectSame(world, world.node(primary), world.node(i));
  }
  EXPECT_EQ(copies, 2u);
}

INSTANTIATE_TEST_SUITE_P(Replication, Seeds, testing::Range(0, 100));

TEST(Replication, Safety14ACopyStillCountsAfterItsPrimaryChangesItsAddress) {
  World world(2, 1, kDiskless);
  world.node(1).Follow(world.node(0));
  world.node(0).Run({"SET", "k", "both"});
  world.Settle();
  Replication& replica = world.node(1).replication();
  const uint64_t offset = replica.copied_offset();
  replica.FollowMember("a", "test", 0);
  replica.FollowMember("a", "second", 0);
  const int64_t down_since_ms = replica.link()->down_since_ms();
  world.AdvanceMillis(500);
  replica.FollowMember("a", "third", 0);
  EXPECT_EQ(replica.copied_offset(), offset);
  EXPECT_EQ(replica.link()->down_since_ms(), down_since_ms) << "the copy has not become newer";
  replica.FollowMember("b", "fourth", 0);
  EXPECT_EQ(replica.copied_offset(), 0u);
}

TEST(Replication, WritesThatTheNewPrimaryNeverSawAreGone) {
  World world(2, 1, kDiskless);
  world.node(1).Follow(world.node(0));
  world.node(0).Run({"SET", "k", "both"});
  world.Settle();
  world.Cut();
  world.node(0).Run({"SET", "k", "lost"});
  world.node(1).Run({"REPLICAOF", "NO", "ONE"});
  world.node(1).Run({"SET", "k", "kept"});
  const uint64_t offset = world.node(0).engine().engine().journal.offset();
  world.node(0).Follow(world.node(1));
  EXPECT_EQ(world.node(0).replication().copied_offset(), 0u) << "it has not met that one yet";
  EXPECT_EQ(world.node(0).replication().kept_offset(), offset);
  world.Settle();
  EXPECT_EQ(world.node(0).Run({"GET", "k"}), "$4\r\nkept\r\n");
  EXPECT_EQ(world.node(1).engine().engine().stats.full_syncs, 1u);
}

TEST(Replication, HalfATransactionHasNoEffect) {
  World world(2, 1, kDiskless);
  world.node(1).Follow(world.node(0));
  world.Settle();
  world.node(0).Run({"MULTI"});
  for (int i = 0; i < 100; ++i) world.node(0).Run({"SET", StrCat("k", i), "v"});
  world.node(0).Run({"EXEC"});
  for (int step = 0; step < 40; ++step) {
    const std::string size = world.node(1).Run({"DBSIZE"});
    EXPECT_TRUE(size == ":0\r\n" || size == ":100\r\n") << size;
    world.Step();
    if (step % 7 == 6) world.Cut();
    world.AdvanceMillis(500);
  }
  world.Settle();
  EXPECT_EQ(world.node(1).Run({"DBSIZE"}), ":100\r\n");
}

TEST(Replication, ABacklogThatIsTooShortMeansACopy) {
  World world(2, 1, StrCat(kDiskless, "repl-backlog-size 16kb\n"));
  world.node(1).Follow(world.node(0));
  world.Settle();
  world.Cut();
  for (int i = 0; i < 10; ++i) world.node(0).Run({"SET", "k", std::string(10'000, 'x')});
  world.Settle();
  EXPECT_EQ(world.node(0).engine().engine().stats.full_syncs, 2u);
  // The first time it asked to go on with a history of its own.
  EXPECT_EQ(world.node(0).engine().engine().stats.partial_syncs_refused, 2u);
  EXPECT_EQ(world.node(0).Digest(), world.node(1).Digest());
}

TEST(Replication, AReplicaThatWantsAReplyIsLetGo) {
  World world(1, 1, kDiskless);
  EXPECT_EQ(world.node(0).Run({"SYNC"}), "");
  EXPECT_EQ(world.node(0).Run({"REPLCONF", "ACK", "1"}), "");
  EXPECT_EQ(world.node(0).Run({"GET", "k"}), "(closed)");
  EXPECT_EQ(world.node(0).Run({"PING"}), "(closed)");
}

void RunUntil(World& world, absl::FunctionRef<bool()> done, int64_t step_ms = 1) {
  for (int i = 0; i < 10'000 && !done(); ++i) {
    world.AdvanceMillis(step_ms);
    world.Step();
    world.tasks().Wait();
  }
  ASSERT_TRUE(done());
}

TEST(Replication, AStreamThatOutgrowsTheLimitWhileAFileIsLoadedWaitsAtThePrimary) {
  World world(
      2, 1, StrCat(kByDisk, "client-output-buffer-limit replica 1mb 0 0\nrepl-backlog-size 1mb\n"));
  world.node(0).Run({"CONFIG", "SET", "repl-backlog-size", "8mb"});
  world.node(1).HoldLoads(true);
  world.node(1).Follow(world.node(0));
  const PrimaryLink& link = *world.node(1).replication().link();
  RunUntil(world, [&] { return link.state() == PrimaryLink::State::kLoading; });
  const std::string value(100'000, 'x');
  for (int i = 0; i < 30; ++i) {
    world.node(0).Run({"SET", StrCat("k", i), value});
    for (int step = 0; step < 100; ++step) world.Step();
  }
  EXPECT_EQ(link.state(), PrimaryLink::State::kLoading);
  EXPECT_GE(link.early_bytes(), 1u << 20);
  EXPECT_LT(link.early_bytes(), (1u << 20) + 2 * value.size());
  world.node(1).HoldLoads(false);
  world.Settle();
  EXPECT_EQ(world.node(0).Digest(), world.node(1).Digest());
  EXPECT_EQ(world.node(0).engine().engine().stats.full_syncs, 1u);
  EXPECT_EQ(world.node(0).engine().engine().stats.partial_syncs, 0u);
}

// A primary whose copy takes many pieces, and a replica that had the same data.
class ArrivingCopyTest : public testing::Test {
 protected:
  void Begin(std::string_view way) {
    world_ = std::make_unique<World>(
        2, 1, StrCat(kDiskless, "repl-backlog-size 16kb\nrepl-diskless-load ", way, "\n"));
    primary().Run({"SET", "k", "old"});
    replica().Follow(primary());
    world_->Settle();
  }
  // Has them part until the replica needs a copy, and lets some of it arrive.
  void LetHalfArrive(size_t value_bytes = 1000) {
    world_->Cut();
    primary().Run({"SET", "k", "new"});
    for (int i = 0; i < 200; ++i) {
      primary().Run(
          {"SET", StrCat("more", i), std::string(value_bytes, static_cast<char>('a' + i % 26))});
    }
    const LoadProgress& progress = replica().engine().engine().loading;
    RunUntil(*world_, [&] { return progress.any() && progress.loaded_bytes > 2000; });
  }
  TestNode& primary() { return world_->node(0); }
  TestNode& replica() { return world_->node(1); }

  std::unique_ptr<World> world_;
};

TEST_F(ArrivingCopyTest, OfTheSameHistoryComesBesideTheDataThatIsServed) {
  Begin("swapdb");
  LetHalfArrive();
  EXPECT_TRUE(replica().engine().engine().loading.beside);
  EXPECT_EQ(replica().Run({"GET", "k"}), "$3\r\nold\r\n");
  EXPECT_EQ(replica().Run({"DBSIZE"}), ":1\r\n");
  EXPECT_TRUE(replica().Run({"SET", "k", "mine"}).starts_with("-READONLY"));
  EXPECT_TRUE(replica().Run({"REPLICAOF", "NO", "ONE"}).starts_with("-LOADING"));
  EXPECT_TRUE(replica().Run({"CONFIG", "SET", "appendonly", "yes"}).starts_with("-LOADING"));
  world_->Settle();
  EXPECT_EQ(replica().Run({"GET", "k"}), "$3\r\nnew\r\n");
  EXPECT_EQ(replica().Digest(), primary().Digest());
  EXPECT_FALSE(replica().engine().engine().loading.any());
}

TEST_F(ArrivingCopyTest, ThatBreaksOffLeavesTheOldDataAndItsPlaceInTheHistory) {
  Begin("swapdb");
  const uint64_t offset = replica().engine().engine().journal.offset();
  LetHalfArrive();
  world_->Cut();
  EXPECT_FALSE(replica().engine().engine().loading.any());
  EXPECT_EQ(replica().Run({"GET", "k"}), "$3\r\nold\r\n");
  EXPECT_EQ(replica().Run({"DBSIZE"}), ":1\r\n");
  EXPECT_EQ(replica().engine().engine().journal.offset(), offset);
  EXPECT_EQ(replica().replication().copied_offset(), offset);
  world_->Settle();
  EXPECT_EQ(replica().Digest(), primary().Digest());
}

TEST_F(ArrivingCopyTest, ThatIsGivenUpIsFollowedByAnother) {
  Begin("swapdb");
  primary().Run({"CONFIG", "SET", "rdbcompression", "no"});
  // More than may be on its way: the primary is not done with it.
  LetHalfArrive(/*value_bytes=*/StreamPipe::kBytesMax / 100);
  primary().Run({"FLUSHALL"});
  primary().replication().CancelCopy();
  RunUntil(*world_, [&] { return !replica().engine().engine().loading.any(); });
  EXPECT_EQ(replica().Run({"GET", "k"}), "$3\r\nold\r\n");
  world_->Settle();
  EXPECT_EQ(replica().Run({"DBSIZE"}), ":0\r\n");
}

TEST_F(ArrivingCopyTest, ThatIsDamagedIsNotTakenForData) {
  Begin("swapdb");
  LetHalfArrive();
  world_->Damage();
  // If the damage hits a length, the replica waits for further bytes until repl-timeout.
  RunUntil(
      *world_, [&] { return !replica().engine().engine().loading.any(); }, /*step_ms=*/50);
  EXPECT_EQ(replica().Run({"GET", "k"}), "$3\r\nold\r\n");
  EXPECT_EQ(replica().Run({"DBSIZE"}), ":1\r\n");
  world_->Settle();
  EXPECT_EQ(replica().Digest(), primary().Digest());
}

TEST_F(ArrivingCopyTest, OfAnotherHistoryHidesTheOldDataAndBringsItBackIfItBreaksOff) {
  Begin("swapdb");
  primary().Run({"REPLICAOF", "test", "1"});
  primary().Run({"REPLICAOF", "NO", "ONE"});
  primary().replication().ForgetHistory();
  LetHalfArrive();
  EXPECT_TRUE(replica().engine().engine().loading.active);
  EXPECT_TRUE(replica().Run({"GET", "k"}).starts_with("-LOADING"));
  world_->Cut();
  EXPECT_EQ(replica().Run({"GET", "k"}), "$3\r\nold\r\n");
  EXPECT_EQ(replica().Run({"DBSIZE"}), ":1\r\n");
  world_->Settle();
  EXPECT_EQ(replica().Digest(), primary().Digest());
}

TEST_F(ArrivingCopyTest, InThePlaceOfTheDataLeavesNoneIfItBreaksOff) {
  Begin("flush-before-load");
  LetHalfArrive();
  EXPECT_TRUE(replica().Run({"GET", "k"}).starts_with("-LOADING"));
  EXPECT_GT(replica().engine().engine().keyspace.size(), 1u);
  world_->Cut();
  EXPECT_EQ(replica().Run({"DBSIZE"}), ":0\r\n");
  EXPECT_EQ(replica().replication().copied_offset(), 0u);
  world_->Settle();
  EXPECT_EQ(replica().Digest(), primary().Digest());
}

TEST_F(ArrivingCopyTest, GoesThroughAFileWhereThereIsDataThatItMustNotMeet) {
  Begin("on-empty-db");
  world_->Cut();
  for (int i = 0; i < 200; ++i) primary().Run({"SET", StrCat("k", i), std::string(1000, 'x')});
  const PrimaryLink& link = *replica().replication().link();
  RunUntil(*world_, [&] { return link.receiver() != nullptr && link.receiver()->received() > 0; });
  EXPECT_FALSE(replica().engine().engine().loading.any());
  EXPECT_EQ(replica().Run({"GET", "k"}), "$3\r\nold\r\n");
  world_->Settle();
  EXPECT_EQ(replica().Digest(), primary().Digest());
}

TEST(Replication, APrimaryThatStartsTellsReplicasWhatHadExpired) {
  World world(1, 1);
  TestNode& node = world.node(0);
  node.Run({"SET", "k", "v", "PX", "10"});
  node.Run({"SET", "kept", "v"});
  world.AdvanceMillis(100);
  const std::string id(History::kIdDigits, 'a');
  node.replication().Begin({{std::string(kHistoryNote), id}, {"repl-offset", "7"}});
  EXPECT_EQ(node.Run({"DBSIZE"}), ":1\r\n");
  EXPECT_GT(node.engine().engine().journal.offset(), 7u);
  EXPECT_EQ(node.replication().replicas().backlog().begin(), 7u);
}

TEST(Replication, AReplicaThatTakesWritesRemovesItsOwnKeysInTime) {
  World world(2, 1, StrCat(kDiskless, "replica-read-only no\n"));
  TestNode& replica = world.node(1);
  replica.Follow(world.node(0));
  world.node(0).Run({"SET", "primary's", "v", "PX", "10000"});
  world.Settle();
  replica.Run({"SET", "own", "v", "PX", "10000"});
  replica.Run({"SET", "later", "v", "PX", "10000"});
  replica.Run({"PEXPIRE", "later", "1000000"});
  EXPECT_EQ(replica.Run({"DBSIZE"}), ":3\r\n");
  world.AdvanceMillis(10'001);
  EXPECT_EQ(replica.Run({"DBSIZE"}), ":2\r\n");
  EXPECT_EQ(replica.Run({"GET", "own"}), "$-1\r\n");
  EXPECT_EQ(replica.Run({"GET", "later"}), "$1\r\nv\r\n");
  // A key of the primary's is hidden until it is written to.
  EXPECT_EQ(replica.Run({"INCR", "primary's"}), ":1\r\n");
  EXPECT_EQ(replica.Run({"TTL", "primary's"}), ":-1\r\n");
}

TEST(Replication, ACommandThatMakesAReplicaLeavesItsKeysToThePrimary) {
  World world(2, 1, kDiskless);
  world.node(1).Run({"REPLICAOF", "test", "0"});
  world.Settle();
  EXPECT_EQ(world.node(1).engine().engine().keyspace.expiry_mode(), ExpiryMode::kHide);
  world.node(0).Run({"SET", "k", "v", "PX", "10000"});
  world.Settle();
  world.AdvanceMillis(10'001);
  world.node(1).Run({"GET", "k"});
  EXPECT_EQ(world.node(1).Run({"DBSIZE"}), ":1\r\n");
}

class Heard : public ServerObserver {
 public:
  explicit Heard(TestNode& node) : engine_(node.engine().engine()) { engine_.observer = this; }
  ~Heard() override { engine_.observer = nullptr; }
  void OnReplica(bool online) override { text += online ? " replica" : " no-replica"; }
  void OnPrimaryLink(bool up) override { text += up ? " link" : " no-link"; }
  void OnAsyncLoading(AsyncLoading what) override {
    text += what == AsyncLoading::kStarted     ? " beside"
            : what == AsyncLoading::kCompleted ? " taken"
                                               : " left";
  }
  std::string Take() { return std::exchange(text, {}); }

  std::string text;

 private:
  Engine& engine_;
};

// Hears how far replicas are, and two connections that one process made after each other.
class TwoConnections : public ReplicaWatcher, private ClientHost {
 public:
  explicit TwoConnections(TestNode& primary)
      : replicas_(primary.replication().replicas()), older_(5000, this), newer_(5001, this) {
    replicas_.set_watcher(this);
  }
  ~TwoConnections() override {
    for (Client* client : {&older_, &newer_}) {
      if (client->feed != nullptr) client->feed->OnGone();
    }
    replicas_.set_watcher(nullptr);
  }
  Client& older() { return older_; }
  Client& newer() { return newer_; }
  void Connect(Client& client) {
    Replica& replica = replicas_.Of(client);
    replica.options().boot = 7;
    replicas_.Sync(replica, replicas_.history().id, replicas_.backlog().end());
  }
  // What is heard of it.
  int Acknowledge(Client& client) {
    heard_ = 0;
    replicas_.Acknowledge(replicas_.Of(client), replicas_.backlog().end(), 0);
    return heard_;
  }

 private:
  void OnProgress(const slots::NodeId&, slots::BootId boot, uint64_t) override {
    heard_ += boot == 7;
  }
  void OnGone(const slots::NodeId&, slots::BootId) override {}
  bool MayForget(const slots::NodeId&, slots::BootId) override { return true; }
  void Resume(Client&) override {}
  void Flush(Client&) override {}
  void Close(Client&, bool) override {}

  Replicas& replicas_;
  Client older_;
  Client newer_;
  int heard_ = 0;
};

TEST(Replication, Safety12WhatComesLateOnAnOlderConnectionSaysNothingOfAReplicasData) {
  World world(2, 1, kDiskless);
  world.node(1).Follow(world.node(0));
  world.Settle();
  TwoConnections connections(world.node(0));
  connections.Connect(connections.older());
  EXPECT_EQ(connections.Acknowledge(connections.older()), 1);
  connections.Connect(connections.newer());
  EXPECT_EQ(connections.Acknowledge(connections.older()), 0);
  EXPECT_EQ(connections.Acknowledge(connections.newer()), 1);
}

TEST(Replication, WhoListensHearsOfLinksThatComeAndGo) {
  World world(2, 1, kDiskless);
  Heard primary(world.node(0));
  Heard replica(world.node(1));
  world.node(1).Follow(world.node(0));
  world.Settle();
  EXPECT_EQ(primary.Take(), " replica");
  EXPECT_EQ(replica.Take(), " link");
  world.Cut();
  world.Settle();
  EXPECT_EQ(primary.Take(), " no-replica replica");
  EXPECT_EQ(replica.Take(), " no-link link");
  world.node(1).Run({"REPLICAOF", "NO", "ONE"});
  world.Settle();
  EXPECT_EQ(primary.Take(), " no-replica");
  EXPECT_EQ(replica.Take(), " no-link");
}

TEST(Replication, WhoListensHearsOfACopyThatIsLoadedBesideTheData) {
  World world(2, 1, StrCat(kDiskless, "repl-diskless-load swapdb\n"));
  world.node(0).Run({"SET", "k", std::string(10'000, 'x')});
  Heard replica(world.node(1));
  world.node(1).Follow(world.node(0));
  RunUntil(world, [&] { return !replica.text.empty(); });
  EXPECT_EQ(replica.Take(), " beside");
  EXPECT_TRUE(world.node(1).replication().FollowNobody());
  EXPECT_EQ(replica.Take(), " left");
  world.node(1).Follow(world.node(0));
  world.Settle();
  EXPECT_EQ(replica.Take(), " beside taken link");
}

TEST(Replication, DataThatAFileReplacesIsAnotherHistory) {
  World world(3, 1, kDiskless);
  TestNode& primary = world.node(0);
  world.node(1).Follow(primary);
  world.Settle();
  const std::string path = StrCat(testing::TempDir(), "/replaced.rdb");
  absl::StatusOr<std::unique_ptr<OutputFile>> file = CreateOutputFile(path, path + ".new", false);
  ASSERT_TRUE(file.ok());
  world.node(2).Run({"SET", "from", "file"});
  ASSERT_TRUE(SaveRdb(world.node(2).engine().engine().keyspace, *std::move(file), {}, {}).ok());
  primary.Run({"SET", "before", "x"});
  world.Settle();
  const std::string id = primary.replication().replicas().history().id;
  int pieces = 0;
  const auto between = [&] { ++pieces; };
  EXPECT_TRUE(absl::IsNotFound(primary.replication().ReplaceData("/no/such/file", between)));
  EXPECT_EQ(primary.Run({"GET", "before"}), "$1\r\nx\r\n");
  EXPECT_EQ(primary.replication().replicas().history().id, id);
  ASSERT_TRUE(primary.replication().ReplaceData(path, between).ok());
  EXPECT_EQ(pieces, 1);
  EXPECT_EQ(primary.Run({"GET", "before"}), "$-1\r\n");
  EXPECT_NE(primary.replication().replicas().history().id, id);
  world.Settle();
  EXPECT_EQ(world.node(1).Digest(), primary.Digest());
  EXPECT_EQ(world.node(1).Run({"DBSIZE"}), ":1\r\n");
  EXPECT_FALSE(world.node(1).replication().ReplaceData(path, between).ok());
}

TEST(Replication, TheStreamIsForgottenAWhileAfterTheLastReplica) {
  World world(2, 1, StrCat(kDiskless, "repl-backlog-ttl 5\n"));
  world.node(1).Follow(world.node(0));
  world.Settle();
  EXPECT_TRUE(world.node(0).replication().replicas().streaming());
  const std::string id = world.node(0).replication().replicas().history().id;
  world.node(1).Run({"REPLICAOF", "NO", "ONE"});
  world.Settle();
  for (int i = 0; i < 70; ++i) world.AdvanceMillis(100);
  EXPECT_FALSE(world.node(0).replication().replicas().streaming());
  EXPECT_NE(world.node(0).replication().replicas().history().id, id);
}

TEST(Replication, AReplicaThatIsNoCopyFailsWhereThatIsWanted) {
  using Failures = std::vector<std::string>;
  for (const bool fails : {false, true}) {
    const std::string_view config = fails ? "propagation-error-behavior panic-on-replicas\n"
                                            "replica-ignore-disk-write-errors no\n"
                                          : "";
    World world(2, 1, StrCat(kDiskless, config));
    TestNode& replica = world.node(1);
    replica.Follow(world.node(0));
    world.Settle();
    Keyspace& keyspace = replica.engine().engine().keyspace;
    keyspace.database(0).SetString(keyspace.Hash("list"), "text", {}, 0);
    world.node(0).Run({"RPUSH", "list", "a"});
    world.Settle();
    const std::string error =
        "This replica panicked sending an error to its primary after processing the command "
        "'RPUSH'";
    EXPECT_EQ(replica.failures, fails ? Failures{error} : Failures{});
    replica.failures.clear();
    replica.engine().engine().disk_refusal = "MISCONF";
    world.AdvanceMillis(20'000);
    world.Settle();
    EXPECT_EQ(replica.failures, Failures{}) << "nothing was to be written";
    world.node(0).Run({"SET", "key", "value"});
    world.Settle();
    EXPECT_EQ(replica.failures,
              fails ? Failures{"Replica was unable to write command to disk."} : Failures{});
    EXPECT_EQ(replica.Run({"GET", "key"}), "$5\r\nvalue\r\n");
  }
}

}  // namespace
}  // namespace slotmesh::node
