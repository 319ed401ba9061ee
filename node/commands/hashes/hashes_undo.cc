// Saves the fields of a large hash that a command names, for a script's rollback.
#include <optional>
#include <string>
#include <vector>

#include "node/commands/common/lookup.h"
#include "node/commands/hashes/hashes_handlers.h"
#include "node/engine/saved_part.h"
#include "node/types/hash.h"

namespace slotmesh::node {
namespace {

// A write can replace an expired field that is not removed yet, so such fields are saved too.
FieldClock ClockThatHidesNothing(int64_t now_ms) { return {.now = now_ms, .hide_expired = false}; }

class SavedFields : public SavedPart {
 public:
  // Returns true if the hash has the field.
  bool Add(const Hash& hash, std::string_view name, int64_t now_ms) {
    Hash::Scratch scratch;
    Hash::Pair pair;
    const bool found = hash.Find(name, ClockThatHidesNothing(now_ms), scratch, &pair);
    Field& field = fields_.emplace_back(Field{std::string(name), std::nullopt, pair.expiry});
    if (found) field.value = pair.value;
    AddBytes(name.size() + (found ? pair.value.size() : 0));
    return found;
  }

  void Restore(const Engine& engine, Database& db, EntryRef& ref, const HashedKey&) override {
    auto& hash = static_cast<Hash&>(*ref->object());
    const FieldClock clock = ClockThatHidesNothing(engine.now_ms);
    const bool had_expiring = hash.expiring() > 0;
    for (const Field& field : fields_) {
      if (field.value.has_value()) {
        hash.Put(field.name, *field.value, {.expiry = field.expiry}, clock, engine.type_settings);
      } else {
        hash.Remove(field.name, clock, engine.type_settings);
      }
    }
    db.PartsChanged(ref, had_expiring);
  }

 private:
  struct Field {
    std::string name;
    std::optional<std::string> value;
    UnixMillis expiry = kNoExpiry;
  };
  std::vector<Field> fields_;
};

// Takes every `step`-th word after the key for a field. Saving a word that is none does no harm.
std::unique_ptr<SavedPart> SaveFields(const PartRequest& request, size_t step) {
  if (!Holds<Hash>(request.entry)) return std::make_unique<SavedPart>();
  const auto& hash = static_cast<const Hash&>(*request.entry.object());
  auto part = std::make_unique<SavedFields>();
  uint64_t found = 0;
  for (size_t i = 2; i < request.args.size() && part->bytes() <= request.bytes_max; i += step)
    found += part->Add(hash, request.args[i], request.ctx.now_ms()) ? 1 : 0;
  return found < hash.size() ? std::move(part) : nullptr;
}

}  // namespace

std::unique_ptr<SavedPart> SaveNamedFields(const PartRequest& request) {
  return SaveFields(request, 1);
}

std::unique_ptr<SavedPart> SavePairedFields(const PartRequest& request) {
  return SaveFields(request, 2);
}

}  // namespace slotmesh::node
