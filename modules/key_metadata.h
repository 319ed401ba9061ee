// Key metadata (RM_SetKeyMeta): the classes that modules create, and a key's 64 bits for each.
//
// Engine thread only, except that a background thread may free a key's metadata. Each value shares
// ownership of its class, so a released class can still free the values that are left.
#ifndef SLOTMESH_MODULES_KEY_METADATA_H_
#define SLOTMESH_MODULES_KEY_METADATA_H_

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "absl/status/statusor.h"
#include "modules/modules.h"
#include "modules/sdk/abi_redis.h"
#include "node/codec/key_metadata.h"
#include "node/types/module_values.h"

namespace slotmesh::modules {

struct MetadataClass {
  Module* module = nullptr;
  std::string name;
  node::MetadataClass encoded;
  RedisModuleKeyMetaClassConfig config;
  bool released = false;  // Only `free` is called from then on.
};

class KeyMetadata final : public node::KeyMetadata {
 public:
  ~KeyMetadata() override { Clear({}); }

  std::optional<uint64_t> Get(const MetadataClass& of) const;
  // Does not free the previous value; the module does that.
  void Set(std::shared_ptr<const MetadataClass> of, uint64_t value);

  std::unique_ptr<node::KeyMetadata> CopyTo(const node::KeyPlace& from,
                                            const node::KeyPlace& to) const override;
  void OnMoved(const node::KeyPlace& from, const node::KeyPlace& to) override;
  void OnUnlinked(const node::KeyPlace& place) override;
  void Clear(std::string_view key) override;
  void Serialise(node::RdbWriter& writer) const override;
  void Rewrite(const node::KeyPlace& place,
               absl::FunctionRef<void(node::Args)> emit) const override;

 private:
  struct Item {
    bool active() const { return !of->released && value != of->config.reset_value; }
    void Unlink(const node::KeyPlace& place);
    void Free(std::string_view key);

    std::shared_ptr<const MetadataClass> of;
    uint64_t value = 0;
  };

  absl::InlinedVector<Item, 1> items_;
};

class MetadataClasses : public ModulePart {
 public:
  // The class's id, from 1. Nothing if the name is invalid or taken, or if all ids are in use.
  std::optional<int> Create(Module& module, std::string_view name, int version,
                            const RedisModuleKeyMetaClassConfig& config);
  // Null unless the class exists and has not been released.
  std::shared_ptr<MetadataClass> Find(int id) const;

  // True if a key has a value of any class.
  bool in_use() const;
  absl::StatusOr<std::unique_ptr<node::KeyMetadata>> Load(node::RdbReader& reader) const;

  void Forget(Module& module) override;

 private:
  std::shared_ptr<MetadataClass> FindByName(std::string_view name) const;

  std::vector<std::shared_ptr<MetadataClass>> classes_;  // Released ones too, while keys use them.
  std::array<std::weak_ptr<MetadataClass>, node::kMetadataClassesMax> by_id_;
};

}  // namespace slotmesh::modules

#endif  // SLOTMESH_MODULES_KEY_METADATA_H_
