#include "node/cluster/pubsub/module_messages.h"

#include <optional>

#include "node/cluster/little_endian.h"

namespace slotmesh::node {
namespace {

constexpr char kWholeOfModule = 4;
constexpr char kPartOfModule = 9;

// The memory that a waiting frame takes, so that empty messages are bounded too.
size_t WaitingCost(size_t bytes) { return bytes + sizeof(std::string); }

}  // namespace

bool ModuleMessages::Send(const slots::NodeId& to, uint32_t protocol, std::string_view message) {
  const bool in_parts = message.size() >= limits_.frame_bytes;
  if (in_parts && protocol < kSince) return false;
  Queue& queue = queues_[to];
  if (queue.bytes + message.size() > limits_.waiting_bytes) return false;
  const auto add = [&queue](std::string frame, std::string_view bytes) {
    frame += bytes;
    queue.bytes += WaitingCost(frame.size());
    queue.frames.push_back(std::move(frame));
  };
  if (!in_parts) add(std::string(1, kWholeOfModule), message);
  for (size_t offset = 0; in_parts && offset < message.size(); offset += limits_.part_bytes) {
    std::string head(1, kPartOfModule);
    AppendVarint(&head, message.size());
    AppendVarint(&head, offset);
    add(std::move(head), message.substr(offset, limits_.part_bytes));
  }
  return Flush(to, queue);
}

bool ModuleMessages::Flush(const slots::NodeId& to, Queue& queue) {
  while (!queue.frames.empty() && queue.sent_in_tick < limits_.bytes_per_tick) {
    const std::string& frame = queue.frames.front();
    const bus::SendResult result = send_(to, frame);
    if (result == bus::SendResult::kFull) {
      queue.sent_in_tick = limits_.bytes_per_tick;
      break;
    }
    if (result != bus::SendResult::kQueued) {
      queue = {};
      return false;
    }
    queue.sent_in_tick += frame.size();
    queue.bytes -= WaitingCost(frame.size());
    queue.frames.pop_front();
  }
  return true;
}

void ModuleMessages::Tick() {
  std::erase_if(queues_, [](const auto& entry) { return entry.second.frames.empty(); });
  for (auto& [to, queue] : queues_) {
    queue.sent_in_tick = 0;
    Flush(to, queue);
  }
}

bool ModuleMessages::OnFrame(const slots::NodeId& from, std::string_view frame,
                             absl::FunctionRef<void(std::string_view message)> deliver) {
  if (frame.starts_with(kWholeOfModule)) {
    deliver(frame.substr(1));
  } else if (frame.starts_with(kPartOfModule)) {
    OnPart(from, frame.substr(1), deliver);
  } else {
    return false;
  }
  return true;
}

// A part that does not continue the message before it discards that message.
void ModuleMessages::OnPart(const slots::NodeId& from, std::string_view part,
                            absl::FunctionRef<void(std::string_view message)> deliver) {
  Arrival arrival = std::move(arriving_[from]);
  arriving_.erase(from);
  const std::optional<uint64_t> size = TakeVarint(&part);
  const std::optional<uint64_t> offset = TakeVarint(&part);
  if (!size.has_value() || !offset.has_value() || *size > limits_.waiting_bytes) return;
  if (*offset == 0) arrival = {.size = *size};
  if (*size != arrival.size || *offset != arrival.bytes.size() || part.size() > *size - *offset) {
    return;
  }
  arrival.bytes += part;
  if (arrival.bytes.size() == arrival.size) return deliver(arrival.bytes);
  arriving_[from] = std::move(arrival);
}

}  // namespace slotmesh::node
