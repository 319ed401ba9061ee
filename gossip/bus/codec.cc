#include "gossip/bus/codec.h"

#include <algorithm>
#include <limits>

#include "gossip/bus/gossip.pb.h"

namespace slotmesh::bus {
namespace {

constexpr size_t kIdBytes = 20;

template <typename Id>
std::string IdBytes(const Id& id) {
  return id.is_zero() ? std::string() : std::string(id.bytes());
}

// False unless `bytes` are an id or, standing for the zero id, none.
template <typename Id>
bool ReadId(const std::string& bytes, Id* id) {
  if (bytes.empty()) return true;
  if (bytes.size() != kIdBytes) return false;
  *id = Id::FromBytes(bytes);
  return true;
}

// False if `number` does not fit the enum's byte; Validate() says whether it is a known one.
template <typename Enum>
bool ReadEnum(uint32_t number, Enum* value) {
  if (number > std::numeric_limits<uint8_t>::max()) return false;
  *value = static_cast<Enum>(number);
  return true;
}

void Write(const gossip::Beat& beat, wire::GossipBeat* out) {
  out->set_node(IdBytes(beat.node));
  out->set_boot(beat.boot);
  out->set_incarnation(beat.incarnation);
  out->set_number(beat.number);
  out->set_ledger_term(beat.ledger_term);
  out->mutable_map()->set_log(IdBytes(beat.map.log));
  out->mutable_map()->set_generation(beat.map.generation);
  out->mutable_map()->set_sequence(beat.map.sequence);
  out->set_map_digest(beat.map_digest);
  out->set_view_digest(beat.view_digest);
  out->set_replication_offset(beat.replication_offset);
  out->set_load_permille(beat.load_permille);
  out->set_protocol(beat.protocol);
  out->set_report(beat.report);
  if (beat.held_keys.has_value()) out->set_held_keys(*beat.held_keys);
  out->set_stored_history(beat.stored.history);
  out->set_stored_offset(beat.stored.offset);
  out->set_kept_offset(beat.kept_offset);
}

bool Read(const wire::GossipBeat& in, gossip::Beat* beat) {
  beat->boot = in.boot();
  beat->incarnation = in.incarnation();
  beat->number = in.number();
  beat->ledger_term = in.ledger_term();
  beat->map.generation = in.map().generation();
  beat->map.sequence = in.map().sequence();
  beat->map_digest = in.map_digest();
  beat->view_digest = in.view_digest();
  beat->replication_offset = in.replication_offset();
  beat->load_permille = in.load_permille();
  beat->report = in.report();
  beat->protocol = std::max<uint32_t>(1, in.protocol());
  if (in.has_held_keys()) beat->held_keys = in.held_keys();
  beat->stored = {in.stored_history(), in.stored_offset()};
  beat->kept_offset = in.kept_offset();
  return ReadId(in.node(), &beat->node) && ReadId(in.map().log(), &beat->map.log);
}

bool Read(const wire::GossipRecord& in, gossip::MemberRecord* record) {
  record->boot = in.boot();
  record->incarnation = in.incarnation();
  record->accuser = in.accuser();
  return ReadId(in.node(), &record->node) && ReadEnum(in.state(), &record->state);
}

}  // namespace

std::string EncodeGossip(const gossip::Message& message) {
  wire::GossipMessage out;
  out.set_kind(static_cast<uint32_t>(message.kind));
  Write(message.beat, out.mutable_beat());
  out.set_probe(message.probe);
  out.set_target(IdBytes(message.target));
  for (const gossip::MemberRecord& record : message.updates) {
    wire::GossipRecord* const update = out.add_updates();
    update->set_node(IdBytes(record.node));
    update->set_boot(record.boot);
    update->set_incarnation(record.incarnation);
    update->set_state(static_cast<uint32_t>(record.state));
    update->set_accuser(record.accuser);
  }
  for (const uint64_t digest : message.buckets) out.add_buckets(digest);
  out.set_wanted_buckets(message.wanted_buckets);
  out.set_hub(IdBytes(message.news.hub));
  out.set_hub_term(message.news.term);
  out.set_hears_older_member(message.news.hears_older_member);
  for (const gossip::Beat& beat : message.forwarded) Write(beat, out.add_forwarded());
  return out.SerializeAsString();
}

absl::StatusOr<gossip::Message> DecodeGossip(std::string_view bytes) {
  wire::GossipMessage in;
  if (bytes.size() > static_cast<size_t>(std::numeric_limits<int>::max()) ||
      !in.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    return absl::InvalidArgumentError("no gossip message");
  }
  gossip::Message message;
  bool fits = ReadEnum(in.kind(), &message.kind) && Read(in.beat(), &message.beat) &&
              ReadId(in.target(), &message.target) && ReadId(in.hub(), &message.news.hub);
  message.news.term = in.hub_term();
  message.news.hears_older_member = in.hears_older_member();
  message.forwarded.resize(in.forwarded_size());
  for (int i = 0; i < in.forwarded_size(); ++i)
    fits = fits && Read(in.forwarded(i), &message.forwarded[i]);
  message.probe = in.probe();
  message.wanted_buckets = in.wanted_buckets();
  message.updates.resize(in.updates_size());
  for (int i = 0; i < in.updates_size(); ++i)
    fits = fits && Read(in.updates(i), &message.updates[i]);
  message.buckets.assign(in.buckets().begin(), in.buckets().end());
  if (!fits) return absl::InvalidArgumentError("an id or a number has a wrong size");
  if (auto status = gossip::Validate(message); !status.ok()) return status;
  return message;
}

}  // namespace slotmesh::bus
