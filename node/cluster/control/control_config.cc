// ControlNode: drives the ConfigReplicator.
#include <utility>

#include "node/cluster/control/control_node.h"
#include "node/cluster/link/library_digest.h"
#include "node/cluster/link/rotated_secret.h"

namespace slotmesh::node {

absl::Status ControlNode::OpenConfig() {
  absl::StatusOr<std::unique_ptr<ConfigFile>> file =
      ConfigFile::Open(files_.config_folder, files_.config_name);
  if (!file.ok()) return file.status();
  const auto draw_salt = [this] {
    return files_.make_secret == nullptr ? ledger::ConfigDigest::Random(random_)
                                         : LibraryDigestOf(files_.make_secret());
  };
  config_ = std::make_unique<ConfigReplicator>(*std::move(file), draw_salt, random_, last_ask_);
  return absl::OkStatus();
}

absl::Status ControlNode::On(const ChangeConfig& input, ControlOutput* out) {
  return config_->OnChange(ConfigOwn(), input, out);
}

absl::Status ControlNode::StepConfig(ControlOutput* out) {
  const absl::StatusOr<ConfigReplicator::Ready> ready = config_->Step(ConfigOwn(), out);
  if (!ready.ok()) return ready.status();
  const ConfigState& state = config_->state();
  if (state != config_seen_) {
    if (state.stored != config_seen_.stored) {
      secret_.OnRotated(RotatedSecret::For(state, /*configured=*/"").current, out);
    }
    // Each map changes `as_of`, and is published anyway.
    if (!state.stored->empty() || !config_seen_.stored->empty() ||
        state.behind != config_seen_.behind) {
      publisher_.MarkUrgent();
    }
    config_seen_ = state;
  }
  for (const auto& [ticket, entry] : *ready) {
    absl::Status proposed = Propose(entry, ForCaller{ticket}, out);
    if (!proposed.ok()) return proposed;
  }
  return absl::OkStatus();
}

}  // namespace slotmesh::node
