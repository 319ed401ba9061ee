// The golden scripts of the list commands and of SORT.
#include <memory>

#include "node/commands/generic/generic.h"
#include "node/commands/hashes/hashes.h"
#include "node/commands/lists/lists.h"
#include "node/commands/sets/sets.h"
#include "node/commands/sort/sort.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/script_runner.h"
#include "node/commands/testing/server_family.h"
#include "node/commands/zsets/zsets.h"

int main(int argc, char** argv) {
  using namespace slotmesh::node;
  TestEngine::Options options;
  options.config = "enable-debug-command yes\n";
  options.families = SessionFamilies();
  options.families.push_back({.rows = StringCommands()});
  options.families.push_back({.rows = GenericCommands()});
  options.families.push_back({.rows = HashCommands()});
  options.families.push_back({.rows = SetCommands()});
  options.families.push_back({.rows = ListCommands()});
  options.families.push_back({.rows = SortedSetWriteCommands()});
  options.families.push_back({SortCommands(), [](TestEngine& engine) {
                                return std::make_shared<SortFamily>(engine.settings());
                              }});
  return RunScriptTests(argc, argv, options);
}
