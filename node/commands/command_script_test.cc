// The golden scripts of COMMAND.
#include "node/commands/generic/generic.h"
#include "node/commands/server/command_family.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/script_runner.h"

int main(int argc, char** argv) {
  using namespace slotmesh::node;
  return RunScriptTests(argc, argv,
                        {.families = {{.rows = StringCommands()},
                                      {.rows = GenericCommands()},
                                      {CommandCommands(), [](TestEngine&) {
                                         return std::make_shared<CommandListings>();
                                       }}}});
}
