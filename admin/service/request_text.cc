#include "admin/service/request_text.h"

#include <vector>

#include "absl/strings/str_replace.h"
#include "admin/rpc/admin.pb.h"
#include "google/protobuf/text_format.h"
#include "slots/base/host_port.h"
#include "slots/base/plain_text.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

using google::protobuf::FieldDescriptor;

struct ArgumentsWriter {
  std::string NameOrAddress(const std::string& name) const {
    const auto id = slots::NodeId::FromHex(name);
    if (!id.has_value()) return name;
    const absl::StatusOr<ClusterView> known = view();
    const slots::NodeInfo* const node = known.ok() ? known->map->FindNode(*id) : nullptr;
    return node == nullptr ? name : AddressOf(*node);
  }

  // `index` is -1 unless the field is repeated.
  void AddValue(const google::protobuf::Message& message, const FieldDescriptor* field, int index) {
    const google::protobuf::Reflection& values = *message.GetReflection();
    if (field->type() == FieldDescriptor::TYPE_MESSAGE) {
      return Add(index < 0 ? values.GetMessage(message, field)
                           : values.GetRepeatedMessage(message, field, index));
    }
    absl::StrAppend(&text, " ", absl::StrReplaceAll(field->name(), {{"_", "-"}}));
    if (field->type() == FieldDescriptor::TYPE_BOOL) return;
    std::string value;
    if (field->type() == FieldDescriptor::TYPE_STRING) {
      value = NameOrAddress(index < 0 ? values.GetString(message, field)
                                      : values.GetRepeatedString(message, field, index));
    } else {
      google::protobuf::TextFormat::PrintFieldValueToString(message, field, index, &value);
    }
    absl::StrAppend(&text, "=", PrintableText(value.substr(0, kArgumentsTextBytesMax)));
  }

  void Add(const google::protobuf::Message& message) {
    if (const auto* const address = dynamic_cast<const wire::Address*>(&message)) {
      return absl::StrAppend(&text, " ",
                             PrintableText(JoinHostPort(address->host(), address->port())));
    }
    // Protobuf would omit the number 0.
    if (const auto* const name = dynamic_cast<const wire::DatabaseName*>(&message)) {
      return absl::StrAppend(&text, " ", name->number(),
                             name->user().empty() ? "" : " owner=", PrintableText(name->user()));
    }
    std::vector<const FieldDescriptor*> fields;
    message.GetReflection()->ListFields(message, &fields);
    for (const FieldDescriptor* const field : fields) {
      if (field->type() == FieldDescriptor::TYPE_BYTES) continue;
      if (field->name() == "refuse_evictions") continue;  // The tool sets it by default.
      const bool repeated = field->is_repeated();
      const int count = repeated ? message.GetReflection()->FieldSize(message, field) : 1;
      for (int i = 0; i < count && text.size() <= kArgumentsTextBytesMax; ++i)
        AddValue(message, field, repeated ? i : -1);
    }
  }

  absl::FunctionRef<absl::StatusOr<ClusterView>()> view;
  std::string text = {};
};

}  // namespace

std::string ArgumentsText(const google::protobuf::Message& request,
                          absl::FunctionRef<absl::StatusOr<ClusterView>()> view) {
  ArgumentsWriter writer{view};
  writer.Add(request);
  if (writer.text.size() <= kArgumentsTextBytesMax) return writer.text;
  return ValidText(writer.text.substr(0, kArgumentsTextBytesMax)) + " ...";
}

}  // namespace slotmesh::admin
