#include "node/member/events/event_exchange.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "slots/cluster_size.h"

namespace slotmesh::node {
namespace {

AllNodes::Answer WordsOfEvents(admin::EventHistory history) {
  std::erase_if(history.events, IsPresumedOutage);
  return {admin::EncodeEventsForOldMembers(history), admin::EncodeEvents(history)};
}

template <typename Words>
std::optional<admin::EventHistory> EventsInWords(const Words& words) {
  return words.empty() ? std::nullopt : admin::DecodeEvents(words[words.size() > 1 ? 1 : 0]);
}

}  // namespace

bool IsPresumedOutage(const admin::ClusterEvent& event) {
  return OutageOf(event.kind).has_value() && event.source == admin::ClusterEvent::Source::kPresumed;
}

EventExchange::EventExchange(Dependencies dependencies) : deps_(std::move(dependencies)) {
  deps_.nodes.Serve(Topic::kEvents,
                    [this](const AllNodes::Caller&, Args request) { return OnRequest(request); });
}

AllNodes::Answer EventExchange::OnRequest(Args request) {
  if (request.empty()) return WordsOfEvents(deps_.history);
  std::optional<admin::EventHistory> received = EventsInWords(request);
  if (!received.has_value() || received->log != deps_.history.log) return {};
  deps_.on_events(*received);
  if (request.size() > 2) {
    Publish(std::move(received->events));
    sends_directly_ = true;
  }
  return {};
}

void EventExchange::Publish(std::vector<admin::ClusterEvent> events) {
  if (queued_.log != deps_.history.log) queued_ = {.log = deps_.history.log};
  if (std::ranges::any_of(events, admin::IsMapChange, &admin::ClusterEvent::kind)) {
    sends_directly_ = true;
    // A large cluster gets the causes of an operation in one message, after its last change.
    const bool waits = slots::IsLargeCluster(deps_.state.map().data().nodes.size());
    send_at_ns_ = waits ? deps_.engine.turn_ns + kPauseNanos : 0;
  }
  queued_.Merge({queued_.log, std::move(events)});
}

// A client may send one command to all members of a large cluster. If each then notified all
// others, every pair would open a stream. So the events wait until the leader can pass them on.
void EventExchange::Send(int64_t now_ns) {
  if (queued_.events.empty() || now_ns < send_at_ns_) return;
  send_at_ns_ = deps_.engine.turn_ns + kPauseNanos;
  const AllNodes::Answer words = WordsOfEvents(queued_);
  const std::string_view request[] = {words[0], words[1], "forward"};
  const slots::NodeId& leader = deps_.state.picture().leader;
  AllNodes::Ticket ticket = 0;
  if (std::exchange(sends_directly_, false) || leader == deps_.state.self_id() ||
      !slots::IsLargeCluster(deps_.state.map().data().nodes.size())) {
    deps_.nodes.Call(Topic::kEvents, Args(request).first(2));
  } else if (leader.is_zero() || !deps_.nodes.CanCall(leader) ||
             !deps_.nodes.CallOne(leader, Topic::kEvents, request, &ticket)) {
    return;
  }
  queued_ = {};
}

// The leader comes first, because it has been there for the latest changes. A large cluster uses
// only direct peers, so that the first members do not get a stream from every other one.
std::vector<slots::NodeId> EventExchange::NearestMembers() const {
  const ClusterPicture& picture = deps_.state.picture();
  std::vector<slots::NodeId> members;
  for (const PeerHealth& peer : picture.peers) {
    const bool leads = peer.node == picture.leader;
    if ((leads || !peer.on_demand) && deps_.nodes.CanCall(peer.node))
      members.insert(leads ? members.begin() : members.end(), peer.node);
  }
  return members;
}

void EventExchange::Fetch(const std::function<void(const admin::EventHistory*)>& done) {
  const std::vector<slots::NodeId> members = NearestMembers();
  AllNodes::Ticket ticket = 0;
  size_t asked = 0;
  for (const slots::NodeId& member : members) {
    if (asked < kFetchedMembers && deps_.nodes.CallOne(member, Topic::kEvents, {}, &ticket))
      ++asked;
  }
  if (ticket == 0) {
    const admin::EventHistory empty{deps_.history.log};
    return done(members.empty() ? &empty : nullptr);
  }
  deps_.nodes.Await(ticket, [this, done](const AllNodes::Answers& answers) {
    admin::EventHistory all{deps_.history.log};
    for (const AllNodes::Answer& answer : answers) {
      if (const auto history = EventsInWords(answer)) all.Merge(*history);
    }
    done(answers.empty() ? nullptr : &all);
  });
}

}  // namespace slotmesh::node
