#include "node/stats/slow_log.h"

#include <gtest/gtest.h>

namespace slotmesh::node {
namespace {

TEST(SlowLogTest, LongRequestsAreCutAndSayByHowMuch) {
  SlowLog log;
  const std::string big(200, 'x');
  std::vector<std::string_view> words(40, "a");
  words[1] = big;
  log.Add(words, 20'000, 1, "127.0.0.1:1", "");
  const SlowLog::Entry& entry = log.entries().front();
  ASSERT_EQ(entry.words.size(), 32u);
  EXPECT_EQ(entry.words[1], std::string(128, 'x').append("... (72 more bytes)"));
  EXPECT_EQ(entry.words.back(), "... (9 more arguments)");
}

TEST(SlowLogTest, HowMuchOfARequestIsKeptCanBeSet) {
  SlowLog log;
  log.set_entry_size({.words = 2, .word_bytes = 3});
  log.Add({"set", "key", "value"}, 20'000, 1, "", "");
  log.Add({"append", "key"}, 20'000, 1, "", "");
  EXPECT_EQ(log.entries()[1].words, std::vector<std::string>({"set", "... (2 more arguments)"}));
  EXPECT_EQ(log.entries()[0].words, std::vector<std::string>({"app... (3 more bytes)", "key"}));
}

TEST(SlowLogTest, KeepsTheNewestEntriesFirstAndNoMoreThanItsBound) {
  SlowLog log;
  log.set_max_entries(2);
  for (int i = 0; i < 5; ++i) log.Add({"get"}, i, 1, "", "");
  ASSERT_EQ(log.entries().size(), 2u);
  EXPECT_EQ(log.entries()[0].id, 4);
  EXPECT_EQ(log.entries()[1].id, 3);
}

TEST(SlowLogTest, NegativeThresholdWantsNothing) {
  SlowLog log;
  log.set_threshold(-1);
  EXPECT_FALSE(log.Wants(1'000'000));
  log.set_threshold(0);
  EXPECT_TRUE(log.Wants(0));
}

}  // namespace
}  // namespace slotmesh::node
