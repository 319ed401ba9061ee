#include "modules/key_metadata.h"

#include <algorithm>
#include <utility>

#include "modules/io.h"
#include "node/codec/module_items.h"
#include "slots/base/strings.h"

namespace slotmesh::modules {

void KeyMetadata::Item::Unlink(const node::KeyPlace& place) {
  if (!active() || of->config.unlink == nullptr) return;
  RedisModuleKeyOptCtx where(place, {});
  of->config.unlink(&where, &value);
}

void KeyMetadata::Item::Free(std::string_view key) {
  const uint64_t old = std::exchange(value, of->config.reset_value);
  if (old == value || of->config.free == nullptr) return;
  of->config.free(key.data() == nullptr ? nullptr : std::string(key).c_str(), old);
}

std::optional<uint64_t> KeyMetadata::Get(const MetadataClass& of) const {
  for (const Item& item : items_) {
    if (item.of.get() == &of) return item.value;
  }
  return std::nullopt;
}

void KeyMetadata::Set(std::shared_ptr<const MetadataClass> of, uint64_t value) {
  for (Item& item : items_) {
    if (item.of != of) continue;
    item.value = value;
    return;
  }
  items_.push_back({std::move(of), value});
}

std::unique_ptr<node::KeyMetadata> KeyMetadata::CopyTo(const node::KeyPlace& from,
                                                       const node::KeyPlace& to) const {
  auto copy = std::make_unique<KeyMetadata>();
  RedisModuleKeyOptCtx places(from, to);
  for (Item item : items_) {
    const auto callback = item.of->config.copy;
    if (item.active() && callback != nullptr && callback(&places, &item.value) != 0) {
      copy->items_.push_back(std::move(item));
    }
  }
  if (copy->items_.empty()) return nullptr;
  return copy;
}

void KeyMetadata::OnMoved(const node::KeyPlace& from, const node::KeyPlace& to) {
  RedisModuleKeyOptCtx places(from, to);
  for (Item& item : std::exchange(items_, {})) {
    const auto& config = item.of->config;
    const auto callback = from.database == to.database ? config.rename : config.move;
    uint64_t moved = item.value;
    if (item.active() && (callback == nullptr || callback(&places, &moved) != 0)) {
      items_.push_back({std::move(item.of), moved});
    } else {
      item.Unlink(from);
      item.Free(from.key);
    }
  }
}

void KeyMetadata::OnUnlinked(const node::KeyPlace& place) {
  for (Item& item : items_) item.Unlink(place);
}

void KeyMetadata::Clear(std::string_view key) {
  for (Item& item : items_) item.Free(key);
}

void KeyMetadata::Serialise(node::RdbWriter& writer) const {
  // The count comes first, and a class that writes nothing does not count.
  uint64_t classes = 0;
  std::string bytes;
  node::RdbWriter items(&bytes, /*compress=*/false);
  items.set_place(writer.place());
  for (Item item : items_) {
    if (!item.active() || item.of->config.rdb_save == nullptr) continue;
    RedisModuleIO io({item.of->module, item.of->name}, items);
    for (int shift = 0; shift < 32; shift += 8) {
      io.header.push_back(static_cast<char>(item.of->encoded.bits >> shift));
    }
    item.of->config.rdb_save(&io, nullptr, &item.value);
    if (!io.header.empty()) continue;
    items.Length(static_cast<uint64_t>(node::ModuleItem::kEnd));
    ++classes;
  }
  if (classes == 0) return;
  writer.Byte(node::kRdbMetadataOrSlotImport);
  writer.Length(classes);
  writer.Raw(bytes);
}

void KeyMetadata::Rewrite(const node::KeyPlace& place,
                          absl::FunctionRef<void(node::Args)> emit) const {
  for (const Item& item : items_) {
    if (!item.active() || item.of->config.aof_rewrite == nullptr) continue;
    RedisModuleIO io({item.of->module, item.of->name}, place, &emit);
    item.of->config.aof_rewrite(&io, nullptr, item.value);
  }
}

std::optional<int> MetadataClasses::Create(Module& module, std::string_view name, int version,
                                           const RedisModuleKeyMetaClassConfig& config) {
  const auto encoded = node::MetadataClass::Of(name, version, config.flags);
  if (!encoded.has_value() || FindByName(name) != nullptr) return std::nullopt;
  std::erase_if(classes_, [](const auto& one) { return one->released && one.use_count() == 1; });
  for (int id = 1; id <= static_cast<int>(by_id_.size()); ++id) {
    if (Find(id) != nullptr) continue;
    by_id_[id - 1] = classes_.emplace_back(std::make_shared<MetadataClass>(
        MetadataClass{&module, std::string(name), *encoded, config}));
    return id;
  }
  return std::nullopt;
}

std::shared_ptr<MetadataClass> MetadataClasses::Find(int id) const {
  if (id < 1 || id > static_cast<int>(by_id_.size())) return nullptr;
  std::shared_ptr<MetadataClass> found = by_id_[id - 1].lock();
  return found == nullptr || found->released ? nullptr : found;
}

std::shared_ptr<MetadataClass> MetadataClasses::FindByName(std::string_view name) const {
  for (const auto& one : classes_) {
    if (!one->released && one->name == name) return one;
  }
  return nullptr;
}

bool MetadataClasses::in_use() const {
  return std::any_of(classes_.begin(), classes_.end(),
                     [](const auto& one) { return one.use_count() > 1; });
}

absl::StatusOr<std::unique_ptr<node::KeyMetadata>> MetadataClasses::Load(
    node::RdbReader& reader) const {
  std::unique_ptr<KeyMetadata> metadata;
  absl::Status status = node::ReadKeyMetadata(reader, [&](node::MetadataClass encoded) {
    const std::shared_ptr<MetadataClass> of = FindByName(encoded.name());
    if (of == nullptr || of->config.rdb_load == nullptr) {
      return node::DropMetadataItems(reader, encoded);
    }
    RedisModuleIO io({of->module, of->name}, reader);
    uint64_t value = 0;
    const bool repeated = metadata != nullptr && metadata->Get(*of).has_value();
    const int result = repeated ? -1 : of->config.rdb_load(&io, &value, encoded.version());
    if (result == 1) {
      if (metadata == nullptr) metadata = std::make_unique<KeyMetadata>();
      metadata->Set(of, value);
    }
    if ((result == 0 || result == 1) && io.Expect(node::ModuleItem::kEnd)) return absl::OkStatus();
    return absl::DataLossError(StrCat("module '", of->module->name,
                                      "' cannot read a key's metadata of class '", of->name, "'"));
  });
  if (!status.ok()) return status;
  return std::unique_ptr<node::KeyMetadata>(std::move(metadata));
}

void MetadataClasses::Forget(Module& module) {
  for (const auto& one : classes_) {
    if (one->module != &module) continue;
    one->released = true;
    // The keys that still have values need the module's code to free them, so it stays mapped.
    if (one.use_count() > 1) (void)module.library.release();
  }
}

}  // namespace slotmesh::modules
