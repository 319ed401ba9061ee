#include "node/cluster/pubsub/monitor_forwarder.h"

#include <functional>
#include <optional>
#include <string>

#include "node/cluster/link/little_endian.h"
#include "node/cluster/link/pubsub_tag.h"

namespace slotmesh::node {
namespace {

// A line goes to clients as it is, so it must be exactly one simple string of RESP.
bool IsOneLine(std::string_view line) {
  return line.starts_with('+') && line.ends_with("\r\n") &&
         line.find_first_of("\r\n") == line.size() - 2;
}

}  // namespace

MonitorForwarder::MonitorForwarder(Monitors& monitors, PubSubNetwork& network, AllNodes& all_nodes,
                                   Confirmations& confirmations)
    : monitors_(monitors), network_(network), all_nodes_(all_nodes), confirmations_(confirmations) {
  // The request and the answer are empty.
  all_nodes.Serve(Topic::kMonitor, [this](const AllNodes::Caller& caller, Args) {
    watchers_[caller.node] = now_ms_;
    monitors_.set_remote(std::bind_front(&MonitorForwarder::Send, this));
    return AllNodes::Answer();
  });
}

void MonitorForwarder::Send(std::string_view tenant, std::string_view line) {
  std::string frame(1, ByteOf(PubSubTag::kMonitorLine));
  AppendBytes(&frame, tenant);
  frame += line;
  for (const auto& [node, since_ms] : watchers_) {
    if (network_.Send(node, frame)) confirmations_.NoteSent(node);
  }
}

void MonitorForwarder::OnFrame(const slots::NodeId& from, std::string_view frame) {
  frame.remove_prefix(1);
  const std::optional<std::string_view> tenant = TakeBytes(&frame);
  if (tenant.has_value() && IsOneLine(frame) && network_.IsMember(from)) {
    monitors_.ShowRemote(*tenant, frame);
  }
}

void MonitorForwarder::Tick(int64_t now_ms) {
  now_ms_ = now_ms;
  const auto has_ended = [now_ms](const auto& one) { return now_ms - one.second > kWatchMillis; };
  if (std::erase_if(watchers_, has_ended) > 0 && watchers_.empty()) monitors_.set_remote(nullptr);
  if (now_ms - announced_ms_ < kAnnounceMillis || !monitors_.has_single_port_client()) return;
  announced_ms_ = now_ms;
  all_nodes_.Call(Topic::kMonitor, {});
}

}  // namespace slotmesh::node
