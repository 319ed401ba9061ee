#include "admin/writer/value_commands.h"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/resp/numbers.h"
#include "node/types/stream.h"
#include "slots/base/status_macros.h"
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
    slice.type()->Digest(slice, *this);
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

// XCLAIM takes only entries that exist. So a pending entry that was deleted gets a placeholder,
// which is removed at the end.
class StreamRebuild {
 public:
  StreamRebuild(const node::Stream& state, std::string_view key, CommandSink sink)
      : state_(state), key_(key), sink_(sink) {
    for (const auto& [name, group] : state.groups()) {
      for (const auto& [id, pending] : group->pending()) awaited_.insert(id);
    }
  }

  absl::Status AddEntries(const node::Stream& slice) {
    slice.Walk({}, node::kStreamIdMax, /*backwards=*/false,
               [this](const node::StreamBlock& block, const node::StreamEntry& entry) {
                 AddEntry(block, entry);
                 return status_.ok();
               });
    return status_;
  }

  absl::Status Finish() {
    AddPlaceholdersUpTo(node::kStreamIdMax);
    if (!first_.has_value() && placeholders_.empty())
      Emit({"XADD", key_, "MAXLEN", "0", "0-1", "", ""});
    SetCounters();  // A group cannot have read more than was added.
    for (const auto& [name, group] : state_.groups()) AddGroup(name, *group);
    // Unlike XDEL, trimming leaves the greatest deleted id alone.
    if (first_.has_value()) {
      Emit({"XTRIM", key_, "MINID", Text(*first_)});
    } else {
      Emit({"XTRIM", key_, "MAXLEN", "0"});
    }
    for (const node::StreamId id : placeholders_) {
      if (first_.has_value() && id > *first_) Emit({"XDEL", key_, Text(id)});
    }
    return status_;
  }

 private:
  using Text = node::StreamIdText;

  void AddPlaceholdersUpTo(node::StreamId last) {
    while (!awaited_.empty() && *awaited_.begin() <= last) {
      placeholders_.push_back(awaited_.extract(awaited_.begin()).value());
      Emit({"XADD", key_, Text(placeholders_.back()), "", ""});
    }
  }

  void AddEntry(const node::StreamBlock& block, const node::StreamEntry& entry) {
    awaited_.erase(entry.id);
    AddPlaceholdersUpTo(entry.id);
    if (!first_.has_value()) first_ = entry.id;
    std::vector<std::string> pairs;
    block.ForEachPair(entry, [&pairs](node::ListpackValue field, node::ListpackValue value) {
      pairs.push_back(field.ToString());
      pairs.push_back(value.ToString());
    });
    const Text id(entry.id);
    std::vector<std::string_view> words = {"XADD", key_, id};
    words.insert(words.end(), pairs.begin(), pairs.end());
    Emit(words);
    ++entries_;
  }

  // Redis 6 does not count the added entries.
  void SetCounters() {
    const uint64_t added = std::max(state_.entries_added(), entries_ + placeholders_.size());
    Emit({"XSETID", key_, Text(state_.last_id()), "ENTRIESADDED", StrCat(added), "MAXDELETEDID",
          Text(state_.max_deleted_id())});
  }

  void AddGroup(const std::string& name, const node::StreamGroup& group) {
    const int64_t read =
        state_.entries_added() > 0 ? group.entries_read : node::StreamGroup::kReadUnknown;
    Emit({"XGROUP", "CREATE", key_, name, Text(group.last_id), "ENTRIESREAD", StrCat(read)});
    for (const auto& [consumer, unused] : group.consumers())
      Emit({"XGROUP", "CREATECONSUMER", key_, name, consumer});
    for (const auto& [id, pending] : group.pending()) {
      Emit({"XCLAIM", key_, name, pending.owner(), "0", Text(id), "TIME",
            StrCat(pending.delivered_ms), "RETRYCOUNT", StrCat(pending.deliveries), "FORCE",
            "JUSTID"});
    }
  }

  void Emit(node::Args words) {
    if (status_.ok()) status_ = sink_(words);
  }

  const node::Stream& state_;
  const std::string_view key_;
  const CommandSink sink_;
  std::set<node::StreamId> awaited_;  // The pending ids that no command has added yet.
  std::vector<node::StreamId> placeholders_;
  std::optional<node::StreamId> first_;  // Of the real entries.
  uint64_t entries_ = 0;
  absl::Status status_;
};

// Also builds the groups and their pending entries, which it holds in memory. No command sets a
// consumer's idle time, so that restarts.
absl::Status EmitStreamCommands(const EncodedValue& value, std::string_view key, CommandSink sink) {
  ASSIGN_OR_RETURN(const LoadedValue state, value.LoadStreamState());
  if (node::StreamType().RdbTypeOf(*state) == node::RdbType::kStreamListpacks5) {
    return absl::FailedPreconditionError(
        "a stream that has used IDMP or XNACK must fit into its proto-max-bulk-len");
  }
  StreamRebuild rebuild(static_cast<const node::Stream&>(*state), key, sink);
  const absl::Status added = value.ForEachSlice([&rebuild](const node::Object& slice) {
    return rebuild.AddEntries(static_cast<const node::Stream&>(slice));
  });
  return added.ok() ? rebuild.Finish() : added;
}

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
