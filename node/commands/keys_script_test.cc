// The golden scripts of the string and generic commands.
#include "node/commands/bitmaps/bitmaps.h"
#include "node/commands/generic/generic.h"
#include "node/commands/lists/lists.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/script_runner.h"
#include "node/commands/testing/server_family.h"

int main(int argc, char** argv) {
  using namespace slotmesh::node;
  TestEngine::Options options;
  options.families = SessionFamilies();
  options.families.push_back({.rows = StringCommands()});
  options.families.push_back({.rows = BitmapCommands()});
  options.families.push_back({.rows = GenericCommands()});
  options.families.push_back({.rows = ListCommands()});  // For values that are no strings.
  return RunScriptTests(argc, argv, options);
}
