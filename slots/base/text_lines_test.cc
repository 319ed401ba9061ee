#include "slots/base/text_lines.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace slotmesh {
namespace {

using testing::ElementsAre;

TEST(TextLinesTest, EachKindOfLineEndCountsOnce) {
  EXPECT_THAT(TextLines("a\n\nb"), ElementsAre("a", "", "b"));
  EXPECT_THAT(TextLines("# a\r\n\r\nb\r\n"), ElementsAre("# a\r", "\r", "b\r"));
  EXPECT_THAT(TextLines("a\r\r  b\r"), ElementsAre("a", "", "  b"));
}

TEST(TextLinesTest, ALineAppendedWithALineFeedDoesNotJoinTheOthers) {
  EXPECT_THAT(TextLines("# note\r  requirepass x\r# more\rport 1\rtimeout 2\n"),
              ElementsAre("# note", "  requirepass x", "# more", "port 1", "timeout 2"));
}

TEST(TextLinesTest, AReturnAtTheEndOfAnInsertedValueStaysInItsLine) {
  EXPECT_THAT(TextLines("requirepass \"x\r\"\nuser a >x\r on\n"),
              ElementsAre("requirepass \"x\r\"", "user a >x\r on"));
}

}  // namespace
}  // namespace slotmesh
