#include "modules/data_type.h"

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <limits>

#include "modules/arriving_value.h"
#include "modules/built_in_families.h"
#include "modules/callback_watch.h"
#include "modules/io.h"
#include "modules/key_metadata.h"
#include "modules/process.h"
#include "modules/string.h"
#include "node/codec/module_items.h"
#include "node/engine/engine.h"
#include "slots/base/strings.h"

using slotmesh::modules::LazyName;
using slotmesh::modules::ModuleValue;
using slotmesh::node::ModuleItem;

namespace {

// What a caller of that version gives, in bytes.
size_t SizeOfMethods(uint64_t version) {
  switch (version) {
    case 1:
      return offsetof(RedisModuleTypeMethods, aux_load);
    case 2:
      return offsetof(RedisModuleTypeMethods, free_effort);
    case 3:
      return offsetof(RedisModuleTypeMethods, mem_usage2);
    case 4:
      return offsetof(RedisModuleTypeMethods, aux_save2);
    default:
      return sizeof(RedisModuleTypeMethods);
  }
}

slotmesh::modules::CallbackWatch::Scope Watch(std::string_view callback,
                                              const RedisModuleType& type,
                                              std::string_view key = {}) {
  return {slotmesh::modules::TheModules().callback_watch(), callback, type.name(), key};
}

void* ValueOf(const slotmesh::node::Object& object) {
  return static_cast<const ModuleValue&>(object).value;
}

}  // namespace

RedisModuleType::RedisModuleType(slotmesh::modules::Module& owner, std::string_view type_name,
                                 uint64_t type_id, const RedisModuleTypeMethods& type_methods)
    : module(&owner), id(type_id), methods(type_methods), name_(type_name) {}

void RedisModuleType::Free(Object* object) const {
  auto* value = static_cast<ModuleValue*>(object);
  if (methods.free != nullptr && !value->is_taken()) methods.free(value->value);
  delete value;
  Release();
}

void RedisModuleType::Serialise(const Object& object, slotmesh::node::RdbWriter& writer) const {
  writer.Length(id);
  RedisModuleIO io(*this, writer);
  const auto watched = Watch("rdb_save", *this, writer.place().key);
  if (methods.rdb_save != nullptr) methods.rdb_save(&io, ValueOf(object));
  writer.Length(static_cast<uint64_t>(ModuleItem::kEnd));
}

void RedisModuleType::Digest(const Object& object, slotmesh::node::DigestSink& sink) const {
  RedisModuleDigest digest(sink);
  if (methods.digest != nullptr) methods.digest(&digest, ValueOf(object));
}

slotmesh::node::Object* RedisModuleType::CopyTo(const Object& object, const KeyPlace& from,
                                                const KeyPlace& to) const {
  void* copy = nullptr;
  RedisModuleKeyOptCtx places(from, to);
  if (methods.copy2 != nullptr) {
    copy = methods.copy2(&places, ValueOf(object));
  } else if (methods.copy != nullptr) {
    copy = methods.copy(places.from.get(), places.to.get(), ValueOf(object));
  }
  return copy == nullptr ? nullptr : new ModuleValue(*this, copy);
}

size_t RedisModuleType::MemoryUsageAt(const Object& object, size_t samples,
                                      const KeyPlace& place) const {
  size_t bytes = sizeof(ModuleValue);
  if (methods.mem_usage2 != nullptr) {
    RedisModuleKeyOptCtx where(place, {});
    bytes += methods.mem_usage2(&where, ValueOf(object), samples);
  } else if (methods.mem_usage != nullptr) {
    bytes += methods.mem_usage(ValueOf(object));
  }
  return bytes;
}

size_t RedisModuleType::FreeEffortAt(const Object& object, const KeyPlace& place) const {
  size_t effort = 1;
  if (methods.free_effort2 != nullptr) {
    RedisModuleKeyOptCtx where(place, {});
    effort = methods.free_effort2(&where, ValueOf(object));
  } else if (methods.free_effort != nullptr) {
    LazyName name(place.key);
    effort = methods.free_effort(name.get(), ValueOf(object));
  }
  // A module's way of asking for a thread whatever it costs.
  return effort == 0 ? std::numeric_limits<size_t>::max() : effort;
}

void RedisModuleType::OnUnlinked(const Object& object, const KeyPlace& place) const {
  if (methods.unlink2 != nullptr) {
    RedisModuleKeyOptCtx where(place, {});
    methods.unlink2(&where, ValueOf(object));
  } else if (methods.unlink != nullptr) {
    LazyName name(place.key);
    methods.unlink(name.get(), ValueOf(object));
  }
}

bool RedisModuleType::Rewrite(
    const Object& object, const KeyPlace& place,
    absl::FunctionRef<void(absl::Span<const std::string_view>)> emit) const {
  if (methods.aof_rewrite == nullptr) return false;
  RedisModuleIO io(*this, place, &emit);
  const auto watched = Watch("aof_rewrite", *this, place.key);
  methods.aof_rewrite(&io, io.name.get(), ValueOf(object));
  return !io.error;
}

slotmesh::node::RdbWriter* RedisModuleIO::Begin(ModuleItem opcode) {
  if (error || writer == nullptr) return nullptr;
  writer->DrainIfFull();
  writer->Raw(header);
  header.clear();
  writer->Length(static_cast<uint64_t>(opcode));
  return writer;
}

bool RedisModuleIO::Expect(ModuleItem opcode) {
  uint64_t found = 0;
  if (error || reader == nullptr || !reader->Length(&found)) Fail();
  if (found == static_cast<uint64_t>(ModuleItem::kSigned)) {
    found = static_cast<uint64_t>(ModuleItem::kUnsigned);
  }
  if (found != static_cast<uint64_t>(opcode)) Fail();
  return !error;
}

namespace slotmesh::modules {

ModuleValue::ModuleValue(const RedisModuleType& type, void* module_value)
    : Object(type), value(module_value) {
  type.Retain();
}

LazyName::~LazyName() {
  if (made_ != nullptr) made_->Release();
}

RedisModuleString* LazyName::get() {
  if (made_ == nullptr && bytes_.data() != nullptr) made_ = new RedisModuleString(bytes_);
  return made_;
}

TypeTable::TypeTable(Modules& modules) : modules_(modules) {
  modules_.engine().type_settings.module_values = this;
}

TypeTable::~TypeTable() {
  modules_.engine().type_settings.module_values = nullptr;
  for (const RedisModuleType* type : types_) type->Release();
}

RedisModuleType* TypeTable::Add(Module& module, std::string_view name, int encoding_version,
                                const RedisModuleTypeMethods* methods) {
  const uint64_t id = TypeId::Of(name, encoding_version);
  if (id == 0 || !module.loading || methods->version == 0 || Find(id) != nullptr) return nullptr;
  modules_.part<BuiltInFamilies>().ClaimType(module, name);
  RedisModuleTypeMethods known = {};
  std::memcpy(&known, methods, SizeOfMethods(methods->version));
  auto* const type = new RedisModuleType(module, name, id, known);
  if (type != nullptr) types_.push_back(type);
  return type;
}

RedisModuleType* TypeTable::Find(uint64_t id) const {
  for (RedisModuleType* type : types_) {
    if (TypeId::NameBits(type->id) == TypeId::NameBits(id)) return type;
  }
  return nullptr;
}

std::string_view TypeTable::HoldsBack(const Module& module) const {
  const bool has_types = std::any_of(types_.begin(), types_.end(),
                                     [&](const auto* type) { return type->module == &module; });
  return has_types ? "the module exports one or more module-side data types, can't unload" : "";
}

// Only a module whose load was refused has types here. They are not freed: Redis leaves them to the
// module, and some modules free them in OnUnload.
void TypeTable::Forget(Module& module) {
  std::erase_if(types_, [&](const RedisModuleType* type) { return type->module == &module; });
}

namespace {

bool ReadEnd(node::RdbReader& reader) {
  uint64_t end;
  return reader.Length(&end) && end == static_cast<uint64_t>(ModuleItem::kEnd);
}

absl::Status Missing(uint64_t id) {
  return absl::UnimplementedError(StrCat("no module that is loaded has the type '",
                                         TypeId::NameOf(id),
                                         "': load the module that has it (loadmodule) first"));
}

absl::Status Unreadable(std::string_view what, const RedisModuleType& type) {
  return absl::DataLossError(StrCat(what, " of the type '", type.name(), "' that its module '",
                                    type.module->name, "' cannot read"));
}

}  // namespace

std::unique_ptr<node::ValueLoader> TypeTable::NewLoader(const node::KeyPlace& place) {
  return std::make_unique<ArrivingValue>(*this, place);
}

bool TypeTable::has_values() const {
  return std::any_of(types_.begin(), types_.end(),
                     [](const RedisModuleType* type) { return type->has_values(); });
}

bool TypeTable::has_key_metadata() const { return modules_.part<MetadataClasses>().in_use(); }

absl::StatusOr<std::unique_ptr<node::KeyMetadata>> TypeTable::LoadKeyMetadata(
    node::RdbReader& reader) {
  return modules_.part<MetadataClasses>().Load(reader);
}

bool TypeTable::wants_unlink() const {
  return has_key_metadata() ||
         std::any_of(types_.begin(), types_.end(), [](const RedisModuleType* type) {
           return type->has_values() &&
                  (type->methods.unlink != nullptr || type->methods.unlink2 != nullptr);
         });
}

bool TypeTable::has_inline_frees() const {
  return std::any_of(types_.begin(), types_.end(), [](const RedisModuleType* type) {
    return type->has_values() && type->frees_inline();
  });
}

bool TypeTable::has_aux() const {
  return std::any_of(types_.begin(), types_.end(), [](const RedisModuleType* type) {
    return type->methods.aux_save != nullptr || type->methods.aux_save2 != nullptr;
  });
}

absl::StatusOr<node::Object*> TypeTable::Load(node::RdbReader& reader, DetachedStrings* detached) {
  uint64_t id;
  if (!reader.Length(&id)) return reader.status();
  const RedisModuleType* type = Find(id);
  if (type == nullptr) return Missing(id);
  if (type->methods.rdb_load == nullptr) return Unreadable("a value", *type);
  // The module must first forget an earlier value of this key, or it may load into that one.
  if (type->module->follows_keys && modules_.backlog() != nullptr) {
    modules_.backlog()->DeliverDepartures();
  }
  RedisModuleIO io(*type, reader);
  io.detached = detached;
  const auto watched = Watch("rdb_load", *type, reader.place().key);
  void* value = type->methods.rdb_load(&io, TypeId::EncodingOf(id));
  if (value != nullptr && !io.error && ReadEnd(reader)) return new ModuleValue(*type, value);
  if (value != nullptr && type->methods.free != nullptr) type->methods.free(value);
  return Unreadable("a value", *type);
}

bool TypeTable::HasType(std::string_view name) const {
  return std::any_of(types_.begin(), types_.end(), [name](const RedisModuleType* type) {
    return EqualsIgnoreCase(type->name(), name);
  });
}

bool TypeTable::CanCopy(const node::Object& object) const {
  const auto& methods = static_cast<const RedisModuleType&>(*object.type()).methods;
  return methods.copy != nullptr || methods.copy2 != nullptr;
}

absl::Status TypeTable::LoadAux(node::RdbReader& reader) {
  uint64_t id;
  uint64_t opcode;
  uint64_t part;
  if (!reader.Length(&id) || !reader.Length(&opcode) || !reader.Length(&part)) {
    return reader.status();
  }
  const RedisModuleType* type = Find(id);
  if (type == nullptr) return Missing(id);
  if (type->methods.aux_load == nullptr || opcode != static_cast<uint64_t>(ModuleItem::kUnsigned)) {
    return Unreadable("data besides the keys", *type);
  }
  reader.set_place({});
  RedisModuleIO io(*type, reader);
  const auto watched = Watch("aux_load", *type);
  const int result = type->methods.aux_load(&io, TypeId::EncodingOf(id), static_cast<int>(part));
  if (result == REDISMODULE_OK && !io.error && ReadEnd(reader)) return absl::OkStatus();
  return Unreadable("data besides the keys", *type);
}

void TypeTable::SaveAux(Part part, node::RdbWriter& writer) {
  const int when = static_cast<int>(part);
  for (const RedisModuleType* type : types_) {
    const RedisModuleTypeMethods& methods = type->methods;
    const bool saves = methods.aux_save != nullptr || methods.aux_save2 != nullptr;
    if (!saves || (methods.aux_save_triggers & when) == 0) continue;
    RedisModuleIO io(*type, writer);
    const auto watched = Watch("aux_save", *type);
    node::RdbWriter header(&io.header);
    header.Opcode(node::RdbOpcode::kModuleAux);
    header.Length(type->id);
    header.Length(static_cast<uint64_t>(ModuleItem::kUnsigned));
    header.Length(static_cast<uint64_t>(when));
    if (methods.aux_save2 != nullptr) {
      // A module that has nothing to say does not make the file its own.
      methods.aux_save2(&io, when);
      if (!io.header.empty()) continue;
    } else {
      writer.Raw(io.header);
      io.header.clear();
      methods.aux_save(&io, when);
    }
    writer.Length(static_cast<uint64_t>(ModuleItem::kEnd));
  }
}

}  // namespace slotmesh::modules
