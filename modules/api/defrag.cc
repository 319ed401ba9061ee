// Defragmentation, as callbacks see it.
#include <cstdlib>

#include "modules/api/groups.h"
#include "modules/context.h"
#include "modules/defragmenter.h"
#include "modules/modules.h"
#include "modules/process.h"

namespace slotmesh::modules {
namespace {

int RegisterDefragFunc(RedisModuleCtx* ctx, RedisModuleDefragFunc function) noexcept {
  ctx->modules.defragmenter().Register(*ctx->module, function);
  return REDISMODULE_OK;
}
int RegisterDefragFunc2(RedisModuleCtx* ctx, RedisModuleDefragFunc2 step) noexcept {
  ctx->modules.defragmenter().RegisterStep(*ctx->module, step);
  return REDISMODULE_OK;
}
int RegisterDefragCallbacks(RedisModuleCtx* ctx, RedisModuleDefragFunc start,
                            RedisModuleDefragFunc end) noexcept {
  ctx->modules.defragmenter().RegisterEnds(*ctx->module, start, end);
  return REDISMODULE_OK;
}

// Null: it stays where it is.
void* DefragAlloc(RedisModuleDefragCtx* ctx, void* memory) noexcept {
  void* const moved = ctx->mover.Move(memory);
  return moved == memory ? nullptr : moved;
}
// Others may hold the string, too: it stays.
RedisModuleString* DefragString(RedisModuleDefragCtx*, RedisModuleString*) noexcept {
  return nullptr;
}
void* DefragAllocRaw(RedisModuleDefragCtx*, size_t size) noexcept { return std::malloc(size); }
void DefragFreeRaw(RedisModuleDefragCtx*, void* memory) noexcept { std::free(memory); }

int DefragShouldStop(RedisModuleDefragCtx* ctx) noexcept { return ctx->ShouldStop() ? 1 : 0; }
// A value that takes one call has no cursor.
int DefragCursorSet(RedisModuleDefragCtx* ctx, unsigned long cursor) noexcept {
  if (ctx->cursor == nullptr) return REDISMODULE_ERR;
  *ctx->cursor = cursor;
  return REDISMODULE_OK;
}
int DefragCursorGet(RedisModuleDefragCtx* ctx, unsigned long* cursor) noexcept {
  if (ctx->cursor == nullptr) return REDISMODULE_ERR;
  *cursor = *ctx->cursor;
  return REDISMODULE_OK;
}
int GetDbIdFromDefragCtx(RedisModuleDefragCtx* ctx) noexcept { return ctx->database; }
const RedisModuleString* GetKeyNameFromDefragCtx(RedisModuleDefragCtx* ctx) noexcept {
  return ctx->name.get();
}

const ApiEntry kDefragFunctions[] = {
    {"RegisterDefragFunc", &RegisterDefragFunc},
    {"RegisterDefragCallbacks", &RegisterDefragCallbacks},
    {"DefragAlloc", &DefragAlloc},
    {"DefragRedisModuleString", &DefragString},
    {"DefragValkeyModuleString", &DefragString},
    {"DefragAllocRaw", &DefragAllocRaw},
    {"DefragFreeRaw", &DefragFreeRaw},
    {"DefragShouldStop", &DefragShouldStop},
    {"DefragCursorSet", &DefragCursorSet},
    {"DefragCursorGet", &DefragCursorGet},
    {"GetDbIdFromDefragCtx", &GetDbIdFromDefragCtx},
    {"GetKeyNameFromDefragCtx", &GetKeyNameFromDefragCtx},
    {"RegisterDefragFunc2", &RegisterDefragFunc2},
};

}  // namespace

ApiGroup DefragFunctions() { return kDefragFunctions; }

}  // namespace slotmesh::modules
