// The golden scripts of arrays.
#include "node/commands/arrays/arrays.h"
#include "node/commands/generic/generic.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/script_runner.h"
#include "node/commands/testing/server_family.h"

int main(int argc, char** argv) {
  using namespace slotmesh::node;
  TestEngine::Options options;
  options.families = SessionFamilies();
  for (const auto rows : {StringCommands(), GenericCommands(), ArrayCommands()}) {
    options.families.push_back({.rows = rows});
  }
  return RunScriptTests(argc, argv, options);
}
