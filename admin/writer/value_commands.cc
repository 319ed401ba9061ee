#include "admin/writer/value_commands.h"

#include <initializer_list>
#include <string>
#include <utility>
#include <vector>

#include "admin/writer/stream_commands.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

// Gathers the elements that ValueType::Digest reports.
class ElementGatherer final : public node::DigestSink {
 public:
  ElementGatherer(const EncodedValue& value, std::string_view key, CommandSink sink)
      : value_(value),
        is_array_(value.kind() == node::ValueKind::kArray),
        command_(is_array_ ? node::ElementCommand{"ARMSET"}
                           : node::KindRow(value.kind()).element_command),
        key_(key),
        sink_(sink) {}

  absl::Status Take(const node::Object& slice) {
    slice.type->Digest(slice, *this);
    Flush();
    if (is_array_) Emit({"ARSEEK", key_, cursor_});
    return status_;
  }

 private:
  static constexpr size_t kCommandBytes = 64 << 10;
  static constexpr size_t kCommandWords = 1000;

  void Ordered(std::string_view part) override {
    if (!is_array_) return Unordered({part});
    cursor_ = part;
  }

  // An element has one or two words. A hash's field may have its deadline as a third part.
  void Unordered(std::initializer_list<std::string_view> list) override {
    const node::Args parts(list.begin(), list.size());
    for (const std::string_view word : parts.subspan(0, 2))
      bytes_ += words_.emplace_back(word).size();
    if (command_.last_part_first) std::swap(words_.back(), words_[words_.size() - 2]);
    if (parts.size() == 3)
      deadlines_.emplace_back(parts[0], value_.Shifted(node::ParseInt64(parts[2]).value_or(0)));
    if (bytes_ >= kCommandBytes || words_.size() >= kCommandWords) Flush();
  }

  void Flush() {
    if (words_.empty()) return;
    std::vector<std::string_view> command = {command_.name, key_};
    command.insert(command.end(), words_.begin(), words_.end());
    Emit(command);
    for (const auto& [field, deadline] : std::exchange(deadlines_, {}))
      Emit({"HPEXPIREAT", key_, StrCat(deadline), "FIELDS", "1", field});
    words_.clear();
    bytes_ = 0;
  }

  void Emit(node::Args words) {
    if (status_.ok()) status_ = sink_(words);
  }

  const EncodedValue& value_;
  const bool is_array_;
  const node::ElementCommand command_;
  const std::string_view key_;
  const CommandSink sink_;
  std::vector<std::string> words_;
  size_t bytes_ = 0;  // Of words_.
  std::vector<std::pair<std::string, int64_t>> deadlines_;
  std::string cursor_;  // Of an array.
  absl::Status status_;
};

}  // namespace

bool HasValueCommands(const EncodedValue& value) {
  return !value.has_metadata() && value.kind() != node::ValueKind::kModule &&
         value.kind() != node::ValueKind::kVectorSet;
}

absl::Status EmitValueCommands(const EncodedValue& value, std::string_view key, CommandSink sink) {
  if (value.kind() == node::ValueKind::kStream) return EmitStreamCommands(value, key, sink);
  if (value.kind() == node::ValueKind::kString)
    return value.WriteText([&](std::string_view part) { return sink({"APPEND", key, part}); });
  ElementGatherer gatherer(value, key, sink);
  return value.ForEachSlice([&](const node::Object& slice) { return gatherer.Take(slice); });
}

}  // namespace slotmesh::admin
