#include "modules/testing/families.h"

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <memory>
#include <string_view>
#include <utility>

#include "functions/functions.h"
#include "modules/api/groups.h"
#include "modules/modules.h"
#include "node/commands/generic/generic.h"
#include "node/commands/hashes/hashes.h"
#include "node/commands/lists/lists.h"
#include "node/commands/pubsub/pubsub.h"
#include "node/commands/server/command_family.h"
#include "node/commands/server/persistence.h"
#include "node/commands/sets/sets.h"
#include "node/commands/streams/streams.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/server_family.h"
#include "node/commands/zsets/zsets.h"

namespace slotmesh::modules {
namespace {

// What a module writes goes where the test's output goes.
class StderrLog : public Log {
 public:
  void Write(Severity, std::string_view text) override {
    (void)fprintf(stderr, "%.*s\n", static_cast<int>(text.size()), text.data());
  }
};

// A node without files.
class NoFiles : public node::Persistence {
 public:
  absl::Status Save() override { return absl::UnimplementedError("no files"); }
  Started SaveInBackground() override { return Started::kFailed; }
  bool CancelBackgroundSave() override { return false; }
  bool has_save_points() const override { return false; }
  absl::Status Reload(const node::ReloadOptions&) override {
    return absl::UnimplementedError("no files");
  }
  node::PersistenceStatus Status() const override { return {}; }
  bool RewriteAof() override { return false; }
  absl::Status ReloadAof() override { return absl::UnimplementedError("no files"); }
  node::AofStatus StatusOfAof() const override { return {}; }
};

struct FamilyState {
  FamilyState(node::TestEngine& engine, std::function<void()> serve_others)
      : functions({.engine = engine.engine(),
                   .dispatcher = engine.dispatcher(),
                   .log = log,
                   .version = "1.2.3",
                   .serve_others = std::move(serve_others)}),
        modules({.engine = engine.engine(),
                 .dispatcher = engine.dispatcher(),
                 .clients = engine.clients(),
                 .settings = engine.settings(),
                 .persistence = files,
                 .log = log,
                 .post = [&engine](std::function<void()> task) { engine.Post(std::move(task)); },
                 .post_after =
                     [&engine](std::chrono::nanoseconds delay, std::function<void()> task) {
                       engine.PostAfter(delay, std::move(task));
                     },
                 .version = "1.2.3",
                 .fail =
                     [](const char* text) {
                       std::fprintf(stderr, "%s\n", text);
                       std::abort();
                     },
                 .functions = &functions},
                WholeApi()) {}

  StderrLog log;
  NoFiles files;
  functions::Functions functions;
  Modules modules;
};

}  // namespace

std::vector<node::TestFamily> ModuleFamilies(std::function<void()> serve_others) {
  // The families share one state, which goes with the engine.
  const auto made = std::make_shared<std::weak_ptr<FamilyState>>();
  const auto state_of = [made, serve_others](node::TestEngine& engine) {
    std::shared_ptr<FamilyState> state = made->lock();
    if (state == nullptr) *made = state = std::make_shared<FamilyState>(engine, serve_others);
    return state;
  };
  const auto make_modules = [state_of](node::TestEngine& engine) -> std::shared_ptr<void> {
    const std::shared_ptr<FamilyState> state = state_of(engine);
    return {state, &state->modules};
  };
  const auto make_functions = [state_of](node::TestEngine& engine) -> std::shared_ptr<void> {
    const std::shared_ptr<FamilyState> state = state_of(engine);
    return {state, &state->functions};
  };
  return {{ModuleCommands(), make_modules},
          {functions::ScriptCommands(), make_functions},
          {functions::FunctionCommands(), make_functions}};
}

node::TestEngine::Options ModuleTestOptions(std::function<void()> serve_others) {
  node::TestEngine::Options options;
  options.config = "enable-debug-command yes\nenable-module-command yes\n";
  options.families = node::SessionFamilies();
  options.families.push_back({node::CommandCommands(), [](node::TestEngine&) {
                                return std::make_shared<node::CommandListings>();
                              }});
  for (const auto rows :
       {node::StringCommands(), node::GenericCommands(), node::HashCommands(), node::SetCommands(),
        node::ListCommands(), node::StreamCommands(), node::PubSubCommands(),
        node::SortedSetReadCommands(), node::SortedSetWriteCommands()}) {
    options.families.push_back({.rows = rows});
  }
  for (auto& family : ModuleFamilies(std::move(serve_others))) options.families.push_back(family);
  return options;
}

}  // namespace slotmesh::modules
