#include "node/search/labels/label_index.h"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <string>
#include <vector>

#include "gossip/sim/seeds.h"
#include "node/timeseries/testing/series_helpers.h"
#include "slots/base/strings.h"

namespace slotmesh::node::search {
namespace {

using timeseries::LabelFilter;
using timeseries::Labels;

TEST(LabelIndexTest, ACursorListsEachMatchOnceAndInOrderFromAnyKey) {
  const std::vector<std::vector<std::string_view>> filters = {
      {"a=0"}, {"a=(0,1,9)"}, {"a=(1,2)", "b=1"}, {"b=0", "a!=1"}, {"a=0", "b="},
      {"c=0"}, {"a=()"}};
  const sim::Seeds seeds = sim::Seeds::FromEnvironment(10);
  for (uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
    std::mt19937_64 random(seed);
    LabelIndex index;
    std::map<std::string, Labels> model;
    for (int step = 0; step < 1000; ++step) {
      const std::string key(random() % 60, 'k');
      std::string words;
      for (int i = random() % 4; i > 0; --i)
        words += StrCat(random() % 2 == 0 ? " a " : " b ", random() % 3);
      model[key] = timeseries::LabelsOf(words);
      random() % 2 == 0 && words.empty() ? index.Erase(key) : index.Put(key, model[key]);

      const LabelFilter filter = *LabelFilter::Parse(filters[random() % filters.size()]);
      const std::optional<std::string_view> after =
          random() % 2 == 0 ? std::optional<std::string_view>(key) : std::nullopt;
      std::vector<std::string_view> expected;
      for (const auto& [name, labels] : model) {
        if (name > after && filter.Matches(labels)) expected.push_back(name);
      }
      std::vector<std::string_view> found;
      LabelIndex::Cursor cursor(index, filter, after);
      while (const std::optional<std::string_view> name = cursor.Next()) {
        if (filter.Matches(model.at(std::string(*name)))) found.push_back(*name);
      }
      ASSERT_EQ(found, expected) << "seed " << seed << ", step " << step;
    }
    for (const auto& [key, labels] : model) index.Erase(key);
    EXPECT_EQ(index.size(), 0);
    EXPECT_EQ(index.bytes(), 0);
  }
}

TEST(LabelIndexTest, ACursorVisitsOnlyTheKeysOfTheRarestMatcher) {
  LabelIndex index;
  for (int i = 0; i < 100; ++i) index.Put(StrCat(i), timeseries::LabelsOf(StrCat("all 1 id ", i)));
  const std::string_view words[] = {"all=1", "id=7"};
  LabelIndex::Cursor cursor(index, *LabelFilter::Parse(words), std::nullopt);
  EXPECT_EQ(cursor.Next(), "7");
  EXPECT_EQ(cursor.Next(), std::nullopt);
}

}  // namespace
}  // namespace slotmesh::node::search
