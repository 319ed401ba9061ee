/* Test module "unruly": writes in ways that its commands' rows do not announce.
 *
 *   unruly.attempt key         counts in the key, replicates itself, and replies with an error
 *   unruly.mirror key other    sets the key from the undeclared `other`, and replicates itself
 *   unruly.size key            sets the key to the number of keys, and replicates itself
 *   unruly.strict key word...  runs the words by the rules of scripts, and replicates itself
 *   unruly.quietly word...     runs the words, and replicates nothing
 *   unruly.tell word...        replicates the words, and runs nothing
 *   unruly.locked word...      runs the words while it holds the lock of its fork handlers
 *   unruly.avoids              replies with AvoidReplicaTraffic
 *   unruly.start who how key   writes to the key again and again, while this node has the key
 *   unruly.counts              counts the accepted, refused and avoided writes, and the missed keys
 *   unruly.stop                ends those writes
 *
 * `who` is "timer", "thread", or "job", which follows each SET and expiry. `how` is a name in
 * `manners`.
 */
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <unistd.h>

#include "modules/testing/helpers.h"

static RedisModuleCallReply* Run(RedisModuleCtx* ctx, const char* format, RedisModuleString** words,
                                 int count) {
  return RedisModule_Call(ctx, Text(words[0]), format, words + 1, (size_t)count - 1);
}

static int Answer(RedisModuleCtx* ctx, RedisModuleCallReply* reply) {
  if (reply == NULL) return RedisModule_ReplyWithError(ctx, "ERR the call was refused");
  return RedisModule_ReplyWithCallReply(ctx, reply);
}

static int Attempt(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  RedisModule_AutoMemory(ctx);
  RedisModule_Call(ctx, "INCR", "s", argv[1]);
  RedisModule_ReplicateVerbatim(ctx);
  return RedisModule_ReplyWithError(ctx, "ERR too many attempts");
}

static int Mirror(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 3) return RedisModule_WrongArity(ctx);
  RedisModule_AutoMemory(ctx);
  RedisModuleKey* other = RedisModule_OpenKey(ctx, argv[2], REDISMODULE_READ);
  size_t size = 0;
  const char* bytes = other == NULL ? "" : RedisModule_StringDMA(other, &size, REDISMODULE_READ);
  RedisModule_ReplicateVerbatim(ctx);
  return Answer(ctx, RedisModule_Call(ctx, "SET", "sb", argv[1], bytes, size));
}

static int Size(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  RedisModule_AutoMemory(ctx);
  const long long size = (long long)RedisModule_DbSize(ctx);
  RedisModule_ReplicateVerbatim(ctx);
  return Answer(ctx, RedisModule_Call(ctx, "SET", "sl", argv[1], size));
}

static int Strict(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc < 3) return RedisModule_WrongArity(ctx);
  RedisModule_AutoMemory(ctx);
  RedisModule_ReplicateVerbatim(ctx);
  return Answer(ctx, Run(ctx, "Sv", argv + 2, argc - 2));
}

static int Quietly(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc < 2) return RedisModule_WrongArity(ctx);
  RedisModule_AutoMemory(ctx);
  return Answer(ctx, Run(ctx, "v", argv + 1, argc - 1));
}

static int Tell(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc < 2) return RedisModule_WrongArity(ctx);
  const int result = RedisModule_Replicate(ctx, Text(argv[1]), "v", argv + 2, (size_t)argc - 2);
  return RedisModule_ReplyWithLongLong(ctx, result == REDISMODULE_OK);
}

static pthread_mutex_t fork_lock = PTHREAD_MUTEX_INITIALIZER;
static void LockForFork(void) { pthread_mutex_lock(&fork_lock); }
static void UnlockAfterFork(void) { pthread_mutex_unlock(&fork_lock); }

static int Locked(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc < 2) return RedisModule_WrongArity(ctx);
  RedisModule_AutoMemory(ctx);
  pthread_mutex_lock(&fork_lock);
  RedisModuleCallReply* reply = Run(ctx, "!v", argv + 1, argc - 1);
  pthread_mutex_unlock(&fork_lock);
  return Answer(ctx, reply);
}

static int Avoids(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  return RedisModule_ReplyWithLongLong(ctx, RedisModule_AvoidReplicaTraffic());
}

/* --- Writes in the background. Each manner returns 1 if the server has accepted its write. --- */

static RedisModuleString* target;
static long long accepted, refused, avoided, missed;

/* Replicates even after a refusal, as modules do that never expect one. */
static int Push(RedisModuleCtx* ctx, RedisModuleKey* key) {
  const int result = RedisModule_ListPush(key, REDISMODULE_LIST_TAIL, target);
  RedisModule_Replicate(ctx, "RPUSH", "ss", target, target);
  return result == REDISMODULE_OK;
}

static int ReplicateFirst(RedisModuleCtx* ctx, RedisModuleKey* key) {
  RedisModule_Replicate(ctx, "RPUSH", "ss", target, target);
  return RedisModule_ListPush(key, REDISMODULE_LIST_TAIL, target) == REDISMODULE_OK;
}

static int CallPush(RedisModuleCtx* ctx, const char* format) {
  RedisModuleCallReply* reply = RedisModule_Call(ctx, "RPUSH", format, target, target);
  const int pushed = RedisModule_CallReplyType(reply) == REDISMODULE_REPLY_INTEGER;
  if (reply != NULL) RedisModule_FreeCallReply(reply);
  return pushed;
}

static int Call(RedisModuleCtx* ctx, RedisModuleKey* key) { return CallPush(ctx, "!ss"); }

static int CallAndReplicate(RedisModuleCtx* ctx, RedisModuleKey* key) {
  const int pushed = CallPush(ctx, "ss");
  RedisModule_Replicate(ctx, "RPUSH", "ss", target, target);
  return pushed;
}

/* Counts in a string of decimal digits. */
static int InPlace(RedisModuleCtx* ctx, RedisModuleKey* key) {
  size_t size = 0;
  char* digits = RedisModule_StringDMA(key, &size, REDISMODULE_WRITE);
  if (digits == NULL) return 0;
  for (size_t i = size; i > 0 && ++digits[i - 1] > '9'; --i) digits[i - 1] = '0';
  RedisModule_Replicate(ctx, "SET", "sb", target, digits, size);
  return 1;
}

static int SetField(RedisModuleCtx* ctx, RedisModuleKey* key) {
  pthread_mutex_lock(&fork_lock);
  RedisModule_HashSet(key, REDISMODULE_HASH_NONE, target, target, NULL);
  pthread_mutex_unlock(&fork_lock);
  return RedisModule_Replicate(ctx, "HSET", "sss", target, target, target) == REDISMODULE_OK;
}

typedef struct Manner {
  const char* name;
  int (*write)(RedisModuleCtx* ctx, RedisModuleKey* key);
  int asks; /* It obeys AvoidReplicaTraffic. */
} Manner;

static const Manner manners[] = {
    {"polite", Push, 1},
    {"rude", Push, 0},
    {"replicate-first", ReplicateFirst, 0},
    {"call", Call, 0},
    {"call-and-replicate", CallAndReplicate, 0},
    {"in-place", InPlace, 0},
    {"locked", SetField, 0},
};
static const Manner* manner; /* Null while nobody writes. */
static int follows_sets;
/* Each timer and thread ends when this changes. */
static atomic_size_t run;

static void Write(RedisModuleCtx* ctx) {
  if (manner == NULL || (RedisModule_GetContextFlags(ctx) & REDISMODULE_CTX_FLAGS_SLAVE)) return;
  if (manner->asks && RedisModule_AvoidReplicaTraffic()) {
    ++avoided;
    return;
  }
  RedisModuleKey* key = RedisModule_OpenKey(ctx, target, REDISMODULE_READ | REDISMODULE_WRITE);
  if (RedisModule_KeyType(key) == REDISMODULE_KEYTYPE_EMPTY) {
    ++missed;
  } else {
    ++*(manner->write(ctx, key) ? &accepted : &refused);
  }
  RedisModule_CloseKey(key);
}

static void OnTimer(RedisModuleCtx* ctx, void* own_run) {
  if ((size_t)own_run != run) return;
  Write(ctx);
  RedisModule_CreateTimer(ctx, 1, OnTimer, own_run);
}

static void* RunThread(void* own_run) {
  RedisModuleCtx* ctx = RedisModule_GetThreadSafeContext(NULL);
  while ((size_t)own_run == run) {
    RedisModule_ThreadSafeContextLock(ctx);
    Write(ctx);
    RedisModule_ThreadSafeContextUnlock(ctx);
    usleep(200);
  }
  RedisModule_FreeThreadSafeContext(ctx);
  return NULL;
}

static void OnJob(RedisModuleCtx* ctx, void* unused) { Write(ctx); }

static int OnEvent(RedisModuleCtx* ctx, int type, const char* event, RedisModuleString* key) {
  if (follows_sets) RedisModule_AddPostNotificationJob(ctx, OnJob, NULL, NULL);
  return REDISMODULE_OK;
}

static int Stop(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  ++run;
  manner = NULL;
  follows_sets = 0;
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

static int Start(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 4) return RedisModule_WrongArity(ctx);
  for (size_t i = 0; i < COUNT_OF(manners); ++i) {
    if (strcmp(manners[i].name, Text(argv[2])) == 0) manner = &manners[i];
  }
  if (manner == NULL) return RedisModule_ReplyWithError(ctx, "ERR unknown manner");
  if (target != NULL) RedisModule_FreeString(NULL, target);
  target = RedisModule_CreateStringFromString(NULL, argv[3]);
  accepted = refused = avoided = missed = 0;
  void* own_run = (void*)++run; /* NOLINT(performance-no-int-to-ptr): the callbacks' only data. */
  follows_sets = strcmp(Text(argv[1]), "job") == 0;
  if (strcmp(Text(argv[1]), "timer") == 0) RedisModule_CreateTimer(ctx, 1, OnTimer, own_run);
  pthread_t thread;
  if (strcmp(Text(argv[1]), "thread") == 0 &&
      pthread_create(&thread, NULL, RunThread, own_run) == 0)
    pthread_detach(thread);
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

static int Counts(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  RedisModule_ReplyWithArray(ctx, 4);
  RedisModule_ReplyWithLongLong(ctx, accepted);
  RedisModule_ReplyWithLongLong(ctx, refused);
  RedisModule_ReplyWithLongLong(ctx, avoided);
  return RedisModule_ReplyWithLongLong(ctx, missed);
}

SLOTMESH_MODULE_ENTRY int RedisModule_OnLoad(RedisModuleCtx* ctx, RedisModuleString** argv,
                                             int argc) {
  if (RedisModule_Init(ctx, "unruly", 1, REDISMODULE_APIVER_1) != REDISMODULE_OK) {
    return REDISMODULE_ERR;
  }
  static const CommandRow rows[] = {
      {"unruly.attempt", Attempt, "write", 1},
      {"unruly.mirror", Mirror, "write", 1},
      {"unruly.size", Size, "write", 1},
      {"unruly.strict", Strict, "write", 1},
      {"unruly.quietly", Quietly, "write", 0},
      {"unruly.tell", Tell, "write", 0},
      {"unruly.locked", Locked, "write", 0},
      {"unruly.avoids", Avoids, "", 0},
      {"unruly.start", Start, "", 0},
      {"unruly.counts", Counts, "", 0},
      {"unruly.stop", Stop, "", 0},
  };
  pthread_atfork(LockForFork, UnlockAfterFork, UnlockAfterFork);
  RedisModule_SubscribeToKeyspaceEvents(ctx, REDISMODULE_NOTIFY_STRING | REDISMODULE_NOTIFY_EXPIRED,
                                        OnEvent);
  return CreateCommands(ctx, rows, COUNT_OF(rows));
}
