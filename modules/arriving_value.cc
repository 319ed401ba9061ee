#include "modules/arriving_value.h"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "modules/process.h"
#include "node/codec/module_items.h"
#include "slots/base/strings.h"

namespace slotmesh::modules {

bool ArrivingValue::Add(node::RdbReader& part) {
  if (body_.empty()) {
    uint64_t type_id;
    if (!part.Length(&type_id)) return false;
    writer_.Length(type_id);
  }
  while (!complete_ && !part.at_end()) {
    if (!(missing_ > 0 ? ContinueString(part) : AddItem(part))) return false;
  }
  return true;
}

bool ArrivingValue::AddItem(node::RdbReader& part) {
  uint8_t byte;
  if (!part.Byte(&byte)) return false;
  writer_.Byte(byte);
  uint64_t number;
  std::string_view raw;
  switch (const auto opcode = static_cast<node::ModuleItem>(byte)) {
    case node::ModuleItem::kEnd:
      complete_ = true;
      return true;
    case node::ModuleItem::kSigned:
    case node::ModuleItem::kUnsigned:
      if (!part.Length(&number)) return false;
      writer_.Length(number);
      return true;
    case node::ModuleItem::kFloat:
    case node::ModuleItem::kDouble:
      if (!part.Raw(opcode == node::ModuleItem::kFloat ? sizeof(float) : sizeof(double), &raw)) {
        return false;
      }
      writer_.Raw(raw);
      return true;
    case node::ModuleItem::kString:
      return AddString(part);
  }
  return part.Fail("unknown opcode in a module's value");
}

bool ArrivingValue::AddString(node::RdbReader& part) {
  node::RdbReader ahead = part;
  uint64_t size;
  if (!ahead.Length(&size) || (size < node::RdbWriter::kDrainBytes && size <= ahead.remaining())) {
    std::string_view text;
    std::string scratch;
    if (!part.String(&text, &scratch)) return false;
    writer_.String(text);
    return true;
  }
  part = ahead;
  writer_.Length(0);
  DetachedString& string = detached_.emplace_back();
  string.position = body_.size();
  string.size = missing_ = size;
  string.bytes.reset(static_cast<char*>(std::malloc(size)));
  return string.bytes != nullptr || part.Fail("no memory for a string of a module's value");
}

bool ArrivingValue::ContinueString(node::RdbReader& part) {
  std::string_view more;
  if (!part.Raw(std::min(missing_, part.remaining()), &more)) return false;
  DetachedString& string = detached_.back();
  std::memcpy(string.bytes.get() + string.size - missing_, more.data(), more.size());
  missing_ -= more.size();
  return true;
}

node::Object* ArrivingValue::Release() {
  if (!complete_) return nullptr;
  node::RdbReader reader(body_);
  reader.set_place({key_, database_});
  const absl::StatusOr<node::Object*> value = types_.Load(reader, &detached_);
  if (value.ok()) return *value;
  TheModules().host().log.Warning(StrCat("Slot move refused: ", value.status().message()));
  return nullptr;
}

}  // namespace slotmesh::modules
