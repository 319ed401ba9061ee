#include "admin/import/restart_guard.h"

#include "absl/strings/str_cat.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kKeyCountInterval = absl::Seconds(1);
constexpr absl::Duration kOwnerInterval = absl::Seconds(10);  // Each reading asks all nodes.

}  // namespace

absl::Status SourceLostKeys(const HostPort& server, const std::string& event) {
  return absl::DataLossError(absl::StrCat(
      "the source ", ToText(server), " ", event,
      ". The destination keeps its keys. If the source has the right data, resume with --mirror"));
}

absl::Status RestartGuard::OnReconnected(const std::string& old_run_id,
                                         const std::string& new_run_id) {
  const bool is_other_process = new_run_id != old_run_id;
  if (is_other_process && kind_ == CopySide::Kind::kServer)
    return SourceLostKeys(address_, "has restarted, or is another server now");
  // A server that hides its id may have restarted at any reconnection. The keys are counted only
  // when it serves one, because a restarted primary may still load its files or step down.
  if (is_other_process || old_run_id.empty()) restarted_ = true;
  owner_read_at_ = absl::InfinitePast();
  return absl::OkStatus();
}

// A flush and an owner that has restarted empty cause the same report. Only the owner's process
// tells them apart.
absl::Status RestartGuard::OnWholeDatabaseChanged(CopySource& source, absl::Time now) {
  owner_read_at_ = absl::InfinitePast();
  return Recount(source, now);
}

absl::Status RestartGuard::Tick(CopySource& source, absl::Time now) {
  if (now - counted_at_ < kKeyCountInterval) return absl::OkStatus();
  return Recount(source, now);
}

absl::Status RestartGuard::CheckBatch(CopySource& source, absl::Time now, bool has_keys) {
  if (has_keys) RETURN_IF_ERROR(CheckRestart(source));
  // The owner of a whole database can restart while the connections to the single port stay open.
  return whole_database_.has_value() ? Recount(source, now) : absl::OkStatus();
}

absl::Status RestartGuard::Recount(CopySource& source, absl::Time now) {
  if (restarted_) return absl::OkStatus();  // CheckRestart() needs the old process's count.
  counted_at_ = now;
  ASSIGN_OR_RETURN(const uint64_t count, source.CountKeys());
  // A database that does not exist gets its owner with its first key.
  const bool has_first_key = key_count_ == 0 && count > 0;
  const bool owner_is_due =
      LacksMostKeys(count) || has_first_key || now - owner_read_at_ >= kOwnerInterval;
  if (whole_database_.has_value() && owner_is_due) {
    ASSIGN_OR_RETURN(const OwnerProcess owner, source.Owner());
    restarted_ = owner_.has_value() && !owner.Continues(*owner_);
    owner_ = owner;
    owner_read_at_ = now;
    RETURN_IF_ERROR(CheckRestart(source));
  }
  key_count_ = count;
  return absl::OkStatus();
}

absl::Status RestartGuard::CheckRestart(CopySource& source) {
  if (!restarted_) return absl::OkStatus();
  ASSIGN_OR_RETURN(const uint64_t count, source.CountKeys());
  if (!LacksMostKeys(count)) {
    restarted_ = false;
    return absl::OkStatus();
  }
  if (!whole_database_.has_value())
    return SourceLostKeys(address_, "has restarted without most of its keys");
  return SourceLostKeys(address_, absl::StrCat("has lost most keys of database ", *whole_database_,
                                               ", whose owner has restarted or changed"));
}

}  // namespace slotmesh::admin
