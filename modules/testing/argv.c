/* Test module "argv": VM_CallArgv and the functions that go with it.
 *
 *   argv.call flags command ...    takes notes of the callbacks, and replies with them
 *   argv.raw command ...           forwards the command's reply unparsed
 *   argv.abort                     aborts the last call that waits
 *   argv.notes
 */
#include <errno.h>

#include "modules/testing/helpers.h"
#include "valkeymodule.h"

static ValkeyModuleCallArgvBlockedHandle* waiting;

static void OnNull(void* data) { Note("null"); }
static void OnNullString(void* data) { Note("null-string"); }
static void OnNullArray(void* data) { Note("null-array"); }
static void OnBulk(void* data, const char* text, size_t size) { Note("$%.*s", (int)size, text); }
static void OnSimple(void* data, const char* text, size_t size) { Note("+%.*s", (int)size, text); }
static void OnError(void* data, const char* text, size_t size) { Note("-%.*s", (int)size, text); }
static void OnInteger(void* data, long long value) { Note(":%lld", value); }
static void OnDouble(void* data, double value) { Note(",%g", value); }
static void OnArray(void* data, size_t size) { Note("array:%zu", size); }
static void OnMap(void* data, size_t size) { Note("map:%zu", size); }
static void OnEnd(void* data) { Note("end"); }
static void OnNoReply(void* data) { Note("no-reply"); }

static void OnBlocked(void* data, RedisModuleCtx* ctx, ValkeyModuleCallArgvBlockedHandle* call) {
  waiting = call;
  Note("blocked");
}

static int Forward(void* data, RedisModuleCtx* ctx, const char* bytes, size_t size) {
  VM_ReplyRaw(ctx, bytes, size);
  return 0;
}

static int Call(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  if (argc < 2) return RedisModule_WrongArity(ctx);
  const ValkeyModuleReplyHandlers handlers = {.version = VALKEYMODULE_REPLY_HANDLERS_VERSION,
                                              .null = OnNull,
                                              .nullBulkString = OnNullString,
                                              .nullArray = OnNullArray,
                                              .bulkString = OnBulk,
                                              .simpleString = OnSimple,
                                              .error = OnError,
                                              .integer = OnInteger,
                                              .doubleVal = OnDouble,
                                              .arrayStart = OnArray,
                                              .arrayEnd = OnEnd,
                                              .mapStart = OnMap,
                                              .mapEnd = OnEnd,
                                              .replyParsingError = OnNoReply,
                                              .onBlocked = OnBlocked};
  RedisModule_AutoMemory(ctx);
  if (VM_CallArgv(ctx, argv + 2, argc - 2, (int)Number(argv[1]), &handlers, NULL)) {
    Note("errno:%d", errno);
  }
  return TakeNotes(ctx, argv, argc);
}

static int Raw(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  const ValkeyModuleReplyHandlers handlers = {.version = VALKEYMODULE_REPLY_HANDLERS_VERSION,
                                              .bulkString = OnBulk,
                                              .onRespAvailable = Forward};
  return VM_CallArgv(ctx, argv + 1, argc - 1, 0, &handlers, NULL);
}

static int Abort(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  return RedisModule_ReplyWithLongLong(ctx, VM_CallArgvAbort(waiting) == REDISMODULE_OK);
}

SLOTMESH_MODULE_ENTRY int ValkeyModule_OnLoad(ValkeyModuleCtx* ctx, ValkeyModuleString** argv,
                                              int argc) {
  static const CommandRow kCommands[] = {{"argv.call", Call, "write", 0},
                                         {"argv.raw", Raw, "", 0},
                                         {"argv.abort", Abort, "", 0},
                                         {"argv.notes", TakeNotes, "", 0}};
  if (ValkeyModule_Init(ctx, "argv", 1, VALKEYMODULE_APIVER_1)) return VALKEYMODULE_ERR;
  return CreateCommands(ctx, kCommands, COUNT_OF(kCommands));
}
