#include "node/search/parser/query_parser.h"

#include <string>
#include <utility>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/resp/numbers.h"
#include "node/search/parser/definition_words.h"
#include "node/search/parser/limits.h"

namespace slotmesh::node::search {
namespace {

std::string Outline(const Clause& clause, const Definition& definition) {
  constexpr const char* kTypes[] = {"*", "and", "or", "not",      "maybe", "",
                                    "",  "",    "",   "missing ", "near "};
  constexpr const char* kForms[] = {"", "prefix ", "suffix ", "infix ", "wildcard ", "fuzzy "};
  std::string text = kTypes[static_cast<int>(clause.type)];
  if (clause.fields.size() == 1) text += definition.fields[clause.fields[0]].name;
  for (const Pattern& pattern : clause.patterns)
    text += StrCat("<", kForms[static_cast<int>(pattern.form)], pattern.text, ">");
  if (clause.type == Clause::Type::kNumbers)
    text += StrCat("[", DoubleText(clause.numbers.min), " ", DoubleText(clause.numbers.max), "]");
  if (clause.slop) text += StrCat(clause.in_order ? " ordered " : " within ", *clause.slop);
  for (const Clause& child : clause.children)
    text += (&child == clause.children.data() ? "(" : " ") + Outline(child, definition);
  return StrCat(text, clause.children.empty() ? "" : ")",
                clause.weight == 1 ? "" : StrCat("^", clause.weight));
}

std::string Outline(std::string_view text, int dialect = 2) {
  const Definition definition = *ParseDefinition(
      {"i", "SCHEMA",          "t", "TEXT",   "u",    "TEXT", "g",    "TAG",  "INDEXMISSING",
       "n", "NUMERIC",         "v", "VECTOR", "FLAT", "6",    "TYPE", "INT8", "DIM",
       "1", "DISTANCE_METRIC", "L2"});
  const std::string large(kQueryBytesMax / 2, 'x');
  const QueryOptions options = {dialect,
                                {{"syntax", "a*} | @g:{b"}, {"four", "4"}, {"large", large}}};
  Query query;
  FirstError error;
  ParseQuery(text, definition, options, &query, error);
  if (!error.ok()) return error.status().ToString();
  std::string outline = Outline(query.filter, definition);
  for (const VectorQuery& vector : query.vectors)
    outline += StrCat(", ", vector.count.value_or(0), " as ", vector.distance_name);
  return outline;
}

std::string Times(size_t count, std::string_view text) {
  std::string all;
  while (count-- > 0) all += text;
  return all;
}

// The expectations are those of RediSearch's FT.EXPLAIN.
TEST(QueryParser, TheDialectsDifferInPrecedence) {
  const char* const cases[][3] = {
      {"x y | z w", "or(and(<x> <y>) and(<z> <w>))", "or(and(<x> <y>) and(<z> <w>))"},
      {"(x) (y) | (z) (w)", "and(<x> or(<y> <z>) <w>)", "or(and(<x> <y>) and(<z> <w>))"},
      {"x -y z", "and(<x> not(and(<y> <z>)))", "and(<x> not(<y>) <z>)"},
      {"~x | y", "maybe(or(<x> <y>))", "or(maybe(<x>) <y>)"},
      {"@t:x y|z", "or(and(t<x> t<y>) t<z>)", "or(and(t<x> <y>) <z>)"},
      {"@t:(x) y", "and(t<x> <y>)", "and(t<x> <y>)"},
      {"'x y'", "and(<x> <y>)", "and ordered 0(<x> <y>)"},
      {"x y=>{$weight:2}", "and(<x> <y>)^2", "and(<x> <y>^2)"},
  };
  for (const auto& [query, first, second] : cases) {
    EXPECT_EQ(Outline(query, 1), first);
    EXPECT_EQ(Outline(query, 2), second);
  }
}

TEST(QueryParser, ReadsEachKindOfClause) {
  const char* const cases[][2] = {
      {"a* *b *c* %d% w'e?'", "and(<prefix a> <suffix b> <infix c> <fuzzy d> <wildcard e?>)"},
      {R"(x.y a\-b -1.5)", "and(<x> <y> <a-b> <-1.5>)"},
      {R"(@g:{ a  b | c\|\ | "d}" | e* })", "g<a b><c| ><d}><prefix e>"},
      {"@g:({a}|{b})", "or(g<a> g<b>)"},
      {"@n:[(1 +inf] @n:[-$four]", "and(n[1.0000000000000002 inf] n[-4 -4])"},
      {"@n<=1 @n!=2 @n<1", "and(n[-inf 1] not(n[2 2]) n[-inf 0.9999999999999999])"},
      {"@n>inf", "or"},
      {"(x y) => {$slop: $four;}", "and within 4(<x> <y>)"},
      {"ismissing(@g) ismissing", "and(missing g <ismissing>)"},
      {"* => [KNN $four @v $four]", "*, 4 as __v_score"},
      {"@v:[VECTOR_RANGE 1 $four]=>{$yield_distance_as: r}=>[KNN 2 @v $four AS k]",
       "near v, 0 as r, 2 as k"},
  };
  for (const auto& [query, outline] : cases) EXPECT_EQ(Outline(query), outline);
}

TEST(QueryParser, AListThatIsJoinedPairwiseIsFlat) {
  for (const int dialect : {1, 2}) {
    EXPECT_EQ(Outline(Times(2000, "(") + "@g:{a}" + Times(2000, " | @g:{a})"), dialect),
              "or(g<a>" + Times(2000, " g<a>") + ")");
    EXPECT_EQ(Outline(Times(2000, "(") + "@g:{a}" + Times(2000, " @g:{a})"), dialect),
              "and(g<a>" + Times(2000, " g<a>") + ")");
  }
  EXPECT_EQ(Outline("(((a|b)=>{$weight:2}|c) -d)"), "and(or(or(<a> <b>)^2 <c>) not(<d>))");
  EXPECT_EQ(Outline("(('a b') c)"), "and(and ordered 0(<a> <b>) <c>)");
}

TEST(QueryParser, PunctuationOutsideAsciiSeparatesWordsButNotTags) {
  EXPECT_EQ(Outline("“x” 你好，世* @g:{a，b}"), "and(<x> and(<你好> <prefix 世>) g<a，b>)");
}

TEST(QueryParser, AParameterStaysOneValue) {
  EXPECT_EQ(Outline("@g:{$four $four x}"), "g<4 4 x>");
  EXPECT_EQ(Outline("@g:{$syntax} $syntax"), "and(g<a*} | @g:{b> <a*} | @g:{b>)");
}

TEST(QueryParser, AnErrorNamesItsCause) {
  const std::pair<std::string, const char*> cases[] = {
      {"x ) y", "error at offset 2 near x"},
      {"@no:x", "Unknown field"},
      {"@t:{x}", "Expected a TAG"},
      {"@g:{''}", "INDEXEMPTY"},
      {"ismissing(@t)", "INDEXMISSING"},
      {"$no", "No such parameter"},
      {"@n:[$syntax 1]", "Invalid numeric value"},
      {"x=>{$phonetic:true}", "phonetic true is not supported"},
      {"*=>[KNN 1 @v $syntax]", "blob size (11)"},
      {StrCat("*=>[KNN ", kRowsMax + 1, " @v $four]"), "Too many neighbours"},
      {"$large $large", "bytes in the query"},
      {Times(100'000, "(-"), "nesting"},
      {Times(100'000, "("), "nesting"},
      {Times(2000, "(") + "x" + Times(1000, "|x) x)"), "nesting"},
      {Times(kClausesMax + 1, "x "), "Too many clauses"},
      {"@g:{" + Times(kQueryTagsMax, "x|") + "x}", "Too many tags"},
      {Times(kVectorQueriesMax + 1, "@v:[VECTOR_RANGE 1 $four]"), "Too many vector queries"},
  };
  for (const auto& [query, cause] : cases) EXPECT_THAT(Outline(query), ::testing::HasSubstr(cause));
}

}  // namespace
}  // namespace slotmesh::node::search
