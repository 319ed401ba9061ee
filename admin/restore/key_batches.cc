#include "admin/restore/key_batches.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "admin/session/advice.h"
#include "node/keyspace/entry_codec.h"

namespace slotmesh::admin {
namespace {

constexpr char kResumeAdvice[] =
    "To copy the rest, run the command again with --replace. With restore, add --without-config to "
    "keep the target's own users and settings.";

}  // namespace

absl::Status KeyBatches::Add(int database, const node::Entry& entry,
                             std::optional<slots::Slot> hash_slot) {
  const bool full = states_.size() >= kKeysMax || bytes_ >= kBytesMax;
  if (full || (!states_.empty() && states_.back().database != database)) {
    if (absl::Status sent = Send(); !sent.ok()) return sent;
  }
  KeyState& state = states_.emplace_back(
      KeyState{.database = database,
               .key = std::string(entry.key()),
               .ttl_ms = entry.has_expiry() ? entry.expiry() : 0,
               .absolute_ttl = entry.has_expiry(),
               .is_text = sends_text_ && entry.is_string() && !entry.has_metadata(),
               .slot = hash_slot});
  if (node::IntText scratch; state.is_text) {
    state.payload = entry.string_bytes(scratch);
  } else if (action_ != WriteAction::kLookUp) {
    state.payload = node::DumpEntry(entry, /*compress=*/true, database);
  }
  bytes_ += state.key.size() + state.payload.size();
  return absl::OkStatus();
}

absl::Status KeyBatches::SwitchTo(ClusterWriter& writer) {
  absl::Status flushed =
      writer_ == &writer || (states_.empty() && !written_.valid()) ? absl::OkStatus() : Flush();
  writer_ = &writer;
  return flushed;
}

absl::Status KeyBatches::Flush() {
  const absl::Status sent = Send();
  return sent.ok() ? Await() : sent;
}

absl::Status KeyBatches::Send() {
  if (absl::Status done = Await(); !done.ok()) return done;
  // During look-ups the caller uses the writer too. And `go_on` may block signals at its first
  // call, which must precede all threads.
  const bool overlaps = action_ != WriteAction::kLookUp && progress_.copied > 0;
  sent_ = states_.size();
  bytes_ = 0;
  written_ = std::async(overlaps ? std::launch::async : std::launch::deferred,
                        [this, writer = writer_, states = std::exchange(states_, {})]() mutable {
                          return writer->Write(std::move(states),
                                               {.action = action_, .existing = &found_});
                        });
  states_.reserve(sent_);
  return absl::OkStatus();
}

absl::Status KeyBatches::Await() {
  if (!written_.valid()) return absl::OkStatus();
  if (absl::Status done = written_.get(); !done.ok()) {
    if (action_ == WriteAction::kLookUp) return done;
    const std::string copied = progress_.copied == 0
                                   ? "Some keys may be copied"
                                   : absl::StrCat("At least ", progress_.copied, " of ",
                                                  progress_.keys, " keys are copied");
    return WithAdvice(absl::Status(done.code(), absl::StrCat(absl::StripSuffix(done.message(), "."),
                                                             ". ", copied)),
                      kResumeAdvice);
  }
  progress_.copied += sent_;
  if (existing_ == 0 && !found_.empty()) first_existing_ = found_.front();
  existing_ += std::exchange(found_, {}).size();
  if (go_on_(progress_)) return absl::OkStatus();
  if (action_ == WriteAction::kLookUp) {
    return absl::CancelledError("interrupted before anything was changed");
  }
  if (progress_.copied == progress_.keys) return absl::OkStatus();
  return WithAdvice(absl::CancelledError(absl::StrCat("interrupted after ", progress_.copied,
                                                      " of ", progress_.keys, " keys")),
                    kResumeAdvice);
}

}  // namespace slotmesh::admin
