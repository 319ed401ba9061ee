#include "admin/restore/key_batches.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "admin/resp/cause.h"
#include "admin/restore/large_value.h"
#include "admin/session/advice.h"
#include "node/codec/rdb_writer.h"
#include "node/keyspace/entry_codec.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

constexpr char kResumeAdvice[] =
    "To copy the rest, run the command again with --replace. With restore, add --without-config to "
    "keep the destination's own users and settings.";
// A state with more memory frees it, or each state would in time hold that of a large value.
constexpr size_t kReusedStateBytesMax = 2048;

// Sets all but the value and the slot.
void DescribeKey(int database, const node::Entry& entry, KeyState* state) {
  state->database = database;
  state->key = entry.key();
  state->ttl_ms = entry.has_expiry() ? entry.expiry() : 0;
  state->absolute_ttl = entry.has_expiry();
}

// A payload has less than twice the bytes of its value in memory. The exception is a large set or
// sorted set, where an integer of 20 characters can take three bytes. The payloads of other packed
// values are far below any limit.
uint64_t PayloadBytesMax(const node::Entry& entry) {
  if (entry.is_string()) return 2 * entry.string_length();
  const bool packs_integers =
      entry.kind() == node::ValueKind::kSet || entry.kind() == node::ValueKind::kZset;
  return (packs_integers ? 10 : 2) * entry.MemoryUsage(0);
}

// REQUIRES: the entry has a LargeValue.
EncodedValue ValueWithMetadata(const node::Entry& entry) {
  EncodedValue value = *LargeValue::In(entry);
  std::string metadata;
  node::RdbWriter writer(&metadata);
  if (entry.has_metadata()) entry.metadata()->Serialise(writer);
  value.set_metadata(std::move(metadata));
  return value;
}

}  // namespace

absl::Status WriterSink::CheckValueSize(int database, const node::Entry& entry) {
  // This bound for the payload spares nearly all values their serialisation, and small ones even
  // the request for the owner's limit.
  const uint64_t bound = PayloadBytesMax(entry);
  if (bound <= RequestLimit::kBytesMin) return absl::OkStatus();
  KeyState state;
  DescribeKey(database, entry, &state);
  ASSIGN_OR_RETURN(const RequestLimit limit, writer_.LimitFor(state));
  if (bound <= limit.bytes) return absl::OkStatus();
  if (LargeValue::In(entry) != nullptr) return writer_.CheckLarge(state, ValueWithMetadata(entry));
  const std::string payload = node::DumpEntry(entry, /*compress=*/true, database);
  return writer_.CheckLarge(state, EncodedValue::OfPayload(payload));
}

KeyPool PoolOfEntry(const node::Entry& entry, uint64_t index_bytes) {
  return {1, entry.has_expiry() ? 1U : 0U, entry.MemoryUsage(0) + kTableBytesPerKey + index_bytes};
}

absl::Status KeyBatches::Add(int database, const node::Entry& entry,
                             std::optional<slots::Slot> hash_slot) {
  const bool writes = action_ != WriteAction::kLookUp;
  if (writes && LargeValue::In(entry) != nullptr) return AddLarge(database, entry);
  const bool full = gathered_ >= kKeysMax || bytes_ >= kBytesMax;
  if (full || (gathered_ > 0 && states_.front().database != database)) RETURN_IF_ERROR(Send());
  if (gathered_ == states_.size()) states_.emplace_back();
  KeyState& state = states_[gathered_++];
  DescribeKey(database, entry, &state);
  state.slot = hash_slot;
  // SET is faster than RESTORE, but cannot carry metadata or be split into several requests.
  state.is_text = sends_text_ && entry.is_string() && !entry.has_metadata() &&
                  entry.string_length() <= RequestLimit::kBytesMin;
  if (node::IntText scratch; state.is_text) {
    state.payload = entry.string_bytes(scratch);
  } else if (writes) {
    state.payload = node::DumpEntry(entry, /*compress=*/true, database);
  }
  bytes_ += state.key.size() + state.payload.capacity();
  return absl::OkStatus();
}

absl::Status KeyBatches::LookUp(int database, const node::Entry& entry,
                                std::optional<slots::Slot> hash_slot, Arrival* arrival,
                                uint64_t index_bytes) {
  RETURN_IF_ERROR(Add(database, entry, hash_slot));
  if (arrival != nullptr)
    measured_[std::string(entry.key())] = {arrival, PoolOfEntry(entry, index_bytes).bytes};
  return absl::OkStatus();
}

absl::Status KeyBatches::AddLarge(int database, const node::Entry& entry) {
  RETURN_IF_ERROR(Await());  // The sink takes no other call while a batch is under way.
  KeyState state;
  DescribeKey(database, entry, &state);
  return Account(sink_->WriteLarge(state, ValueWithMetadata(entry), Options()), 1);
}

absl::Status KeyBatches::SwitchTo(KeySink& sink) {
  const bool has_keys = gathered_ + sent_ > 0;
  if (sink_ != &sink && has_keys) RETURN_IF_ERROR(Flush());
  sink_ = &sink;
  return absl::OkStatus();
}

absl::Status KeyBatches::Flush() {
  RETURN_IF_ERROR(Send());
  return Await();
}

WriteOptions KeyBatches::Options() {
  return {.action = action_, .existing = &found_, .go_on = [this] { return go_on_(progress_); }};
}

absl::Status KeyBatches::Send() {
  RETURN_IF_ERROR(Await());
  if (gathered_ == 0) return Account(absl::OkStatus(), 0);  // It notices an interruption.
  states_.swap(sent_states_);
  const absl::Span<KeyState> batch(sent_states_.data(), gathered_);
  gathered_ = 0;
  bytes_ = 0;
  if (absl::Status started = sink_->Start(batch, Options()); !started.ok())
    return Account(started, 0);
  sent_ = batch.size();
  for (KeyState& state : states_) {
    if (state.key.capacity() + state.payload.capacity() <= kReusedStateBytesMax) continue;
    std::string().swap(state.key);
    std::string().swap(state.payload);
  }
  // During look-ups the caller uses the sink too.
  return action_ == WriteAction::kLookUp ? Await() : absl::OkStatus();
}

absl::Status KeyBatches::Await() {
  if (sent_ == 0) return absl::OkStatus();
  const size_t keys = std::exchange(sent_, 0);
  return Account(sink_->Finish(), keys);
}

absl::Status KeyBatches::Account(const absl::Status& written, size_t keys) {
  if (absl::IsCancelled(written)) return Interruption();
  if (!written.ok()) return WithProgress(written);
  progress_.copied += keys;
  if (existing_ == 0 && !found_.empty()) first_existing_ = found_.front();
  existing_ += found_.size();
  // A look-up does not learn the size of an existing value, so the new one stands in for it.
  for (const std::string& key : found_) {
    if (const auto one = measured_.find(key); one != measured_.end())
      one->second.arrival->replaced_bytes += one->second.bytes;
  }
  measured_.clear();
  found_.clear();
  return go_on_(progress_) ? absl::OkStatus() : Interruption();
}

absl::Status KeyBatches::WithProgress(const absl::Status& error) const {
  if (action_ == WriteAction::kLookUp) return error;
  // The failed batch is not counted, although some of its keys may have been written.
  const std::string copied =
      progress_.copied == 0
          ? "Some keys may be copied"
          : absl::StrCat("At least ", progress_.copied, " of ", progress_.keys, " keys are copied");
  const std::string message = absl::StrCat(absl::StripSuffix(error.message(), "."), ". ", copied);
  return WithAdvice(CausedBy(error, {error.code(), message}), kResumeAdvice);
}

absl::Status KeyBatches::Interruption() const {
  if (action_ == WriteAction::kLookUp)
    return absl::CancelledError("interrupted before anything was changed");
  // After the last key, the few remaining steps are cheaper than a second run.
  if (progress_.copied == progress_.keys) return absl::OkStatus();
  return WithAdvice(absl::CancelledError(absl::StrCat("interrupted after ", progress_.copied,
                                                      " of ", progress_.keys, " keys")),
                    kResumeAdvice);
}

}  // namespace slotmesh::admin
