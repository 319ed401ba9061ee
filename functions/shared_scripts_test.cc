// Scripts that one node of a cluster loads and all have.
#include "functions/shared_scripts.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>

#include "functions/testing/fake_engine.h"
#include "slots/base/strings.h"
#include "slots/cluster_size.h"

namespace slotmesh::functions {
namespace {

slots::NodeId IdOf(char c) { return slots::NodeId::FromBytes(std::string(20, c)); }

struct Frame {
  slots::NodeId from;
  slots::NodeId to;
  std::string bytes;
};

struct Wire {
  std::vector<slots::NodeId> nodes;
  std::deque<Frame> frames;
};

struct ScriptMember : public ScriptNetwork {
  ScriptMember(Wire& wire, char name) : id(IdOf(name)), wire(wire) { wire.nodes.push_back(id); }

  bool SendScripts(const slots::NodeId& to, std::string frame) override {
    wire.frames.push_back({id, to, std::move(frame)});
    return true;
  }
  void ForEachPeer(absl::FunctionRef<void(const slots::NodeId&)> visit) override {
    const auto own = static_cast<size_t>(std::ranges::find(wire.nodes, id) - wire.nodes.begin());
    for (size_t i = 1; i < wire.nodes.size(); ++i) visit(wire.nodes[(own + i) % wire.nodes.size()]);
  }
  bool is_large() const override { return slots::IsLargeCluster(wire.nodes.size()); }
  bool script_runs() const override { return busy; }

  std::string Load(const std::string& text, int64_t now_ms) {
    Script* script = *scripts.Load(text, /*pin=*/true);
    ticket = shared->Share(*script, now_ms);
    return std::string(script->name());
  }
  void Flush(int64_t now_ms) {
    scripts.Flush();
    ticket = shared->Flush(now_ms);
  }
  void Restart() {
    scripts.Flush();
    shared.emplace(scripts, *this);
  }

  slots::NodeId id;
  Wire& wire;
  bool busy = false;
  FakeEngine engine;
  std::vector<ScriptEngine*> engines{&engine};
  ScriptCache scripts{engines};
  std::optional<SharedScripts> shared{std::in_place, scripts, *this};
  uint64_t ticket = 0;
};

class SharedScriptsTest : public testing::Test {
 protected:
  SharedScriptsTest() {
    for (const char name : {'a', 'b', 'c'}) members_.emplace_back(wire_, name);
    Pass(1);
  }
  void Settle() {
    while (!wire_.frames.empty()) {
      const Frame frame = std::move(wire_.frames.front());
      wire_.frames.pop_front();
      for (ScriptMember& member : members_) {
        if (member.id != frame.to || old_ == member.id) continue;
        EXPECT_TRUE(member.shared->OnFrame(frame.from, frame.bytes));
        EXPECT_EQ(member.shared->bad_frames(), 0u);
      }
    }
  }
  void Pass(int seconds) {
    for (int i = 0; i < 10 * seconds; ++i) {
      now_ms_ += 100;
      for (ScriptMember& member : members_) {
        if (old_ != member.id) member.shared->Tick(now_ms_);
      }
      Settle();
    }
  }
  // On which nodes the script is known.
  std::string Where(const std::string& hash) {
    std::string where;
    for (size_t i = 0; i < members_.size(); ++i) {
      if (members_[i].scripts.Find(hash) != nullptr) where += static_cast<char>('a' + i);
    }
    return where;
  }

  Wire wire_;
  std::deque<ScriptMember> members_;
  slots::NodeId old_;  // Of a release that knows nothing of this.
  int64_t now_ms_ = 0;
};

TEST_F(SharedScriptsTest, ALargeClusterIsSilentWithoutScriptsAndThenComparesWithNeighbours) {
  for (char name = 'd'; name <= 'z'; ++name) members_.emplace_back(wire_, name);
  now_ms_ += SharedScripts::kGreetAgainMillis;
  for (ScriptMember& member : members_) member.shared->Tick(now_ms_);
  EXPECT_TRUE(wire_.frames.empty());

  const std::string hash = members_[5].Load("f", now_ms_);
  EXPECT_NE(members_[5].ticket, 0u);
  Settle();
  EXPECT_EQ(Where(hash).size(), members_.size());
  members_[10].shared->Tick(now_ms_);
  ASSERT_EQ(wire_.frames.size(), 2u);
  EXPECT_EQ(wire_.frames[0].to, members_[11].id);
  EXPECT_EQ(wire_.frames[1].to, members_[9].id);

  Pass(3);
  members_[20].Restart();
  Pass(2);
  EXPECT_EQ(Where(hash).size(), members_.size());
}

TEST_F(SharedScriptsTest, AFlushRightAfterALargeClustersFirstLoadLasts) {
  for (char name = 'd'; name <= 'z'; ++name) members_.emplace_back(wire_, name);
  const std::string hash = members_[5].Load("f", now_ms_);
  Settle();
  members_[9].Flush(now_ms_);
  Settle();
  Pass(3);
  EXPECT_EQ(Where(hash), "");
}

TEST_F(SharedScriptsTest, TheReplyWaitsUntilAllHaveTheScript) {
  const std::string hash = members_[0].Load("f", now_ms_);
  bool done = false;
  members_[0].shared->Await(members_[0].ticket, [&] { done = true; });
  EXPECT_FALSE(done);
  EXPECT_EQ(Where(hash), "a");
  Settle();
  EXPECT_TRUE(done);
  EXPECT_EQ(Where(hash), "abc");
  members_[1].Load("f", now_ms_);
  EXPECT_EQ(members_[1].ticket, 0u) << "all have it";
}

TEST_F(SharedScriptsTest, WhoDoesNotAnswerIsWaitedForAWhile) {
  members_[0].Load("f", now_ms_);
  wire_.frames.clear();
  bool done = false;
  members_[0].shared->Await(members_[0].ticket, [&] { done = true; });
  members_[0].shared->Tick(now_ms_ + SharedScripts::kWaitMillis - 1);
  EXPECT_FALSE(done);
  members_[0].shared->Tick(now_ms_ + SharedScripts::kWaitMillis);
  EXPECT_TRUE(done);
}

TEST_F(SharedScriptsTest, WhatWasLostComesLater) {
  const std::string hash = members_[0].Load("f", now_ms_);
  wire_.frames.clear();
  Pass(3);
  EXPECT_EQ(Where(hash), "abc");
}

TEST_F(SharedScriptsTest, ANodeThatStartsAgainGetsAllAndKeepsItsOwn) {
  std::vector<std::string> hashes;
  const std::string large(SharedScripts::kFrameTextBytes / 2, 'x');
  hashes.reserve(9);
  for (int i = 0; i < 9; ++i) hashes.push_back(members_[0].Load(StrCat("f", i, large), now_ms_));
  Settle();
  members_[0].Flush(now_ms_);
  Settle();
  for (int i = 0; i < 9; ++i) hashes[i] = members_[0].Load(StrCat("g", i, large), now_ms_);
  Settle();
  members_[0].Restart();
  const std::string own = members_[0].Load("h", now_ms_);
  EXPECT_EQ(Where(hashes[0]), "bc");
  Pass(3);
  for (const std::string& hash : hashes) EXPECT_EQ(Where(hash), "abc");
  EXPECT_EQ(Where(own), "abc");
}

TEST_F(SharedScriptsTest, AFlushEmptiesAllAndNothingComesBack) {
  const std::string hash = members_[0].Load("f", now_ms_);
  Settle();
  members_[1].Flush(now_ms_);
  // One of them does not hear of it yet.
  std::erase_if(wire_.frames, [&](const Frame& frame) { return frame.to == members_[2].id; });
  Settle();
  EXPECT_EQ(Where(hash), "c");
  Pass(3);
  EXPECT_EQ(Where(hash), "");
  // Clients send it to every node.
  for (ScriptMember& member : members_) member.Flush(now_ms_);
  const std::string next = members_[2].Load("g", now_ms_);
  Pass(1);
  EXPECT_EQ(Where(next), "abc");
}

TEST_F(SharedScriptsTest, NothingChangesWhileAScriptRuns) {
  members_[1].busy = true;
  const std::string hash = members_[0].Load("f", now_ms_);
  Pass(1);
  EXPECT_EQ(Where(hash), "ac");
  members_[1].busy = false;
  Pass(1);
  EXPECT_EQ(Where(hash), "abc");
}

TEST_F(SharedScriptsTest, ANodeOfAnEarlierReleaseIsLeftAlone) {
  members_[2].Restart();
  for (ScriptMember& member : members_) member.shared->OnLost(members_[2].id);
  old_ = members_[2].id;
  Pass(1);
  members_[0].Load("f", now_ms_);
  bool done = false;
  members_[0].shared->Await(members_[0].ticket, [&] { done = true; });
  Settle();
  EXPECT_TRUE(done) << "it is not waited for";
}

TEST_F(SharedScriptsTest, BeyondTheBoundScriptsStayWhereTheyAre) {
  const std::string large = members_[0].Load(std::string(SharedScripts::kTextBytesMax + 1, 'f'), 0);
  EXPECT_EQ(members_[0].ticket, 0u);
  for (size_t i = 0; i < SharedScripts::kScriptsMax; ++i) members_[0].Load(StrCat("f", i), now_ms_);
  Settle();
  EXPECT_EQ(members_[1].shared->size(), SharedScripts::kScriptsMax);
  const std::string last = members_[0].Load("last", now_ms_);
  Pass(1);
  EXPECT_EQ(Where(large), "a");
  EXPECT_EQ(Where(last), "a");
}

TEST_F(SharedScriptsTest, DamagedFramesAreCounted) {
  SharedScripts& shared = *members_[0].shared;
  EXPECT_FALSE(shared.OnFrame(IdOf('b'), "\1message"));
  const std::string good{SharedScripts::kFrame, 1, 0, 0, 1, 1, 'f'};
  for (size_t size = 1; size < good.size(); ++size) {
    const uint64_t before = shared.bad_frames();
    EXPECT_TRUE(shared.OnFrame(IdOf('b'), good.substr(0, size)));
    EXPECT_EQ(shared.bad_frames(), before + 1) << size;
  }
  EXPECT_TRUE(shared.OnFrame(IdOf('b'), good));
  EXPECT_EQ(shared.size(), 1u);
}

}  // namespace
}  // namespace slotmesh::functions
