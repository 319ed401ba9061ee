// The golden scripts of search.
#include <functional>
#include <memory>
#include <string_view>

#include "node/commands/hashes/hashes.h"
#include "node/commands/json/json.h"
#include "node/commands/testing/script_runner.h"
#include "node/json/json_type.h"
#include "node/search/commands/search.h"
#include "slots/base/log.h"

int main(int argc, char** argv) {
  using namespace slotmesh::node;
  struct SilentLog final : slotmesh::Log {
    void Write(Severity /*severity*/, std::string_view /*line*/) override {}
  } log;
  const auto make_family = [&](TestEngine& test) {
    const search::Scheduler::Host loop = {test.clock(), std::bind_front(&TestEngine::Post, &test),
                                          std::bind_front(&TestEngine::PostAfter, &test)};
    auto family = std::make_shared<search::SearchFamily>(search::SearchFamily::Dependencies{
        test.engine(), test.listener(), test.dispatcher().accounting(), log, loop});
    family->catalog.SetOffered(true);
    return family;
  };
  TestEngine::Options options;
  options.families = {{HashCommands()}, {JsonCommands()}, {search::SearchCommands(), make_family}};
  options.extension_types = {&JsonType()};
  return RunScriptTests(argc, argv, options);
}
