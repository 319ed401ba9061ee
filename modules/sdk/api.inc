// The functions of the module interface, one entry each. Written by generate_header from api.txt:
// change that, then run it. Whoever includes this defines SLOTMESH_MODULE_FUNCTION first.

// memory
SLOTMESH_MODULE_FUNCTION(void *, Alloc, (size_t bytes), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, Calloc, (size_t nmemb, size_t size), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, Free, (void *ptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(float, GetUsedMemoryRatio, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(size_t, MallocSize, (void *ptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(size_t, MallocSizeDict, (RedisModuleDict *dict), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(size_t, MallocSizeString, (RedisModuleString *str), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(size_t, MallocUsableSize, (void *ptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, PoolAlloc, (RedisModuleCtx *ctx, size_t bytes), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, Realloc, (void *ptr, size_t bytes), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(char *, Strdup, (const char *str), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, TryAlloc, (size_t bytes), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, TryCalloc, (size_t nmemb, size_t size), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, TryRealloc, (void *ptr, size_t bytes), SLOTMESH_MODULE_UNCHECKED)

// auto-memory
SLOTMESH_MODULE_FUNCTION(void, AutoMemory, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)

// commands
SLOTMESH_MODULE_FUNCTION(int, CreateCommand, (RedisModuleCtx *ctx, const char *name, RedisModuleCmdFunc cmdfunc, const char *strflags, int firstkey, int lastkey, int keystep), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, CreateSubcommand, (RedisModuleCommand *parent, const char *name, RedisModuleCmdFunc cmdfunc, const char *strflags, int firstkey, int lastkey, int keystep), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleCommand *, GetCommand, (RedisModuleCtx *ctx, const char *name), SLOTMESH_MODULE_UNCHECKED)

// commands-info/keyspecs
SLOTMESH_MODULE_FUNCTION(void, ChannelAtPosWithFlags, (RedisModuleCtx *ctx, int pos, int flags), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int *, GetCommandKeys, (RedisModuleCtx *ctx, RedisModuleString **argv, int argc, int *num_keys), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int *, GetCommandKeysWithFlags, (RedisModuleCtx *ctx, RedisModuleString **argv, int argc, int *num_keys, int **out_flags), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, IsChannelsPositionRequest, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, IsKeysPositionRequest, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, KeyAtPos, (RedisModuleCtx *ctx, int pos), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, KeyAtPosWithFlags, (RedisModuleCtx *ctx, int pos, int flags), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SetCommandInfo, (RedisModuleCommand *command, const RedisModuleCommandInfo *info), SLOTMESH_MODULE_UNCHECKED)

// module-info/time
SLOTMESH_MODULE_FUNCTION(int, BlockedClientMeasureTimeEnd, (RedisModuleBlockedClient *bc), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, BlockedClientMeasureTimeStart, (RedisModuleBlockedClient *bc), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(ustime_t, CachedMicroseconds, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetContextFlags, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetContextFlagsAll, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetKeyspaceNotificationFlagsAll, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetModuleOptionsAll, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetOpenKeyModesAll, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetServerVersion, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetTypeMethodVersion, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, IsModuleNameBusy, (const char *name), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(ustime_t, Microseconds, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(mstime_t, Milliseconds, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(uint64_t, MonotonicMicroseconds, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, SetModuleAttribs, (RedisModuleCtx *ctx, const char *name, int ver, int apiver), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, SetModuleOptions, (RedisModuleCtx *ctx, int options), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SignalModifiedKey, (RedisModuleCtx *ctx, RedisModuleString *keyname), SLOTMESH_MODULE_UNCHECKED)

// strings
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, CreateString, (RedisModuleCtx *ctx, const char *ptr, size_t len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, CreateStringFromDouble, (RedisModuleCtx *ctx, double d), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, CreateStringFromLongDouble, (RedisModuleCtx *ctx, long double ld, int humanfriendly), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, CreateStringFromLongLong, (RedisModuleCtx *ctx, long long ll), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, CreateStringFromStreamID, (RedisModuleCtx *ctx, const RedisModuleStreamID *id), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, CreateStringFromString, (RedisModuleCtx *ctx, const RedisModuleString *str), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, CreateStringFromULongLong, (RedisModuleCtx *ctx, unsigned long long ull), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, CreateStringPrintf, (RedisModuleCtx *ctx, const char *fmt, ...), SLOTMESH_MODULE_PRINTF(2, 3))
SLOTMESH_MODULE_FUNCTION(void, FreeString, (RedisModuleCtx *ctx, RedisModuleString *str), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, HoldString, (RedisModuleCtx *ctx, RedisModuleString *str), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, RetainString, (RedisModuleCtx *ctx, RedisModuleString *str), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StringAppendBuffer, (RedisModuleCtx *ctx, RedisModuleString *str, const char *buf, size_t len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StringCompare, (const RedisModuleString *a, const RedisModuleString *b), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(const char *, StringPtrLen, (const RedisModuleString *str, size_t *len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StringToDouble, (const RedisModuleString *str, double *d), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StringToLongDouble, (const RedisModuleString *str, long double *d), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StringToLongLong, (const RedisModuleString *str, long long *ll), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StringToStreamID, (const RedisModuleString *str, RedisModuleStreamID *id), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StringToULongLong, (const RedisModuleString *str, unsigned long long *ull), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, TrimStringAllocation, (RedisModuleString *str), SLOTMESH_MODULE_UNCHECKED)

// reply
SLOTMESH_MODULE_FUNCTION(void, ReplySetArrayLength, (RedisModuleCtx *ctx, long len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, ReplySetAttributeLength, (RedisModuleCtx *ctx, long len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, ReplySetMapLength, (RedisModuleCtx *ctx, long len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, ReplySetSetLength, (RedisModuleCtx *ctx, long len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithArray, (RedisModuleCtx *ctx, long len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithAttribute, (RedisModuleCtx *ctx, long len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithBigNumber, (RedisModuleCtx *ctx, const char *bignum, size_t len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithBool, (RedisModuleCtx *ctx, int b), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithCallReply, (RedisModuleCtx *ctx, RedisModuleCallReply *reply), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithCString, (RedisModuleCtx *ctx, const char *buf), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithDouble, (RedisModuleCtx *ctx, double d), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithEmptyArray, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithEmptyString, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithError, (RedisModuleCtx *ctx, const char *err), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithErrorFormat, (RedisModuleCtx *ctx, const char *fmt, ...), SLOTMESH_MODULE_PRINTF(2, 3))
SLOTMESH_MODULE_FUNCTION(int, ReplyWithLongDouble, (RedisModuleCtx *ctx, long double d), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithLongLong, (RedisModuleCtx *ctx, long long ll), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithMap, (RedisModuleCtx *ctx, long len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithNull, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithNullArray, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithSet, (RedisModuleCtx *ctx, long len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithSimpleString, (RedisModuleCtx *ctx, const char *msg), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithString, (RedisModuleCtx *ctx, RedisModuleString *str), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithStringBuffer, (RedisModuleCtx *ctx, const char *buf, size_t len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithVerbatimString, (RedisModuleCtx *ctx, const char *buf, size_t len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplyWithVerbatimStringType, (RedisModuleCtx *ctx, const char *buf, size_t len, const char *ext), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, WrongArity, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)

// replication
SLOTMESH_MODULE_FUNCTION(int, Replicate, (RedisModuleCtx *ctx, const char *cmdname, const char *fmt, ...), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReplicateVerbatim, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)

// keys-generic
SLOTMESH_MODULE_FUNCTION(void, CloseKey, (RedisModuleKey *kp), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(unsigned long long, DbSize, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, DeleteKey, (RedisModuleKey *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(mstime_t, GetAbsExpire, (RedisModuleKey *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetDbIdFromOptCtx, (RedisModuleKeyOptCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(mstime_t, GetExpire, (RedisModuleKey *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(const RedisModuleString *, GetKeyNameFromOptCtx, (RedisModuleKeyOptCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetSelectedDb, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetToDbIdFromOptCtx, (RedisModuleKeyOptCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(const RedisModuleString *, GetToKeyNameFromOptCtx, (RedisModuleKeyOptCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, KeyExists, (RedisModuleCtx *ctx, RedisModuleString *keyname), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, KeyType, (RedisModuleKey *kp), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleKey *, OpenKey, (RedisModuleCtx *ctx, RedisModuleString *keyname, int mode), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, RandomKey, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, ResetDataset, (int restart_aof, int async), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SelectDb, (RedisModuleCtx *ctx, int newid), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SetAbsExpire, (RedisModuleKey *key, mstime_t expire), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SetExpire, (RedisModuleKey *key, mstime_t expire), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, UnlinkKey, (RedisModuleKey *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(size_t, ValueLength, (RedisModuleKey *kp), SLOTMESH_MODULE_UNCHECKED)

// key-string
SLOTMESH_MODULE_FUNCTION(char *, StringDMA, (RedisModuleKey *key, size_t *len, int mode), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StringSet, (RedisModuleKey *key, RedisModuleString *str), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StringTruncate, (RedisModuleKey *key, size_t newlen), SLOTMESH_MODULE_UNCHECKED)

// key-list
SLOTMESH_MODULE_FUNCTION(int, ListDelete, (RedisModuleKey *key, long index), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, ListGet, (RedisModuleKey *key, long index), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ListInsert, (RedisModuleKey *key, long index, RedisModuleString *value), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, ListPop, (RedisModuleKey *key, int where), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ListPush, (RedisModuleKey *kp, int where, RedisModuleString *ele), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ListSet, (RedisModuleKey *key, long index, RedisModuleString *value), SLOTMESH_MODULE_UNCHECKED)

// key-zset
SLOTMESH_MODULE_FUNCTION(int, ZsetAdd, (RedisModuleKey *key, double score, RedisModuleString *ele, int *flagsptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ZsetFirstInLexRange, (RedisModuleKey *key, RedisModuleString *min, RedisModuleString *max), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ZsetFirstInScoreRange, (RedisModuleKey *key, double min, double max, int minex, int maxex), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ZsetIncrby, (RedisModuleKey *key, double score, RedisModuleString *ele, int *flagsptr, double *newscore), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ZsetLastInLexRange, (RedisModuleKey *key, RedisModuleString *min, RedisModuleString *max), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ZsetLastInScoreRange, (RedisModuleKey *key, double min, double max, int minex, int maxex), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, ZsetRangeCurrentElement, (RedisModuleKey *key, double *score), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ZsetRangeEndReached, (RedisModuleKey *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ZsetRangeNext, (RedisModuleKey *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ZsetRangePrev, (RedisModuleKey *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, ZsetRangeStop, (RedisModuleKey *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ZsetRem, (RedisModuleKey *key, RedisModuleString *ele, int *deleted), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ZsetScore, (RedisModuleKey *key, RedisModuleString *ele, double *score), SLOTMESH_MODULE_UNCHECKED)

// key-hash
SLOTMESH_MODULE_FUNCTION(int, HashGet, (RedisModuleKey *key, int flags, ...), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, HashSet, (RedisModuleKey *key, int flags, ...), SLOTMESH_MODULE_UNCHECKED)

// key-stream
SLOTMESH_MODULE_FUNCTION(int, StreamAdd, (RedisModuleKey *key, int flags, RedisModuleStreamID *id, RedisModuleString **argv, int64_t numfields), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StreamDelete, (RedisModuleKey *key, RedisModuleStreamID *id), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StreamIteratorDelete, (RedisModuleKey *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StreamIteratorNextField, (RedisModuleKey *key, RedisModuleString **field_ptr, RedisModuleString **value_ptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StreamIteratorNextID, (RedisModuleKey *key, RedisModuleStreamID *id, long *numfields), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StreamIteratorStart, (RedisModuleKey *key, int flags, RedisModuleStreamID *startid, RedisModuleStreamID *endid), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StreamIteratorStop, (RedisModuleKey *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(long long, StreamTrimByID, (RedisModuleKey *key, int flags, RedisModuleStreamID *id), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(long long, StreamTrimByLength, (RedisModuleKey *key, int flags, long long length), SLOTMESH_MODULE_UNCHECKED)

// rm_call/callreply
SLOTMESH_MODULE_FUNCTION(RedisModuleCallReply *, Call, (RedisModuleCtx *ctx, const char *cmdname, const char *fmt, ...), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleCallReply *, CallReplyArrayElement, (RedisModuleCallReply *reply, size_t idx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleCallReply *, CallReplyAttribute, (RedisModuleCallReply *reply), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, CallReplyAttributeElement, (RedisModuleCallReply *reply, size_t idx, RedisModuleCallReply **key, RedisModuleCallReply **val), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(const char *, CallReplyBigNumber, (RedisModuleCallReply *reply, size_t *len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, CallReplyBool, (RedisModuleCallReply *reply), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(double, CallReplyDouble, (RedisModuleCallReply *reply), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(long long, CallReplyInteger, (RedisModuleCallReply *reply), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(size_t, CallReplyLength, (RedisModuleCallReply *reply), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, CallReplyMapElement, (RedisModuleCallReply *reply, size_t idx, RedisModuleCallReply **key, RedisModuleCallReply **val), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(const char *, CallReplyProto, (RedisModuleCallReply *reply, size_t *len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleCallReply *, CallReplySetElement, (RedisModuleCallReply *reply, size_t idx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(const char *, CallReplyStringPtr, (RedisModuleCallReply *reply, size_t *len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, CallReplyType, (RedisModuleCallReply *reply), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(const char *, CallReplyVerbatim, (RedisModuleCallReply *reply, size_t *len, const char **format), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, CreateStringFromCallReply, (RedisModuleCallReply *reply), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, FreeCallReply, (RedisModuleCallReply *reply), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, SetContextUser, (RedisModuleCtx *ctx, const RedisModuleUser *user), SLOTMESH_MODULE_UNCHECKED)

// rm_call-promise(async)
SLOTMESH_MODULE_FUNCTION(int, CallReplyPromiseAbort, (RedisModuleCallReply *reply, void **private_data), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, CallReplyPromiseSetUnblockHandler, (RedisModuleCallReply *reply, RedisModuleOnUnblocked on_unblock, void *private_data), SLOTMESH_MODULE_UNCHECKED)

// datatypes
SLOTMESH_MODULE_FUNCTION(RedisModuleType *, CreateDataType, (RedisModuleCtx *ctx, const char *name, int encver, RedisModuleTypeMethods *typemethods), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleType *, ModuleTypeGetType, (RedisModuleKey *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, ModuleTypeGetValue, (RedisModuleKey *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ModuleTypeSetValue, (RedisModuleKey *key, RedisModuleType *mt, void *value), SLOTMESH_MODULE_UNCHECKED)

// io-context
SLOTMESH_MODULE_FUNCTION(RedisModuleCtx *, GetContextFromIO, (RedisModuleIO *io), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetDbIdFromIO, (RedisModuleIO *io), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetDbIdFromModuleKey, (RedisModuleKey *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(const RedisModuleString *, GetKeyNameFromIO, (RedisModuleIO *io), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(const RedisModuleString *, GetKeyNameFromModuleKey, (RedisModuleKey *key), SLOTMESH_MODULE_UNCHECKED)

// rdb-io
SLOTMESH_MODULE_FUNCTION(int, IsIOError, (RedisModuleIO *io), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(double, LoadDouble, (RedisModuleIO *io), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(float, LoadFloat, (RedisModuleIO *io), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(long double, LoadLongDouble, (RedisModuleIO *io), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int64_t, LoadSigned, (RedisModuleIO *io), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, LoadString, (RedisModuleIO *io), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(char *, LoadStringBuffer, (RedisModuleIO *io, size_t *lenptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(uint64_t, LoadUnsigned, (RedisModuleIO *io), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, SaveDouble, (RedisModuleIO *io, double value), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, SaveFloat, (RedisModuleIO *io, float value), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, SaveLongDouble, (RedisModuleIO *io, long double value), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, SaveSigned, (RedisModuleIO *io, int64_t value), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, SaveString, (RedisModuleIO *io, RedisModuleString *s), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, SaveStringBuffer, (RedisModuleIO *io, const char *str, size_t len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, SaveUnsigned, (RedisModuleIO *io, uint64_t value), SLOTMESH_MODULE_UNCHECKED)

// aof-io
SLOTMESH_MODULE_FUNCTION(void, EmitAOF, (RedisModuleIO *io, const char *cmdname, const char *fmt, ...), SLOTMESH_MODULE_UNCHECKED)

// digest
SLOTMESH_MODULE_FUNCTION(void, DigestAddLongLong, (RedisModuleDigest *md, long long ele), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, DigestAddStringBuffer, (RedisModuleDigest *md, const char *ele, size_t len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, DigestEndSequence, (RedisModuleDigest *md), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetDbIdFromDigest, (RedisModuleDigest *dig), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(const RedisModuleString *, GetKeyNameFromDigest, (RedisModuleDigest *dig), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, LoadDataTypeFromString, (const RedisModuleString *str, const RedisModuleType *mt), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, LoadDataTypeFromStringEncver, (const RedisModuleString *str, const RedisModuleType *mt, int encver), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, SaveDataTypeToString, (RedisModuleCtx *ctx, void *data, const RedisModuleType *mt), SLOTMESH_MODULE_UNCHECKED)

// rdbstream
SLOTMESH_MODULE_FUNCTION(int, RdbLoad, (RedisModuleCtx *ctx, RedisModuleRdbStream *stream, int flags), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, RdbSave, (RedisModuleCtx *ctx, RedisModuleRdbStream *stream, int flags), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleRdbStream *, RdbStreamCreateFromFile, (const char *filename), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, RdbStreamFree, (RedisModuleRdbStream *stream), SLOTMESH_MODULE_UNCHECKED)

// defrag
SLOTMESH_MODULE_FUNCTION(void *, DefragAlloc, (RedisModuleDefragCtx *ctx, void *ptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, DefragAllocRaw, (RedisModuleDefragCtx *ctx, size_t size), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, DefragCursorGet, (RedisModuleDefragCtx *ctx, unsigned long *cursor), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, DefragCursorSet, (RedisModuleDefragCtx *ctx, unsigned long cursor), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, DefragFreeRaw, (RedisModuleDefragCtx *ctx, void *ptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, DefragRedisModuleString, (RedisModuleDefragCtx *ctx, RedisModuleString *str), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, DefragShouldStop, (RedisModuleDefragCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, DefragValkeyModuleString, (RedisModuleDefragCtx *ctx, RedisModuleString *str), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetDbIdFromDefragCtx, (RedisModuleDefragCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(const RedisModuleString *, GetKeyNameFromDefragCtx, (RedisModuleDefragCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, RegisterDefragCallbacks, (RedisModuleCtx *ctx, RedisModuleDefragFunc start, RedisModuleDefragFunc end), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, RegisterDefragFunc, (RedisModuleCtx *ctx, RedisModuleDefragFunc func), SLOTMESH_MODULE_UNCHECKED)

// scan
SLOTMESH_MODULE_FUNCTION(int, Scan, (RedisModuleCtx *ctx, RedisModuleScanCursor *cursor, RedisModuleScanCB fn, void *privdata), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleScanCursor *, ScanCursorCreate, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, ScanCursorDestroy, (RedisModuleScanCursor *cursor), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, ScanCursorRestart, (RedisModuleScanCursor *cursor), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ScanKey, (RedisModuleKey *key, RedisModuleScanCursor *cursor, RedisModuleScanKeyCB fn, void *privdata), SLOTMESH_MODULE_UNCHECKED)

// dict
SLOTMESH_MODULE_FUNCTION(RedisModuleDict *, CreateDict, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, DictCompare, (RedisModuleDictIter *di, const char *op, RedisModuleString *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, DictCompareC, (RedisModuleDictIter *di, const char *op, void *key, size_t keylen), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, DictDel, (RedisModuleDict *d, RedisModuleString *key, void *oldval), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, DictDelC, (RedisModuleDict *d, void *key, size_t keylen, void *oldval), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, DictGet, (RedisModuleDict *d, RedisModuleString *key, int *nokey), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, DictGetC, (RedisModuleDict *d, void *key, size_t keylen, int *nokey), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, DictIteratorReseek, (RedisModuleDictIter *di, const char *op, RedisModuleString *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, DictIteratorReseekC, (RedisModuleDictIter *di, const char *op, void *key, size_t keylen), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleDictIter *, DictIteratorStart, (RedisModuleDict *d, const char *op, RedisModuleString *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleDictIter *, DictIteratorStartC, (RedisModuleDict *d, const char *op, void *key, size_t keylen), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, DictIteratorStop, (RedisModuleDictIter *di), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, DictNext, (RedisModuleCtx *ctx, RedisModuleDictIter *di, void **dataptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, DictNextC, (RedisModuleDictIter *di, size_t *keylen, void **dataptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, DictPrev, (RedisModuleCtx *ctx, RedisModuleDictIter *di, void **dataptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, DictPrevC, (RedisModuleDictIter *di, size_t *keylen, void **dataptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, DictReplace, (RedisModuleDict *d, RedisModuleString *key, void *ptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, DictReplaceC, (RedisModuleDict *d, void *key, size_t keylen, void *ptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, DictSet, (RedisModuleDict *d, RedisModuleString *key, void *ptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, DictSetC, (RedisModuleDict *d, void *key, size_t keylen, void *ptr), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(uint64_t, DictSize, (RedisModuleDict *d), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, FreeDict, (RedisModuleCtx *ctx, RedisModuleDict *d), SLOTMESH_MODULE_UNCHECKED)

// blocking-clients
SLOTMESH_MODULE_FUNCTION(int, AbortBlock, (RedisModuleBlockedClient *bc), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleBlockedClient *, BlockClient, (RedisModuleCtx *ctx, RedisModuleCmdFunc reply_callback, RedisModuleCmdFunc timeout_callback, void (*free_privdata)(RedisModuleCtx*, void*), long long timeout_ms), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, BlockClientGetPrivateData, (RedisModuleBlockedClient *blocked_client), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleBlockedClient *, BlockClientOnKeys, (RedisModuleCtx *ctx, RedisModuleCmdFunc reply_callback, RedisModuleCmdFunc timeout_callback, void (*free_privdata)(RedisModuleCtx*, void*), long long timeout_ms, RedisModuleString **keys, int numkeys, void *privdata), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleBlockedClient *, BlockClientOnKeysWithFlags, (RedisModuleCtx *ctx, RedisModuleCmdFunc reply_callback, RedisModuleCmdFunc timeout_callback, void (*free_privdata)(RedisModuleCtx*, void*), long long timeout_ms, RedisModuleString **keys, int numkeys, void *privdata, int flags), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, BlockClientSetPrivateData, (RedisModuleBlockedClient *blocked_client, void *private_data), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, BlockedClientDisconnected, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleBlockedClient *, GetBlockedClientHandle, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, GetBlockedClientPrivateData, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, GetBlockedClientReadyKey, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, IsBlockedReplyRequest, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, IsBlockedTimeoutRequest, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, SetDisconnectCallback, (RedisModuleBlockedClient *bc, RedisModuleDisconnectFunc callback), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, SignalKeyAsReady, (RedisModuleCtx *ctx, RedisModuleString *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, UnblockClient, (RedisModuleBlockedClient *bc, void *privdata), SLOTMESH_MODULE_UNCHECKED)

// thread-safe-ctx
SLOTMESH_MODULE_FUNCTION(void, FreeThreadSafeContext, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleCtx *, GetDetachedThreadSafeContext, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleCtx *, GetThreadSafeContext, (RedisModuleBlockedClient *bc), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, ThreadSafeContextLock, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ThreadSafeContextTryLock, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, ThreadSafeContextUnlock, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)

// timers
SLOTMESH_MODULE_FUNCTION(RedisModuleTimerID, CreateTimer, (RedisModuleCtx *ctx, mstime_t period, RedisModuleTimerProc callback, void *data), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetTimerInfo, (RedisModuleCtx *ctx, RedisModuleTimerID id, uint64_t *remaining, void **data), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, StopTimer, (RedisModuleCtx *ctx, RedisModuleTimerID id, void **data), SLOTMESH_MODULE_UNCHECKED)

// eventloop
SLOTMESH_MODULE_FUNCTION(int, EventLoopAdd, (int fd, int mask, RedisModuleEventLoopFunc func, void *user_data), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, EventLoopAddOneShot, (RedisModuleEventLoopOneShotFunc func, void *user_data), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, EventLoopDel, (int fd, int mask), SLOTMESH_MODULE_UNCHECKED)

// client
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, GetClientCertificate, (RedisModuleCtx *ctx, uint64_t id), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(unsigned long long, GetClientId, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetClientInfoById, (void *ci, uint64_t id), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, GetClientNameById, (RedisModuleCtx *ctx, uint64_t id), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(const char *, GetCurrentCommandName, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SetClientNameById, (uint64_t id, RedisModuleString *name), SLOTMESH_MODULE_UNCHECKED)

// acl/auth
SLOTMESH_MODULE_FUNCTION(void, ACLAddLogEntry, (RedisModuleCtx *ctx, RedisModuleUser *user, RedisModuleString *object, RedisModuleACLLogEntryReason reason), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, ACLAddLogEntryByUserName, (RedisModuleCtx *ctx, RedisModuleString *user, RedisModuleString *object, RedisModuleACLLogEntryReason reason), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ACLCheckChannelPermissions, (RedisModuleUser *user, RedisModuleString *ch, int literal), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ACLCheckCommandPermissions, (RedisModuleUser *user, RedisModuleString **argv, int argc), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ACLCheckKeyPermissions, (RedisModuleUser *user, RedisModuleString *key, int flags), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, AddACLCategory, (RedisModuleCtx *ctx, const char *name), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, AuthenticateClientWithACLUser, (RedisModuleCtx *ctx, const char *name, size_t len, RedisModuleUserChangedFunc callback, void *privdata, uint64_t *client_id), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, AuthenticateClientWithUser, (RedisModuleCtx *ctx, RedisModuleUser *user, RedisModuleUserChangedFunc callback, void *privdata, uint64_t *client_id), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleBlockedClient *, BlockClientOnAuth, (RedisModuleCtx *ctx, RedisModuleAuthCallback reply_callback, void (*free_privdata)(RedisModuleCtx*, void*)), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleUser *, CreateModuleUser, (const char *name), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, DeauthenticateAndCloseClient, (RedisModuleCtx *ctx, uint64_t client_id), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, FreeModuleUser, (RedisModuleUser *user), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, GetClientUserNameById, (RedisModuleCtx *ctx, uint64_t id), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, GetCurrentUserName, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, GetModuleUserACLString, (RedisModuleUser *user), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleUser *, GetModuleUserFromUserName, (RedisModuleString *name), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, RedactClientCommandArgument, (RedisModuleCtx *ctx, int pos), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, RegisterAuthCallback, (RedisModuleCtx *ctx, RedisModuleAuthCallback cb), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SetCommandACLCategories, (RedisModuleCommand *command, const char *ctgrsflags), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SetModuleUserACL, (RedisModuleUser *user, const char *acl), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SetModuleUserACLString, (RedisModuleCtx *ctx, RedisModuleUser *user, const char *acl, RedisModuleString **error), SLOTMESH_MODULE_UNCHECKED)

// command-filter
SLOTMESH_MODULE_FUNCTION(int, CommandFilterArgDelete, (RedisModuleCommandFilterCtx *fctx, int pos), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, CommandFilterArgGet, (RedisModuleCommandFilterCtx *fctx, int pos), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, CommandFilterArgInsert, (RedisModuleCommandFilterCtx *fctx, int pos, RedisModuleString *arg), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, CommandFilterArgReplace, (RedisModuleCommandFilterCtx *fctx, int pos, RedisModuleString *arg), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, CommandFilterArgsCount, (RedisModuleCommandFilterCtx *fctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(unsigned long long, CommandFilterGetClientId, (RedisModuleCommandFilterCtx *fctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleCommandFilter *, RegisterCommandFilter, (RedisModuleCtx *ctx, RedisModuleCommandFilterFunc cb, int flags), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, UnregisterCommandFilter, (RedisModuleCtx *ctx, RedisModuleCommandFilter *filter), SLOTMESH_MODULE_UNCHECKED)

// config
SLOTMESH_MODULE_FUNCTION(int, LoadConfigs, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, RegisterBoolConfig, (RedisModuleCtx *ctx, const char *name, int default_val, unsigned int flags, RedisModuleConfigGetBoolFunc getfn, RedisModuleConfigSetBoolFunc setfn, RedisModuleConfigApplyFunc applyfn, void *privdata), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, RegisterEnumConfig, (RedisModuleCtx *ctx, const char *name, int default_val, unsigned int flags, const char **enum_values, const int *int_values, int num_enum_vals, RedisModuleConfigGetEnumFunc getfn, RedisModuleConfigSetEnumFunc setfn, RedisModuleConfigApplyFunc applyfn, void *privdata), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, RegisterNumericConfig, (RedisModuleCtx *ctx, const char *name, long long default_val, unsigned int flags, long long min, long long max, RedisModuleConfigGetNumericFunc getfn, RedisModuleConfigSetNumericFunc setfn, RedisModuleConfigApplyFunc applyfn, void *privdata), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, RegisterStringConfig, (RedisModuleCtx *ctx, const char *name, const char *default_val, unsigned int flags, RedisModuleConfigGetStringFunc getfn, RedisModuleConfigSetStringFunc setfn, RedisModuleConfigApplyFunc applyfn, void *privdata), SLOTMESH_MODULE_UNCHECKED)

// info
SLOTMESH_MODULE_FUNCTION(int, InfoAddFieldCString, (RedisModuleInfoCtx *ctx, const char *field, const char *value), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, InfoAddFieldDouble, (RedisModuleInfoCtx *ctx, const char *field, double value), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, InfoAddFieldLongLong, (RedisModuleInfoCtx *ctx, const char *field, long long value), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, InfoAddFieldString, (RedisModuleInfoCtx *ctx, const char *field, RedisModuleString *value), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, InfoAddFieldULongLong, (RedisModuleInfoCtx *ctx, const char *field, unsigned long long value), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, InfoAddSection, (RedisModuleInfoCtx *ctx, const char *name), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, InfoBeginDictField, (RedisModuleInfoCtx *ctx, const char *name), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, InfoEndDictField, (RedisModuleInfoCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, RegisterInfoFunc, (RedisModuleCtx *ctx, RedisModuleInfoFunc cb), SLOTMESH_MODULE_UNCHECKED)

// info-server
SLOTMESH_MODULE_FUNCTION(void, FreeServerInfo, (RedisModuleCtx *ctx, RedisModuleServerInfoData *data), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleServerInfoData *, GetServerInfo, (RedisModuleCtx *ctx, const char *section), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleString *, ServerInfoGetField, (RedisModuleCtx *ctx, RedisModuleServerInfoData *data, const char *field), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(const char *, ServerInfoGetFieldC, (RedisModuleServerInfoData *data, const char *field), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(double, ServerInfoGetFieldDouble, (RedisModuleServerInfoData *data, const char *field, int *out_err), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(long long, ServerInfoGetFieldSigned, (RedisModuleServerInfoData *data, const char *field, int *out_err), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(unsigned long long, ServerInfoGetFieldUnsigned, (RedisModuleServerInfoData *data, const char *field, int *out_err), SLOTMESH_MODULE_UNCHECKED)

// server-events
SLOTMESH_MODULE_FUNCTION(int, IsSubEventSupported, (RedisModuleEvent event, uint64_t subevent), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SubscribeToServerEvent, (RedisModuleCtx *ctx, RedisModuleEvent event, RedisModuleEventCallback callback), SLOTMESH_MODULE_UNCHECKED)

// keyspace-notifications
SLOTMESH_MODULE_FUNCTION(int, AddPostNotificationJob, (RedisModuleCtx *ctx, RedisModulePostNotificationJobFunc callback, void *pd, void (*free_pd)(void*)), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetNotifyKeyspaceEvents, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, NotifyKeyspaceEvent, (RedisModuleCtx *ctx, int type, const char *event, RedisModuleString *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SubscribeToKeyspaceEvents, (RedisModuleCtx *ctx, int types, RedisModuleNotificationFunc cb), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, NotifyKeyspaceEventWithSubkeys, (RedisModuleCtx *ctx, int type, const char *event, RedisModuleString *key, RedisModuleString **subkeys, int count), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SubscribeToKeyspaceEventsWithSubkeys, (RedisModuleCtx *ctx, int types, int flags, RedisModuleNotificationWithSubkeysFunc callback), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, UnsubscribeFromKeyspaceEvents, (RedisModuleCtx *ctx, int types, RedisModuleNotificationFunc callback), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, UnsubscribeFromKeyspaceEventsWithSubkeys, (RedisModuleCtx *ctx, int types, int flags, RedisModuleNotificationWithSubkeysFunc callback), SLOTMESH_MODULE_UNCHECKED)

// pubsub
SLOTMESH_MODULE_FUNCTION(int, PublishMessage, (RedisModuleCtx *ctx, RedisModuleString *channel, RedisModuleString *message), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, PublishMessageShard, (RedisModuleCtx *ctx, RedisModuleString *channel, RedisModuleString *message), SLOTMESH_MODULE_UNCHECKED)

// cluster
SLOTMESH_MODULE_FUNCTION(const char *, ClusterCanonicalKeyNameInSlot, (unsigned int slot), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(unsigned int, ClusterKeySlot, (RedisModuleString *key), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, FreeClusterNodesList, (char **ids), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetClusterNodeInfo, (RedisModuleCtx *ctx, const char *id, char *ip, char *primary_id, int *port, int *flags), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(char **, GetClusterNodesList, (RedisModuleCtx *ctx, size_t *numnodes), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(size_t, GetClusterSize, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(const char *, GetMyClusterID, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, RegisterClusterMessageReceiver, (RedisModuleCtx *ctx, uint8_t type, RedisModuleClusterMessageReceiver callback), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SendClusterMessage, (RedisModuleCtx *ctx, const char *target_id, uint8_t type, const char *msg, uint32_t len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, SetClusterFlags, (RedisModuleCtx *ctx, uint64_t flags), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(const char *, GetInternalSecret, (RedisModuleCtx *ctx, size_t *len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ClusterCanAccessKeysInSlot, (int slot), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ClusterDisableTrim, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ClusterEnableTrim, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, ClusterFreeSlotRanges, (RedisModuleCtx *ctx, RedisModuleSlotRangeArray *slots), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(RedisModuleSlotRangeArray *, ClusterGetLocalSlotRanges, (RedisModuleCtx *ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(unsigned int, ClusterKeySlotC, (const char *key, size_t len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ClusterPropagateForSlotMigration, (RedisModuleCtx *ctx, const char *cmdname, const char *fmt, ...), SLOTMESH_MODULE_UNCHECKED)

// redis8+cluster
SLOTMESH_MODULE_FUNCTION(int, GetClusterNodeInfoForClient, (RedisModuleCtx *ctx, uint64_t client_id, const char *node_id, char *ip, char *primary_id, int *port, int *flags), SLOTMESH_MODULE_UNCHECKED)

// fork
SLOTMESH_MODULE_FUNCTION(int, ExitFromChild, (int retcode), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, Fork, (RedisModuleForkDoneHandler cb, void *user_data), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, KillForkChild, (int child_pid), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, SendChildHeartbeat, (double progress), SLOTMESH_MODULE_UNCHECKED)

// lru/lfu
SLOTMESH_MODULE_FUNCTION(int, GetLFU, (RedisModuleKey *key, long long *lfu_freq), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetLRU, (RedisModuleKey *key, mstime_t *lru_idle), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SetLFU, (RedisModuleKey *key, long long lfu_freq), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SetLRU, (RedisModuleKey *key, mstime_t lru_idle), SLOTMESH_MODULE_UNCHECKED)

// logging
SLOTMESH_MODULE_FUNCTION(void, _Assert, (const char *estr, const char *file, int line), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, Log, (RedisModuleCtx *ctx, const char *level, const char *fmt, ...), SLOTMESH_MODULE_PRINTF(3, 4))
SLOTMESH_MODULE_FUNCTION(void, LogIOError, (RedisModuleIO *io, const char *levelstr, const char *fmt, ...), SLOTMESH_MODULE_PRINTF(3, 4))

// shared-api
SLOTMESH_MODULE_FUNCTION(int, ExportSharedAPI, (RedisModuleCtx *ctx, const char *apiname, void *func), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void *, GetSharedAPI, (RedisModuleCtx *ctx, const char *apiname), SLOTMESH_MODULE_UNCHECKED)

// scripting-engine
SLOTMESH_MODULE_FUNCTION(RedisModuleScriptingEngineExecutionState, GetFunctionExecutionState, (RedisModuleScriptingEngineServerRuntimeCtx *server_ctx), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, RegisterScriptingEngine, (RedisModuleCtx *ctx, const char *engine_name, RedisModuleScriptingEngineCtx *engine_ctx, RedisModuleScriptingEngineMethods *engine_methods), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, UnregisterScriptingEngine, (RedisModuleCtx *ctx, const char *engine_name), SLOTMESH_MODULE_UNCHECKED)

// misc
SLOTMESH_MODULE_FUNCTION(int, AvoidReplicaTraffic, (void), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, GetRandomBytes, (unsigned char *dst, size_t len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, GetRandomHexChars, (char *dst, size_t len), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, LatencyAddSample, (const char *event, mstime_t latency), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ModuleTypeReplaceValue, (RedisModuleKey *key, RedisModuleType *mt, void *new_value, void **old_value), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, UpdateRuntimeArgs, (RedisModuleCtx *ctx, RedisModuleString **argv, int argc), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(void, Yield, (RedisModuleCtx *ctx, int flags, const char *busy_reply), SLOTMESH_MODULE_UNCHECKED)

// unknown
SLOTMESH_MODULE_FUNCTION(void, ReplySetPushLength, (RedisModuleCtx *ctx, long len), SLOTMESH_MODULE_UNCHECKED)

// key-metadata
SLOTMESH_MODULE_FUNCTION(RedisModuleKeyMetaClassId, CreateKeyMetaClass, (RedisModuleCtx *ctx, const char *name, int version, RedisModuleKeyMetaClassConfig *config), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, GetKeyMeta, (RedisModuleKeyMetaClassId id, RedisModuleKey *key, uint64_t *value), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, ReleaseKeyMetaClass, (RedisModuleKeyMetaClassId id), SLOTMESH_MODULE_UNCHECKED)
SLOTMESH_MODULE_FUNCTION(int, SetKeyMeta, (RedisModuleKeyMetaClassId id, RedisModuleKey *key, uint64_t value), SLOTMESH_MODULE_UNCHECKED)
