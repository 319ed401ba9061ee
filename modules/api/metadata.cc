// Key metadata: creating classes, and reading and writing a key's values.
#include <memory>
#include <optional>

#include "modules/api/groups.h"
#include "modules/key.h"
#include "modules/key_metadata.h"
#include "modules/process.h"

namespace slotmesh::modules {
namespace {

MetadataClasses& Classes() { return TheModules().part<MetadataClasses>(); }

// The negative results are those of Redis.
int CreateKeyMetaClass(RedisModuleCtx* ctx, const char* name, int version,
                       RedisModuleKeyMetaClassConfig* config) noexcept {
  // A class that is created after the files are loaded would miss its stored values.
  if (ctx->module == nullptr ||
      !(ctx->module->loading || ctx->modules.starting() || ctx->engine().late_metadata_classes)) {
    return -1;
  }
  if (config == nullptr) return -2;
  if (config->version != REDISMODULE_KEY_META_VERSION) return -3;
  return Classes().Create(*ctx->module, name, version, *config).value_or(-4);
}

int ReleaseKeyMetaClass(int id) noexcept {
  const std::shared_ptr<MetadataClass> found = Classes().Find(id);
  if (found == nullptr) return REDISMODULE_ERR;
  found->released = true;
  return REDISMODULE_OK;
}

int SetKeyMeta(int id, RedisModuleKey* key, uint64_t value) noexcept {
  const std::shared_ptr<MetadataClass> of = Classes().Find(id);
  if (of == nullptr || key == nullptr || !key->AdmitChange()) return REDISMODULE_ERR;
  node::EntryRef ref = key->Read() == nullptr ? node::EntryRef() : key->Write();
  if (!ref) return REDISMODULE_ERR;
  if (!ref->has_metadata()) key->db().SetMetadata(ref, new KeyMetadata);
  static_cast<KeyMetadata*>(ref->metadata())->Set(of, value);
  key->Changed(ref.entry);
  return REDISMODULE_OK;
}

int GetKeyMeta(int id, RedisModuleKey* key, uint64_t* value) noexcept {
  const std::shared_ptr<MetadataClass> of = Classes().Find(id);
  const node::Entry* entry = key == nullptr ? nullptr : key->Read();
  if (of == nullptr || entry == nullptr || !entry->has_metadata() || value == nullptr) {
    return REDISMODULE_ERR;
  }
  // The module may change what the value points to, so snapshots save the key first.
  key->LendValue();
  const std::optional<uint64_t> found = static_cast<KeyMetadata*>(entry->metadata())->Get(*of);
  if (!found.has_value()) return REDISMODULE_ERR;
  *value = *found;
  return REDISMODULE_OK;
}

const ApiEntry kMetadataFunctions[] = {
    {"CreateKeyMetaClass", &CreateKeyMetaClass},
    {"ReleaseKeyMetaClass", &ReleaseKeyMetaClass},
    {"SetKeyMeta", &SetKeyMeta},
    {"GetKeyMeta", &GetKeyMeta},
};

}  // namespace

ApiGroup MetadataFunctions() { return kMetadataFunctions; }

}  // namespace slotmesh::modules
