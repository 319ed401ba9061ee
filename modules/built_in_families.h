// The extension families of one node, and their replacement by real modules.
//
// A module that registers any name of a family *claims* it. The family is withdrawn from the first
// claim until the last claimant is gone. Its ACL categories and directives remain, so that users'
// rules and configuration files stay valid. Engine thread only.
#ifndef SLOTMESH_MODULES_BUILT_IN_FAMILIES_H_
#define SLOTMESH_MODULES_BUILT_IN_FAMILIES_H_

#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "modules/modules.h"
#include "node/engine/extension_family.h"

namespace slotmesh::modules {

class BuiltInFamilies : public ModulePart {
 public:
  // The version of Redis's modules whose commands the families have.
  static constexpr int kVersion = 80800;

  explicit BuiltInFamilies(const Host& host);
  ~BuiltInFamilies() override;

  // Offers the family unless its directive turns it off. Errors as of Registry::AddFamily.
  // REQUIRES: no module is loaded.
  absl::Status Add(node::ExtensionFamily family);
  // The module names of the families that are offered now.
  std::vector<std::string_view> OfferedNames() const;

  // A loading module is about to register this name. If a family has the name and cannot be
  // withdrawn, refusal() says why, and the load must fail. A withdrawal walks all keys.
  void ClaimModuleName(const Module& module, std::string_view name);
  void ClaimType(const Module& module, std::string_view name);
  void ClaimCommand(const Module& module, std::string_view name);
  // These two return true if the name is a family's, and the module may use it as its own.
  bool ClaimDirective(const Module& module, std::string_view name);
  bool ClaimCategory(const Module& module, std::string_view name);
  const absl::Status& refusal() const { return refusal_; }

  void Forget(Module& module) override;

 private:
  struct Family : node::ExtensionFamily {
    std::vector<const Module*> claimants;
  };

  bool IsOffered(const Family& family) const;
  bool Claim(const Module& module, absl::FunctionRef<bool(const Family&)> has_name);
  absl::Status Offer(const Family& family);
  absl::Status Withdraw(const Family& family);

  node::Engine& engine_;
  Log& log_;
  std::vector<Family> families_;
  node::ExtensionTypes offered_types_;
  absl::Status refusal_;  // Of the module that is loading.
};

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_BUILT_IN_FAMILIES_H_
