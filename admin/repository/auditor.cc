#include "admin/repository/auditor.h"

#include <algorithm>
#include <utility>

#include "admin/repository/stored_file.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

constexpr uint64_t kNamesPerRequest = 1000;  // The page size of S3's listings.
// Four listings, with a check of the repository's id before and after them.
constexpr uint64_t kFullAuditRequestsMin = 6;
constexpr uint64_t kBytesPerName = 256;  // An estimate of the memory for one listed name.

uint64_t RequestsFor(const ShardObjects& objects) {
  return kFullAuditRequestsMin + objects.names / kNamesPerRequest + objects.bases.size() +
         objects.states.size();
}

// True if the shard's last announced state has no slot. That spares the listing of a drained shard.
absl::StatusOr<bool> EndsWithoutSlots(Repository& repository, const std::string& shard) {
  const std::string folder = ShardFolders(shard).states;
  ASSIGN_OR_RETURN(const std::vector<std::string> names, repository.List(folder));
  std::optional<Segment> last;
  for (const std::string& name : names) last = std::max(last, Segment::Parse(name));
  if (!last.has_value()) return false;
  const auto changes =
      ReadRecord<std::vector<StateChange>>(repository, StrCat(folder, "/", last->Name()));
  if (!changes.ok() && !IsFaultOfObject(changes.status())) return changes.status();
  return changes.ok() && !changes->empty() && changes->back().state.slots.empty();
}

absl::Status FindForeignShard(Repository& repository, const std::vector<std::string>& owners,
                              Audit* audit) {
  ASSIGN_OR_RETURN(const std::vector<std::string> shards, repository.List(kShardsFolder));
  ++audit->requests;
  for (const std::string& shard : shards) {
    if (!IsShardName(shard) || std::ranges::binary_search(owners, shard)) continue;
    ASSIGN_OR_RETURN(const bool drained, EndsWithoutSlots(repository, shard));
    audit->requests += 2;  // One listing and one record.
    if (drained) continue;
    ASSIGN_OR_RETURN(ShardObjects objects, ReadShardObjects(repository, shard));
    audit->requests += RequestsFor(objects);
    audit->listing_bytes = std::max(audit->listing_bytes, objects.names * kBytesPerName);
    const ShardLog log(std::move(objects));
    const std::optional<ShardLog::Cut> end = log.Find(log.LastRestorable());
    if (end.has_value() && !end->state->slots.empty() && end->ms > audit->foreign_shard.last_ms)
      audit->foreign_shard = {shard, end->ms};
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Audit> AuditFully(Repository& repository, const AuditRequest& request) {
  Audit audit;
  if (!request.owners.empty())
    RETURN_IF_ERROR(FindForeignShard(repository, request.owners, &audit));
  ASSIGN_OR_RETURN(ShardObjects objects, ReadShardOutline(repository, request.shard));
  audit.requests += RequestsFor(objects);
  audit.listing_bytes = std::max(audit.listing_bytes, objects.names * kBytesPerName);
  const ShardLog log(std::move(objects));
  const Segment& last = request.uploaded.back();
  audit.own = log.Summarize(last.run);
  if (const std::optional<RunId> competing = log.CompetingRunOf(last.run)) {
    audit.competing_run = log.Summarize(*competing);
    return audit;
  }
  // A restore of the last upload's moment would make this very look-up.
  const std::optional<ShardLog::Cut> cut = log.Find(last.last_ms);
  if (!cut.has_value() || cut->run != last.run) {
    // The audit fails, so `base` stays absent. The log's moments after the upload's start do not
    // count, because they are those of another run, or of a clock that was ahead.
    audit.restorable_ms = std::min(log.LastRestorable(), last.first_ms);
    return audit;
  }
  audit.base = cut->base->name;
  audit.base_bytes = cut->base->manifest.file.bytes;
  audit.restorable_ms = last.last_ms;
  // A gap can end only at a breakpoint. The last such end counts.
  for (const int64_t ms : log.Breakpoints()) {
    if (ms <= last.last_ms && !log.Find(ms - 1).has_value()) audit.unbroken_since_ms = ms;
  }
  return audit;
}

absl::StatusOr<bool> Auditor::ConfirmLog(Repository& repository,
                                         const AuditRequest& request) const {
  const ShardFolders folders(request.shard);
  const auto has = [&](const Segment& one) {
    return repository.Has(StrCat(folders.log, "/", one.Name()));
  };
  // The new segments must exist, and continue the one of the last audit without a hole.
  ASSIGN_OR_RETURN(const bool has_previous, has(segment_));
  if (!has_previous) return false;
  Position end{segment_.run, segment_.end};
  for (const Segment& segment : request.uploaded) {
    if (Position{segment.run, segment.begin} != end) return false;
    ASSIGN_OR_RETURN(const bool stored, has(segment));
    if (!stored) return false;
    end.offset = segment.end;
  }
  // Each run has a claim and states. Their folder is far smaller than the log, so it is the cheap
  // place to look for another primary.
  ASSIGN_OR_RETURN(const std::vector<std::string> names, repository.List(folders.states));
  size_t claims = 0;
  for (const std::string& name : names) {
    if (RunClaim::Parse(name).value_or(RunClaim()).run == end.run) ++claims;
    if (claims > 1) return false;
    const std::optional<Segment> segment = Segment::Parse(name);
    if (!segment.has_value() || segment->run <= end.run) continue;
    // States are stored before their segment. If their primary died in between, no restore sees
    // that run.
    ASSIGN_OR_RETURN(const bool competes, has(*segment));
    if (competes) return false;
  }
  return true;
}

absl::StatusOr<bool> Auditor::ConfirmBase(Repository& repository, const AuditRequest& request) {
  const std::string folder = ShardFolders(request.shard).bases;
  ASSIGN_OR_RETURN(const std::vector<std::string> names, repository.List(folder));
  if (!audit_.base.has_value() || !std::ranges::contains(names, audit_.base->Name())) return false;
  // This listing is how a primary learns of the bases that its replicas have stored.
  const Segment& last = request.uploaded.back();
  BaseName newest = *audit_.base;
  for (const std::string& name : names) {
    const BaseName base = BaseName::Parse(name).value_or(BaseName());
    if (base.position.run == last.run && base.position.offset <= last.end)
      newest = std::max(newest, base);
  }
  if (newest == audit_.base) return true;
  // While the later base is unusable, the earlier one still serves.
  const auto manifest = ReadRecord<BaseManifest>(repository, StrCat(folder, "/", newest.Name()));
  if (IsFaultOfObject(manifest.status())) return true;
  RETURN_IF_ERROR(manifest.status());
  ASSIGN_OR_RETURN(const bool has_first_piece, repository.Has(PieceName(manifest->file, 0)));
  if (!has_first_piece) return true;
  audit_.base = newest;
  audit_.base_bytes = manifest->file.bytes;
  return true;
}

absl::StatusOr<Audit> Auditor::Run(Repository& repository, const AuditRequest& request) {
  ASSIGN_OR_RETURN(std::vector<std::string> shards, repository.List(kShardsFolder));
  std::ranges::sort(shards);
  // Only a result with a base can be confirmed. Any doubt leads to a full audit.
  bool holds = audit_.base.has_value() && !request.full;
  if (holds) {
    ASSIGN_OR_RETURN(holds, ConfirmLog(repository, request));
  }
  if (holds) {
    ASSIGN_OR_RETURN(holds, ConfirmBase(repository, request));
  }
  if (holds) {
    audit_.restorable_ms = request.uploaded.back().last_ms;
  } else {
    ASSIGN_OR_RETURN(audit_, AuditFully(repository, request));
  }
  audit_.shards = std::move(shards);
  segment_ = request.uploaded.back();
  return audit_;
}

}  // namespace slotmesh::backup
