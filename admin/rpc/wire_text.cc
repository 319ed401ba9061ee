#include "admin/rpc/wire_text.h"

#include <string>
#include <utility>
#include <vector>

#include "slots/base/plain_text.h"

namespace slotmesh::admin {
namespace {

using google::protobuf::FieldDescriptor;

// `index` is ignored unless the field is repeated.
bool MakeValueValid(google::protobuf::Message* message, const FieldDescriptor* field, int index) {
  const google::protobuf::Reflection& access = *message->GetReflection();
  const bool repeated = field->is_repeated();
  if (field->type() == FieldDescriptor::TYPE_MESSAGE) {
    return MakeStringsValid(repeated ? access.MutableRepeatedMessage(message, field, index)
                                     : access.MutableMessage(message, field));
  }
  if (field->type() != FieldDescriptor::TYPE_STRING) return false;
  const std::string bytes = repeated ? access.GetRepeatedString(*message, field, index)
                                     : access.GetString(*message, field);
  std::string text = ValidText(bytes);
  if (text == bytes) return false;
  if (repeated) {
    access.SetRepeatedString(message, field, index, std::move(text));
  } else {
    access.SetString(message, field, std::move(text));
  }
  return true;
}

}  // namespace

bool MakeStringsValid(google::protobuf::Message* message) {
  const google::protobuf::Reflection& access = *message->GetReflection();
  std::vector<const FieldDescriptor*> fields;
  access.ListFields(*message, &fields);
  bool changed = false;
  for (const FieldDescriptor* const field : fields) {
    const int values = field->is_repeated() ? access.FieldSize(*message, field) : 1;
    for (int i = 0; i < values; ++i) changed = MakeValueValid(message, field, i) || changed;
  }
  return changed;
}

}  // namespace slotmesh::admin
