/* Test module "blobs": a data type that is one large buffer, as a Bloom filter is.
 *
 *   blobs.make key bytes      fills a new value with bytes that do not compress
 *   blobs.add key offset      adds 1 to a byte and to a signed count, which starts at -1
 *   blobs.get key             the size, the count and the sum of all bytes
 *   blobs.restore key size count offset chunk      what a rewrite emits
 *   blobs.fault what          none; abort, exit or hang in saves and rewrites; misspell the command
 *                             of rewrites; yield for one second in loads
 */
#include <unistd.h>

#include "modules/testing/helpers.h"

typedef struct Blob {
  int64_t count;
  size_t size;
  unsigned char* bytes;
} Blob;

static RedisModuleType* blob_type;
static char fault[16];

static void MisbehaveInSave(void) {
  if (strcmp(fault, "abort") == 0) abort();
  if (strcmp(fault, "exit") == 0) _exit(0);
  while (strcmp(fault, "hang") == 0) sleep(1);
}

static void Save(RedisModuleIO* io, void* value) {
  const Blob* blob = value;
  RedisModule_SaveSigned(io, blob->count);
  RedisModule_SaveStringBuffer(io, (const char*)blob->bytes, blob->size);
  MisbehaveInSave(); /* Last, so that a part of the value is on its way. */
}

static void Rewrite(RedisModuleIO* io, RedisModuleString* key, void* value) {
  enum { kChunk = 1 << 20 };
  const Blob* blob = value;
  const char* command = strcmp(fault, "misspell") == 0 ? "blobs.unknown" : "blobs.restore";
  for (size_t at = 0; at < blob->size; at += kChunk) {
    RedisModule_EmitAOF(io, command, "slllb", key, (long long)blob->size, (long long)blob->count,
                        (long long)at, blob->bytes + at,
                        blob->size - at < kChunk ? blob->size - at : (size_t)kChunk);
  }
  MisbehaveInSave();
}

static void* Load(RedisModuleIO* io, int encver) {
  for (int i = 0; i < 1000 && strcmp(fault, "yield") == 0; ++i) {
    RedisModule_Yield(RedisModule_GetContextFromIO(io), REDISMODULE_YIELD_FLAG_CLIENTS, "loading");
    usleep(1000);
  }
  Blob* blob = RedisModule_Alloc(sizeof(Blob));
  blob->count = RedisModule_LoadSigned(io);
  blob->bytes = (unsigned char*)RedisModule_LoadStringBuffer(io, &blob->size);
  return blob;
}

static void Free(void* value) {
  RedisModule_Free(((Blob*)value)->bytes);
  RedisModule_Free(value);
}

static size_t MemoryUsage(const void* value) {
  return RedisModule_MallocSize(((const Blob*)value)->bytes);
}

/* The value's bytes are not set. */
static Blob* Create(RedisModuleCtx* ctx, RedisModuleString* name, size_t size, int64_t count) {
  Blob* blob = RedisModule_Alloc(sizeof(Blob));
  *blob = (Blob){count, size, RedisModule_Alloc(size)};
  RedisModuleKey* key = RedisModule_OpenKey(ctx, name, REDISMODULE_WRITE);
  RedisModule_ModuleTypeSetValue(key, blob_type, blob);
  RedisModule_CloseKey(key);
  return blob;
}

static int Make(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 3 || Number(argv[2]) <= 0) return RedisModule_WrongArity(ctx);
  Blob* blob = Create(ctx, argv[1], (size_t)Number(argv[2]), -1);
  uint64_t state = 1;
  for (size_t i = 0; i < blob->size; ++i) {
    state = state * 6364136223846793005ULL + 1442695040888963407ULL; /* Knuth's MMIX generator. */
    blob->bytes[i] = (unsigned char)(state >> 56);
  }
  RedisModule_ReplicateVerbatim(ctx);
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

/* Null if the key holds no blob. */
static Blob* Open(RedisModuleCtx* ctx, RedisModuleString* name, int mode) {
  RedisModule_AutoMemory(ctx);
  RedisModuleKey* key = RedisModule_OpenKey(ctx, name, mode);
  if (RedisModule_ModuleTypeGetType(key) != blob_type) return NULL;
  return RedisModule_ModuleTypeGetValue(key);
}

static int Restore(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 6) return RedisModule_WrongArity(ctx);
  const size_t at = (size_t)Number(argv[4]);
  Blob* blob = at == 0 ? Create(ctx, argv[1], (size_t)Number(argv[2]), Number(argv[3]))
                       : Open(ctx, argv[1], REDISMODULE_READ | REDISMODULE_WRITE);
  size_t size = 0;
  const char* chunk = RedisModule_StringPtrLen(argv[5], &size);
  if (blob == NULL || at + size > blob->size) return RedisModule_ReplyWithError(ctx, "ERR no room");
  memcpy(blob->bytes + at, chunk, size);
  RedisModule_ReplicateVerbatim(ctx);
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

static int Add(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 3) return RedisModule_WrongArity(ctx);
  Blob* blob = Open(ctx, argv[1], REDISMODULE_READ | REDISMODULE_WRITE);
  if (blob == NULL) return RedisModule_ReplyWithError(ctx, "ERR no blob");
  ++blob->bytes[(size_t)Number(argv[2]) % blob->size];
  RedisModule_ReplicateVerbatim(ctx);
  return RedisModule_ReplyWithLongLong(ctx, ++blob->count);
}

static int Get(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 2) return RedisModule_WrongArity(ctx);
  const Blob* blob = Open(ctx, argv[1], REDISMODULE_READ);
  if (blob == NULL) return RedisModule_ReplyWithNull(ctx);
  long long sum = 0;
  for (size_t i = 0; i < blob->size; ++i) sum += blob->bytes[i];
  RedisModule_ReplyWithArray(ctx, 3);
  RedisModule_ReplyWithLongLong(ctx, (long long)blob->size);
  RedisModule_ReplyWithLongLong(ctx, blob->count);
  return RedisModule_ReplyWithLongLong(ctx, sum);
}

static int Fault(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 2) return RedisModule_WrongArity(ctx);
  (void)snprintf(fault, sizeof(fault), "%s", Text(argv[1]));
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

SLOTMESH_MODULE_ENTRY int RedisModule_OnLoad(RedisModuleCtx* ctx, RedisModuleString** argv,
                                             int argc) {
  static const CommandRow kCommands[] = {{"blobs.make", Make, "write deny-oom", 1},
                                         {"blobs.restore", Restore, "write", 1},
                                         {"blobs.add", Add, "write", 1},
                                         {"blobs.get", Get, "readonly", 1},
                                         {"blobs.fault", Fault, "", 0}};
  if (RedisModule_Init(ctx, "blobs", 1, REDISMODULE_APIVER_1) != REDISMODULE_OK) {
    return REDISMODULE_ERR;
  }
  /* Valkey moves no slots while a module without this option is loaded. */
  RedisModule_SetModuleOptions(ctx, VALKEYMODULE_OPTIONS_HANDLE_ATOMIC_SLOT_MIGRATION);
  RedisModuleTypeMethods methods = {.version = 1,
                                    .rdb_load = Load,
                                    .rdb_save = Save,
                                    .aof_rewrite = Rewrite,
                                    .mem_usage = MemoryUsage,
                                    .free = Free};
  blob_type = RedisModule_CreateDataType(ctx, "test-blob", 0, &methods);
  if (blob_type == NULL) return REDISMODULE_ERR;
  return CreateCommands(ctx, kCommands, COUNT_OF(kCommands));
}

/* Runs only after a refused load. Redis leaves the type to the module then. */
SLOTMESH_MODULE_ENTRY int RedisModule_OnUnload(RedisModuleCtx* ctx) {
  RedisModule_Free(blob_type);
  return REDISMODULE_OK;
}
