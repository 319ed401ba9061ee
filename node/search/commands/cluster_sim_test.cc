// Queries at all nodes of three shards, while slots move in both ways, primaries are deposed, maps
// and replicas lag, and frames are delayed or lost. The nodes run the real indexes and protocol.

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <random>
#include <sstream>
#include <string>
#include <vector>

#include "gossip/sim/seeds.h"
#include "gtest/gtest.h"
#include "node/search/commands/testing/search_node.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

constexpr int kShards = 3;
constexpr int kNodes = 2 * kShards;  // Node n is in shard n / 2.
constexpr int kTags = 6;
constexpr int kKeysOfTag = 25;
constexpr int kDeepOffset = 110;

template <typename Id = slots::NodeId>
Id IdOf(int number) {
  return Id::FromBytes(std::string(20, static_cast<char>(number + 1)));
}
std::string KeyOf(int tag, int key) { return StrCat("{", tag, "}", key); }
slots::Slot SlotOfTag(int tag) { return slots::HashSlot(KeyOf(tag, 0)); }

using Versions = std::map<std::string, int>;

enum class Data : uint8_t { kDocuments, kSeries };

struct SimMember final : Membership, StandaloneRole {
  explicit SimMember(int n) : number(n) {
    node.engine.role = this;
    node.Define("SCHEMA v NUMERIC t TEXT");
    node.Settle();
  }
  ~SimMember() override { node.family.queries.CancelAll(); }

  slots::NodeId self() const override { return IdOf(number); }
  const ClusterPicture& picture() const override { return known; }
  slots::SlotSet ReadableSlots() const override {
    return known.map->ShardOf(self())->slots - fenced;
  }
  bool Send(const slots::NodeId& to, std::string frame) override {
    sent[to].push_back(std::move(frame));
    return true;
  }
  bool MayAcknowledge() override { return has_lease; }
  bool HoldsReply(uint64_t /*offset*/) override { return true; }
  bool IsSafe(uint64_t /*offset*/) override { return is_safe; }

  const int number;
  ClusterPicture known;
  slots::SlotSet fenced;
  bool has_lease = false;
  bool is_safe = true;
  size_t applied = 0;  // Of its shard's stream.
  std::map<slots::NodeId, std::deque<std::string>> sent;
  SearchNode node{/*has_slots=*/true, this};
  std::unique_ptr<Client> client = node.Connect();
  int offset = 0;         // Of its query.
  Versions acknowledged;  // When the client sent its query.
};

class SearchWorld {
 public:
  explicit SearchWorld(uint64_t seed, Data data = Data::kDocuments) : random_(seed), data_(data) {
    latest_.protocol = timeseries::kProtocol;
    for (int n = 0; n < kNodes; ++n) members_.push_back(std::make_unique<SimMember>(n));
    for (int shard = 0; shard < kShards; ++shard) Primary(shard).has_lease = true;
    for (int tag = 0; tag < kTags; ++tag) {
      owners_[tag] = tag % kShards;
      for (int key = 0; key < kKeysOfTag; ++key) Store(owners_[tag], KeyOf(tag, key));
    }
    Commit();
    for (const auto& member : members_) Learn(*member);
  }

  SimMember& Primary(int shard) { return *members_[primaries_[shard]]; }

  void Disturb() {
    SimMember& member = *members_[Below(kNodes)];
    if (Below(8) == 0) {
      const std::string key = KeyOf(Below(kTags), Below(kKeysOfTag));
      ++versions_[key];
      Store(homes_[key], key);
    }
    if (Below(4) == 0) ContinueMove();
    if (Below(400) == 0) Promote(member);
    if (Below(200) == 0) {
      std::deque<std::string>& link = member.sent[IdOf(Below(kNodes))];
      if (!link.empty()) link.pop_front();
    }
    if (!member.acknowledged.empty()) return;
    member.acknowledged = versions_;
    member.client->readonly = Below(3) == 0;
    if (data_ == Data::kSeries) {
      ASSERT_TRUE(member.node.test.settings().Set({"search-timeout", "0"}).ok());
      return member.node.Send(*member.client, "TS.MGET FILTER t=word");
    }
    member.offset = Below(4) == 0 ? kDeepOffset : 0;
    member.node.Send(*member.client,
                     StrCat("FT.SEARCH i ", Below(2) == 0 ? "*" : "word", " RETURN 1 v LIMIT ",
                            member.offset, " 1000 TIMEOUT 0"));
  }

  void Run() {
    SimMember& member = *members_[Below(kNodes)];
    if (Below(40) == 0) Learn(member);
    if (Below(40) == 0) Replay(member);
    for (const auto& from : members_) {
      auto& link = from->sent[member.self()];
      for (; !link.empty() && Below(4) != 0; link.pop_front())
        member.node.family.router->OnFrame(from->self(), link.front());
    }
    for (int turns = Below(6); turns > 0; --turns) member.node.Turn();
    if (!member.acknowledged.empty() && !member.client->waits()) CheckReply(member);
  }

  std::string Await(SimMember& member) {
    while (member.client->waits()) Run();
    return member.node.Await(*member.client);
  }
  void Finish() {
    for (const auto& member : members_) Await(*member);
  }
  int replies() const { return replies_; }

 private:
  using Change = std::function<void(SearchNode&)>;

  int Below(int bound) { return static_cast<int>(random_() % bound); }

  void CheckReply(SimMember& member) {
    const Versions acknowledged = std::exchange(member.acknowledged, {});
    std::istringstream reply(member.node.Await(*member.client));
    std::string count, key, field;
    if (data_ == Data::kDocuments) {
      reply >> count;
      ASSERT_EQ(count, StrCat(":", versions_.size())) << reply.str();
    }
    Versions found;
    for (int version = 0; reply >> key >> field >> version;) {
      ASSERT_TRUE(found.emplace(key, version).second) << key;
      ASSERT_TRUE(member.client->readonly || version >= acknowledged.at(key)) << key;
    }
    // All scores are equal, so the page has the last keys.
    ASSERT_EQ(found.size(), versions_.size() - member.offset) << reply.str();
    ASSERT_EQ(found.begin()->first, std::next(versions_.begin(), member.offset)->first);
    ++replies_;
  }

  void Commit() {
    auto view = std::make_shared<ledger::View>();
    slots::SlotMapData& map = view->map;
    map.version.sequence = latest_.map->version().sequence + 1;
    for (int n = 0; n < kNodes; ++n)
      map.nodes.push_back({.id = IdOf(n),
                           .shard = IdOf<slots::ShardId>(n / 2),
                           .ip = "node",
                           .port = static_cast<uint16_t>(n)});
    for (const int n : primaries_) {
      map.shards.push_back({.id = IdOf<slots::ShardId>(n / 2),
                            .primary = IdOf(n),
                            .replicas = {IdOf(n ^ 1)},
                            .in_sync = {IdOf(n)}});
    }
    map.shards[0].slots = slots::SlotSet::All();
    for (int tag = 0; tag < kTags; ++tag) {
      map.shards[0].slots.Remove(SlotOfTag(tag));
      map.shards[owners_[tag]].slots.Add(SlotOfTag(tag));
    }
    view->opened = opened_;
    latest_.map = slots::SlotMap::Build(map).value();
    latest_.decided = view;
  }

  void Learn(SimMember& member) {
    member.known = latest_;
    member.fenced.Clear();
    member.node.engine.replication.is_replica = !member.has_lease;
  }

  void Replay(SimMember& member) {
    const std::vector<Change>& stream = streams_[member.number / 2];
    while (member.applied < stream.size()) {
      const bool is_replica = std::exchange(member.node.engine.replication.is_replica, false);
      stream[member.applied++](member.node);
      member.node.engine.replication.is_replica = is_replica;
    }
    member.node.engine.journal.set_offset(member.applied);
  }

  void Write(int shard, Change change) {
    streams_[shard].push_back(std::move(change));
    Replay(Primary(shard));
  }

  void Store(int shard, const std::string& key) {
    homes_[key] = shard;
    const std::string line =
        data_ == Data::kSeries
            ? StrCat("TS.ADD ", key, " 1 ", versions_[key], " ON_DUPLICATE LAST LABELS t word")
            : StrCat("HSET ", key, " t word v ", versions_[key]);
    Write(shard, [line](SearchNode& node) { node.Call(line); });
  }

  // The old primary keeps its map and its data for a while.
  void Promote(SimMember& member) {
    Primary(member.number / 2).has_lease = false;
    primaries_[member.number / 2] = member.number;
    member.has_lease = true;
    Replay(member);
    Commit();
    Learn(member);
  }

  void ContinueMove() {
    if (move_.empty()) {
      const int tag = Below(kTags);
      const int target = (owners_[tag] + 1 + Below(kShards - 1)) % kShards;
      Below(2) == 0 ? PlanAtomicMove(tag, owners_[tag], target)
                    : PlanKeyMoves(tag, owners_[tag], target);
      move_.insert(move_.end(), Below(40), [] {});
    }
    move_.front()();
    move_.pop_front();
  }

  void PlanAtomicMove(int tag, int source, int target) {
    move_.emplace_back([=, this] {
      Primary(source).fenced.Add(SlotOfTag(tag));
      owners_[tag] = target;
      Commit();
      for (int key = 0; key < kKeysOfTag; ++key) Store(target, KeyOf(tag, key));
      Learn(Primary(target));
    });
    move_.insert(move_.end(), Below(5), [] {});
    move_.emplace_back([=, this] {
      Learn(Primary(source));
      Write(source,
            [=](SearchNode& node) { node.engine.keyspace.database(0).FlushSlot(SlotOfTag(tag)); });
    });
  }

  void PlanKeyMoves(int tag, int source, int target) {
    move_.emplace_back([=, this] {
      Learn(Primary(target));  // It has run SETSLOT IMPORTING.
      opened_ = {{SlotOfTag(tag), IdOf<slots::ShardId>(source), Primary(target).self()}};
      Commit();
      Learn(Primary(source));
    });
    for (int number = 0; number < kKeysOfTag; ++number) {
      const std::string key = KeyOf(tag, number);
      // Both sides have the key between these two steps.
      move_.emplace_back([=, this] {
        Store(target, key);
        homes_[key] = source;
      });
      move_.emplace_back([=, this] {
        Store(target, key);
        Write(source, [=](SearchNode& node) { node.Call("DEL " + key); });
      });
    }
    move_.emplace_back([=, this] {
      opened_.clear();
      owners_[tag] = target;
      Commit();
      Learn(Primary(Below(2) == 0 ? source : target));
    });
  }

  std::mt19937 random_;
  const Data data_;
  std::vector<std::unique_ptr<SimMember>> members_;
  std::array<int, kShards> primaries_ = {0, 2, 4};
  std::array<int, kTags> owners_ = {};
  std::vector<ledger::OpenedSlot> opened_;
  ClusterPicture latest_;
  std::array<std::vector<Change>, kShards> streams_;
  Versions versions_;
  std::map<std::string, int> homes_;  // The shard that takes a key's writes.
  std::deque<std::function<void()>> move_;
  int replies_ = 0;
};

void ExpectEachKeyOnceAndFresh(Data data) {
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(6);
  for (uint64_t seed = seeds.first; seed < seeds.end() && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(StrCat("seed ", seed));
    SearchWorld world(seed, data);
    for (int step = 0; step < 10'000 && !testing::Test::HasFailure(); ++step) {
      world.Disturb();
      world.Run();
    }
    EXPECT_GT(world.replies(), 30);
    world.Finish();
  }
}

TEST(SearchSimulation, Safety57And58EachDocumentIsFoundOnceAndFresh) {
  ExpectEachKeyOnceAndFresh(Data::kDocuments);
}

TEST(SearchSimulation, Safety57And58EachSeriesIsFoundOnceAndFresh) {
  ExpectEachKeyOnceAndFresh(Data::kSeries);
}

TEST(SearchSimulation, AnErrorNamesTheNodeThatCannotServe) {
  SearchWorld world(1);
  SimMember& asked = world.Primary(1);
  world.Primary(0).has_lease = false;
  asked.node.Send(*asked.client, "FT.SEARCH i * TIMEOUT 1000");
  EXPECT_EQ(world.Await(asked),
            "-Timeout limit was reached: node:0 has not served slot 0, because it lacks the slot "
            "or its lease");
  const int64_t begin_ns = asked.node.family.scheduler.now_ns();
  asked.node.Send(*asked.client, "FT.DROPINDEX i DD");
  EXPECT_TRUE(world.Await(asked).starts_with("-Timeout limit was reached: node:0"));
  EXPECT_LT(asked.node.family.scheduler.now_ns() - begin_ns, int64_t{31'000'000'000});
  asked.known.peers = {{.node = IdOf(0), .protocol = 6}};
  EXPECT_EQ(asked.node.Call("FT.INFO i"),
            "-ERR The node node:0 runs an older version without search");
}

TEST(SearchSimulation, ALargeAnswerWaitsForASlowCoordinator) {
  constexpr size_t kWindow = kWindowBytes;
  SearchWorld world(1);
  SimMember& asked = world.Primary(1);
  SimMember& other = world.Primary(0);
  for (int key = 0; key < 20; ++key)
    other.node.Call(StrCat("HSET ", KeyOf(0, key), " big ", std::string(kWindow / 4, 'x')));
  asked.node.Send(*asked.client, "FT.SEARCH i * LIMIT 0 1000");
  for (const std::string& frame : std::exchange(asked.sent[other.self()], {}))
    other.node.family.router->OnFrame(asked.self(), frame);
  other.node.Settle();
  size_t in_flight = 0;
  for (const std::string& frame : other.sent[asked.self()]) in_flight += frame.size();
  EXPECT_GE(in_flight, kFirstWindowBytes);
  EXPECT_LT(in_flight, kWindow);
  EXPECT_GT(world.Await(asked).size(), 5 * kWindow);
}

TEST(SearchSimulation, LargeAnswersDivideOneWindow) {
  constexpr size_t kQueries = 8;
  SearchWorld world(1);
  SimMember& asked = world.Primary(1);
  SimMember& other = world.Primary(0);
  for (int key = 0; key < 20; ++key)
    other.node.Call(StrCat("HSET ", KeyOf(0, key), " big ", std::string(kWindowBytes / 4, 'x')));
  std::vector<std::unique_ptr<Client>> clients;
  for (size_t i = 0; i < kQueries; ++i)
    asked.node.Send(*clients.emplace_back(asked.node.Connect()), "FT.SEARCH i * LIMIT 0 1000");
  const auto deliver = [](SimMember& from, SimMember& to) {
    size_t bytes = 0;
    for (const std::string& frame : std::exchange(from.sent[to.self()], {})) {
      bytes += frame.size();
      to.node.family.router->OnFrame(from.self(), frame);
    }
    to.node.Settle();
    return bytes;
  };
  deliver(asked, other);  // The calls.
  deliver(other, asked);  // Their first windows.
  deliver(asked, other);  // The acknowledgements.
  // Each call sends at least one document, however small its share is.
  const size_t in_flight = deliver(other, asked);
  EXPECT_GE(in_flight, kQueries * kWindowBytes / 4);
  EXPECT_LT(in_flight, kQueries * kWindowBytes / 2);
  for (const std::unique_ptr<Client>& client : clients) asked.node.test.Forget(*client);
}

TEST(SearchSimulation, ADeepPageLoadsNoRowBeforeIt) {
  SearchWorld world(1);
  SimMember& asked = world.Primary(1);
  for (int tag = 0; tag < kTags; ++tag) {
    SearchNode& owner = world.Primary(tag % kShards).node;
    for (int key = 0; key < kKeysOfTag; ++key)
      owner.Call(StrCat("HSET ", KeyOf(tag, key), " v ", tag * kKeysOfTag + key, " big ",
                        std::string(50'000, 'x')));
  }
  // The rows before the page have 7 MB.
  ASSERT_TRUE(asked.node.test.settings().Set({"search-max-query-memory", "2mb"}).ok());
  asked.node.Send(*asked.client, "FT.SEARCH i * SORTBY v LIMIT 148 10");
  EXPECT_TRUE(world.Await(asked).starts_with(":150 {5}23 v 148 "));
  asked.node.Send(*asked.client, "FT.AGGREGATE i * LOAD 1 big SORTBY 1 @v LIMIT 149 10");
  EXPECT_TRUE(world.Await(asked).ends_with("x v 149"));
  asked.node.Send(*asked.client, "FT.SEARCH i * SORTBY v LIMIT 151 10");
  EXPECT_EQ(world.Await(asked), ":150");
}

TEST(SearchSimulation, ATemporaryIndexLivesWhileAnyShardUsesIt) {
  SearchWorld world(1);
  const auto pass_second = [&] {
    for (int quarter = 0; quarter < 4; ++quarter) {
      for (int n = 0; n < kShards; ++n) {
        world.Primary(n).node.test.AdvanceMillis(250);
        world.Primary(n).node.Turn();
      }
      for (int step = 0; step < 50; ++step) world.Run();
    }
  };
  for (int n = 0; n < kShards; ++n) world.Primary(n).node.Define("TEMPORARY 60 SCHEMA v NUMERIC");
  const Database& keys = world.Primary(1).node.engine.keyspace.database(0);
  for (int second = 0; second < 150; ++second) {
    if (second % 20 == 0) world.Primary(2).node.Call(StrCat("HSET ", KeyOf(2, 0), " v 1"));
    pass_second();
  }
  EXPECT_EQ(keys.size(), 2 * kKeysOfTag);
  for (int second = 0; second < 90; ++second) pass_second();
  EXPECT_EQ(keys.size(), 0);
}

TEST(SearchSimulation, AQueryWaitsForEqualDefinitionsAndForSyncedReplicas) {
  SearchWorld world(1);
  SimMember& asked = world.Primary(1);
  SimMember& other = world.Primary(0);
  const auto still_waits = [&] {
    for (int step = 0; step < 2000; ++step) world.Run();
    return asked.client->waits();
  };
  other.node.Define("SCHEMA v NUMERIC t TAG");
  asked.client->write_safety = SafetyChoice::kSynced;
  asked.node.Send(*asked.client, "FT.SEARCH i * LIMIT 0 0");
  EXPECT_TRUE(still_waits());
  other.node.Define("SCHEMA v NUMERIC t TEXT");
  other.is_safe = false;
  EXPECT_TRUE(still_waits());
  other.is_safe = true;
  EXPECT_EQ(world.Await(asked), StrCat(":", kTags * kKeysOfTag));
}

}  // namespace

}  // namespace slotmesh::node::search
