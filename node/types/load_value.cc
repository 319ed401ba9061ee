#include "node/types/load_value.h"

#include <array>
#include <cstddef>
#include <iterator>

#include "absl/status/status.h"
#include "node/types/array.h"
#include "node/types/hash.h"
#include "node/types/hash_template.h"
#include "node/types/list.h"
#include "node/types/module_form.h"
#include "node/types/set.h"
#include "node/types/stream.h"
#include "node/types/zset.h"

namespace slotmesh::node {
namespace {

// Adapters that give every type's functions the signatures of a FormLoader.

absl::StatusOr<Object*> LoadArrayForm(RdbType, RdbReader& reader, const TypeSettings&) {
  return LoadArray(reader);
}
std::unique_ptr<ValueLoader> NewSetFormLoader(RdbType, const TypeSettings& settings) {
  return NewSetLoader(settings);
}
std::unique_ptr<ValueLoader> NewStreamFormLoader(RdbType form, const TypeSettings&) {
  return NewStreamLoader(form);
}
std::unique_ptr<ValueLoader> NewArrayFormLoader(RdbType, const TypeSettings&) {
  return NewArrayLoader();
}

struct FormLoader {
  RdbType form;
  absl::StatusOr<Object*> (*load)(RdbType, RdbReader&, const TypeSettings&);
  // Null if the form cannot be loaded in parts.
  std::unique_ptr<ValueLoader> (*new_loader)(RdbType, const TypeSettings&) = nullptr;
};

// One row for each form that can be read, except the string's. The order is free.
constexpr FormLoader kLoaders[] = {
    {RdbType::kList, LoadList},
    {RdbType::kListZiplist, LoadList},
    {RdbType::kListQuicklist, LoadList},
    {RdbType::kListQuicklist2, LoadList, NewListLoader},
    {RdbType::kSet, LoadSet, NewSetFormLoader},
    {RdbType::kSetIntset, LoadSet},
    {RdbType::kSetListpack, LoadSet},
    {RdbType::kZset, LoadZset},
    {RdbType::kZset2, LoadZset, NewZsetLoader},
    {RdbType::kZsetZiplist, LoadZset},
    {RdbType::kZsetListpack, LoadZset},
    {RdbType::kHash, LoadHash, NewHashLoader},
    {RdbType::kHash2, LoadHash, NewHashLoader},
    {RdbType::kHashZipmap, LoadHash},
    {RdbType::kHashZiplist, LoadHash},
    {RdbType::kHashListpack, LoadHash},
    {RdbType::kHashExpiries, LoadHash},
    {RdbType::kHashListpackExpiries, LoadHash},
    {RdbType::kHashExpiriesPreGa, LoadHash},
    {RdbType::kHashListpackExpiriesPreGa, LoadHash},
    {RdbType::kHashTemplateListpack, LoadTemplateHash},
    {RdbType::kHashTemplateListpackRef, LoadTemplateHash},
    {RdbType::kHashTemplateArray, LoadTemplateHash},
    {RdbType::kHashTemplateArrayRef, LoadTemplateHash},
    {RdbType::kModule2, LoadModuleForm, NewModuleFormLoader},
    {RdbType::kStreamListpacks, LoadStream},
    {RdbType::kStreamListpacks2, LoadStream, NewStreamFormLoader},
    {RdbType::kStreamListpacks3, LoadStream},
    {RdbType::kStreamListpacks4, LoadStream},
    {RdbType::kStreamListpacks5, LoadStream, NewStreamFormLoader},
    {RdbType::kArray, LoadArrayForm, NewArrayFormLoader},
};

constexpr bool HasOneLoaderPerReadableForm() {
  for (const RdbForm& form : kRdbForms) {
    int rows = 0;
    for (const FormLoader& loader : kLoaders) rows += loader.form == form.type;
    const bool needs_row = form.shape != nullptr && form.type != RdbType::kString;
    if (rows != (needs_row ? 1 : 0)) return false;
  }
  return true;
}
static_assert(HasOneLoaderPerReadableForm());

// kLoaders indexed by the number of the form, so that loading a key searches nothing.
constexpr auto kLoaderByForm = [] {
  std::array<const FormLoader*, std::size(kRdbForms)> index = {};
  for (const FormLoader& loader : kLoaders) index[static_cast<size_t>(loader.form)] = &loader;
  return index;
}();

// Null if the form has no row. `form` may be any byte of a file or payload.
const FormLoader* FindLoader(RdbType form) {
  return form <= RdbType::kLast ? kLoaderByForm[static_cast<size_t>(form)] : nullptr;
}

}  // namespace

absl::StatusOr<Object*> LoadValue(RdbType form, RdbReader& reader, const TypeSettings& settings) {
  if (const FormLoader* loader = FindLoader(form)) return loader->load(form, reader, settings);
  return absl::UnimplementedError("a value in a form that is not known");
}

bool LoadsInParts(ValueKind kind, RdbType form) {
  if (form == RdbType::kModule2) return kind == ValueKind::kExtension;
  const FormLoader* loader = FindLoader(form);
  return loader != nullptr && loader->new_loader != nullptr;
}

std::unique_ptr<ValueLoader> NewValueLoader(RdbType form, const TypeSettings& settings) {
  const FormLoader* loader = FindLoader(form);
  if (loader == nullptr || loader->new_loader == nullptr) return nullptr;
  return loader->new_loader(form, settings);
}

}  // namespace slotmesh::node
