// The control node's function libraries: what they bring about with other nodes and the ledger.
#include <utility>

#include "node/cluster/control/control_node.h"

namespace slotmesh::node {

LibraryReplicator::Own ControlNode::ReplicatorOwn() const {
  return {self(), ledger_->log(), &ledger_->view(), has_majority()};
}

absl::Status ControlNode::On(const ChangeLibraries& input, ControlOutput*) {
  replicator_->Offer(now_, input.ticket, input.change, input.texts);
  return absl::OkStatus();
}

absl::Status ControlNode::AnswerReplicator(const AskedBy& input, ControlOutput* out) {
  absl::Status disk;
  absl::StatusOr<std::string> answer =
      input.method == kAskLibrary
          ? replicator_->AnswerGet(input.payload)
          : replicator_->AnswerKeep(ReplicatorOwn(), now_, input.payload, &disk);
  out->answers.push_back({input.call, std::move(answer)});
  return disk;
}

absl::Status ControlNode::MindLibraries(ControlOutput* out) {
  const std::shared_ptr<const LibraryTexts> before = libraries_->texts();
  LibraryReplicator::Output done;
  const absl::Status status = replicator_->Step(ReplicatorOwn(), now_, &last_ask_, &done);
  if (!status.ok()) return status;
  for (LibraryReplicator::Ask& ask : done.asks) {
    out->asks.push_back(
        {ask.ask, std::move(ask.address), std::move(ask.method), std::move(ask.payload), ask.node});
  }
  if (libraries_->texts() != before) MarkPictureUrgent();
  for (auto& [ticket, failure] : done.failed) out->decided.push_back({ticket, std::move(failure)});
  if (!done.ready.empty()) Publish(/*now=*/true, out);  // With the texts, before their entry.
  for (auto& [ticket, change] : done.ready) {
    const absl::Status proposed = Propose(std::move(change), ForCaller{ticket}, out);
    if (!proposed.ok()) return proposed;
  }
  return absl::OkStatus();
}

}  // namespace slotmesh::node
