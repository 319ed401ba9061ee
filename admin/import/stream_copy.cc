#include "admin/import/stream_copy.h"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "node/types/stream.h"

namespace slotmesh::admin {
namespace {

using node::ReplyValue;

// The value behind a name in a reply of names and values. Null if the name is missing.
ReplyValue NamedIn(const ReplyValue& map, std::string_view name) {
  for (size_t i = 0; i + 1 < map.elements.size(); i += 2) {
    if (map.elements[i].text == name) return map.elements[i + 1];
  }
  return {};
}

// 0-0 if the reply is no id.
node::StreamId StreamIdIn(const ReplyValue& reply) {
  node::ParsedStreamId parsed;
  const bool valid = node::ParseStreamId(reply.text, node::StreamIdForm::kStrict, 0, &parsed);
  return valid ? parsed.id : node::StreamId();
}

class StreamCopy {
 public:
  StreamCopy(const std::string& key, AskSource ask) : key_(key), ask_(ask) {}

  absl::Status Read() {
    absl::Status status = ReadEntries();
    if (status.ok()) status = ReadCounters();
    if (status.ok()) status = ReadTime();
    return status.ok() ? ReadGroups() : status;
  }
  const node::Stream& stream() const { return stream_; }

 private:
  absl::Status ReadEntries();
  absl::Status ReadCounters();
  absl::Status ReadTime();
  absl::Status ReadGroups();
  absl::Status ReadConsumers(const std::string& name, node::StreamGroup& group);
  absl::Status ReadPending(const std::string& name, node::StreamGroup& group);
  int64_t TimeBefore(int64_t idle_ms) const {
    return now_ms_ - std::clamp<int64_t>(idle_ms, 0, now_ms_);
  }

  const std::string& key_;
  const AskSource ask_;
  node::Stream stream_;
  int64_t now_ms_ = 0;  // By the source's clock.
};

absl::Status StreamCopy::ReadEntries() {
  for (std::string from = "-";;) {
    const absl::StatusOr<ReplyValue> page =
        ask_({"XRANGE", key_, from, "+", "COUNT", absl::StrCat(kElementsPerPage)});
    if (!page.ok()) return page.status();
    for (const ReplyValue& entry : page->elements) {
      if (entry.elements.size() != 2) return absl::DataLossError("a malformed reply to XRANGE");
      const node::StreamId id = StreamIdIn(entry.elements[0]);
      std::vector<std::string_view> pairs;
      for (const ReplyValue& word : entry.elements[1].elements) pairs.push_back(word.text);
      if (id <= stream_.last_id() || pairs.empty() || pairs.size() % 2 != 0 ||
          !node::Stream::Fits(pairs)) {
        return absl::DataLossError("a malformed entry in the reply to XRANGE");
      }
      stream_.Add(id, pairs, {});
      from = absl::StrCat("(", entry.elements[0].text);
    }
    if (page->elements.size() < kElementsPerPage) return absl::OkStatus();
  }
}

absl::Status StreamCopy::ReadCounters() {
  const absl::StatusOr<ReplyValue> info = ask_({"XINFO", "STREAM", key_});
  if (!info.ok()) return info.status();
  stream_.SetLastId(std::max(stream_.last_id(), StreamIdIn(NamedIn(*info, "last-generated-id"))));
  stream_.SetMaxDeletedId(StreamIdIn(NamedIn(*info, "max-deleted-entry-id")));
  const auto added = static_cast<uint64_t>(NamedIn(*info, "entries-added").integer);
  stream_.SetEntriesAdded(std::max(stream_.size(), added));
  return absl::OkStatus();
}

absl::Status StreamCopy::ReadTime() {
  const absl::StatusOr<ReplyValue> time = ask_({"TIME"});
  if (!time.ok()) return time.status();
  uint32_t seconds = 0;
  uint32_t micros = 0;
  if (time->elements.size() != 2 || !absl::SimpleAtoi(time->elements[0].text, &seconds) ||
      !absl::SimpleAtoi(time->elements[1].text, &micros)) {
    return absl::DataLossError("a malformed reply to TIME");
  }
  now_ms_ = int64_t{seconds} * 1000 + micros / 1000;
  return absl::OkStatus();
}

absl::Status StreamCopy::ReadGroups() {
  const absl::StatusOr<ReplyValue> groups = ask_({"XINFO", "GROUPS", key_});
  if (!groups.ok()) return groups.status();
  for (const ReplyValue& info : groups->elements) {
    const std::string name = NamedIn(info, "name").text;
    const ReplyValue read = NamedIn(info, "entries-read");
    const bool known = !read.is_null() && read.integer >= 0;
    node::StreamGroup* group =
        stream_.AddGroup(name, StreamIdIn(NamedIn(info, "last-delivered-id")),
                         known ? read.integer : node::StreamGroup::kReadUnknown);
    if (group == nullptr) return absl::DataLossError("two groups of one name");
    if (absl::Status status = ReadConsumers(name, *group); !status.ok()) return status;
    if (absl::Status status = ReadPending(name, *group); !status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::Status StreamCopy::ReadConsumers(const std::string& name, node::StreamGroup& group) {
  const absl::StatusOr<ReplyValue> consumers = ask_({"XINFO", "CONSUMERS", key_, name});
  if (!consumers.ok()) return consumers.status();
  for (const ReplyValue& info : consumers->elements) {
    const std::string consumer = NamedIn(info, "name").text;
    if (group.FindConsumer(consumer) != nullptr) continue;
    group.AddConsumer(consumer, TimeBefore(NamedIn(info, "idle").integer));
  }
  return absl::OkStatus();
}

absl::Status StreamCopy::ReadPending(const std::string& name, node::StreamGroup& group) {
  for (std::string from = "-";;) {
    const absl::StatusOr<ReplyValue> page =
        ask_({"XPENDING", key_, name, from, "+", absl::StrCat(kElementsPerPage)});
    if (!page.ok()) return page.status();
    for (const ReplyValue& entry : page->elements) {
      if (entry.elements.size() != 4) return absl::DataLossError("a malformed reply to XPENDING");
      const node::StreamId id = StreamIdIn(entry.elements[0]);
      const std::string& owner = entry.elements[1].text;
      const int64_t idle_ms = entry.elements[2].integer;
      const auto deliveries = static_cast<uint64_t>(entry.elements[3].integer);
      from = absl::StrCat("(", entry.elements[0].text);
      if (owner.empty() && idle_ms < 0) {
        group.GiveBack(id, deliveries);  // XNACK has released it.
        continue;
      }
      node::StreamConsumer* consumer = group.FindConsumer(owner);
      if (consumer == nullptr) consumer = group.AddConsumer(owner, now_ms_);
      group.Assign(id, consumer, TimeBefore(idle_ms), deliveries);
    }
    if (page->elements.size() < kElementsPerPage) return absl::OkStatus();
  }
}

}  // namespace

absl::Status CopyStream(const std::string& key, AskSource ask, node::RdbWriter& writer) {
  StreamCopy copy(key, ask);
  if (absl::Status status = copy.Read(); !status.ok()) return status;
  writer.Type(node::StreamType().RdbTypeOf(copy.stream()));
  node::StreamType().Serialise(copy.stream(), writer);
  return absl::OkStatus();
}

}  // namespace slotmesh::admin
