// The golden scripts of JSON documents.
#include "node/commands/generic/generic.h"
#include "node/commands/json/json.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/script_runner.h"
#include "node/commands/testing/server_family.h"
#include "node/json/json_type.h"

int main(int argc, char** argv) {
  using namespace slotmesh::node;
  TestEngine::Options options;
  options.families = SessionFamilies();
  for (const auto rows : {StringCommands(), GenericCommands(), JsonCommands()}) {
    options.families.push_back({.rows = rows});
  }
  options.extension_types = {&JsonType()};
  return RunScriptTests(argc, argv, options);
}
