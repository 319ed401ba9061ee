#include "node/types/hash_template.h"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "node/data/listpack.h"
#include "node/types/hash.h"

namespace slotmesh::node {
namespace {

using FieldNames = std::vector<std::string>;

class TemplateHashLoader {
 public:
  TemplateHashLoader(RdbReader& reader, const TypeSettings& settings)
      : reader_(reader), settings_(settings) {}

  bool Load(RdbType form) {
    uint64_t id = 0;
    if (form == RdbType::kHashTemplateListpack) return ReadNames() && ReadListpack() && AddPacked();
    if (form == RdbType::kHashTemplateArray) return ReadNames() && AddStrings();
    if (form == RdbType::kHashTemplateArrayRef) {
      return reader_.Length(&id) && FindNames(id) && AddStrings();
    }
    if (!ReadListpack()) return false;
    const ListpackValue first = ListpackView::Get(pack_.First());
    if (!first.is_integer()) return reader_.Fail("a hash without its template's id");
    return FindNames(static_cast<uint64_t>(first.integer)) && AddPacked();
  }
  Object* Release() { return hash_.release(); }

 private:
  static constexpr uint64_t kNamesInListpack = 0;
  static constexpr uint64_t kNamesAsStrings = 1;

  bool ReadListpack() {
    std::string_view bytes;
    if (!reader_.String(&bytes, &scratch_)) return false;
    if (!ListpackView::Valid(bytes, /*deep=*/true)) return reader_.Fail("not a listpack");
    pack_ = ListpackView(reinterpret_cast<const uint8_t*>(bytes.data()));
    return !pack_.empty() || reader_.Fail("an empty listpack in a template hash");
  }

  bool ReadNames() {
    uint64_t format = 0;
    if (!reader_.Length(&format)) return false;
    if (format == kNamesAsStrings) return reader_.Strings(&own_names_);
    if (format != kNamesInListpack) return reader_.Fail("field names in an unknown format");
    if (!ReadListpack()) return false;
    for (ListpackPos at = pack_.First(); at != nullptr; at = pack_.Next(at)) {
      own_names_.push_back(ListpackView::Get(at).ToString());
    }
    return true;
  }

  bool FindNames(uint64_t id) {
    const RdbFileState* file = reader_.file();
    if (file == nullptr || !file->hash_templates.contains(id)) {
      return reader_.Fail("a hash whose template is missing");
    }
    names_ = &file->hash_templates.at(id);
    return true;
  }

  bool Begin() {
    if (names_->empty()) return reader_.Fail("a hash template without fields");
    hash_->Expect(names_->size(), settings_);
    return true;
  }
  bool Add(std::string_view name, std::string_view value) {
    return hash_->Put(name, value, {}, {}, settings_) ||
           reader_.Fail("a field that a template has twice");
  }

  bool AddStrings() {
    if (!Begin()) return false;
    for (const std::string& name : *names_) {
      std::string_view value;
      if (!reader_.String(&value, &scratch_) || !Add(name, value)) return false;
    }
    return true;
  }

  bool AddPacked() {
    if (pack_.count() != names_->size() + 1) {
      return reader_.Fail("a hash with another number of fields than its template");
    }
    if (!Begin()) return false;
    ListpackPos at = pack_.First();
    for (const std::string& name : *names_) {
      at = pack_.Next(at);
      ListpackText text;
      if (!Add(name, ListpackView::Get(at).Text(text))) return false;
    }
    return true;
  }

  RdbReader& reader_;
  const TypeSettings& settings_;
  FieldNames own_names_;
  const FieldNames* names_ = &own_names_;
  ListpackView pack_;  // Points into the reader's bytes or into scratch_.
  std::string scratch_;
  std::unique_ptr<Hash> hash_ = std::make_unique<Hash>();
};

}  // namespace

absl::StatusOr<Object*> LoadTemplateHash(RdbType form, RdbReader& reader,
                                         const TypeSettings& settings) {
  TemplateHashLoader loader(reader, settings);
  if (!loader.Load(form)) return reader.status();
  return loader.Release();
}

}  // namespace slotmesh::node
