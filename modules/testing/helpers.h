// Helpers for the test modules in C: command tables, and notes that a test reads afterwards.
// For the server's main thread only.
#ifndef SLOTMESH_MODULES_TESTING_HELPERS_H_
#define SLOTMESH_MODULES_TESTING_HELPERS_H_

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "slotmesh_module.h"

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

typedef struct CommandRow {
  const char* name;
  RedisModuleCmdFunc function;
  const char* flags;
  int key; /* The position of its only key; 0 if it has none. */
} CommandRow;

static inline int CreateCommands(RedisModuleCtx* ctx, const CommandRow* rows, size_t count) {
  for (const CommandRow* row = rows; row < rows + count; ++row) {
    if (RedisModule_CreateCommand(ctx, row->name, row->function, row->flags, row->key, row->key,
                                  row->key == 0 ? 0 : 1) != REDISMODULE_OK) {
      return REDISMODULE_ERR;
    }
  }
  return REDISMODULE_OK;
}

static inline const char* Text(const RedisModuleString* string) {
  return RedisModule_StringPtrLen(string, NULL);
}

/* 0 if the text is no number. */
static inline long long Number(const RedisModuleString* string) {
  long long number = 0;
  return RedisModule_StringToLongLong(string, &number) == REDISMODULE_OK ? number : 0;
}

/* Notes beyond the buffer's end are dropped. */
static char notes[4096];

__attribute__((format(printf, 1, 2))) static inline void Note(const char* format, ...) {
  size_t used = strlen(notes);
  if (used > 0 && used + 1 < sizeof(notes)) notes[used++] = ' ';
  va_list arguments;
  va_start(arguments, format);
  (void)vsnprintf(notes + used, sizeof(notes) - used, format, arguments);
  va_end(arguments);
}

/* A command that replies with the notes since its last call. */
static inline int TakeNotes(RedisModuleCtx* ctx, RedisModuleString** argv, int argc) {
  RedisModule_ReplyWithCString(ctx, notes);
  notes[0] = '\0';
  return REDISMODULE_OK;
}

#endif /* SLOTMESH_MODULES_TESTING_HELPERS_H_ */
