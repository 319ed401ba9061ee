// Moves under random writes of every command, over a network without loss but with every order of
// events: the target gets exactly what the source had when it fenced.
#include <memory>

#include "gtest/gtest.h"
#include "node/cluster/migration/testing/move_writers.h"
#include "slots/base/strings.h"
#include "slots/hash_slot.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kMovingTags[] = {"a", "b", "c"};
constexpr uint32_t kKeysPerTag = 300;
constexpr uint32_t kHotKeysPerTag = 12;  // Half of all requests.

slots::SlotSet MovingSlots() {
  slots::SlotSet slots;
  for (const std::string_view tag : kMovingTags) slots.Add(slots::HashSlot(tag));
  return slots;
}

// Requests as a client might send them, on keys of one tag each.
class RandomRequests {
 public:
  explicit RandomRequests(std::mt19937_64& random) : random_(random) {}

  std::vector<std::string> Next(std::string_view tag, int64_t now_ms) {
    now_ms_ = now_ms;
    tag_ = tag;
    switch (Below(9)) {
      case 0:
        return Create();
      case 1:
      case 2:
        return Change();
      case 3:
        return Count();
      case 4:
        return Remove();
      case 5:
      case 6:
        return Between();
      case 7:
        return Expire();
      default:
        return {"SET", Key(), Value()};
    }
  }
  uint32_t Below(uint64_t n) { return static_cast<uint32_t>(random_() % n); }
  std::string Key() {
    return StrCat("{", tag_, "}", Below(Below(2) == 0 ? kHotKeysPerTag : kKeysPerTag));
  }

 private:
  std::string Value() {
    if (Below(3) == 0) return StrCat(static_cast<int64_t>(Below(1000)) - 500);
    const uint32_t length = Below(16) == 0 ? Below(2000) : Below(60);
    return std::string(length, static_cast<char>('a' + Below(26)));
  }
  std::string Number() { return StrCat(static_cast<int64_t>(Below(100)) - 50); }
  std::string Soon() { return StrCat(1 + Below(400)); }

  std::vector<std::string> Create() {
    switch (Below(7)) {
      case 0:
        return {"SETNX", Key(), Value()};
      case 1:
        return {"PSETEX", Key(), Soon(), Value()};
      case 2:
        return {"SET", Key(), Value(), "PX", Soon(), Below(2) != 0 ? "NX" : "XX"};
      case 3:
        return {"SET", Key(), Value(), "KEEPTTL", "GET"};
      case 4:
        return {"MSET", Key(), Value(), Key(), Value(), Key(), Value()};
      case 5:
        return {"MSETNX", Key(), Value(), Key(), Value()};
      default:
        return {"SETEX", Key(), "1", Value()};
    }
  }
  std::vector<std::string> Change() {
    switch (Below(4)) {
      case 0:
        return {"APPEND", Key(), Value()};
      case 1:
        return {"SETRANGE", Key(), StrCat(Below(100)), Value()};
      case 2:
        return {"GETSET", Key(), Value()};
      default:
        return {"GETEX", Key(), "PX", Soon()};
    }
  }
  std::vector<std::string> Count() {
    switch (Below(5)) {
      case 0:
        return {"INCR", Key()};
      case 1:
        return {"DECR", Key()};
      case 2:
        return {"INCRBY", Key(), Number()};
      case 3:
        return {"DECRBY", Key(), Number()};
      default:
        return {"INCRBYFLOAT", Key(), StrCat(Number(), ".25")};
    }
  }
  std::vector<std::string> Remove() {
    switch (Below(4)) {
      case 0:
        return {"DEL", Key(), Key()};
      case 1:
        return {"UNLINK", Key()};
      case 2:
        return {"GETDEL", Key()};
      default:
        return {"GET", Key()};
    }
  }
  std::vector<std::string> Between() {
    switch (Below(4)) {
      case 0:
        return {"RENAME", Key(), Key()};
      case 1:
        return {"RENAMENX", Key(), Key()};
      case 2:
        return {"COPY", Key(), Key()};
      default:
        return {"COPY", Key(), Key(), "REPLACE"};
    }
  }
  std::vector<std::string> Expire() {
    switch (Below(6)) {
      case 0:
        return {"PEXPIRE", Key(), Soon()};
      case 1:
        return {"PEXPIREAT", Key(), StrCat(now_ms_ + Below(600) - 100)};
      case 2:
        return {"EXPIRE", Key(), "1", Below(2) != 0 ? "GT" : "NX"};
      case 3:
        return {"PERSIST", Key()};
      case 4:
        return {"EXPIREAT", Key(), StrCat(now_ms_ / 1000 + 1)};
      default:
        return {"EXPIRE", Key(), "1000000"};
    }
  }

  std::mt19937_64& random_;
  std::string_view tag_;
  int64_t now_ms_ = 0;
};

// Most of the keys, so that a walk takes many slices.
void Fill(MoveWorld& world) {
  const std::unique_ptr<MoveClient> clients[] = {world.node(1).Connect(0),
                                                 world.node(1).Connect(1)};
  for (const std::string_view tag : kMovingTags) {
    for (uint32_t i = 0; i < kKeysPerTag; ++i) {
      if (world.Below(4) == 0) continue;
      clients[world.Below(2)]->Run({"SET", StrCat("{", tag, "}", i), StrCat("filled", i)});
    }
  }
}

class MoveSim : public testing::TestWithParam<int> {};

constexpr uint64_t kSeedsPerCase = 100;

void MoveOnce(uint64_t seed) {
  SCOPED_TRACE(testing::Message() << "seed=" << seed);
  MoveWorld world(seed);
  if (seed % 4 != 0) Fill(world);
  RandomRequests requests(world.random());
  MoveWriters writers(world, {"a", "b", "c", "x"}, [&](std::string_view tag, UnixMillis now) {
    return requests.Next(tag, now);
  });
  for (uint32_t i = world.Below(300); i > 0; --i) writers.WriteOne();
  MoveUnderWrites(world, writers, MovingSlots());
}

TEST_P(MoveSim, TargetHasExactlyWhatTheSourceHadAtTheFence) {
  for (uint64_t i = 0; i < kSeedsPerCase; ++i) {
    MoveOnce(static_cast<uint64_t>(GetParam()) * kSeedsPerCase + i);
    if (HasFatalFailure() || HasNonfatalFailure()) return;
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, MoveSim, testing::Range(0, 10));

}  // namespace
}  // namespace slotmesh::node
