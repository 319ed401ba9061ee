// For sources that were written for Redis: slotmesh_module.h under the name that they include, with
// the further names that they expect from it.
#ifndef SLOTMESH_MODULES_SDK_REDISMODULE_H_
#define SLOTMESH_MODULES_SDK_REDISMODULE_H_

#include <stdio.h>
#include <sys/types.h>

#include "slotmesh_module.h"

#define REDISMODULE_ATTR_UNUSED __attribute__((unused))

typedef RedisModuleCronLoopV1 RedisModuleCronLoopInfo;
typedef RedisModuleLoadingProgressV1 RedisModuleLoadingProgressInfo;

#endif  // SLOTMESH_MODULES_SDK_REDISMODULE_H_
