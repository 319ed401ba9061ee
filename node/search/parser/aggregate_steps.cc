#include "node/search/parser/aggregate_steps.h"

#include <string>
#include <utility>

#include "node/search/parser/expression_parser.h"
#include "node/search/parser/limits.h"
#include "node/search/text/words.h"

namespace slotmesh::node::search {
namespace {

constexpr std::pair<std::string_view, Reducer::Type> kReducerNames[] = {
    {"COUNT", Reducer::Type::kCount},
    {"SUM", Reducer::Type::kSum},
    {"AVG", Reducer::Type::kAverage},
    {"MIN", Reducer::Type::kMin},
    {"MAX", Reducer::Type::kMax},
    {"STDDEV", Reducer::Type::kDeviation},
    {"QUANTILE", Reducer::Type::kQuantile},
    {"COUNT_DISTINCT", Reducer::Type::kCountDistinct},
    {"COUNT_DISTINCTISH", Reducer::Type::kCountDistinct},
    {"TOLIST", Reducer::Type::kToList},
    {"FIRST_VALUE", Reducer::Type::kFirstValue},
    {"RANDOM_SAMPLE", Reducer::Type::kSample},
};

std::string_view WithoutAt(std::string_view name) {
  return name.substr(name.starts_with('@') ? 1 : 0);
}

std::optional<std::string_view> ReadAlias(WordReader& in) {
  return in.Take("AS") ? std::optional(in.Word()) : std::nullopt;
}

// Without AS, the name is the one that RediSearch generates.
std::string NameOfReducer(const StepWords& words) {
  if (words.alias) return std::string(*words.alias);
  std::string name = StrCat("__generated_alias", words.text);
  for (size_t i = 0; i < words.list.size(); ++i)
    name.append(i == 0 ? "" : ",").append(WithoutAt(words.list[i]));
  return ToLowerCase(name);
}

class AggregateParser {
 public:
  AggregateParser(const Parameters& parameters, FunctionFinder find_function, StepBuilder& builder,
                  FirstError& error)
      : parameters_(parameters), find_function_(find_function), builder_(builder), error_(error) {}

  void Add(const StepWords& step) {
    WordReader in(step.list, error_);
    switch (step.type) {
      case StepWords::Type::kLoad:
      case StepWords::Type::kLoadAll:
        if (builder_.grouped()) error_.Fail("LOAD cannot be applied after GROUPBY");
        if (step.type == StepWords::Type::kLoadAll) return builder_.ShowDocument();
        return Load(in);
      case StepWords::Type::kApply:
        return builder_.Apply(Parsed(step.text), step.alias.value_or(step.text));
      case StepWords::Type::kFilter:
        return builder_.Filter(Parsed(step.text));
      case StepWords::Type::kGroup:
        return Group(in, step.reducers);
      case StepWords::Type::kReduce:
        return error_.Fail("REDUCE must follow GROUPBY");
      case StepWords::Type::kSort:
        builder_.Sort(SortKeys(in));
        if (step.count > 0) builder_.Limit(0, step.count);
        return;
      case StepWords::Type::kLimit:
        return builder_.Limit(step.offset, step.count);
    }
  }

 private:
  Expression Parsed(std::string_view text) {
    Scanner in(text, parameters_, error_);
    Expression expression = ParseExpression(
        in, find_function_, [&](std::string_view name) { return builder_.Resolve(name); });
    expression_bytes_ += in.expanded_bytes();
    error_.CheckLimit(expression_bytes_, kQueryBytesMax, "bytes in expressions");
    return expression;
  }

  void Load(WordReader& in) {
    while (in.more()) {
      const std::string_view name = WithoutAt(in.Word());
      const std::optional<ColumnId> shown = builder_.FindShown(name);
      const std::string_view alias = ReadAlias(in).value_or(name);
      if (!shown) {
        builder_.Show(alias, builder_.AddLoaded(name));
      } else if (alias != name) {
        // The property exists already, and may be computed. Its new name gets a copy of it.
        builder_.Apply({.type = Expression::Type::kColumn, .column = *shown}, alias);
      }
    }
  }

  std::vector<SortKey> SortKeys(WordReader& in) {
    std::vector<SortKey> keys;
    while (in.more()) {
      const ColumnId column = builder_.Resolve(WithoutAt(in.Word()));
      const bool descending = !in.Take("ASC") && in.Take("DESC");
      keys.push_back({column, descending});
      error_.CheckLimit(keys.size(), kSortKeysMax, "sort keys");
    }
    return keys;
  }

  Reducer::Type ReducerType(std::string_view word) {
    for (const auto& [name, type] : kReducerNames) {
      if (EqualsIgnoreCase(word, name)) return type;
    }
    error_.Refuse("The reducer ", word);
    return Reducer::Type::kCount;
  }

  Reducer Reduce(const StepWords& words) {
    Reducer reducer = {.type = ReducerType(words.text), .output = builder_.AddColumn()};
    WordReader in(words.list, error_, words.text);
    if (reducer.type != Reducer::Type::kCount)
      reducer.input = builder_.Resolve(WithoutAt(in.Word()));
    if (reducer.type == Reducer::Type::kQuantile) reducer.argument = in.Number(0, 1);
    if (reducer.type == Reducer::Type::kSample)
      reducer.argument = static_cast<double>(in.Integer(1, kSampleSizeMax));
    if (reducer.type == Reducer::Type::kFirstValue)
      reducer.order = in.Take("BY") ? SortKeys(in) : builder_.order();
    if (in.more()) in.FailUnknown();
    return reducer;
  }

  void Group(WordReader& in, const std::vector<StepWords>& reducers) {
    GroupStep step;
    std::vector<Property> results;
    while (in.more()) {
      const std::string_view name = WithoutAt(in.Word());
      step.inputs.push_back(builder_.Resolve(name));
      step.outputs.push_back(builder_.AddColumn());
      results.push_back({std::string(name), step.outputs.back()});
    }
    for (const StepWords& words : reducers) {
      step.reducers.push_back(Reduce(words));
      if (!error_.ok()) return;
      results.push_back({NameOfReducer(words), step.reducers.back().output});
    }
    // The step's inputs were resolved above, because Group() hides all earlier properties.
    builder_.Group(std::move(step));
    for (const auto& [name, column] : results) {
      if (builder_.FindShown(name)) error_.Fail("Property `", name, "` specified more than once");
      builder_.Show(name, column);
    }
  }

  const Parameters& parameters_;
  const FunctionFinder find_function_;
  StepBuilder& builder_;
  FirstError& error_;
  size_t expression_bytes_ = 0;
};

}  // namespace

std::optional<StepWords> ReadStepWords(WordReader& in) {
  using Type = StepWords::Type;
  // The elements of a braced list are evaluated in order, so they read the words in order.
  if (in.Take("LOAD"))
    return in.Take("*") ? StepWords{Type::kLoadAll}
                        : StepWords{.type = Type::kLoad, .list = in.List()};
  if (in.Take("APPLY"))
    return StepWords{.type = Type::kApply, .text = in.Word(), .alias = ReadAlias(in)};
  if (in.Take("FILTER")) return StepWords{Type::kFilter, in.Word()};
  if (in.Take("LIMIT"))
    return StepWords{.type = Type::kLimit, .offset = in.Integer(), .count = in.Integer()};
  if (in.Take("SORTBY"))
    return StepWords{
        .type = Type::kSort, .list = in.List(), .count = in.Take("MAX") ? in.Integer() : 0};
  if (in.Take("REDUCE")) return StepWords{Type::kReduce, in.Word(), in.List(), ReadAlias(in)};
  if (!in.Take("GROUPBY")) return std::nullopt;
  StepWords group = {.type = Type::kGroup, .list = in.List()};
  // The copy of the reader looks at the next word without taking it.
  while (WordReader(in).Take("REDUCE")) group.reducers.push_back(*ReadStepWords(in));
  return group;
}

void BuildSteps(const std::vector<StepWords>& steps, const Parameters& parameters,
                FunctionFinder find_function, StepBuilder& builder, FirstError& error) {
  AggregateParser parser(parameters, find_function, builder, error);
  for (size_t i = 0; i < steps.size() && error.ok(); ++i) parser.Add(steps[i]);
}

}  // namespace slotmesh::node::search
