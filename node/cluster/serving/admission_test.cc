// The requests that ClusterState admits without a lease, on a replica and in an open slot.
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/time/time.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/cluster/migration/testing/move_world.h"
#include "node/commands/hyperloglog/hyperloglog.h"
#include "node/dispatch/module_call.h"
#include "node/engine/command_context.h"
#include "node/engine/script_run.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

using testing::StartsWith;

constexpr std::string_view kDownReply = "-CLUSTERDOWN The cluster is down\r\n";
constexpr std::string_view kOkReply = "+OK\r\n";

// Runs the words after the key as a script or a module does, and replies with their reply as text.
template <RequestOrigin kOrigin>
void RunInnerCommand(CommandContext& ctx, Args args) {
  auto& dispatcher = ctx.family<Dispatcher>();
  Client inner(0, nullptr);
  if (kOrigin == RequestOrigin::kScript) {
    ScriptRun run{.caller = &ctx.client()};
    ctx.engine().script = &run;
    dispatcher.Execute(inner, args.subspan(2), kOrigin);
    ctx.engine().script = nullptr;
  } else {
    ModuleCall call;
    dispatcher.ExecuteForModule(inner, args.subspan(2), call);
  }
  const std::string reply = inner.output.ToString();
  ctx.reply().Simple(reply.substr(0, reply.find('\r')));
}

void ReplyOkOnly(CommandContext& ctx, Args) { ctx.reply().Ok(); }

// Rows with the flags of commands that this layer or this world lacks.
constexpr CommandSpec kStandInRows[] = {
    {.name = "eval",
     .handler = &RunInnerCommand<RequestOrigin::kScript>,
     .arity = Arity::AtLeast(3),
     .flags = Flag::kMayReplicate,
     .keys = {slots::KeySpec::At(1, slots::KeyFlag::kRw)}},
    {.name = "eval.keyless",
     .handler = &RunInnerCommand<RequestOrigin::kScript>,
     .arity = Arity::AtLeast(3),
     .flags = Flag::kMayReplicate,
     .request_flags = [](void*, const Client&, Flag, Args) { return Flag::kWrite; }},
    {.name = "module.call",
     .handler = &RunInnerCommand<RequestOrigin::kModule>,
     .arity = Arity::AtLeast(3),
     .flags = Flag::kModule},
    {.name = "module.write",
     .handler = &ReplyOkOnly,
     .arity = Arity::Exactly(1),
     .flags = Flag::kModule | Flag::kWrite},
    {.name = "module.replicate",
     .handler = &ReplyOkOnly,
     .arity = Arity::Exactly(2),
     .flags = Flag::kModule | Flag::kReadOnly | Flag::kMayReplicate,
     .keys = {slots::KeySpec::At(1, slots::KeyFlag::kRo)}},
    {.name = "publish",
     .handler = &ReplyOkOnly,
     .arity = Arity::Exactly(1),
     .flags = Flag::kPubSub | Flag::kMayReplicate},
    {.name = "spublish",
     .handler = &ReplyOkOnly,
     .arity = Arity::Exactly(2),
     .flags = Flag::kPubSub | Flag::kMayReplicate | Flag::kShardPubSub,
     .keys = {slots::KeySpec::ShardChannels({.first = 1, .last = 1}, slots::KeyFlag::kPublish)}},
};

// Node 1 owns all slots, and node 2 is the target of an open slot.
class ClusterAdmissionTest : public testing::Test {
 protected:
  ClusterAdmissionTest() {
    AddCommands(primary_);
    // Requests to a new primary wait this long for its first lease.
    world_.Advance(absl::Milliseconds(2 * primary_.engine().config.cluster_node_timeout));
  }

  static void AddCommands(MoveNode& node) {
    Registry& registry = node.engine().registry;
    EXPECT_TRUE(registry.AddFamily(HyperLogLogCommands(), nullptr).ok());
    EXPECT_TRUE(registry.AddFamily(kStandInRows, &node.dispatcher()).ok());
  }
  static LeaseClock& LeaseOf(MoveNode& node) {
    return static_cast<FakeControlLink&>(node.state.link()).lease();
  }
  static void EndLease(MoveNode& node) { LeaseOf(node).Set(/*tenure=*/0, /*until_ns=*/0); }
  // This world's CONFIG changes another copy of the settings.
  static Config& ConfigOf(MoveNode& node) { return const_cast<Config&>(node.engine().config); }
  // Returns the reply to the last of the requests, which share a new connection.
  static std::string Last(MoveNode& node, const std::vector<std::string_view>& requests) {
    const std::unique_ptr<MoveClient> client = node.Connect();
    std::string reply;
    for (const std::string_view request : requests) reply = client->Run(request);
    return reply;
  }
  // Runs a command as one of a primary's stream, which no check refuses.
  static void RunUnrouted(MoveNode& node, const std::vector<std::string_view>& words) {
    Client stream(0, nullptr);
    node.dispatcher().Execute(stream, words, RequestOrigin::kReplication);
  }

  // A replica of node 1, with a copy of its keys.
  MoveNode& AddReplica() {
    MoveNode& replica = world_.Add(3, world_.control().AddReplica(3, /*shard=*/1));
    world_.Settle();
    AddCommands(replica);
    replica.Replay(KeptCopy(primary_), 0, RequestOrigin::kReplication);
    replica.engine().replication.is_replica = true;
    EndLease(replica);
    return replica;
  }
  void OpenSlot() {
    const std::string set = StrCat("CLUSTER SETSLOT ", slots::HashSlot("b"));
    EXPECT_EQ(world_.Call(2, StrCat(set, " IMPORTING ", primary_.id().ToHex())), kOkReply);
    EXPECT_EQ(world_.Call(1, StrCat(set, " MIGRATING ", target_.id().ToHex())), kOkReply);
    world_.Settle();
    primary_.ServeWaiting();
  }

  MoveWorld world_{5, 2};
  MoveNode& primary_ = world_.node(1);
  MoveNode& target_ = world_.node(2);
};

TEST_F(ClusterAdmissionTest, Safety35WritesWithoutKeysNeedTheLease) {
  Last(primary_, {"SET k v"});
  EndLease(primary_);
  for (const char* write :
       {"FLUSHALL", "FLUSHDB ASYNC", "SFLUSH 0 16383", "TRIMSLOTS RANGES 1 0 0", "MODULE.WRITE"}) {
    EXPECT_EQ(Last(primary_, {write}), kDownReply) << write;
    EXPECT_EQ(Last(primary_, {"MULTI", write}), kDownReply) << write;
  }
  EXPECT_EQ(Last(primary_, {"EVAL.KEYLESS - FLUSHALL"}),
            "+-ERR Script attempted to execute a command while the cluster is down\r\n");
  EXPECT_EQ(Last(primary_, {"MODULE.CALL - FLUSHDB"}),
            "+-ERR Can not execute a command 'flushdb' while the cluster is down\r\n");
  EXPECT_EQ(Last(primary_, {"EVAL.KEYLESS - DBSIZE"}), "+:1\r\n");
}

TEST_F(ClusterAdmissionTest, Safety35ATransactionNeedsTheLeaseWhenItRuns) {
  Last(primary_, {"SET {b}k v"});
  const std::unique_ptr<MoveClient> flusher = primary_.Connect();
  const std::unique_ptr<MoveClient> publisher = primary_.Connect();
  for (const char* request : {"MULTI", "FLUSHALL"}) flusher->Run(request);
  for (const char* request : {"MULTI", "SPUBLISH {b}c", "DEL {b}k"}) publisher->Run(request);
  EndLease(primary_);
  EXPECT_EQ(flusher->Run("EXEC"), kDownReply);
  EXPECT_EQ(publisher->Run("EXEC"), kDownReply);
  EXPECT_EQ(primary_.keyspace().size(), 1U);
}

TEST_F(ClusterAdmissionTest, Safety35NoClientFlushesAReplica) {
  Last(primary_, {"SET k v"});
  MoveNode& replica = AddReplica();
  for (const bool read_only : {true, false}) {
    ConfigOf(replica).replica_read_only = read_only;
    EXPECT_THAT(Last(replica, {"FLUSHALL"}), StartsWith("-READONLY "));
    EXPECT_THAT(Last(replica, {"EVAL.KEYLESS - FLUSHALL"}), testing::HasSubstr("-READONLY "));
    EXPECT_THAT(Last(replica, {"MODULE.CALL - FLUSHALL"}), StartsWith("+-READONLY "));
  }
  EXPECT_EQ(replica.keyspace().size(), 1U);

  RunUnrouted(replica, {"MODULE.CALL", "-", "FLUSHALL"});
  EXPECT_EQ(replica.keyspace().size(), 0U);
}

TEST_F(ClusterAdmissionTest, AWriteWithoutKeysWaitsForALeaseThatIsOnItsWay) {
  Last(primary_, {"SET k v"});
  primary_.state.AwaitHandOver();
  EndLease(primary_);
  const std::unique_ptr<MoveClient> client = primary_.Connect();
  EXPECT_EQ(client->Run("FLUSHALL"), "");
  LeaseOf(primary_).Set(/*tenure=*/0, /*until_ns=*/INT64_MAX);
  primary_.state.EndWaitForLease();
  ASSERT_TRUE(world_.RunUntil([&] { return !client->waits(); }));
  EXPECT_EQ(client->TakeReply(), kOkReply);
}

TEST_F(ClusterAdmissionTest, AReplicaServesWhatOnlyMayReplicate) {
  Last(primary_, {"SET {b}k 1", "PFADD {b}h x y"});
  MoveNode& replica = AddReplica();
  const Content before = replica.ContentOf(slots::SlotSet::All());
  EXPECT_EQ(Last(replica, {"READONLY", "EVAL {b}k EXISTS {b}k"}), "+:1\r\n");
  EXPECT_THAT(Last(replica, {"READONLY", "EVAL {b}k DEL {b}k"}), StartsWith("+-READONLY "));
  EXPECT_EQ(Last(replica, {"READONLY", "PFCOUNT {b}h"}), ":2\r\n");
  EXPECT_EQ(Last(replica, {"READONLY", "MODULE.REPLICATE {b}k"}), kOkReply);
  EXPECT_EQ(Last(replica, {"READONLY", "MULTI", "EXISTS {b}k", "PUBLISH", "EXEC"}),
            "*2\r\n:1\r\n+OK\r\n");
  EXPECT_EQ(replica.ContentOf(slots::SlotSet::All()), before);
}

TEST_F(ClusterAdmissionTest, WithoutALeaseAScriptRunsOnlyWhereReadsAreAllowed) {
  Last(primary_, {"SET {b}k 1"});
  EndLease(primary_);
  EXPECT_EQ(Last(primary_, {"EVAL {b}k EXISTS {b}k"}), kDownReply);
  ConfigOf(primary_).cluster_allow_reads_when_down = true;
  EXPECT_EQ(Last(primary_, {"EVAL {b}k EXISTS {b}k"}), "+:1\r\n");
  EXPECT_THAT(Last(primary_, {"EVAL {b}k DEL {b}k"}), StartsWith("+-ERR Script attempted"));
  EXPECT_EQ(Last(primary_, {"MODULE.REPLICATE {b}k"}), kDownReply);
}

TEST_F(ClusterAdmissionTest, PfCountStoresItsCountOnlyWhereTheKeyMayChange) {
  Last(primary_, {"PFADD h x y"});
  const slots::SlotSet all = slots::SlotSet::All();
  const Content before = primary_.ContentOf(all);
  primary_.state.SetFence(all, Fence::kWrites);
  EXPECT_EQ(Last(primary_, {"PFCOUNT h"}), ":2\r\n");
  primary_.state.LiftFence(all);
  EndLease(primary_);
  EXPECT_EQ(Last(primary_, {"PFCOUNT h"}), ":2\r\n");
  EXPECT_EQ(primary_.ContentOf(all), before);
  LeaseOf(primary_).Set(/*tenure=*/0, /*until_ns=*/INT64_MAX);
  EXPECT_EQ(Last(primary_, {"PFCOUNT h"}), ":2\r\n");
  EXPECT_NE(primary_.ContentOf(all), before);
}

TEST_F(ClusterAdmissionTest, AShardChannelDoesNotTakeATransactionThroughAFence) {
  const std::unique_ptr<MoveClient> client = primary_.Connect();
  for (const char* request : {"MULTI", "SPUBLISH {b}c", "SET {b}k v"}) client->Run(request);
  primary_.state.SetFence(slots::SlotSet::All(), Fence::kWrites);
  EXPECT_EQ(client->Run("EXEC"), "");
  EXPECT_EQ(primary_.keyspace().size(), 0U);
}

TEST_F(ClusterAdmissionTest, WatchIsRoutedByItsOwnKeys) {
  Last(primary_, {"SET {b}here v"});
  OpenSlot();
  EXPECT_EQ(Last(primary_, {"WATCH {b}here"}), kOkReply);
  EXPECT_THAT(Last(primary_, {"WATCH {b}gone"}), StartsWith("-ASK "));
  EXPECT_THAT(Last(primary_, {"WATCH {b}here {b}gone"}), StartsWith("-TRYAGAIN "));
  EXPECT_THAT(Last(target_, {"ASKING", "WATCH {b}here {b}gone"}), StartsWith("-TRYAGAIN "));
}

TEST_F(ClusterAdmissionTest, NoQueuedCommandExemptsATransactionFromAnOpenSlot) {
  OpenSlot();
  for (const char* other : {"SPUBLISH {b}c", "MIGRATE 127.0.0.1 0 {b}k 0 1"}) {
    RunUnrouted(primary_, {"SET", "{b}k", "1"});
    const std::unique_ptr<MoveClient> client = primary_.Connect();
    for (const char* request : {"MULTI", other, "INCR {b}k"}) client->Run(request);
    Last(primary_, {"DEL {b}k"});
    EXPECT_THAT(client->Run("EXEC"), StartsWith("-ASK ")) << other;
  }
}

TEST_F(ClusterAdmissionTest, TheTargetRunsARequestThatNamesOneKeyRepeatedly) {
  OpenSlot();
  EXPECT_EQ(Last(target_, {"ASKING", "MULTI", "INCR {b}n", "EXPIRE {b}n 60", "EXEC"}),
            "*2\r\n:1\r\n:1\r\n");
  EXPECT_EQ(Last(target_, {"ASKING", "RPOPLPUSH {b}r {b}r"}), "$-1\r\n");
  EXPECT_THAT(Last(target_, {"ASKING", "MGET {b}n {b}n {b}r"}), StartsWith("-TRYAGAIN "));
}

TEST_F(ClusterAdmissionTest, OnlyACopyToAnotherDatabaseWaitsForTheSlotToClose) {
  Last(primary_, {"MSET {b}1 v {b}2 v"});
  OpenSlot();
  EXPECT_EQ(Last(primary_, {"MULTI", "COPY {b}1 {b}2", "EXEC"}), "*1\r\n:0\r\n");
  EXPECT_EQ(Last(primary_, {"COPY {b}1 {b}2 DB 0"}), ":0\r\n");
  EXPECT_THAT(Last(primary_, {"COPY {b}1 {b}2 DB 1"}), StartsWith("-TRYAGAIN "));
}

TEST_F(ClusterAdmissionTest, AConsumerFollowsItsStreamToTheTarget) {
  Last(primary_, {"XGROUP CREATE {b}s g $ MKSTREAM"});
  const std::unique_ptr<MoveClient> consumer = primary_.Connect();
  consumer->Run("XREADGROUP GROUP g c BLOCK 0 STREAMS {b}s >");
  OpenSlot();
  ASSERT_TRUE(consumer->waits());
  Last(primary_, {"DEL {b}s"});
  EXPECT_THAT(consumer->TakeReply(), StartsWith("-ASK "));
}

TEST_F(ClusterAdmissionTest, AWaitingMoveCreatesNoKeyThatMayBeAtTheTarget) {
  const std::unique_ptr<MoveClient> mover = primary_.Connect();
  mover->Run("BLMOVE {b}from {b}to LEFT LEFT 0");
  OpenSlot();
  ASSERT_TRUE(mover->waits());
  RunUnrouted(primary_, {"RPUSH", "{b}from", "x"});
  EXPECT_THAT(mover->TakeReply(), StartsWith("-TRYAGAIN "));
}

}  // namespace
}  // namespace slotmesh::node
