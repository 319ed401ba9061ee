#include "node/persist/background_save.h"

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "gtest/gtest.h"
#include "node/commands/testing/test_engine.h"
#include "node/persist/testing/memory_file.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

class BackgroundSaveTest : public testing::Test {
 protected:
  void Write(int first, int count) {
    Keyspace& keyspace = node_.engine().keyspace;
    for (int i = first; i < first + count; ++i) {
      const std::string key = StrCat("key", i);
      keyspace.database(0).SetString(keyspace.Hash(key), "value", {}, 0);
    }
  }
  // Runs one slice after a client's command, and returns the rest that follows it.
  std::chrono::nanoseconds RestAfter(const std::function<void()>& slice) {
    ++node_.engine().stats.commands_processed;
    rest_ = {};
    slice();
    return rest_;
  }

  TestEngine node_{{}};
  Snapshots snapshots_{node_.engine().keyspace, node_.engine().journal};
  std::chrono::nanoseconds rest_{};
  std::function<void()> resume_;
  std::string bytes_;
};

TEST_F(BackgroundSaveTest, TheWalkRestsLongerWhileWritesSaveKeysEarly) {
  Write(0, 50'000);
  node_.clock().nanos_per_look = 100'000;
  BackgroundSave save({.engine = node_.engine(),
                       .snapshots = snapshots_,
                       .post = [](const std::function<void()>&) {},
                       .post_after =
                           [this](std::chrono::nanoseconds rest, std::function<void()> resume) {
                             rest_ = rest;
                             resume_ = std::move(resume);
                           }},
                      {.file = std::make_unique<MemoryFile>(&bytes_),
                       .notes = [] { return RdbNotes(); },
                       .on_begin = [] { return absl::OkStatus(); }});
  const std::chrono::nanoseconds usual = RestAfter([&] { save.TryToBegin(); });
  ASSERT_GT(usual.count(), 0);
  Write(0, 5000);
  const std::chrono::nanoseconds longer = RestAfter(std::exchange(resume_, nullptr));
  EXPECT_GT(longer, 4 * usual);
  EXPECT_LE(longer, 16 * usual);
  EXPECT_EQ(RestAfter(std::exchange(resume_, nullptr)), usual);
}

}  // namespace
}  // namespace slotmesh::node
