#include "admin/restore/key_batches.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "admin/session/advice.h"
#include "node/keyspace/entry_codec.h"

namespace slotmesh::admin {

absl::Status KeyBatches::Add(int database, const node::Entry& entry, node::UnixMillis expiry) {
  const bool full = states_.size() >= kKeysMax || bytes_ >= kBytesMax;
  if (full || (!states_.empty() && states_.back().database != database)) {
    if (absl::Status written = Flush(); !written.ok()) return written;
  }
  const bool writes = action_ != ClusterWriter::Action::kLookUp;
  const bool expires = expiry != node::kNoExpiry;
  states_.push_back({.database = database,
                     .key = std::string(entry.key()),
                     .payload = writes ? node::DumpEntry(entry, /*compress=*/true, database) : "",
                     .ttl_ms = expires ? expiry : 0,
                     .absolute_ttl = expires});
  bytes_ += states_.back().key.size() + states_.back().payload.size();
  return absl::OkStatus();
}

absl::Status KeyBatches::Flush() {
  progress_.copied += states_.size();
  bytes_ = 0;
  std::vector<std::string> existing;
  absl::Status done =
      writer_.Write(std::exchange(states_, {}), {.action = action_, .existing = &existing});
  if (!done.ok()) return done;
  if (existing_ == 0 && !existing.empty()) first_existing_ = existing.front();
  existing_ += existing.size();
  if (go_on_(progress_) || progress_.copied == progress_.keys) return absl::OkStatus();
  if (action_ == ClusterWriter::Action::kLookUp) {
    return absl::CancelledError("interrupted before anything was changed");
  }
  return WithAdvice(absl::CancelledError(absl::StrCat("interrupted after ", progress_.copied,
                                                      " of ", progress_.keys, " keys")),
                    "To copy the rest, run the command again with --replace.");
}

}  // namespace slotmesh::admin
