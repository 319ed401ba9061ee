#include "node/search/execution/evaluate.h"

#include "gtest/gtest.h"
#include "node/search/execution/testing/test_shards.h"

namespace slotmesh::node::search {
namespace {

TEST(Evaluate, ComputesOperatorsAndFunctions) {
  const char* const cases[][2] = {
      {"2^3^2", "512"},
      {"-2^2", "4"},
      {"8/2*2-1-1", "6"},
      {"1+7.5%2", "2.5"},
      {"1/3", "0.333333333333"},
      {"1/0", "inf"},
      {"1e20", "1e+20"},
      {"1||0&&0", "1"},
      {"!1==2", "1"},
      {"0&&'x'+1", "0"},
      {"case('',1,2)", "2"},
      {"'10'<9", "0"},
      {"'10'<'9'", "1"},
      {"'a'!=1", "1"},
      {"2<=2&&2>=2&&!(2>2)", "1"},
      {"@n+1", "nil"},
      {"@n<1||@n>=1", "0"},
      {"@n==NULL", "1"},
      {"exists(@n)", "0"},
      {"abs('x')", "nan"},
      {"ceil(1.2)*floor(-1.2)", "-4"},
      {"log2(8)+sqrt(16)+log(exp(2))", "9"},
      {"ABS(-2)", "2"},
      {"sqrt(NULL)", "nan"},
      {"to_number('1e3')", "1000"},
      {"to_number(NULL)", "nil"},
      {"upper(1)", "nil"},
      {"to_str(split('a'))", "nil"},
      {"startswith('12a',12)", "1"},
      {"contains('a',NULL)", "nil"},
      {"split('a;_b_',';','_')", "[a, b]"},
      {"timefmt(0,'%Y')", "1970"},
      {"year(253402300800)", "nil"},
      {"upper('aB')", "AB"},
      {"lower('aB')", "ab"},
      {"strlen(to_str(1.5))", "3"},
      {"startswith('abc','ab')", "1"},
      {"substr('hello',1,-1)", "ell"},
      {"substr('hello',-3,99)", "llo"},
      {"contains('aabaabaaab','aabaa')", "2"},
      {"contains('aaa','')", "4"},
      {"split('a, b,,c')", "[a, b, c]"},
      {"format('%s%%%s',1.5,NULL)", "1.5%(null)"},
      {"floor(geodistance('1,2',3,4))", "314371"},
      {"timefmt(1700000000)", "2023-11-14T22:13:20Z"},
      {"parsetime('2023-11-14','%F')", "1699920000"},
      {"day(-5)", "nil"},
      {"minute(1700000000)", "1699999980"},
      {"hour(1700000000)", "1699999200"},
      {"day(1700000000)", "1699920000"},
      {"month(1700000000)", "1698796800"},
      {"year(1700000000)", "2023"},
      {"dayofweek(1700000000)", "2"},
      {"dayofmonth(1700000000)", "14"},
      {"dayofyear(1700000000)", "317"},
      {"monthofyear(1700000000)", "10"},
  };
  TestShards shards(1, false);
  shards.Put("k", {{"g", "x"}});
  for (const auto& [expression, value] : cases) {
    EXPECT_EQ(shards.Ask(StrCat("AGGREGATE * APPLY \"", expression, "\" AS x")),
              StrCat("[1, [x, ", value, "]]"))
        << expression;
  }
}

TEST(Evaluate, RefusesUnknownFunctionsAndWrongNumbersOfOperands) {
  TestShards shards(1, false);
  const auto error_of = [&](std::string_view expression) {
    return shards.Ask(StrCat("AGGREGATE * APPLY \"", expression, "\" AS x"));
  };
  EXPECT_EQ(error_of("cbrt(8)"),
            "(error) The function 'cbrt' is not supported by the built-in search");
  for (const std::string_view call : {"sqrt(1,2)", "case(1,2)", "substr('a',1)",
                                      "substr('a',1,2,3)", "geodistance(1)", "timefmt(1,2,3)"}) {
    EXPECT_EQ(error_of(call), StrCat("(error) Wrong number of arguments for the function '",
                                     call.substr(0, call.find('(')), "'"));
  }
}

}  // namespace
}  // namespace slotmesh::node::search
