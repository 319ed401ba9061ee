#include "node/member/events/member_events.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "admin/view/cluster_view.h"
#include "node/cluster/control/node_record.h"
#include "node/member/events/event_finder.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {

using admin::ClusterEvent;
using admin::EventKind;

MemberEvents::MemberEvents(const Dependencies& dependencies)
    : deps_(dependencies),
      clients_(deps_.engine, deps_.changes, deps_.causes,
               std::bind_front(&MemberEvents::Audit, this)),
      exchange_({deps_.engine, deps_.state, deps_.nodes, history_,
                 std::bind_front(&MemberEvents::Merge, this)}) {
  const std::filesystem::path path(deps_.engine.config.cluster_config_file + ".events");
  file_ = path.filename().string();
  auto folder =
      ledger::OpenSharedLogDisk(path.has_parent_path() ? path.parent_path().string() : ".");
  const absl::StatusOr<std::string> bytes = folder.ok() ? (*folder)->Read(file_) : folder.status();
  if (folder.ok()) folder_ = *std::move(folder);
  if (auto stored = bytes.ok() ? admin::DecodeEvents(*bytes) : std::nullopt) {
    history_ = *std::move(stored);
    outages_.Follow(history_);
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
  const slots::LogId& log = picture->Shown().version().log;
  if (log.is_zero()) return;
  if (log != history_.log) ChangeLog(log);
  if (picture != last_ && picture->remembered == nullptr) {
    const std::shared_ptr<const ClusterPicture> before = std::exchange(last_, picture);
    const bool continues = before != nullptr && before->map->version().log == log;
    if (continues) RecordChanges(*before, *picture);
    if (!continues || !before->has_majority) ScheduleFetch();
  }
  Merge({log, outages_.Step(*picture, deps_.state.self_id(), Now())});
  clients_.Expire(now_ns);
  RecordRequests(Now());
  const bool is_due = fetch_at_ns_.has_value() && now_ns >= *fetch_at_ns_;
  if (!is_due || fetching_ || !picture->has_majority) return;
  fetch_at_ns_.reset();
  fetching_ = true;
  exchange_.Fetch(std::bind_front(&MemberEvents::OnFetched, this));
}

void MemberEvents::LogOutages(bool has_loaded) {
  const ClusterPicture& picture = deps_.state.picture();
  const int64_t now_ns = deps_.engine.clock.MonotonicNanos();
  const bool unformed = picture.Shown().assigned_slots() == 0 && picture.has_majority;
  const OutageLog::Output out = outage_log_.Step(
      {.down_reason = deps_.state.down_reason(),
       .lacks_lease = deps_.engine.role->ServesSlots() && !deps_.state.HasLease(now_ns),
       .preparing = !has_loaded || unformed,
       .now_ms = now_ns / kNanosPerMilli});
  if (!out.warning.empty()) deps_.log.Warning(out.warning);
  if (!out.notice.empty()) deps_.log.Notice(out.notice);
}

// The latest requests stay, because one of them has made this node join or leave a cluster.
void MemberEvents::ChangeLog(const slots::LogId& log) {
  std::vector<ClusterEvent> kept = std::exchange(history_, {.log = log}).events;
  std::erase_if(kept, [this](const ClusterEvent& event) {
    return event.kind != EventKind::kRequest || event.boot != deps_.state.link().boot() ||
           event.time < Now() - RequestTally::kWindow;
  });
  outages_ = {};
  RecordOwn(std::move(kept));
}

void MemberEvents::RecordChanges(const ClusterPicture& before, const ClusterPicture& after) {
  admin::EventHistory found{history_.log, FindEvents(before, after)};
  std::vector<ClusterEvent> caused;
  for (ClusterEvent& event : found.events) {
    event.time = Now();
    if (event.source == ClusterEvent::Source::kPresumed && deps_.causes.Explain(&event))
      caused.push_back(event);
  }
  Merge(found);
  if (!caused.empty()) exchange_.Publish(std::move(caused));
}

void MemberEvents::Audit(const AuditedRequest& request) {
  if (request.stops_node)
    stop_request_ = {.time = Now(), .cause = request.command, .actor = EventActor(request.actor)};
  if (requests_.Add(request, Now())) deps_.post(lifetime_.Guard([this] { RecordRequests(Now()); }));
}

std::string MemberEvents::OwnAddress() const {
  const slots::NodeInfo* const self = deps_.state.picture().Shown().FindNode(deps_.state.self_id());
  return admin::AddressOf(self != nullptr ? *self : deps_.state.own_info());
}

void MemberEvents::RecordRequests(absl::Time now) {
  std::vector<ClusterEvent> events = requests_.Take(now);
  for (ClusterEvent& event : events) event.text += EventText(" on " + OwnAddress());
  RecordOwn(std::move(events));
  exchange_.Send(deps_.engine.turn_ns);
}

void MemberEvents::RecordOwn(std::vector<ClusterEvent> events) {
  if (events.empty()) return;
  for (ClusterEvent& event : events) {
    event.subject = deps_.state.self_id().ToHex();
    event.boot = deps_.state.link().boot();
    PlaceEvent(deps_.state.picture().Shown().version(), &event);
  }
  Merge({history_.log, events});
  exchange_.Publish(std::move(events));
}

void MemberEvents::ExpectStop() {
  ClusterEvent stop{.time = Now(), .kind = EventKind::kStop};
  if (deps_.causes.Explain(&stop)) stop_request_ = std::move(stop);
}

void MemberEvents::Stop() {
  if (history_.log.is_zero()) return;
  clients_.Expire(INT64_MAX);
  RecordRequests(absl::InfiniteFuture());
  ClusterEvent stop = stop_request_;
  if (stop.time < Now() - kShutdownTimeMax) stop = {.time = Now(), .cause = "an orderly shutdown"};
  stop.kind = EventKind::kStop;
  stop.text = EventText(OwnAddress() + " shut down");
  RecordOwn({stop});
  exchange_.Send(INT64_MAX);
}

void MemberEvents::ScheduleFetch() {
  fetch_at_ns_ = deps_.engine.turn_ns + kFetchAfterMillis * kNanosPerMilli;
}

// Neither silence nor answers from before an outage tell whether this member was cut off. In both
// cases, the next fetch decides.
void MemberEvents::OnFetched(const admin::EventHistory* fetched) {
  fetching_ = false;
  if (fetched == nullptr || !last_->has_majority) return ScheduleFetch();
  if (!fetch_at_ns_.has_value()) Reconcile(*fetched);
}

// If a majority has seen this process fail, the outages that it has presumed were only its own
// isolation. Otherwise it confirms them. It also publishes its own events that the others lack.
void MemberEvents::Reconcile(const admin::EventHistory& fetched) {
  std::set<std::tuple<slots::BootId, uint64_t, uint64_t>> published;
  bool was_cut_off = false;
  for (const ClusterEvent& event : fetched.events) {
    if (event.kind >= EventKind::kRequest)
      published.emplace(event.boot, event.serial, event.repeats);
    if (event.kind != EventKind::kNodeDown || event.boot != deps_.state.link().boot()) continue;
    was_cut_off |=
        event.source == ClusterEvent::Source::kObserved &&
        std::ranges::none_of(history_.events, std::bind_front(&ClusterEvent::IsSameAs, &event));
  }
  if (was_cut_off) std::erase_if(history_.events, IsPresumedOutage);
  const std::string self = deps_.state.self_id().ToHex();
  std::vector<ClusterEvent> news;
  for (ClusterEvent& event : history_.events) {
    if (IsPresumedOutage(event)) {
      event.source = ClusterEvent::Source::kConfirmed;
      news.push_back(event);
    } else if (event.kind >= EventKind::kRequest && event.subject == self &&
               !published.contains({event.boot, event.serial, event.repeats})) {
      news.push_back(event);
    }
  }
  exchange_.Publish(std::move(news));
  history_.Merge(fetched);
  OnHistoryChanged();
}

void MemberEvents::Merge(const admin::EventHistory& other) {
  if (!other.events.empty() && history_.Merge(other)) OnHistoryChanged();
}

void MemberEvents::OnHistoryChanged() {
  outages_.Follow(history_);
  if (folder_ != nullptr) writer_.Store([this, history = history_] { return Save(history); });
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
