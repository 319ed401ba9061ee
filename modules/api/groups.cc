#include "modules/api/groups.h"

#include <vector>

namespace slotmesh::modules {
namespace {

std::vector<ApiGroup> AllGroups() {
  return {
      BlockedClientFunctions(), CallFunctions(),
      ClientFunctions(),        ClusterFunctions(),
      CommandFilterFunctions(), CommandFunctions(),
      ConfigAccessFunctions(),  ConfigFunctions(),
      ContextFunctions(),       DefragFunctions(),
      DictFunctions(),          EventLoopFunctions(),
      ForkFunctions(),          HashFunctions(),
      InfoFunctions(),          IoFunctions(),
      KeyFunctions(),           ListFunctions(),
      MemoryFunctions(),        MetadataFunctions(),
      MiscFunctions(),          NotificationFunctions(),
      PromiseFunctions(),       RdbStreamFunctions(),
      ReplicationFunctions(),   ReplyFunctions(),
      ScanFunctions(),          ScriptingEngineFunctions(),
      ServerEventFunctions(),   ServerInfoFunctions(),
      SlotMoveFunctions(),      StreamFunctions(),
      StringFunctions(),        ThreadFunctions(),
      TimerFunctions(),         TypeFunctions(),
      UserFunctions(),          ZsetFunctions(),
  };
}

void AddAllParts(Modules& modules) {
  AddBlockedClientPart(modules);
  AddClusterPart(modules);
  AddCommandFilterPart(modules);
  AddConfigPart(modules);
  AddEventLoopPart(modules);
  AddForkPart(modules);
  AddInfoPart(modules);
  AddNotificationPart(modules);
  AddPromisePart(modules);
  AddScriptingEnginePart(modules);
  AddServerEventPart(modules);
  AddThreadPart(modules);
  AddTimerPart(modules);
  AddUserPart(modules);
}

}  // namespace

Api WholeApi() { return {AllGroups(), &AddAllParts}; }

}  // namespace slotmesh::modules
