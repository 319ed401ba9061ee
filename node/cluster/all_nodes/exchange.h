// Implements AllNodes: sends requests, answers those of other members, and collects answers.
//
// An RPC ends when every member that took it has answered, lost its connection or been declared
// dead, and after kWaitMillis at the latest. Requests are never repeated.
//
// A member that sends no frame for kWaitMillis after a request is "silent". It still gets requests,
// but nobody waits for it until it sends a frame or its connection changes. So a frozen node delays
// requests for at most twice that time. A running member drops the requests of a node that its map
// still lacks. Probes keep it from counting as silent.
//
// Engine thread only; borrows the network.
#ifndef SLOTMESH_NODE_CLUSTER_ALL_NODES_EXCHANGE_H_
#define SLOTMESH_NODE_CLUSTER_ALL_NODES_EXCHANGE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "node/cluster/all_nodes/frames.h"
#include "node/cluster/all_nodes/map_waits.h"
#include "node/cluster/all_nodes/network.h"
#include "node/engine/all_nodes.h"

namespace slotmesh::node::all_nodes {

class Exchange : public AllNodes {
 public:
  static constexpr int64_t kWaitMillis = 1000;
  // A member that has sent no frame since a request gets an empty request this often.
  static constexpr int64_t kProbeMillis = 250;
  // Further requests are sent, but not awaited.
  static constexpr size_t kPendingMax = 65'536;
  // An answer loses its last words beyond this size, so that it fits into a frame of the bus.
  static constexpr size_t kAnswerBytesMax = size_t{6} << 20;
  // The answers to all pending requests together. Further answers are dropped.
  static constexpr size_t kHeldBytesMax = size_t{128} << 20;

  // Tickets start from `boot`, so that a late answer to an earlier process matches no request.
  Exchange(Network& network, slots::BootId boot)
      : network_(network), maps_(network), last_ticket_(boot / 2) {}

  // AllNodes.
  slots::NodeId self() const override { return network_.self(); }
  void Serve(Topic topic, Answerer answerer) override { answerers_[topic] = std::move(answerer); }
  Ticket Call(Topic topic, Args request) override;
  bool CanCall(const slots::NodeId& node) const override { return network_.IsLive(node); }
  bool CallOne(const slots::NodeId& node, Topic topic, Args request, Ticket* ticket) override;
  bool IsPending(Ticket ticket) const override { return pending_.contains(ticket); }
  void Await(Ticket ticket, std::function<void(const Answers&)> done) override;
  void AwaitMapKnown(slots::MapVersion version, std::function<void()> done) override {
    maps_.Await(version, std::move(done));
  }

  // Returns false if the frame belongs to another user of the channel.
  bool OnFrame(const Caller& from, std::string_view bytes);
  // The connection to or from the peer broke, so frames may be lost.
  void OnLost(const slots::NodeId& peer);
  // Call after the engine has taken up a picture, and several times a second.
  void Poll();

  // The memory of the answers that wait for those of slower members.
  size_t held_bytes() const { return held_bytes_; }
  uint64_t bad_frames() const { return bad_frames_; }

 private:
  struct Pending {
    std::vector<slots::NodeId> awaited;
    int64_t until_ms = 0;
    Answers answers;
    size_t bytes = 0;
    std::vector<std::function<void(const Answers&)>> waiters;
  };
  // A member that has sent no frame since an awaited request.
  struct Unheard {
    int64_t since_ms = 0;
    int64_t probed_ms = 0;
    bool silent = false;
  };

  void On(const Caller& from, const RequestFrame& frame);
  void On(const Caller& from, const AnswerFrame& frame);
  void On(const Caller& from, const MapRequestFrame& frame) {
    maps_.OnRequest(from.node, frame.version);
  }
  void On(const Caller& from, const MapReportFrame& frame) {
    maps_.OnReport(from.node, frame.version);
  }
  // Stops waiting for the members that `skips` selects, and ends the requests that await nobody.
  void StopAwaiting(absl::FunctionRef<bool(const slots::NodeId&, const Pending&)> skips);
  void Finish(Ticket ticket);
  bool IsSilent(const slots::NodeId& node) const;
  void WatchUnheard(int64_t now_ms);

  Network& network_;
  MapWaits maps_;
  std::map<Topic, Answerer> answerers_;
  Ticket last_ticket_;
  std::map<Ticket, Pending> pending_;
  size_t held_bytes_ = 0;
  std::map<slots::NodeId, Unheard> unheard_;
  uint64_t bad_frames_ = 0;
};

}  // namespace slotmesh::node::all_nodes

#endif  // SLOTMESH_NODE_CLUSTER_ALL_NODES_EXCHANGE_H_
