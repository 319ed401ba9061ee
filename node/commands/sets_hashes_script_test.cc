// The golden scripts of sets and hashes.
#include "node/commands/generic/generic.h"
#include "node/commands/hashes/hashes.h"
#include "node/commands/pubsub/pubsub.h"
#include "node/commands/sets/sets.h"
#include "node/commands/strings/strings.h"
#include "node/commands/testing/script_runner.h"
#include "node/commands/testing/server_family.h"

int main(int argc, char** argv) {
  using namespace slotmesh::node;
  TestEngine::Options options;
  options.families = SessionFamilies();
  options.families.push_back({.rows = StringCommands()});
  options.families.push_back({.rows = GenericCommands()});
  options.families.push_back({.rows = SetCommands()});
  options.families.push_back({.rows = HashCommands()});
  options.families.push_back({.rows = PubSubCommands()});
  return RunScriptTests(argc, argv, options);
}
