#include "node/types/module_form.h"

#include <cstdint>
#include <string>

#include "absl/functional/function_ref.h"
#include "node/codec/type_id.h"
#include "node/types/extension_type.h"
#include "node/types/module_values.h"
#include "node/types/vector_set_type.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr char kNoModule[] = "a value of a module, and no module is loaded";

const ModuleFormType* FindBuiltIn(const TypeSettings& settings,
                                  absl::FunctionRef<bool(std::string_view name)> matches) {
  if (matches(VectorSetType().name())) return &VectorSetType();
  if (settings.extension_types == nullptr) return nullptr;
  for (const ExtensionType* type : *settings.extension_types) {
    if (matches(type->name())) return type;
  }
  return nullptr;
}

// Reads the type id. REQUIRES: it names `type`.
absl::StatusOr<std::unique_ptr<ValueLoader>> BeginBuiltIn(const ModuleFormType& type,
                                                          RdbReader& body) {
  uint64_t id = 0;
  if (!body.Length(&id)) return body.status();
  const int version = TypeId::EncodingOf(id);
  if (std::unique_ptr<ValueLoader> loader = type.NewLoader(version)) return loader;
  return absl::UnimplementedError(
      StrCat("the built-in type '", type.name(), "' cannot read version ", version,
             " of its encoding: load the module that wrote it (loadmodule) first"));
}

// Passes all parts to the loader of the type that the first part names.
class ModuleFormLoader final : public ValueLoader {
 public:
  explicit ModuleFormLoader(const TypeSettings& settings) : settings_(settings) {}

  bool Add(RdbReader& part) override {
    if (part.at_end()) return true;
    return (loader_ != nullptr || Begin(part)) && loader_->Add(part);
  }
  bool complete() const override { return loader_ != nullptr && loader_->complete(); }
  Object* Release() override { return loader_ == nullptr ? nullptr : loader_->Release(); }

 private:
  bool Begin(RdbReader& part) {
    if (const ModuleFormType* type = BuiltInTypeOf(part, settings_)) {
      loader_ = BeginBuiltIn(*type, part).value_or(nullptr);
      return loader_ != nullptr || part.Fail("an unknown version of a built-in type's encoding");
    }
    if (settings_.module_values == nullptr) return part.Fail(kNoModule);
    loader_ = settings_.module_values->NewLoader(part.place());
    return true;
  }

  const TypeSettings& settings_;
  std::unique_ptr<ValueLoader> loader_;
};

}  // namespace

const ModuleFormType* BuiltInTypeOf(RdbReader body, const TypeSettings& settings) {
  uint64_t id = 0;
  if (!body.Length(&id)) return nullptr;
  const std::string wanted = TypeId::NameOf(id);
  return FindBuiltIn(settings, [&](std::string_view name) { return name == wanted; });
}

bool IsModuleFormName(std::string_view name, const TypeSettings& settings) {
  const auto matches = [&](std::string_view own) { return EqualsIgnoreCase(own, name); };
  return FindBuiltIn(settings, matches) != nullptr ||
         (settings.module_values != nullptr && settings.module_values->HasType(name));
}

absl::StatusOr<Object*> LoadModuleForm(RdbType /*form*/, RdbReader& body,
                                       const TypeSettings& settings) {
  if (const ModuleFormType* type = BuiltInTypeOf(body, settings)) {
    const absl::StatusOr<std::unique_ptr<ValueLoader>> loader = BeginBuiltIn(*type, body);
    return loader.ok() ? LoadWhole(**loader, body) : loader.status();
  }
  if (settings.module_values == nullptr) return absl::UnimplementedError(kNoModule);
  return settings.module_values->Load(body);
}

std::unique_ptr<ValueLoader> NewModuleFormLoader(RdbType /*form*/, const TypeSettings& settings) {
  return std::make_unique<ModuleFormLoader>(settings);
}

}  // namespace slotmesh::node
