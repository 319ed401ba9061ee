// One setting of a module's: its type, its bounds, and the module's functions that get and set it.
//
// The value is the module's. Engine thread only.
#ifndef SLOTMESH_MODULES_MODULE_CONFIG_H_
#define SLOTMESH_MODULES_MODULE_CONFIG_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "modules/module.h"
#include "modules/sdk/abi.h"
#include "modules/sdk/abi_redis.h"

namespace slotmesh::modules {

struct BoolConfig {
  bool default_value = false;
  RedisModuleConfigGetBoolFunc get = nullptr;
  RedisModuleConfigSetBoolFunc set = nullptr;
};
template <typename Number>
struct NumberConfig {
  Number default_value = 0;
  Number min = 0;
  Number max = 0;
  Number (*get)(const char* name, void* data) = nullptr;
  int (*set)(const char* name, Number value, void* data, RedisModuleString** error) = nullptr;
};
using NumericConfig = NumberConfig<long long>;
using UnsignedConfig = NumberConfig<unsigned long long>;
struct StringConfig {
  std::string default_value;
  RedisModuleConfigGetStringFunc get = nullptr;
  RedisModuleConfigSetStringFunc set = nullptr;
};
struct EnumConfig {
  int default_value = 0;
  std::vector<std::pair<std::string, int>> values;
  RedisModuleConfigGetEnumFunc get = nullptr;
  RedisModuleConfigSetEnumFunc set = nullptr;
};

struct ModuleConfig {
  using Kind = std::variant<BoolConfig, NumericConfig, UnsignedConfig, StringConfig, EnumConfig>;

  Module* module = nullptr;
  std::string name;          // As the module knows it.
  std::string full_name;     // As clients do.
  std::string alias;         // A second name for clients; may be empty.
  bool has_default = false;  // LoadDefaultConfigs has set it.
  uint64_t flags = 0;        // REDISMODULE_CONFIG_*
  Kind kind;
  RedisModuleConfigApplyFunc apply = nullptr;
  void* private_data = nullptr;

  bool Has(uint64_t flag) const { return (flags & flag) != 0; }
  bool IsCalled(std::string_view called) const;
  RedisModuleConfigType type() const;

  // As CONFIG GET shows them.
  std::string Value() const;
  std::string Default() const;
  // Hands the module the value if it is another than it has. An error's message() is why not.
  absl::Status Set(std::string_view text);
};

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_MODULE_CONFIG_H_
