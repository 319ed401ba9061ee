// Types and constants that only Valkey 9 has. Redis 8 uses some of the numbers differently
// (abi_redis.h). A module gets these meanings if it looks functions up as ValkeyModule_<name>.
#ifndef SLOTMESH_MODULES_SDK_ABI_VALKEY_H_
#define SLOTMESH_MODULES_SDK_ABI_VALKEY_H_

#include "abi.h"

#ifdef __cplusplus
extern "C" {
#endif

#define VALKEYMODULE_CTX_FLAGS_SLOT_IMPORT_CLIENT (1 << 25)
#define VALKEYMODULE_OPTIONS_SKIP_COMMAND_VALIDATION (1 << 4)
#define VALKEYMODULE_OPTIONS_HANDLE_ATOMIC_SLOT_MIGRATION (1 << 5)
#define VALKEYMODULE_CONFIG_UNSIGNED (1ULL << 9)

typedef unsigned long long (*ValkeyModuleConfigGetUnsignedNumericFunc)(const char* name,
                                                                       void* data);
typedef int (*ValkeyModuleConfigSetUnsignedNumericFunc)(const char* name, unsigned long long value,
                                                        void* data, RedisModuleString** error);

#define VALKEYMODULE_EVENT_AUTHENTICATION_ATTEMPT 18
#define VALKEYMODULE_EVENT_ATOMIC_SLOT_MIGRATION 19
#define VALKEYMODULE_EVENT_COMMAND_RESULT_SUCCESS 20
#define VALKEYMODULE_EVENT_COMMAND_RESULT_FAILURE 21
#define VALKEYMODULE_EVENT_COMMAND_RESULT_REJECTED 22
#define VALKEYMODULE_EVENT_COMMAND_RESULT_ACL_REJECTED 23
#define VALKEYMODULE_SUBEVENT_ATOMIC_SLOT_MIGRATION_IMPORT_STARTED 0
#define VALKEYMODULE_SUBEVENT_ATOMIC_SLOT_MIGRATION_EXPORT_STARTED 1
#define VALKEYMODULE_SUBEVENT_ATOMIC_SLOT_MIGRATION_IMPORT_ABORTED 2
#define VALKEYMODULE_SUBEVENT_ATOMIC_SLOT_MIGRATION_EXPORT_ABORTED 3
#define VALKEYMODULE_SUBEVENT_ATOMIC_SLOT_MIGRATION_IMPORT_COMPLETED 4
#define VALKEYMODULE_SUBEVENT_ATOMIC_SLOT_MIGRATION_EXPORT_COMPLETED 5
#define VALKEYMODULE_AUTH_RESULT_GRANTED 0
#define VALKEYMODULE_AUTH_RESULT_DENIED 1

typedef struct ValkeyModuleAuthenticationInfo {
  uint64_t version;
  uint64_t client_id;
  const char* username;
  const char* module_name;  // Null unless a module decided.
  int result;
} ValkeyModuleAuthenticationInfo;

typedef struct ValkeyModuleSlotRange {
  int start;
  int end;  // Included.
} ValkeyModuleSlotRange;

typedef struct ValkeyModuleAtomicSlotMigrationInfo {
  uint64_t version;
  char job_name[REDISMODULE_NODE_ID_LEN + 1];
  ValkeyModuleSlotRange* slot_ranges;
  uint32_t num_slot_ranges;
} ValkeyModuleAtomicSlotMigrationInfo;

typedef struct ValkeyModuleCommandResultInfo {
  uint64_t version;
  const char* command_name;  // Null for an unknown command.
  long long duration_us;
  long long dirty;
  uint64_t client_id;
  int is_module_client;
  int argc;
  RedisModuleString** argv;
  const char* rejection_context;  // The error, or the denied key or channel. May be null.
} ValkeyModuleCommandResultInfo;

#ifdef __cplusplus
}  // extern "C"
#endif

SLOTMESH_MODULE_SIZE(ValkeyModuleAuthenticationInfo, 40);
SLOTMESH_MODULE_SIZE(ValkeyModuleAtomicSlotMigrationInfo, 72);
SLOTMESH_MODULE_SIZE(ValkeyModuleCommandResultInfo, 64);

#endif  // SLOTMESH_MODULES_SDK_ABI_VALKEY_H_
