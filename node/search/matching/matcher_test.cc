#include "node/search/matching/matcher.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <random>

#include "node/json/document.h"
#include "node/json/text_parser.h"

namespace slotmesh::node::search {
namespace {

constexpr FieldId kBody = 0, kKind = 1, kPrice = 2, kNote = 3;
using Scores = std::map<std::string, double>;

// Runs a job in slices that end at each chance.
template <typename Job>
void Complete(Job job) {
  const auto is_over = [] { return true; };
  for (bool done = false; !done;) {
    Budget budget(is_over, /*check_interval_ns=*/0);
    done = job(budget);
  }
}

Clause Word(std::string text, Pattern::Form form = Pattern::Form::kExact) {
  return {
      .type = Clause::Type::kWord, .fields = {kBody, kNote}, .patterns = {{std::move(text), form}}};
}

Clause Near(std::vector<Clause> words, uint32_t slop, bool in_order) {
  return {
      .type = Clause::Type::kAnd, .children = std::move(words), .slop = slop, .in_order = in_order};
}

class MatcherTest : public testing::Test {
 protected:
  // An empty text deletes the key.
  void Put(const std::string& key, std::string_view text, int slot = 0,
           UnixMillis expiry = kNoExpiry) {
    Entry* const entry =
        text.empty() ? nullptr
                     : Entry::NewObject(key, new json::Document(*json::ParseText(text)), expiry);
    Complete([&](Budget& budget) {
      index_.Update(key, slot, entry, /*now=*/100, budget);
      return true;
    });
    Entry::Free(entry);
  }

  Scores Find(const Clause& filter, const Scope& scope = {}) {
    const Query query = {filter};
    const Snapshot snapshot(index_, {.keys = true});
    Matcher matcher(snapshot, query, scope);
    TextStatistics statistics;
    Scores scores;
    const auto add = [&](const Hit& hit) {
      EXPECT_TRUE(scores.emplace(hit.key, hit.score).second);
    };
    Complete([&](Budget& budget) { return matcher.CollectStatistics(&statistics, budget); });
    Complete([&](Budget& budget) { return matcher.Match(budget); });
    Complete([&](Budget& budget) { return matcher.Visit(&statistics, budget, add); });
    EXPECT_EQ(matcher.count(), scores.size());
    return scores;
  }

  std::string Keys(const Clause& filter, const Scope& scope = {}) {
    std::string keys;
    for (const auto& [key, score] : Find(filter, scope)) keys += key;
    return keys;
  }

  Index index_{
      std::make_shared<Definition>(Definition{.on_json = true,
                                              .fields = {{"$.body", "body"},
                                                         {"$.kind", "kind", FieldType::kTag},
                                                         {"$.price", "price", FieldType::kNumeric},
                                                         {"$.note", "note"}}})};
};

TEST_F(MatcherTest, AWordFindsItsInflectionsAndScoresByBm25) {
  Put("a", R"({"body":"running shoes"})");
  Put("b", R"({"body":"the dog runs"})");
  Put("c", R"({"body":"wool wool hat"})");
  Put("d", R"({"body":"hat"})");
  Put("removed", R"({"body":"runs wool"})");
  Put("removed", "");
  Scores scores = Find(Word("Running"));
  EXPECT_DOUBLE_EQ(scores["b"], std::log(2));
  EXPECT_DOUBLE_EQ(scores["a"], std::log(2) + std::log(10.0 / 3));
  EXPECT_DOUBLE_EQ(Find(Word("wool"))["c"], std::log(10.0 / 3) * 2 * 2.2 / (2 + 1.2 * 1.375));
  EXPECT_EQ(Keys(Word("the")), "");
}

// Long postings take other paths into a bitmap, and to the scores of a few matches.
TEST_F(MatcherTest, ACommonWordCountsTheSameBesideARareOne) {
  for (int i = 0; i < 3000; ++i) {
    Put(StrCat(i),
        StrCat(R"({"body":")", i % 3 == 0 ? "" : "hat ", i % 5 == 0 ? "hat " : "",
               i % 500 == 0 ? "wool" : "", R"(","note":")", i % 7 == 0 ? "hat" : "", R"("})"));
  }
  Scores common = Find(Word("hat"));
  Scores rare = Find(Word("wool"));
  for (int i = 0; i < 3000; ++i)
    ASSERT_EQ(common.contains(StrCat(i)), i % 3 != 0 || i % 5 == 0 || i % 7 == 0) << i;
  const Scores both = Find({Clause::Type::kAnd, {Word("hat"), Word("wool")}});
  EXPECT_EQ(both.size(), 6);
  for (const auto& [key, score] : both) EXPECT_DOUBLE_EQ(score, common[key] + rare[key]) << key;
}

TEST_F(MatcherTest, APhraseSkipsStopWordsAndStaysInOneValue) {
  Put("a", R"({"body":"red and green"})");
  Put("b", R"({"body":"green blue red"})");
  Put("c", R"({"body":["red","green"]})");
  Put("d", R"({"body":"red red"})");
  Put("e", R"({"body":"red","note":"green"})");
  EXPECT_EQ(Keys(Near({Word("red"), Word("the"), Word("green")}, 0, true)), "a");
  EXPECT_EQ(Keys(Near({Word("red"), Word("green")}, 1, false)), "abe");
  EXPECT_EQ(Keys(Near({Word("green"), Word("red")}, 1, true)), "b");
  EXPECT_EQ(Keys(Near({Word("red"), Word("red")}, 0, false)), "d");
}

TEST_F(MatcherTest, APhraseIsFoundAmongVeryManyDistinctWords) {
  std::string body;
  for (int i = 0; i < 70'000; ++i) body += StrCat(" w", i);
  Put("a", StrCat("{\"body\":\"", body, "\"}"));
  EXPECT_EQ(Keys(Near({Word("w69998"), Word("w69999")}, 0, true)), "a");
  EXPECT_EQ(Keys(Near({Word("w65535"), Word("w0")}, 1, true)), "");
}

TEST_F(MatcherTest, ADocumentLeavesWhenItExpiresOrNoLongerFits) {
  Put("a", R"({"price":1})", 0, 200);
  Put("a", R"({"price":1})", 0, 300);
  EXPECT_EQ(index_.NextExpired(300), std::nullopt);
  EXPECT_EQ(index_.NextExpired(301), "a");
  Put("a", R"({"price":"cheap"})");
  Put("b", R"({"price":1})", 0, 99);
  EXPECT_EQ(Keys({}), "");
  EXPECT_EQ(index_.NextExpired(301), std::nullopt);
  EXPECT_EQ(index_.Stats().last_error, "the field price is not a number");
}

TEST_F(MatcherTest, DocumentsBeyondOneSegmentAreFoundAndLeaveWithTheirSlots) {
  constexpr size_t kCount = kSegmentDocsMax + 2;
  for (size_t i = 0; i < kCount; ++i) Put(StrCat(i, " "), StrCat("{\"price\":", i, "}"), i % 2);
  const Clause last = {
      .type = Clause::Type::kNumbers, .fields = {kPrice}, .numbers = {65534, INFINITY}};
  EXPECT_EQ(Keys(last), "65534 65535 65536 65537 ");
  EXPECT_EQ(Keys(last, {.excluded_keys = {"65535 "}}), "65534 65536 65537 ");
  DocId cursor = 0;
  const slots::SlotSet odd = slots::SlotSet::Of(1, 1);
  Complete([&](Budget& budget) { return index_.RemoveSlots(odd, &cursor, budget); });
  EXPECT_EQ(Keys(last), "65534 65536 ");
  EXPECT_EQ(index_.size(), kCount / 2);
  Complete([&](Budget& budget) { return index_.FreeInSlices(budget); });
}

struct ModelDoc {
  std::string Json() const {
    return StrCat("{\"body\":\"", body, "\",\"kind\":\"", kind, "\",\"price\":", price, "}");
  }

  bool Satisfies(const Clause& clause) const {
    const auto holds = [&](const Clause& child) { return Satisfies(child); };
    const auto text = [](const Clause& word) { return word.patterns[0].text; };
    if (clause.slop) {
      return body.contains(text(clause.children[0]) + " " + text(clause.children[1]));
    }
    if (clause.type == Clause::Type::kAnd) return std::ranges::all_of(clause.children, holds);
    if (clause.type == Clause::Type::kOr) return std::ranges::any_of(clause.children, holds);
    if (clause.type == Clause::Type::kNot) return !holds(clause.children[0]);
    if (clause.type == Clause::Type::kTags) return kind == text(clause);
    if (clause.type == Clause::Type::kWord) return body.contains(text(clause));
    return price >= clause.numbers.min && price <= clause.numbers.max;
  }

  std::string body;
  std::string kind;
  int price = 0;
};

std::string RandomWord(std::mt19937& random) { return StrCat("w", 15 + random() % 20); }

Clause RandomClause(std::mt19937& random, int depth) {
  const double low = random() % 100;
  const auto child = [&] { return RandomClause(random, depth - 1); };
  switch (random() % (depth == 0 ? 5 : 10)) {
    case 0:
      return Word(RandomWord(random));
    case 1:
      return Word(RandomWord(random).substr(0, 2), Pattern::Form::kPrefix);
    case 2:
      return Near({Word(RandomWord(random)), Word(RandomWord(random))}, 0, true);
    case 3:
      return {.type = Clause::Type::kTags, .fields = {kKind}, .patterns = {{RandomWord(random)}}};
    case 4:
      return {.type = Clause::Type::kNumbers, .fields = {kPrice}, .numbers = {low, low + 40}};
    case 5:
      return {Clause::Type::kNot, {child()}};
    case 6:
      return {Clause::Type::kOr, {child(), child()}};
    default:
      return {Clause::Type::kAnd, {child(), child()}};
  }
}

TEST_F(MatcherTest, AgreesWithAScanWhileSegmentsAreCompacted) {
  std::mt19937 random(1);
  std::map<std::string, ModelDoc> model;
  const auto slot_of = [](const std::string& key) { return key.back() % 4; };
  const auto put = [&](const std::string& key) {
    Put(key, model.contains(key) ? model[key].Json() : "", slot_of(key));
  };
  for (int step = 0; step < 20'000; ++step) {
    const std::string key = StrCat("k", random() % 400);
    ModelDoc& doc = model[key] = {"", RandomWord(random), static_cast<int>(random() % 100)};
    for (int words = random() % 8; words > 0; --words) doc.body += RandomWord(random) + " ";
    if (random() % 5 == 0) model.erase(key);
    put(key);
    if (const std::optional<std::string> old = index_.NextToCompact()) put(*old);
    Complete([&](Budget& budget) { return index_.Maintain(budget); });
    if (step % 25 != 0) continue;
    const Clause clause = RandomClause(random, 2);
    const slots::SlotSet slots = slots::SlotSet::Of(0, 2 + random() % 2);
    std::string expected;
    for (const auto& [name, own] : model)
      expected += slots.Contains(slot_of(name)) && own.Satisfies(clause) ? name : "";
    ASSERT_EQ(Keys(clause, {&slots}), expected) << "step " << step;
  }
  EXPECT_LE(Snapshot(index_, {}).segments().size(), 2);
  EXPECT_LT(index_.MemoryUsage(), 300 << 10);
}

}  // namespace
}  // namespace slotmesh::node::search
