#include "node/commands/testing/reference_commands.h"

#include <fstream>
#include <initializer_list>
#include <string>
#include <vector>

#include "bazel/peer_data.h"

namespace slotmesh::node {
namespace {

using nlohmann::json;

void AddReferenceFlag(json& commands, const char* flag, std::initializer_list<const char*> names) {
  for (const char* name : names) commands.at(name).at("command_flags").push_back(flag);
}

void DropReferenceFlag(json& commands, const char* flag, std::initializer_list<const char*> names) {
  for (const char* name : names) {
    std::erase(commands.at(name).at("command_flags").get_ref<json::array_t&>(), flag);
  }
}

// Valkey has these flags, but its COMMAND INFO omits them.
void AddUnreportedFlags(json& commands) {
  AddReferenceFlag(
      commands, "may_replicate",
      {"CLUSTER SETSLOT", "EVAL", "EVALSHA", "FCALL", "PFCOUNT", "PUBLISH", "SPUBLISH"});
  AddReferenceFlag(commands, "protected",
                   {"DEBUG", "MODULE LOAD", "MODULE LOADEX", "MODULE UNLOAD"});
  AddReferenceFlag(commands, "touches_arbitrary_keys", {"RANDOMKEY", "SCAN"});
}

// Valkey 9.1 withdrew most deprecations of Valkey 8.1. The rows keep them, as Redis does.
void AddWithdrawnDeprecations(json& commands, const json& redis) {
  const auto deprecate = [&](const std::string& name, const json& since) {
    json& command = commands.at(name);
    command["doc_flags"].push_back("deprecated");
    command["deprecated_since"] = since;
    command["replaced_by"] = "";
  };
  for (const auto& [name, command] : redis.items()) {
    if (command.contains("deprecated_since") && commands.contains(name)) {
      deprecate(name, command["deprecated_since"]);
    }
  }
  // Redis never deprecated these.
  for (const char* name :
       {"SLOWLOG", "SLOWLOG GET", "SLOWLOG HELP", "SLOWLOG LEN", "SLOWLOG RESET"}) {
    deprecate(name, "8.1.0");
  }
}

// Valkey 9.1 changed these facts without a version mark. The rows have those of Valkey 8.1.
void RevertChangesOfValkey9(json& commands) {
  DropReferenceFlag(commands, "allow_busy",
                    {"CLIENT CACHING", "CLIENT CAPA", "CLIENT GETNAME", "CLIENT GETREDIR",
                     "CLIENT ID", "CLIENT NO-EVICT", "CLIENT NO-TOUCH", "CLIENT REPLY",
                     "CLIENT SETINFO", "CLIENT SETNAME", "SELECT"});
  DropReferenceFlag(commands, "stale", {"SCRIPT EXISTS", "SCRIPT FLUSH", "SCRIPT SHOW"});
  commands.at("SCRIPT DEBUG").at("arity") = 3;
  for (const char* name : {"COMMANDLOG GET", "COMMANDLOG LEN", "COMMANDLOG RESET"}) {
    for (json& log_type : commands.at(name).at("arguments").back().at("arguments")) {
      log_type["type"] = "string";
      log_type.erase("token");
    }
  }
}

}  // namespace

absl::StatusOr<json> LoadReference() {
  const absl::StatusOr<std::string> valkey = PeerFile("commands/valkey.json");
  if (!valkey.ok()) return valkey.status();
  const absl::StatusOr<std::string> redis = PeerFile("commands/redis.json");
  if (!redis.ok()) return redis.status();
  json commands = json::parse(std::ifstream(*valkey));
  AddUnreportedFlags(commands);
  AddWithdrawnDeprecations(commands, json::parse(std::ifstream(*redis)));
  RevertChangesOfValkey9(commands);
  return commands;
}

}  // namespace slotmesh::node
