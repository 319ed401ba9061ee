// Reading and changing any setting, the server's or a module's, by the rules of CONFIG GET and SET.
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "modules/api/groups.h"
#include "modules/api/text.h"
#include "modules/context.h"
#include "modules/module_config.h"
#include "modules/process.h"
#include "node/commands/common/local_client.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"

struct RedisModuleConfigIterator {
  std::vector<slotmesh::node::ConfigStore::NameValue> settings;
  size_t next = 0;
};

namespace slotmesh::modules {
namespace {

// Nothing if there is no such setting.
std::optional<RedisModuleConfigType> ConfigTypeOf(const char* name) {
  if (const ModuleConfig* config = FindModuleConfig(TheModules(), name)) return config->type();
  const node::Directive* directive = node::FindDirective(name);
  if (directive == nullptr || directive->Has(node::kRepeated)) return std::nullopt;
  if (directive->Has(node::kBoolForModules)) return REDISMODULE_CONFIG_TYPE_BOOL;
  const node::DirectiveField& field = directive->field;
  if (std::holds_alternative<node::BoolField>(field)) return REDISMODULE_CONFIG_TYPE_BOOL;
  if (std::holds_alternative<node::EnumField>(field)) return REDISMODULE_CONFIG_TYPE_ENUM;
  if (std::holds_alternative<node::NumberField>(field) ||
      std::holds_alternative<node::SizeField>(field)) {
    return REDISMODULE_CONFIG_TYPE_NUMERIC;
  }
  return REDISMODULE_CONFIG_TYPE_STRING;
}

// Null unless the setting is a directive with such a field.
template <typename Field>
const Field* FieldOf(const char* name) {
  if (FindModuleConfig(TheModules(), name) != nullptr) return nullptr;
  const node::Directive* directive = node::FindDirective(name);
  return directive == nullptr ? nullptr : std::get_if<Field>(&directive->field);
}

// REQUIRES: the setting exists.
std::string ValueOf(const char* name) {
  return TheModules().host().settings.Get({name}).front().second;
}

void FreeIterator(void* iterator) { delete static_cast<RedisModuleConfigIterator*>(iterator); }

RedisModuleConfigIterator* ConfigIteratorCreate(RedisModuleCtx* ctx, const char* pattern) noexcept {
  auto* iterator = new RedisModuleConfigIterator{
      TheModules().host().settings.Get({pattern == nullptr ? "*" : pattern})};
  if (ctx != nullptr) ctx->Track(iterator, &FreeIterator);
  return iterator;
}

const char* ConfigIteratorNext(RedisModuleConfigIterator* iterator) noexcept {
  if (iterator->next == iterator->settings.size()) return nullptr;
  return iterator->settings[iterator->next++].first.c_str();
}

void ConfigIteratorRelease(RedisModuleCtx* ctx, RedisModuleConfigIterator* iterator) noexcept {
  if (ctx != nullptr) ctx->Untrack(iterator);
  FreeIterator(iterator);
}

int ConfigGetType(const char* name, RedisModuleConfigType* out) noexcept {
  const std::optional<RedisModuleConfigType> type = ConfigTypeOf(name);
  if (!type.has_value()) return REDISMODULE_ERR;
  if (out != nullptr) *out = *type;
  return REDISMODULE_OK;
}

int ConfigGet(RedisModuleCtx* ctx, const char* name, RedisModuleString** out) noexcept {
  if (!ConfigTypeOf(name).has_value()) return REDISMODULE_ERR;
  if (out != nullptr) *out = TrackString(ctx, new RedisModuleString(ValueOf(name)));
  return REDISMODULE_OK;
}

int ConfigGetEnum(RedisModuleCtx* ctx, const char* name, RedisModuleString** out) noexcept {
  return ConfigTypeOf(name) == REDISMODULE_CONFIG_TYPE_ENUM ? ConfigGet(ctx, name, out)
                                                            : REDISMODULE_ERR;
}

int ConfigGetBool(RedisModuleCtx*, const char* name, int* out) noexcept {
  if (ConfigTypeOf(name) != REDISMODULE_CONFIG_TYPE_BOOL) return REDISMODULE_ERR;
  if (out != nullptr) *out = ValueOf(name) == "yes" ? 1 : 0;
  return REDISMODULE_OK;
}

// A percentage is negative.
int ConfigGetNumeric(RedisModuleCtx*, const char* name, long long* out) noexcept {
  if (ConfigTypeOf(name) != REDISMODULE_CONFIG_TYPE_NUMERIC) return REDISMODULE_ERR;
  if (out == nullptr) return REDISMODULE_OK;
  if (const auto* number = FieldOf<node::NumberField>(name)) {
    *out = TheModules().engine().config.*number->field;
  } else {
    const std::string text = ValueOf(name);
    *out =
        node::ParseInt64(text).value_or(static_cast<int64_t>(node::ParseUint64(text).value_or(0)));
  }
  return REDISMODULE_OK;
}

// Without `type` any setting takes the text.
int SetConfig(RedisModuleCtx* ctx, const char* name, std::optional<RedisModuleConfigType> type,
              std::string_view text, RedisModuleString** error) {
  const auto refuse = [&](std::string_view why) {
    if (error != nullptr) *error = TrackString(ctx, new RedisModuleString(why));
    return REDISMODULE_ERR;
  };
  if (!ConfigTypeOf(name).has_value()) return refuse("Config name not found");
  if (type.has_value() && type != ConfigTypeOf(name)) return refuse("Config is of another type");
  const bool local =
      ctx->client != nullptr && node::IsAllowed(node::ProtectedAction::kLocal, *ctx->client);
  const absl::Status status = ctx->modules.host().settings.Set({name, text}, local);
  return status.ok() ? REDISMODULE_OK : refuse(node::ConfigStore::ReasonIn(status));
}

int ConfigSet(RedisModuleCtx* ctx, const char* name, RedisModuleString* value,
              RedisModuleString** error) noexcept {
  return SetConfig(ctx, name, std::nullopt, value->view(), error);
}

int ConfigSetEnum(RedisModuleCtx* ctx, const char* name, RedisModuleString* value,
                  RedisModuleString** error) noexcept {
  return SetConfig(ctx, name, REDISMODULE_CONFIG_TYPE_ENUM, value->view(), error);
}

int ConfigSetBool(RedisModuleCtx* ctx, const char* name, int value,
                  RedisModuleString** error) noexcept {
  return SetConfig(ctx, name, REDISMODULE_CONFIG_TYPE_BOOL, value != 0 ? "yes" : "no", error);
}

int ConfigSetNumeric(RedisModuleCtx* ctx, const char* name, long long value,
                     RedisModuleString** error) noexcept {
  std::string text = StrCat(value);
  if (const auto* number = FieldOf<node::NumberField>(name)) {
    // The directive knows how it writes percentages and octal numbers.
    node::Config config;
    config.*number->field = value;
    text = node::FindDirective(name)->Get(config);
  } else if (FieldOf<node::SizeField>(name) != nullptr) {
    text = StrCat(static_cast<uint64_t>(value));
  }
  return SetConfig(ctx, name, REDISMODULE_CONFIG_TYPE_NUMERIC, text, error);
}

const ApiEntry kConfigAccessFunctions[] = {
    {"ConfigIteratorCreate", &ConfigIteratorCreate},
    {"ConfigIteratorNext", &ConfigIteratorNext},
    {"ConfigIteratorRelease", &ConfigIteratorRelease},
    {"ConfigGetType", &ConfigGetType},
    {"ConfigGet", &ConfigGet},
    {"ConfigGetEnum", &ConfigGetEnum},
    {"ConfigGetBool", &ConfigGetBool},
    {"ConfigGetNumeric", &ConfigGetNumeric},
    {"ConfigSet", &ConfigSet},
    {"ConfigSetEnum", &ConfigSetEnum},
    {"ConfigSetBool", &ConfigSetBool},
    {"ConfigSetNumeric", &ConfigSetNumeric},
};

}  // namespace

ApiGroup ConfigAccessFunctions() { return kConfigAccessFunctions; }

}  // namespace slotmesh::modules
