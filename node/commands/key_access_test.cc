// Access rules see every key that a command touches, whatever its arguments: options that come
// twice, keywords in places of values, requests that end with an error.
#include <gtest/gtest.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "node/acl/request.h"
#include "node/commands/data_families.h"
#include "node/commands/generic/generic.h"
#include "node/commands/migrate/migrate.h"
#include "node/commands/sort/sort.h"
#include "node/commands/testing/random_requests.h"
#include "node/commands/testing/server_family.h"
#include "node/commands/testing/test_engine.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using RequestWords = std::vector<std::string>;
using Names = std::set<std::string, std::less<>>;

constexpr int kDatabases = 3;

// Of families without a state. SORT and MIGRATE have one.
std::vector<absl::Span<const CommandSpec>> RowsWithKeys() {
  auto families = DataCommandFamilies();
  families.push_back(GenericCommands());
  return families;
}

// The fixed words of a row's options: "STORE", "COUNT".
void AddTokens(const std::vector<Argument>& arguments, Names* tokens) {
  for (const Argument& argument : arguments) {
    if (!argument.token.empty()) tokens->emplace(argument.token);
    AddTokens(argument.arguments, tokens);
  }
}

class KeyAccessTest : public testing::Test {
 protected:
  KeyAccessTest() {
    for (const auto& rows : RowsWithKeys()) requests_.Add(rows);
    requests_.Add(SortCommands());
    requests_.Add(MigrateCommands());
  }

  static TestEngine::Options Options() {
    TestEngine::Options options{.families = SessionFamilies(),
                                .config = "notify-keyspace-events KEAmn\n"};
    for (const auto& rows : RowsWithKeys()) options.families.push_back({rows});
    options.families.push_back({SortCommands(), [](TestEngine& engine) {
                                  return std::make_shared<SortFamily>(engine.settings());
                                }});
    options.families.push_back(
        {MigrateCommands(), [](TestEngine&) { return std::make_shared<MigrateFamily>(); }});
    return options;
  }

  // A request of the row, at times with the options of another one behind its own, or with the name
  // of an option instead of some word.
  RequestWords Next(size_t which) {
    const RandomRequests::Row& row = requests_.rows()[which];
    Names tokens;
    AddTokens(row.arguments, &tokens);
    RequestWords words = requests_.Next(which);
    if (tokens.empty()) return words;
    const auto is_token = [&](const std::string& word) { return tokens.contains(word); };
    if (random_() % 2 == 0) {
      const RequestWords other = requests_.Next(which);
      std::vector<size_t> places;
      for (size_t i = row.name.size(); i < other.size(); ++i) {
        if (is_token(other[i])) places.push_back(i);
      }
      if (!places.empty()) {
        const size_t from = places[random_() % places.size()];
        words.insert(words.end(), other.begin() + static_cast<ptrdiff_t>(from), other.end());
      }
    }
    if (random_() % 4 == 0 && words.size() > row.name.size()) {
      const size_t at = row.name.size() + random_() % (words.size() - row.name.size());
      words[at] = *std::next(tokens.begin(), static_cast<ptrdiff_t>(random_() % tokens.size()));
    }
    return words;
  }

  Names KeysWithClock(uint32_t clock) {
    Names keys;
    for (int i = 0; i < kDatabases; ++i) {
      engine_.engine().keyspace.database(i).ForEach([&](int, const Entry& entry) {
        if (clock == kAnyClock || entry.access_clock() == clock) keys.emplace(entry.key());
      });
    }
    return keys;
  }

  // Runs the request; the keys that were read, changed, made, removed or missed by it.
  Names Run(const RequestWords& words) {
    constexpr int64_t kClockStep = 1000;  // Milliseconds after which access clocks differ.
    engine_.AdvanceMillis(kClockStep);
    (void)engine_.TakeEvents();
    const Names before = KeysWithClock(kAnyClock);
    const std::vector<std::string_view> args(words.begin(), words.end());
    engine_.dispatcher().Execute(client_, args, RequestOrigin::kClient);
    client_.output.Clear();
    Names touched = KeysWithClock(LruClock(engine_.engine().now_ms));
    const Names after = KeysWithClock(kAnyClock);
    std::set_symmetric_difference(before.begin(), before.end(), after.begin(), after.end(),
                                  std::inserter(touched, touched.end()));
    for (const std::string& event : engine_.TakeEvents()) {  // "database event key"
      touched.insert(event.substr(event.find(' ', event.find(' ') + 1) + 1));
    }
    return touched;
  }

  // What access rules look at.
  Names SeenByRules(const CommandSpec& row, const RequestWords& words) {
    const std::vector<std::string_view> args(words.begin(), words.end());
    AclRequest request({.specs = row.keys, .get_keys = row.get_keys}, args);
    Names keys;
    for (const slots::KeyRef& key : request.keys()) keys.emplace(args[key.word]);
    return keys;
  }

  static constexpr uint32_t kAnyClock = UINT32_MAX;

  std::mt19937_64 random_{20261223};
  TestEngine engine_{Options()};
  RandomRequests requests_{
      random_, {.databases = kDatabases, .now_ms = engine_.engine().now_ms, .reads = true}};
  Client client_{1, nullptr};
};

TEST_F(KeyAccessTest, RulesSeeWhateverACommandTouches) {
  constexpr int kRounds = 200;
  std::map<std::string, int> exact;  // By row: how often all that rules saw was touched.
  for (int round = 0; round < kRounds; ++round) {
    for (size_t which = 0; which < requests_.rows().size(); ++which) {
      const CommandSpec& row = *requests_.rows()[which].spec;
      if (!slots::MayHaveKeys(row.keys, row.get_keys)) continue;
      const RequestWords words = Next(which);
      const Names seen = SeenByRules(row, words);
      const Names touched = Run(words);
      std::string text;
      for (const std::string& word : words) text += StrCat(word, " ");
      for (const std::string& key : touched) {
        ASSERT_TRUE(seen.contains(key)) << text << "touches " << key;
      }
      exact[std::string(row.name)] += !touched.empty() && touched == seen;
    }
  }
  for (const char* name : {"get", "set", "sort", "xread", "georadius"}) {
    EXPECT_GT(exact[name], 0) << name << " was never seen to touch its keys";
  }
}

}  // namespace
}  // namespace slotmesh::node
