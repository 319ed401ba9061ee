#include "node/cluster/driver/nodes_conf_writer.h"

#include <utility>

#include "node/cluster/control/node_record.h"
#include "slots/base/strings.h"
#include "slots/cluster_size.h"

namespace slotmesh::node {

NodesConfWriter::NodesConfWriter(ledger::LogDisk& folder, Log& log, Options options)
    : folder_(folder),
      log_(log),
      options_(std::move(options)),
      text_(options_.text),
      thread_([this] { Run(); }) {}

NodesConfWriter::~NodesConfWriter() {
  {
    const absl::MutexLock lock(&mutex_);
    stopping_ = true;
  }
  thread_.Join();
  Run();
}

void NodesConfWriter::SetId(const slots::NodeId& id) {
  const absl::MutexLock lock(&mutex_);
  state_.self.id = id;
  MarkPending(/*urgent=*/true);
}

void NodesConfWriter::SetAddresses(const slots::NodeInfo& self) {
  const absl::MutexLock lock(&mutex_);
  const slots::NodeId id = state_.self.id;
  state_.self = self;
  state_.self.id = id;
  MarkPending(/*urgent=*/true);
}

void NodesConfWriter::SetPicture(const ClusterPicture& picture) {
  std::shared_ptr<const slots::SlotMap> map =
      picture.remembered != nullptr ? picture.remembered : picture.map;
  std::vector<slots::NodeId> failed;
  for (const PeerHealth& peer : picture.peers) {
    if (peer.state == gossip::State::kDead) failed.push_back(peer.node);
  }
  const bool has_majority = picture.has_majority && picture.remembered == nullptr;
  const absl::MutexLock lock(&mutex_);
  const bool first_majority = has_majority && !state_.had_majority;
  if (map == state_.map && failed == state_.failed && !first_majority) return;
  const std::vector<slots::NodeInfo>& nodes = map->data().nodes;
  MarkPending(/*urgent=*/state_.map == nullptr ||
              (!slots::IsLargeCluster(nodes.size()) && nodes != state_.map->data().nodes));
  state_.map = std::move(map);
  state_.view = picture.decided;
  state_.failed = std::move(failed);
  state_.had_majority = state_.had_majority || has_majority;
}

// If the system refuses a thread, the next change or the destructor writes the file.
void NodesConfWriter::MarkPending(bool urgent) {
  pending_ = true;
  urgent_ = urgent_ || urgent;
  if (!stopping_) thread_.Start();
}

void NodesConfWriter::Run() {
  const auto cannot_wait = [this]() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    return urgent_ || stopping_;
  };
  {
    const absl::MutexLock lock(&mutex_);
    if (!pending_) return;
  }
  Write(/*always=*/false).IgnoreError();  // Write logs the error.
  const absl::MutexLock lock(&mutex_);
  mutex_.AwaitWithTimeout(absl::Condition(&cannot_wait), options_.interval);
}

absl::Status NodesConfWriter::Write(bool always) {
  const absl::MutexLock file_lock(&file_mutex_);
  State state;
  {
    const absl::MutexLock lock(&mutex_);
    state = state_;
    pending_ = urgent_ = false;
  }
  if (state.map == nullptr) return absl::OkStatus();
  std::string text = text_;
  if (!state.map->data().nodes.empty() || (!had_map_ && options_.listed.empty())) {
    text = FormatNodesConf({.self = state.self,
                            .map = *state.map,
                            .opened = state.view->opened,
                            .failed = state.failed,
                            .addresses = state.had_majority ? nullptr : &options_.listed,
                            .tls_first = options_.tls_first});
    had_map_ = !state.map->data().nodes.empty();
  }
  if (text == text_ && !always && !failing_) return absl::OkStatus();
  absl::Status status = ReplaceDiskFile(folder_, options_.name, text);
  const bool failed_before = std::exchange(failing_, !status.ok());
  if (status.ok()) {
    if (failed_before) log_.Notice(StrCat(options_.name, " is up to date again"));
    text_ = std::move(text);
    return status;
  }
  if (!failed_before) {
    log_.Warning(StrCat("Cannot write ", options_.name, ": ", ToStd(status.message()),
                        ". The node keeps running and retries"));
  }
  const absl::MutexLock lock(&mutex_);
  MarkPending(/*urgent=*/false);
  return status;
}

}  // namespace slotmesh::node
