// For sources that were written for Valkey: the interface of slotmesh_module.h under the names
// ValkeyModule_X and VALKEYMODULE_X.
//
// Most names are macros for their Redis forms (valkey_names.inc). This file defines those that
// differ. ValkeyModule_Init asks the server for the Valkey names, so the module gets Valkey's
// behaviour. It loads into slotmesh and Valkey, but not into Redis.
#ifndef SLOTMESH_MODULES_SDK_VALKEYMODULE_H_
#define SLOTMESH_MODULES_SDK_VALKEYMODULE_H_

#include "redismodule.h"
#include "valkey_names.inc"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct ValkeyModuleReplicationInfoV1 {
  uint64_t version;
  int primary;
  char* primary_host;
  int primary_port;
  char* replid1;
  char* replid2;
  uint64_t repl1_offset;
  uint64_t repl2_offset;
} ValkeyModuleReplicationInfoV1;
SLOTMESH_MODULE_SIZE(ValkeyModuleReplicationInfoV1, sizeof(RedisModuleReplicationInfoV1));

typedef ValkeyModuleReplicationInfoV1 ValkeyModuleReplicationInfo;
typedef ValkeyModuleAtomicSlotMigrationInfo ValkeyModuleAtomicSlotMigrationInfoV1;
typedef ValkeyModuleAuthenticationInfo ValkeyModuleAuthenticationInfoV1;
typedef ValkeyModuleCommandResultInfo ValkeyModuleCommandResultInfoV1;

SLOTMESH_MODULE_API int (*ValkeyModule_ACLCheckKeyPrefixPermissions)(RedisModuleUser* user,
                                                                     const char* prefix,
                                                                     size_t size,
                                                                     unsigned int flags);

#define SLOTMESH_MODULE_EVENT(name, id) \
  static const RedisModuleEvent ValkeyModuleEvent_##name = {VALKEYMODULE_EVENT_##id, 1}
SLOTMESH_MODULE_EVENT(AuthenticationAttempt, AUTHENTICATION_ATTEMPT);
SLOTMESH_MODULE_EVENT(AtomicSlotMigration, ATOMIC_SLOT_MIGRATION);
SLOTMESH_MODULE_EVENT(CommandResultSuccess, COMMAND_RESULT_SUCCESS);
SLOTMESH_MODULE_EVENT(CommandResultFailure, COMMAND_RESULT_FAILURE);
SLOTMESH_MODULE_EVENT(CommandResultRejected, COMMAND_RESULT_REJECTED);
SLOTMESH_MODULE_EVENT(CommandResultACLRejected, COMMAND_RESULT_ACL_REJECTED);
#undef SLOTMESH_MODULE_EVENT

#define VALKEYMODULE_GET_API(name) \
  RedisModule_GetApi("ValkeyModule_" #name, (void*)&ValkeyModule_##name)

// Fills the pointers and names the module. ERR if a module of that name is loaded.
// REQUIRES: called first in ValkeyModule_OnLoad, with its context.
__attribute__((unused)) static int ValkeyModule_Init(RedisModuleCtx* ctx, const char* name,
                                                     int version, int api_version) {
  RedisModule_GetApi = *(RedisModuleGetApiFunc*)(void*)ctx;  // NOLINT: C has no other cast.
#define SLOTMESH_MODULE_FUNCTION(result, name, parameters, checks) \
  (void)RedisModule_GetApi("ValkeyModule_" #name, (void*)&RedisModule_##name);
#include "api.inc"
#undef SLOTMESH_MODULE_FUNCTION
  RedisModule_ACLCheckKeyPrefixPermissions = NULL;  // It has another signature than Valkey's.
  (void)VALKEYMODULE_GET_API(ACLCheckKeyPrefixPermissions);
  if (RedisModule_IsModuleNameBusy(name)) return REDISMODULE_ERR;
  RedisModule_SetModuleAttribs(ctx, name, version, api_version);
  return REDISMODULE_OK;
}

#ifdef __cplusplus
}  // extern "C"
#endif

#endif  // SLOTMESH_MODULES_SDK_VALKEYMODULE_H_
