// SORT gives the order of a plain stable sort, whichever algorithm its LIMIT selects.
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/commands/data_families.h"
#include "node/commands/sort/sort.h"
#include "node/commands/testing/test_engine.h"
#include "node/resp/split_args.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

struct WeighedElement {
  std::string text;
  std::optional<std::string> weight;
};

struct SortOptions {
  bool by = false;
  bool alpha = false;
  bool descending = false;

  std::string Words() const {
    return StrCat(by ? " BY w*" : "", alpha ? " ALPHA" : "", descending ? " DESC" : "");
  }
  bool IsLesser(const WeighedElement& a, const WeighedElement& b) const {
    if (alpha) return by ? a.weight < b.weight : a.text < b.text;
    const auto rank = [&](const WeighedElement& element) {
      return std::pair(std::stod(by ? element.weight.value_or("0") : element.text), element.text);
    };
    return rank(a) < rank(b);
  }
};

class SortOrderTest : public testing::Test {
 protected:
  ~SortOrderTest() override { engine_.Forget(client_); }

  static TestEngine::Options Options() {
    TestEngine::Options options{.config = "locale-collate C"};
    for (const auto& rows : DataCommandFamilies()) options.families.push_back({rows});
    options.families.push_back({SortCommands(), [](TestEngine& test) {
                                  return std::make_shared<SortFamily>(test.settings());
                                }});
    return options;
  }

  std::string Ask(std::string_view line) {
    const std::vector<std::string> words = *SplitArgs(line);
    const std::vector<std::string_view> args(words.begin(), words.end());
    engine_.dispatcher().Execute(client_, args, RequestOrigin::kClient);
    std::string reply = client_.output.ToString();
    client_.output.Clear();
    return reply;
  }

  // Fills the key "list". Elements repeat, weights repeat or are absent, and "7" ties with "7.0".
  std::vector<WeighedElement> MakeList(size_t size) {
    std::mt19937 random(1);
    std::vector<WeighedElement> elements(size);
    for (WeighedElement& element : elements) {
      const int number = static_cast<int>(random() % 60) - 20;
      element.text = StrCat(number, random() % 2 == 0 ? "" : ".0");
      Ask(StrCat("RPUSH list ", element.text));
      if (number % 7 == 0) continue;
      element.weight = StrCat(number % 5 * 3);
      Ask(StrCat("SET w", element.text, " ", *element.weight));
    }
    return elements;
  }

  TestEngine engine_{Options()};
  Client client_{1, nullptr};
};

TEST_F(SortOrderTest, EveryLimitIsASliceOfAStableSort) {
  constexpr size_t kSize = 200;
  const std::vector<WeighedElement> elements = MakeList(kSize);
  for (int bits = 0; bits < 8; ++bits) {
    const SortOptions options{(bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0};
    std::vector<WeighedElement> sorted = elements;
    std::ranges::stable_sort(sorted, [&](const WeighedElement& a, const WeighedElement& b) {
      return options.descending ? options.IsLesser(b, a) : options.IsLesser(a, b);
    });
    for (const size_t offset : {0, 5, 190}) {
      for (const size_t count : {0, 1, 20, 21, 200}) {
        const size_t end = std::min(offset + count, kSize);
        std::string wanted = StrCat("*", end - offset, "\r\n");
        for (size_t i = offset; i < end; ++i) {
          wanted += StrCat("$", sorted[i].text.size(), "\r\n", sorted[i].text, "\r\n");
        }
        const std::string line = StrCat("SORT list LIMIT ", offset, " ", count, options.Words());
        ASSERT_EQ(Ask(line), wanted) << line;
      }
    }
  }
}

}  // namespace
}  // namespace slotmesh::node
