// The golden scripts of time series. They are here because queries by label need search.
#include <functional>
#include <memory>
#include <string_view>

#include "node/commands/generic/generic.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/script_runner.h"
#include "node/commands/testing/server_family.h"
#include "node/search/labels/label_search.h"
#include "node/timeseries/series.h"
#include "slots/base/log.h"

namespace slotmesh::node {
namespace {

struct SearchForLabels final : Log {
  explicit SearchForLabels(TestEngine& test)
      : family({test.engine(),
                test.listener(),
                test.dispatcher().accounting(),
                *this,
                {test.clock(), std::bind_front(&TestEngine::Post, &test),
                 std::bind_front(&TestEngine::PostAfter, &test)}}) {}
  void Write(Severity /*severity*/, std::string_view /*line*/) override {}

  search::SearchFamily family;
  search::LabelSearch labels{family};
};

std::shared_ptr<timeseries::LabelQueries> MakeLabelQueries(TestEngine& test) {
  const auto owner = std::make_shared<SearchForLabels>(test);
  return {owner, &owner->labels};
}

}  // namespace
}  // namespace slotmesh::node

int main(int argc, char** argv) {
  using namespace slotmesh::node;
  TestEngine::Options options;
  options.families = SessionFamilies();
  for (const auto rows : {StringCommands(), GenericCommands()})
    options.families.push_back({.rows = rows});
  options.families.push_back({timeseries::TimeSeriesCommands(), MakeLabelQueries});
  options.extension_types = {&timeseries::SeriesType()};
  return RunScriptTests(argc, argv, options);
}
