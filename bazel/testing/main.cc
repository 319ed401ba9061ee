// main() of a test program that holds the cases of several sources.
//
// `--source=PATH`, which may be repeated, runs only the cases that those sources define. Without it
// all cases run. `--gtest_filter` narrows either choice.
#include <cstdio>
#include <map>
#include <string>
#include <string_view>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace {

constexpr std::string_view kSourceFlag = "--source=";

// For each source, the names of its cases, each with a colon in front. The compiler calls an
// included source "./PATH".
std::map<std::string_view, std::string> CasesBySource() {
  std::map<std::string_view, std::string> cases;
  const testing::UnitTest& all = *testing::UnitTest::GetInstance();
  for (int i = 0; i < all.total_test_suite_count(); ++i) {
    const testing::TestSuite& suite = *all.GetTestSuite(i);
    for (int j = 0; j < suite.total_test_count(); ++j) {
      const testing::TestInfo& test = *suite.GetTestInfo(j);
      std::string_view source = test.file();
      if (source.starts_with("./")) source.remove_prefix(2);
      cases[source].append(":").append(suite.name()).append(".").append(test.name());
    }
  }
  return cases;
}

int Fail(std::string_view path, const char* reason) {
  std::fprintf(stderr, "%.*s %s\n", static_cast<int>(path.size()), path.data(), reason);
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  testing::InitGoogleMock(&argc, argv);
  std::map<std::string_view, std::string> others = CasesBySource();
  bool chosen = false;
  for (int i = 1; i < argc; ++i) {
    std::string_view word = argv[i];
    if (!word.starts_with(kSourceFlag)) continue;
    word.remove_prefix(kSourceFlag.size());
    if (others.erase(word) == 0) return Fail(word, "defines no test case");
    chosen = true;
  }
  if (!chosen) return RUN_ALL_TESTS();

  // The names after the first dash of a filter are excluded.
  std::string filter = GTEST_FLAG_GET(filter);
  if (!filter.contains('-')) filter += '-';
  for (const auto& [source, names] : others) {
    if (!source.ends_with(".cc")) return Fail(source, "defines test cases that no target runs");
    filter += names;
  }
  GTEST_FLAG_SET(filter, filter);
  return RUN_ALL_TESTS();
}
