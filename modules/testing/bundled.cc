// Test module "bundled": C++ that is linked with bundled_library.c.
//
//   bundled.version    what the library's function returns
//   bundled.runtime    mixes the allocators of libc, libstdc++ and the server; throws; prints
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <sstream>
#include <stdexcept>

#include "slotmesh_module.h"

extern "C" unsigned XXH_versionNumber();

namespace {

int Version(RedisModuleCtx* ctx, RedisModuleString**, int) {
  return RedisModule_ReplyWithLongLong(ctx, XXH_versionNumber());
}

int Runtime(RedisModuleCtx* ctx, RedisModuleString**, int) {
  // Volatile, so that the compiler does not remove the pairs of calls.
  void* volatile memory = strdup("x");
  std::free(memory);
  memory = RedisModule_Alloc(1);
  std::free(memory);
  memory = std::malloc(1);
  RedisModule_Free(memory);
  try {
    std::ostringstream text;
    text << "a text that is too long for a short string: " << 1.5;
    throw std::runtime_error(text.str());
  } catch (const std::exception& error) {
    std::cout << error.what() << '\n' << std::flush;
    return RedisModule_ReplyWithCString(ctx, error.what());
  }
}

}  // namespace

SLOTMESH_MODULE_ENTRY int RedisModule_OnLoad(RedisModuleCtx* ctx, RedisModuleString**, int) {
  const bool failed = RedisModule_Init(ctx, "bundled", 1, REDISMODULE_APIVER_1) ||
                      RedisModule_CreateCommand(ctx, "bundled.version", Version, "", 0, 0, 0) ||
                      RedisModule_CreateCommand(ctx, "bundled.runtime", Runtime, "", 0, 0, 0);
  return failed ? REDISMODULE_ERR : REDISMODULE_OK;
}
