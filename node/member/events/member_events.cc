#include "node/member/events/member_events.h"

#include <filesystem>
#include <utility>
#include <vector>

#include "node/cluster/control/node_record.h"
#include "node/member/events/event_finder.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"
#include "slots/cluster_size.h"

namespace slotmesh::node {

MemberEvents::MemberEvents(const Dependencies& dependencies) : deps_(dependencies) {
  // A request with a word holds events to merge. One without asks for the history.
  deps_.nodes.Serve(Topic::kEvents, [this](const AllNodes::Caller&, Args request) {
    if (request.empty()) return AllNodes::Answer{admin::EncodeEvents(history_)};
    Merge(admin::DecodeEvents(request[0]));
    return AllNodes::Answer();
  });
  const std::filesystem::path path(deps_.engine.config.cluster_config_file + ".events");
  file_ = path.filename().string();
  auto folder =
      ledger::OpenSharedLogDisk(path.has_parent_path() ? path.parent_path().string() : ".");
  const absl::StatusOr<std::string> bytes = folder.ok() ? (*folder)->Read(file_) : folder.status();
  if (folder.ok()) folder_ = *std::move(folder);
  if (auto stored = bytes.ok() ? admin::DecodeEvents(*bytes) : std::nullopt) {
    history_ = *std::move(stored);
  } else if (!absl::IsNotFound(bytes.status())) {
    deps_.log.Warning(StrCat("Cannot read the cluster's events from ", path.string(), " (",
                             bytes.ok() ? "the file is damaged" : bytes.status().message(),
                             "). The node fetches them from other members."));
  }
}

void MemberEvents::Step(bool has_loaded) {
  LogOutages(has_loaded);
  const int64_t now_ns = deps_.engine.turn_ns;
  const std::shared_ptr<const ClusterPicture>& picture = deps_.state.shared_picture();
  const slots::LogId& log = picture->map->version().log;
  if (picture != last_ && !log.is_zero()) {
    const std::shared_ptr<const ClusterPicture> before = std::exchange(last_, picture);
    const bool continues = before != nullptr && before->map->version().log == log;
    if (log != history_.log) history_ = {.log = log};
    if (log != caused_.log) caused_ = {.log = log};
    if (continues) Record(*before, *picture);
    if (!continues || !before->has_majority)
      fetch_at_ns_ = now_ns + kFetchAfterMillis * kNanosPerMilli;
  }
  if (!caused_.events.empty() && now_ns >= send_at_ns_) SendCaused();
  if (!fetch_at_ns_.has_value() || now_ns < *fetch_at_ns_ || !picture->has_majority) return;
  fetch_at_ns_.reset();
  Fetch();
}

void MemberEvents::LogOutages(bool has_loaded) {
  const ClusterPicture& picture = deps_.state.picture();
  const int64_t now_ns = deps_.engine.clock.MonotonicNanos();
  const bool unformed = picture.Shown().assigned_slots() == 0 && picture.has_majority;
  const OutageLog::Output out = outages_.Step(
      {.down_reason = deps_.state.down_reason(),
       .lacks_lease = deps_.engine.role->ServesSlots() && !deps_.state.HasLease(now_ns),
       .preparing = !has_loaded || unformed,
       .now_ms = now_ns / kNanosPerMilli});
  if (!out.warning.empty()) deps_.log.Warning(out.warning);
  if (!out.notice.empty()) deps_.log.Notice(out.notice);
}

void MemberEvents::Record(const ClusterPicture& before, const ClusterPicture& after) {
  admin::EventHistory found{history_.log, FindEvents(before, after)};
  if (found.events.empty()) return;
  admin::EventHistory caused{history_.log};
  for (admin::ClusterEvent& event : found.events) {
    event.time = absl::FromUnixMillis(deps_.engine.now_ms);
    const std::optional<std::string> cause = deps_.causes.Find(event.kind);
    if (!cause.has_value() || event.source != admin::ClusterEvent::Source::kPresumed) continue;
    event.cause = *cause;
    event.source = admin::ClusterEvent::Source::kInitiator;
    caused.events.push_back(event);
  }
  Merge(found);
  if (caused.events.empty()) return;
  caused_.Merge(caused);
  const bool waits = slots::IsLargeCluster(after.map->data().nodes.size());
  send_at_ns_ = deps_.engine.turn_ns + (waits ? kQuietMillis * kNanosPerMilli : 0);
}

void MemberEvents::SendCaused() {
  const std::string encoded = admin::EncodeEvents(caused_);
  caused_.events.clear();
  const std::string_view request[] = {encoded};
  deps_.nodes.Call(Topic::kEvents, request);
}

// The leader comes first, because it has been there for the latest changes. A large cluster asks
// only direct peers, so that the first members do not get a stream from every other one.
void MemberEvents::Fetch() {
  const ClusterPicture& picture = deps_.state.picture();
  std::vector<slots::NodeId> members = {picture.leader};
  for (const PeerHealth& peer : picture.peers) {
    if (peer.node != picture.leader && !peer.on_demand) members.push_back(peer.node);
  }
  AllNodes::Ticket ticket = 0;
  int asked = 0;
  for (const slots::NodeId& member : members) {
    const bool may_ask = asked < kFetchedMembers && deps_.state.FindPeer(member) != nullptr &&
                         deps_.nodes.CanCall(member);
    if (may_ask && deps_.nodes.CallOne(member, Topic::kEvents, {}, &ticket)) ++asked;
  }
  if (ticket == 0) return;
  deps_.nodes.Await(ticket, [this](const AllNodes::Answers& answers) {
    for (const AllNodes::Answer& answer : answers) {
      if (!answer.empty()) Merge(admin::DecodeEvents(answer[0]));
    }
  });
}

void MemberEvents::Merge(const std::optional<admin::EventHistory>& other) {
  if (!other.has_value() || !history_.Merge(*other) || folder_ == nullptr) return;
  writer_.Store([this, history = history_] { return Save(history); });
}

bool MemberEvents::Save(const admin::EventHistory& history) {
  const absl::Status status = ReplaceDiskFile(*folder_, file_, admin::EncodeEvents(history));
  if (!std::exchange(failing_, !status.ok()) && failing_) {
    deps_.log.Warning(StrCat("Cannot store the cluster's events (", status.message(),
                             "). The node keeps trying."));
  }
  return status.ok();
}

}  // namespace slotmesh::node
