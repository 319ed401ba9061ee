#include "node/cluster/control/replicated_libraries.h"

#include <string>

#include "slots/base/status_macros.h"

namespace slotmesh::node {
namespace {

LibraryReplicator::Own ReplicatorInputOf(const ControlFacts& facts) {
  return {.self = facts.self,
          .log = facts.log,
          .view = &facts.view,
          .decides = facts.has_majority,
          .disk = facts.disk,
          .peers = &facts.peers};
}

}  // namespace

absl::StatusOr<std::unique_ptr<ReplicatedLibraries>> ReplicatedLibraries::Open(
    ledger::LogDisk& folder, absl::BitGenRef random, uint64_t& last_ask, ControlOutput* out) {
  ASSIGN_OR_RETURN(std::unique_ptr<LibraryStore> store, LibraryStore::Open(folder, &out->notes));
  return std::unique_ptr<ReplicatedLibraries>(
      new ReplicatedLibraries(std::move(store), random, last_ask));
}

bool ReplicatedLibraries::Handles(std::string_view method) {
  return method == kAskKeepLibraries || method == kAskLibrary;
}

absl::Status ReplicatedLibraries::OnRpcRequest(const ControlFacts& facts, const RpcRequest& input,
                                               ControlOutput* out) {
  absl::Status disk;
  absl::StatusOr<std::string> answer =
      input.method == kAskLibrary
          ? replicator_.AnswerGet(input.payload)
          : replicator_.AnswerKeep(ReplicatorInputOf(facts), facts.now, input.payload, &disk);
  out->answers.push_back({input.call, std::move(answer)});
  return disk;
}

absl::StatusOr<ReplicatedLibraries::Progress> ReplicatedLibraries::Step(const ControlFacts& facts,
                                                                        ControlOutput* out) {
  const std::shared_ptr<const LibraryTexts> before = texts();
  LibraryReplicator::Output done;
  absl::Status status = replicator_.Step(ReplicatorInputOf(facts), facts.now, &last_ask_, &done);
  if (!status.ok()) return status;
  for (LibraryReplicator::Ask& ask : done.asks) {
    out->asks.push_back(
        {ask.ask, std::move(ask.address), std::move(ask.method), std::move(ask.payload), ask.node});
  }
  for (auto& [ticket, failure] : done.failed) out->decided.push_back({ticket, std::move(failure)});
  return Progress{.texts_changed = texts() != before, .ready = std::move(done.ready)};
}

}  // namespace slotmesh::node
