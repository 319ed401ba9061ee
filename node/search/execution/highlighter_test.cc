#include "node/search/execution/highlighter.h"

#include <string>
#include <string_view>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/search/execution/testing/test_shards.h"
#include "node/search/parser/limits.h"

namespace slotmesh::node::search {
namespace {

// Returns the field `t` of the only document, as the query shows it.
std::string Shown(const std::string& text, const std::string& request) {
  TestShards shards(1, true);
  shards.Put("k", {{"t", text}});
  std::string reply = shards.Ask("SEARCH " + request);
  constexpr std::string_view kHead = "[1, k, [t, ";
  return reply.starts_with(kHead) ? reply.substr(kHead.size(), reply.size() - kHead.size() - 2)
                                  : reply;
}

TEST(Highlighter, MarksTheFormsOfEachWordThatIsNotNegated) {
  EXPECT_EQ(Shown("The thin runner RUNS, <i> ran", "'running th* -(ran walk)' HIGHLIGHT"),
            "The <b>thin</b> runner <b>RUNS</b>, <i> ran");
  EXPECT_EQ(Shown("runs run", "run VERBATIM RETURN 1 t HIGHLIGHT FIELDS 1 t TAGS ( )"),
            "runs (run)");
  EXPECT_EQ(Shown("run", "run HIGHLIGHT FIELDS 1 g"), "run");
}

TEST(Highlighter, SummarizesToTheFragmentsWithMostMatches) {
  const std::string text = "x 1 2 3 4 5 6 7 8  x\ny 9 10 11 12 13 14 15 16 17 y 18 19 20";
  EXPECT_EQ(Shown(text, "x|y SUMMARIZE LEN 4"), "x 1... 8 x y 9... 17 y 18... ");
  EXPECT_EQ(Shown(text, "x|y SUMMARIZE LEN 4 FRAGS 1 SEPARATOR / HIGHLIGHT TAGS < >"),
            "8 <x> <y> 9/");
  EXPECT_EQ(Shown(text, "* SUMMARIZE LEN 3"), "x 1 2... ");
  EXPECT_EQ(Shown("short, text.", "* SUMMARIZE"), "short, text.");
}

TEST(Highlighter, RefusesATextThatWouldStallTheNode) {
  EXPECT_THAT(Shown("x" + std::string(kComputedBytesMax, ' '), "x HIGHLIGHT"),
              testing::HasSubstr("Too many bytes to highlight"));
}

}  // namespace

}  // namespace slotmesh::node::search
