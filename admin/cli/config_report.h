// Users and settings as text for people and as JSON for scripts. Pure functions.
#ifndef SLOTMESH_ADMIN_CLI_CONFIG_REPORT_H_
#define SLOTMESH_ADMIN_CLI_CONFIG_REPORT_H_

#include <string>
#include <vector>

#include "admin/rpc/admin.pb.h"
#include "admin/session/cluster_client.h"

namespace slotmesh::admin {

std::string UsersText(const wire::ConfigReply& reply);
std::string UsersJson(const wire::ConfigReply& reply);

using ShownSettings = std::vector<wire::ConfigReply::Setting>;
std::string SettingsText(const ShownSettings& settings);
std::string SettingsJson(const ShownSettings& settings);

// Where the members' settings differ from each other or from the cluster's.
struct ConfigDiff {
  // The members that have one value of a setting from one origin.
  struct Variant {
    std::string setting;
    std::string value;
    std::string origin;
    std::vector<std::string> nodes;
  };
  std::vector<Variant> variants;      // By setting.
  std::vector<std::string> problems;  // Sentences.
  size_t members = 0;

  bool empty() const { return variants.empty() && problems.empty(); }
};

// Compares the settings that the cluster can set. A member that lacks a module's setting counts as
// different only if the cluster has set it.
ConfigDiff CompareConfigs(const std::vector<MemberReply<wire::ConfigReply>>& members);
std::string ConfigDiffText(const ConfigDiff& diff);
std::string ConfigDiffJson(const ConfigDiff& diff);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_CONFIG_REPORT_H_
