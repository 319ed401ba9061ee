#include "node/json/select.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/json/limits.h"
#include "node/json/testing/texts.h"
#include "slots/base/strings.h"

namespace slotmesh::node::json {
namespace {

std::string Selected(std::string_view document, std::string_view text) {
  const Value root = Parsed(document);
  Path path;
  std::string found;
  int64_t steps = PathStepsMax(root.bytes());
  absl::Status status = path.Parse(text);
  if (!status.ok()) return std::string(status.message());
  status = Select(root.view(), path.query(), &steps, [&](View value, Location location) {
    EXPECT_EQ(Resolve(root.view(), location).encoded(), value.encoded());
    found += (found.empty() ? "" : " ") + TextOf(value);
    return true;
  });
  return status.ok() ? found : std::string(status.message());
}

using Cases = std::initializer_list<std::pair<std::string_view, std::string_view>>;
void ExpectSelections(std::string_view document, Cases cases) {
  for (const auto& [path, expected] : cases) EXPECT_EQ(Selected(document, path), expected) << path;
}

TEST(JsonPath, SelectsByNamesIndexesAndSlices) {
  ExpectSelections(R"({"l":[0,1,2,3],"o":{"l":[7],"a-b":8,"it's\n":9},"$a":5})",
                   {
                       {"$.l[-1, 0,0]", "3 0 0"},
                       {"$.l[-9,4]", ""},
                       {"$.l[1:]", "1 2 3"},
                       {"$.l[::-2]", "3 1"},
                       {"$.l[-99999999999999999999:-3]", "0"},
                       {"$.l[::0]", ""},
                       {"$..l[0]", "0 7"},
                       {"$.o.*", "[7] 8 9"},
                       {"$.o[0]", ""},
                       {R"($.o['it\'s\u000a'])", "9"},
                       {"o.a-b", "8"},
                       {R"(.["o"].l.[0])", "7"},
                       {"$a", "5"},
                   });
}

TEST(JsonPath, FiltersCompareAsRedisDoes) {
  ExpectSelections(
      R"([{"i":0,"a":1.0},{"i":1,"a":"é1"},{"i":2,"a":true},{"i":3},{"i":4,"a":[1,2]}])",
      {
          {"$[?@.a==1].i", "0"},
          {"$[?(@.a!=1)].i", "1 2 3 4"},
          {"$[?!@.a].i", "3"},
          {"$[?@.a==@.z].i", ""},
          {"$[?@.a>false].i", "2"},
          {"$[?@.a[*]>=2].i", "4"},
          {"$[?@.i==1 || @.i<3 && @.i>$[1].i].i", "1 2"},
          {"$[?length(@.a)==2].i", "1 4"},
          {"$[?count(@.*)==1].i", "3"},
          {"$[?value(@.*)<=3].i", "3"},
          {"$[?match(@.a,'.')].i", ""},
          {"$[?search(@.a,'^.1')].i", "1"},
          {"$[?@.a=~'(?i)É'].i", "1"},
          {"$[?@.a=~'('].i", ""},
      });
}

TEST(JsonPath, AnErrorNamesWhatIsMissing) {
  ExpectSelections("1", {
                            {"$[1", "invalid path: expected ']' at position 4"},
                            {"$.a b", "invalid path: expected '.' or '[' at position 5"},
                            {"$[?length(@)]", "invalid path: expected a comparison at position 13"},
                        });
}

TEST(JsonPath, AValidPatternThatCannotBeCompiledIsAnError) {
  using testing::HasSubstr;
  EXPECT_EQ(Selected(R"(["a"])", "$[?!match(@,'a{1,1000}')]"), "");
  EXPECT_THAT(Selected(R"(["a"])", "$[?!match(@,'.{1,1024}')]"), HasSubstr("more than 1000"));
  EXPECT_THAT(Selected(R"(["a"])", "$[?@=~'(a{1,63}){1,20}']"), HasSubstr("more than 1000"));
  EXPECT_THAT(Selected(R"(["a"])", R"($[?search(@,'\\p{Cn}')])"), HasSubstr("Unicode class"));
}

TEST(JsonPath, ItsSizeAndWorkAreBounded) {
  using testing::HasSubstr;
  EXPECT_THAT(Selected("1", std::string(kPathBytesMax + 1, 'a')), HasSubstr("1 MiB"));
  EXPECT_THAT(Selected("1", "$[?" + std::string(100'000, '(')), HasSubstr("32 nested"));
  const std::string deep = std::string(100, '[') + std::string(100, ']');
  EXPECT_THAT(Selected(deep, "$..*..*..*..*..*..*..a"), HasSubstr("too much work"));
  EXPECT_THAT(Selected(R"(["a"])", R"($[?@=~'\\pL{1000}'])"), HasSubstr("too much work"));
  EXPECT_EQ(Selected("[\"" + std::string(100'000, 'a') + "\"]", "$[?@=~'(a*)*b']"), "");
}

}  // namespace
}  // namespace slotmesh::node::json
