#include "node/persist/aof_commands.h"

#include <gtest/gtest.h>

namespace slotmesh::node {
namespace {

using Step = AofCommands::Step;
using WordViews = std::vector<std::string_view>;

TEST(AofCommands, ACommandInPiecesGoesOnWhereItWasCutShort) {
  const std::string bytes = "*1\r\n$4\r\nPING\r\n*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$2\r\n\r\n\r\n";
  const size_t begin = 14;
  AofCommands::Missing missing;
  for (size_t size = begin + 1; size < bytes.size(); ++size) {
    AofCommands commands(std::string_view(bytes).substr(0, size), begin);
    const uint64_t before = missing.words;
    if (!commands.Complete(&missing)) {
      EXPECT_GT(missing.words, 0u);
      EXPECT_LE(missing.words, before);
      continue;
    }
    WordViews words;
    EXPECT_EQ(commands.Next(&words), Step::kCutShort) << size;
    missing = commands.missing();
  }
  EXPECT_EQ(missing.words, 1u);
  EXPECT_EQ(missing.position, bytes.size() - 8);
  AofCommands commands(bytes, begin);
  EXPECT_TRUE(commands.Complete(&missing));
  WordViews words;
  EXPECT_EQ(commands.Next(&words), Step::kCommand);
  EXPECT_EQ(words, (WordViews{"SET", "k", "\r\n"}));
}

TEST(AofCommands, WhatIsMalformedIsNotWaitedFor) {
  const std::string bytes = "*2\r\n$3\r\nGET\r\n$1x";
  AofCommands::Missing missing = {.position = 13, .words = 1};
  EXPECT_FALSE(AofCommands(bytes, 0).Complete(&missing));
  const std::string more = bytes + std::string(30, 'x');
  AofCommands commands(more, 0);
  EXPECT_TRUE(commands.Complete(&missing));
}

}  // namespace
}  // namespace slotmesh::node
