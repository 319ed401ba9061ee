/* Test module "scribe": writes from each kind of context, for e2e/journal_search.
 *
 * It replicates in two ways. An "opened" write uses the key API, and then Replicate or
 * ReplicateVerbatim. A "called" write uses Call with "!".
 *
 *   scribe.push key             appends to a list, opened
 *   scribe.call key command...  runs the command, called
 *   scribe.rerun key command... runs the command, and replicates itself verbatim
 *   scribe.copy key source      sets the key from an undeclared string, verbatim
 *   scribe.attempt key          appends to a list, verbatim, and replies with an error
 *   scribe.later key            blocks its client, and appends from a timer in both ways
 *   scribe.hold key             blocks its client until scribe.release, which delays a move's walk
 *   scribe.release
 *   scribe.start prefix         starts a timer and a thread, which append to lists with that prefix
 *   scribe.counts               those lists, each with the number of appends that the API accepted
 *   scribe.stop
 *
 * An RPUSH to a key that ends in ":called" makes a notification and its job append to further
 * lists. The server's lock guards all variables.
 */
#include <pthread.h>
#include <stdbool.h>
#include <unistd.h>

#include "modules/testing/helpers.h"

enum { kNameBytes = 256, kFirstWholeDatabase = 16384, kPauseMillis = 1 };

static char prefix[kNameBytes]; /* Empty unless the background writers run. */
static int prefix_database;
static RedisModuleDict* counts; /* From a list's name to a counter. */
static RedisModuleTimerID timer;
static long long run; /* A thread ends when this number is no longer its own. */
static RedisModuleBlockedClient* held;

/* --- The two ways. --- */

static void Count(RedisModuleString* name) {
  if (prefix[0] == '\0' || strncmp(Text(name), prefix, strlen(prefix)) != 0) return;
  long long* count = RedisModule_DictGet(counts, name, NULL);
  if (count == NULL) {
    count = RedisModule_Calloc(1, sizeof(*count));
    RedisModule_DictSet(counts, name, count);
  }
  ++*count;
}

/* Returns false if the API refused the write. The caller replicates it. */
static bool PushOpened(RedisModuleCtx* ctx, RedisModuleString* name) {
  RedisModuleKey* key = RedisModule_OpenKey(ctx, name, REDISMODULE_WRITE);
  if (key == NULL) return false;
  RedisModuleString* element = RedisModule_CreateString(ctx, "x", 1);
  const bool pushed = RedisModule_ListPush(key, REDISMODULE_LIST_TAIL, element) == REDISMODULE_OK;
  RedisModule_FreeString(ctx, element);
  RedisModule_CloseKey(key);
  return pushed;
}

/* Frees the reply. */
static bool Succeeded(RedisModuleCallReply* reply) {
  if (reply == NULL) return false;
  const bool succeeded = RedisModule_CallReplyType(reply) != REDISMODULE_REPLY_ERROR;
  RedisModule_FreeCallReply(reply);
  return succeeded;
}

/* Appends to the lists "<stem>:<writer>:opened" and "<stem>:<writer>:called". */
static void PushBothWays(RedisModuleCtx* ctx, const char* stem, const char* writer) {
  RedisModuleString* name = RedisModule_CreateStringPrintf(ctx, "%s:%s:opened", stem, writer);
  if (PushOpened(ctx, name)) {
    RedisModule_Replicate(ctx, "RPUSH", "sc", name, "x");
    Count(name);
  }
  RedisModule_FreeString(ctx, name);
  name = RedisModule_CreateStringPrintf(ctx, "%s:%s:called", stem, writer);
  if (Succeeded(RedisModule_Call(ctx, "RPUSH", "!sc", name, "x"))) Count(name);
  RedisModule_FreeString(ctx, name);
}

/* --- Commands. --- */

static int Push(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 2) return RedisModule_WrongArity(ctx);
  if (!PushOpened(ctx, argv[1])) return RedisModule_ReplyWithError(ctx, "ERR not pushed");
  RedisModule_Replicate(ctx, "RPUSH", "sc", argv[1], "x");
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

static int Run(RedisModuleCtx* ctx, const char* format, RedisModuleString** argv, int argc) {
  if (argc < 3) return RedisModule_WrongArity(ctx);
  RedisModuleCallReply* reply =
      RedisModule_Call(ctx, Text(argv[2]), format, argv + 3, (size_t)argc - 3);
  if (reply == NULL) return RedisModule_ReplyWithError(ctx, "ERR not called");
  RedisModule_ReplyWithCallReply(ctx, reply);
  RedisModule_FreeCallReply(reply);
  return REDISMODULE_OK;
}

static int Call(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  return Run(ctx, "!v", argv, argc);
}

static int Rerun(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  RedisModule_ReplicateVerbatim(ctx);
  return Run(ctx, "v", argv, argc);
}

static int Copy(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 3) return RedisModule_WrongArity(ctx);
  RedisModule_AutoMemory(ctx);
  RedisModuleKey* source = RedisModule_OpenKey(ctx, argv[2], REDISMODULE_READ);
  size_t size = 0;
  const char* bytes = RedisModule_KeyType(source) == REDISMODULE_KEYTYPE_STRING
                          ? RedisModule_StringDMA(source, &size, REDISMODULE_READ)
                          : "";
  RedisModuleString* value = RedisModule_CreateString(ctx, bytes, size);
  RedisModuleKey* key = RedisModule_OpenKey(ctx, argv[1], REDISMODULE_WRITE);
  if (key == NULL || RedisModule_StringSet(key, value) != REDISMODULE_OK) {
    return RedisModule_ReplyWithError(ctx, "ERR not set");
  }
  RedisModule_ReplicateVerbatim(ctx);
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

static int Attempt(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 2) return RedisModule_WrongArity(ctx);
  if (PushOpened(ctx, argv[1])) RedisModule_ReplicateVerbatim(ctx);
  return RedisModule_ReplyWithError(ctx, "LIMITED too many attempts");
}

/* --- Commands that finish later. --- */

static int ReplyOk(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

typedef struct Later {
  RedisModuleBlockedClient* client;
  char stem[kNameBytes];
} Later;

/* A move waits for the blocked command, so this timer need not ask AvoidReplicaTraffic. */
static void FinishLater(RedisModuleCtx* ctx, void* data) {
  Later* later = data;
  PushBothWays(ctx, later->stem, "later");
  RedisModule_UnblockClient(later->client, NULL);
  RedisModule_Free(later);
}

static int BeginLater(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 2) return RedisModule_WrongArity(ctx);
  Later* later = RedisModule_Alloc(sizeof(*later));
  (void)snprintf(later->stem, sizeof(later->stem), "%s", Text(argv[1]));
  later->client = RedisModule_BlockClient(ctx, ReplyOk, NULL, NULL, 0);
  RedisModule_CreateTimer(ctx, 0, FinishLater, later);
  return REDISMODULE_OK;
}

static int Hold(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (held != NULL) return RedisModule_ReplyWithError(ctx, "ERR a client is held already");
  held = RedisModule_BlockClient(ctx, ReplyOk, NULL, NULL, 0);
  return REDISMODULE_OK;
}

static int Release(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  const bool holds = held != NULL;
  if (holds) RedisModule_UnblockClient(held, NULL);
  held = NULL;
  return RedisModule_ReplyWithLongLong(ctx, holds);
}

/* --- Notifications. --- */

static void RunJob(RedisModuleCtx* ctx, void* stem) { PushBothWays(ctx, stem, "job"); }

/* Replicas and files get these writes from the journal, and must not repeat them. */
static int OnListEvent(RedisModuleCtx* ctx, int type, const char* event, RedisModuleString* key) {
  const int replays = REDISMODULE_CTX_FLAGS_SLAVE | REDISMODULE_CTX_FLAGS_LOADING |
                      REDISMODULE_CTX_FLAGS_REPLICATED;
  const char* name = Text(key);
  const char* ending = strrchr(name, ':');
  const bool watched = ending != NULL && strcmp(ending, ":called") == 0 &&
                       strstr(name, ":called:") == NULL && strcmp(event, "rpush") == 0;
  if (!watched || (RedisModule_GetContextFlags(ctx) & replays) != 0) return REDISMODULE_OK;
  char* stem = RedisModule_Strdup(name);
  PushBothWays(ctx, stem, "notification");
  if (RedisModule_AddPostNotificationJob(ctx, RunJob, stem, RedisModule_Free) != REDISMODULE_OK) {
    RedisModule_Free(stem);
  }
  return REDISMODULE_OK;
}

/* --- Background writers. --- */

/* The key API also opens keys that have moved away. Only Call knows a whole database's owner. */
static bool OwnsLists(RedisModuleCtx* ctx) {
  if (RedisModule_SelectDb(ctx, prefix_database) != REDISMODULE_OK) return false;
  if (prefix_database >= kFirstWholeDatabase) {
    return Succeeded(RedisModule_Call(ctx, "EXISTS", "c", prefix));
  }
  const unsigned slot = RedisModule_ClusterKeySlotC(prefix, strlen(prefix));
  return RedisModule_ClusterCanAccessKeysInSlot((int)slot) != 0;
}

static void WriteInBackground(RedisModuleCtx* ctx, const char* writer) {
  if (!RedisModule_AvoidReplicaTraffic() && OwnsLists(ctx)) PushBothWays(ctx, prefix, writer);
}

static void OnTimer(RedisModuleCtx* ctx, void* data) {
  WriteInBackground(ctx, "timer");
  timer = RedisModule_CreateTimer(ctx, kPauseMillis, OnTimer, NULL);
}

static void* RunThread(void* argument) {
  const long long own_run = *(long long*)argument;
  RedisModule_Free(argument);
  RedisModuleCtx* ctx = RedisModule_GetThreadSafeContext(NULL);
  for (bool runs = true; runs; usleep(kPauseMillis * 1000)) {
    RedisModule_ThreadSafeContextLock(ctx);
    runs = run == own_run;
    if (runs) WriteInBackground(ctx, "thread");
    RedisModule_ThreadSafeContextUnlock(ctx);
  }
  RedisModule_FreeThreadSafeContext(ctx);
  return NULL;
}

/* Replies with the counts, if `reply` is set. Otherwise it frees them. */
static void VisitCounts(RedisModuleCtx* ctx, bool reply) {
  RedisModuleDictIter* iterator = RedisModule_DictIteratorStartC(counts, "^", NULL, 0);
  size_t size = 0;
  void* count = NULL;
  for (const char* name; (name = RedisModule_DictNextC(iterator, &size, &count)) != NULL;) {
    if (reply) {
      RedisModule_ReplyWithStringBuffer(ctx, name, size);
      RedisModule_ReplyWithLongLong(ctx, *(long long*)count);
    } else {
      RedisModule_Free(count);
    }
  }
  RedisModule_DictIteratorStop(iterator);
}

static int Start(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc != 2) return RedisModule_WrongArity(ctx);
  if (prefix[0] != '\0') return RedisModule_ReplyWithError(ctx, "ERR the writers run already");
  long long* own_run = RedisModule_Alloc(sizeof(*own_run));
  *own_run = run;
  pthread_t thread;
  if (pthread_create(&thread, NULL, RunThread, own_run) != 0) {
    RedisModule_Free(own_run);
    return RedisModule_ReplyWithError(ctx, "ERR no thread");
  }
  pthread_detach(thread);
  VisitCounts(ctx, false);
  RedisModule_FreeDict(NULL, counts);
  counts = RedisModule_CreateDict(NULL);
  (void)snprintf(prefix, sizeof(prefix), "%s", Text(argv[1]));
  prefix_database = RedisModule_GetSelectedDb(ctx);
  timer = RedisModule_CreateTimer(ctx, kPauseMillis, OnTimer, NULL);
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

static int Counts(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  RedisModule_ReplyWithMap(ctx, (long)RedisModule_DictSize(counts));
  VisitCounts(ctx, true);
  return REDISMODULE_OK;
}

static int Stop(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (prefix[0] != '\0') RedisModule_StopTimer(ctx, timer, NULL);
  prefix[0] = '\0';
  ++run;
  return RedisModule_ReplyWithSimpleString(ctx, "OK");
}

SLOTMESH_MODULE_ENTRY int RedisModule_OnLoad(RedisModuleCtx* ctx, RedisModuleString** argv,
                                             int argc) {
  static const CommandRow kCommands[] = {{"scribe.push", Push, "write", 1},
                                         {"scribe.call", Call, "write", 1},
                                         {"scribe.rerun", Rerun, "write", 1},
                                         {"scribe.copy", Copy, "write", 1},
                                         {"scribe.attempt", Attempt, "write", 1},
                                         {"scribe.later", BeginLater, "write", 1},
                                         {"scribe.hold", Hold, "write", 1},
                                         {"scribe.release", Release, "", 0},
                                         {"scribe.start", Start, "", 1},
                                         {"scribe.counts", Counts, "", 0},
                                         {"scribe.stop", Stop, "", 0}};
  const int failed =
      RedisModule_Init(ctx, "scribe", 1, REDISMODULE_APIVER_1) ||
      RedisModule_SubscribeToKeyspaceEvents(ctx, REDISMODULE_NOTIFY_LIST, OnListEvent);
  if (failed) return REDISMODULE_ERR;
  counts = RedisModule_CreateDict(NULL);
  return CreateCommands(ctx, kCommands, COUNT_OF(kCommands));
}
