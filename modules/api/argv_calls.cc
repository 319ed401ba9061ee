// VM_CallArgv: Valkey's form of RM_Call, which passes the reply to callbacks.
#include <cerrno>
#include <cstddef>
#include <memory>
#include <string_view>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "modules/api/calls.h"
#include "modules/api/promises.h"
#include "modules/process.h"
#include "modules/sdk/abi_valkey.h"
#include "modules/string.h"

namespace slotmesh::modules {
namespace {

Marks MarksOfFlags(int flags) {
  const auto has = [flags](int flag) { return (flags & flag) != 0; };
  return {.replicate = has(VALKEYMODULE_CALL_ARGV_REPLICATE),
          .not_to_aof = has(VALKEYMODULE_CALL_ARGV_NO_AOF),
          .not_to_replicas = has(VALKEYMODULE_CALL_ARGV_NO_REPLICAS),
          .resp3 = has(VALKEYMODULE_CALL_ARGV_RESP_3),
          .callers_protocol = has(VALKEYMODULE_CALL_ARGV_RESP_AUTO),
          .as_user = has(VALKEYMODULE_CALL_ARGV_RUN_AS_USER),
          .script_rules = has(VALKEYMODULE_CALL_ARGV_SCRIPT_MODE),
          .no_writes = has(VALKEYMODULE_CALL_ARGV_NO_WRITES),
          .respect_memory = has(VALKEYMODULE_CALL_ARGV_RESPECT_DENY_OOM),
          .errors_as_replies =
              has(VALKEYMODULE_CALL_ARGV_ERRORS_AS_REPLIES | VALKEYMODULE_CALL_ARGV_DRY_RUN),
          .dry_run = has(VALKEYMODULE_CALL_ARGV_DRY_RUN),
          .may_block = has(VALKEYMODULE_CALL_ARGV_ALLOW_BLOCK)};
}

// Copies the handlers, because a call that waits outlives the module's table.
class ReplyReceiver {
 public:
  ReplyReceiver(const ValkeyModuleReplyHandlers* handlers, void* data)
      : on_(handlers == nullptr ? ValkeyModuleReplyHandlers{} : *handlers), data_(data) {}

  void Deliver(RedisModuleCtx* ctx, std::unique_ptr<RedisModuleCallReply> reply) const {
    const std::string_view bytes = reply->whole();
    if (on_.onRespAvailable == nullptr ||
        on_.onRespAvailable(data_, ctx, bytes.data(), bytes.size()) != 0) {
      if (!Visit(*reply)) Notify(on_.replyParsingError);
    }
    ReleaseCallReply(std::move(reply));
  }

  // The promise is the module's handle. The handler keeps it alive as long as the call waits.
  void Await(RedisModuleCtx* ctx, const std::shared_ptr<RedisModuleCallReply>& promise) const {
    const auto deliver = [*this, promise](RedisModuleCtx* later, RedisModuleCallReply* reply,
                                          void*) {
      Deliver(later, std::unique_ptr<RedisModuleCallReply>(reply));
    };
    ctx->modules.part<PromisePart>().OnUnblocked(*promise, deliver, /*data=*/nullptr);
    Notify(on_.onBlocked, ctx, promise.get());
  }

 private:
  template <typename... Values>
  void Notify(void (*callback)(void*, Values...), Values... values) const {
    if (callback != nullptr) callback(data_, values...);
  }

  // Returns false at the first value that is not RESP.
  bool Visit(RedisModuleCallReply& reply) const {
    if (reply.Attribute() != nullptr && !Visit(*reply.Attribute())) return false;
    switch (reply.type) {
      case REDISMODULE_REPLY_ARRAY:
        return VisitElements(reply, reply.size, on_.arrayStart, on_.arrayEnd);
      case REDISMODULE_REPLY_SET:
        return VisitElements(reply, reply.size, on_.setStart, on_.setEnd);
      case REDISMODULE_REPLY_MAP:
        return VisitElements(reply, 2 * reply.size, on_.mapStart, on_.mapEnd);
      case REDISMODULE_REPLY_ATTRIBUTE:
        return VisitElements(reply, 2 * reply.size, on_.attributeStart, on_.attributeEnd);
      case REDISMODULE_REPLY_UNKNOWN:
        return false;
      default:
        VisitScalar(reply);
        return true;
    }
  }

  bool VisitElements(RedisModuleCallReply& reply, size_t count, void (*start)(void*, size_t),
                     void (*end)(void*)) const {
    Notify(start, reply.size);
    for (size_t i = 0; i < count; ++i) {
      RedisModuleCallReply* const element = reply.Element(i);
      if (element == nullptr || !Visit(*element)) return false;
    }
    Notify(end);
    return true;
  }

  void VisitScalar(const RedisModuleCallReply& reply) const {
    const char kind = reply.proto.front();
    const char* const text = reply.text.data();
    const size_t size = reply.text.size();
    switch (reply.type) {
      case REDISMODULE_REPLY_STRING:
        return Notify(kind == '+' ? on_.simpleString : on_.bulkString, text, size);
      case REDISMODULE_REPLY_ERROR:
        return Notify(on_.error, text, size);
      case REDISMODULE_REPLY_BIG_NUMBER:
        return Notify(on_.bigNumber, text, size);
      case REDISMODULE_REPLY_VERBATIM_STRING:
        return Notify(on_.verbatimString, text, size, reply.format.data());
      case REDISMODULE_REPLY_INTEGER:
        return Notify(on_.integer, reply.integer);
      case REDISMODULE_REPLY_DOUBLE:
        return Notify(on_.doubleVal, reply.number);
      case REDISMODULE_REPLY_BOOL:
        return Notify(on_.boolVal, static_cast<int>(reply.integer));
      default:
        if (kind == '_') return Notify(on_.null);
        return Notify(kind == '$' ? on_.nullBulkString : on_.nullArray);
    }
  }

  ValkeyModuleReplyHandlers on_;
  void* data_;
};

}  // namespace

// GCC does not take the visibility from the declarations, which are outside this namespace.
extern "C" [[gnu::visibility("default")]] int VM_CallArgv(RedisModuleCtx* ctx,
                                                          RedisModuleString** argv, int argc,
                                                          int flags,
                                                          const ValkeyModuleReplyHandlers* handlers,
                                                          void* data) {
  if (argc < 1 ||
      (handlers != nullptr && handlers->version != VALKEYMODULE_REPLY_HANDLERS_VERSION)) {
    errno = EINVAL;
    return REDISMODULE_ERR;
  }
  absl::InlinedVector<std::string_view, 16> words;
  for (int i = 0; i < argc; ++i) words.push_back(argv[i]->view());
  std::unique_ptr<RedisModuleCallReply> reply = RunCall(ctx, words, MarksOfFlags(flags));
  const int error = errno;
  const bool refused = reply == nullptr && error != 0;
  // As in Valkey, the handlers also run if there is no reply. Modules free their data there.
  if (reply == nullptr) reply = std::make_unique<RedisModuleCallReply>("", node::Protocol::kResp2);
  const ReplyReceiver receiver(handlers, data);
  if (reply->type == REDISMODULE_REPLY_PROMISE) {
    receiver.Await(ctx, std::move(reply));
  } else {
    receiver.Deliver(ctx, std::move(reply));
  }
  errno = error;
  return refused ? REDISMODULE_ERR : REDISMODULE_OK;
}

extern "C" [[gnu::visibility("default")]] int VM_CallArgvAbort(
    ValkeyModuleCallArgvBlockedHandle* call) {
  const bool aborted = TheModules().part<PromisePart>().Abort(*call, /*data=*/nullptr);
  return aborted ? REDISMODULE_OK : REDISMODULE_ERR;
}

extern "C" [[gnu::visibility("default")]] int VM_ReplyRaw(RedisModuleCtx* ctx, const char* bytes,
                                                          size_t size) {
  if (node::Reply* reply = ctx->reply(); reply != nullptr) reply->Raw({bytes, size});
  return REDISMODULE_OK;
}

}  // namespace slotmesh::modules
