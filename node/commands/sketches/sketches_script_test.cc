// The golden scripts of the sketches.
#include "node/commands/generic/generic.h"
#include "node/commands/sketches/sketches.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/script_runner.h"
#include "node/commands/testing/server_family.h"
#include "node/sketches/sketch_types.h"

int main(int argc, char** argv) {
  using namespace slotmesh::node;
  TestEngine::Options options;
  options.families = SessionFamilies();
  for (const auto rows : {StringCommands(), GenericCommands()}) {
    options.families.push_back({.rows = rows});
  }
  for (const auto rows : SketchCommands()) options.families.push_back({.rows = rows});
  options.extension_types.assign(SketchTypes().begin(), SketchTypes().end());
  return RunScriptTests(argc, argv, options);
}
