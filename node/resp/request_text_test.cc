#include "node/resp/request_text.h"

#include <random>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

TEST(RequestTextTest, WordsOfAnyLengthAndNumberAreFramed) {
  std::mt19937 random(1);
  for (int round = 0; round < 5000; ++round) {
    std::vector<std::string> words(random() % 14);
    std::string wanted = StrCat("before*", words.size(), "\r\n");
    for (std::string& word : words) {
      word.assign(random() % (round % 2 == 0 ? 60 : 600), static_cast<char>(random()));
      wanted += StrCat("$", word.size(), "\r\n", word, "\r\n");
    }
    const std::vector<std::string_view> views(words.begin(), words.end());
    std::string text = "before";
    AppendRequest(text, views);
    ASSERT_EQ(text, wanted);
    ASSERT_EQ(RequestLength(views), wanted.size() - std::string_view("before").size());
  }
}

}  // namespace
}  // namespace slotmesh::node
