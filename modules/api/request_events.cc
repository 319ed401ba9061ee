#include "modules/api/request_events.h"

#include <algorithm>
#include <array>
#include <string>

#include "modules/api/event_listeners.h"

namespace slotmesh::modules {
namespace {

// By CommandResult::Outcome.
constexpr std::array<uint64_t, 4> kResultEvents = {
    kValkeyEvent | VALKEYMODULE_EVENT_COMMAND_RESULT_SUCCESS,
    kValkeyEvent | VALKEYMODULE_EVENT_COMMAND_RESULT_FAILURE,
    kValkeyEvent | VALKEYMODULE_EVENT_COMMAND_RESULT_REJECTED,
    kValkeyEvent | VALKEYMODULE_EVENT_COMMAND_RESULT_ACL_REJECTED,
};

}  // namespace

void FireLogin(Modules& modules, const node::Client& client, std::string_view user,
               const Module* decider, bool granted) {
  const std::string name(user);
  ValkeyModuleAuthenticationInfo data{
      .version = kEventDataVersion,
      .client_id = client.id(),
      .username = name.c_str(),
      .module_name = decider == nullptr ? nullptr : decider->name.c_str(),
      .result = granted ? VALKEYMODULE_AUTH_RESULT_GRANTED : VALKEYMODULE_AUTH_RESULT_DENIED};
  modules.part<EventListeners>().Fire(kValkeyEvent | VALKEYMODULE_EVENT_AUTHENTICATION_ATTEMPT, 0,
                                      &data);
}

bool WantsResults(const Modules& modules) {
  return std::any_of(kResultEvents.begin(), kResultEvents.end(),
                     [&](uint64_t event) { return modules.part<EventListeners>().Has(event); });
}

void FireResult(Modules& modules, const node::CommandResult& result) {
  EventListeners& listeners = modules.part<EventListeners>();
  const uint64_t event = kResultEvents[static_cast<size_t>(result.outcome)];
  if (!listeners.Has(event)) return;
  const std::string detail(result.detail);
  ValkeyModuleCommandResultInfo data{
      .version = kEventDataVersion,
      .command_name = result.command == nullptr ? nullptr : result.command->full_name().c_str(),
      .duration_us = static_cast<long long>(result.micros),
      .dirty = static_cast<long long>(result.changes),
      .client_id = result.client.id(),
      .is_module_client = result.from_module ? 1 : 0,
      .argc = static_cast<int>(result.args.size()),
      .argv = modules.arg_frames().Push(result.args),
      .rejection_context = result.detail.data() == nullptr ? nullptr : detail.c_str()};
  listeners.Fire(event, result.denial == node::AclDenial::kNone ? 0 : ReasonOf(result.denial),
                 &data);
  modules.arg_frames().Pop();
}

RedisModuleACLLogEntryReason ReasonOf(node::AclDenial denial) {
  switch (denial) {
    case node::AclDenial::kAuth:
    case node::AclDenial::kCertificate:
      return REDISMODULE_ACL_LOG_AUTH;
    case node::AclDenial::kKey:
      return REDISMODULE_ACL_LOG_KEY;
    case node::AclDenial::kChannel:
      return REDISMODULE_ACL_LOG_CHANNEL;
    case node::AclDenial::kDatabase:
      return REDISMODULE_ACL_LOG_DB;
    case node::AclDenial::kNone:
    case node::AclDenial::kCommand:
      break;
  }
  return REDISMODULE_ACL_LOG_CMD;
}

}  // namespace slotmesh::modules
