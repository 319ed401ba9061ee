#include "admin/repository/auditor.h"

#include <algorithm>
#include <utility>

#include "admin/repository/stored_file.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

constexpr uint64_t kNamesPerRequest = 1000;  // The page size of S3's listings.
constexpr uint64_t kFullAuditRequestsMin = 6;
constexpr uint64_t kBytesPerName = 256;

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

absl::Status FindStranger(Repository& repository, const std::vector<std::string>& owners,
                          Audit* audit) {
  ASSIGN_OR_RETURN(const std::vector<std::string> shards, repository.List(kShardsFolder));
  ++audit->requests;
  for (const std::string& shard : shards) {
    if (!IsShardName(shard) || std::ranges::binary_search(owners, shard)) continue;
    ASSIGN_OR_RETURN(const bool drained, EndsWithoutSlots(repository, shard));
    audit->requests += 2;
    if (drained) continue;
    ASSIGN_OR_RETURN(ShardObjects objects, ReadShardObjects(repository, shard));
    audit->requests += RequestsFor(objects);
    audit->listing_bytes = std::max(audit->listing_bytes, objects.names * kBytesPerName);
    const ShardLog log(std::move(objects));
    const std::optional<ShardLog::Cut> end = log.Find(log.LastRestorable());
    if (end.has_value() && !end->state->slots.empty() && end->ms > audit->stranger.last_ms)
      audit->stranger = {shard, end->ms};
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Audit> AuditFully(Repository& repository, const AuditRequest& request) {
  Audit audit;
  if (!request.owners.empty()) RETURN_IF_ERROR(FindStranger(repository, request.owners, &audit));
  ASSIGN_OR_RETURN(ShardObjects objects, ReadShardOutline(repository, request.shard));
  audit.requests += RequestsFor(objects);
  audit.listing_bytes = std::max(audit.listing_bytes, objects.names * kBytesPerName);
  const ShardLog log(std::move(objects));
  const Segment& last = request.uploaded.back();
  audit.own = log.Summarize(last.run);
  const std::optional<ShardLog::Cut> cut = log.Find(last.last_ms);
  if (const std::optional<RunId> rival = log.RivalOf(last.run)) {
    audit.rival = log.Summarize(*rival);
  } else if (cut.has_value() && cut->run == last.run) {
    audit.base = cut->base->name;
    audit.base_bytes = cut->base->manifest.file.bytes;
    audit.restorable_ms = last.last_ms;
    for (const int64_t ms : log.Breakpoints()) {
      if (ms <= last.last_ms && !log.Find(ms - 1).has_value()) audit.unbroken_since_ms = ms;
    }
  } else {
    audit.restorable_ms = std::min(log.LastRestorable(), last.first_ms);
  }
  return audit;
}

absl::StatusOr<bool> Auditor::ConfirmLog(Repository& repository,
                                         const AuditRequest& request) const {
  const ShardFolders folders(request.shard);
  const auto has = [&](const Segment& one) {
    return repository.Has(StrCat(folders.log, "/", one.Name()));
  };
  absl::StatusOr<bool> found = has(segment_);
  Position end{segment_.run, segment_.end};
  for (const Segment& segment : request.uploaded) {
    if (!found.value_or(false)) break;
    found = Position{segment.run, segment.begin} == end ? has(segment) : false;
    end.offset = segment.end;
  }
  if (!found.value_or(false)) return found;
  // Each run has states in its first segment. They exist without it if its primary died in between.
  const auto states = repository.List(folders.states);
  if (!states.ok()) return states.status();
  size_t claims = 0;
  for (const std::string& name : *states) {
    if (RunClaim::Parse(name).value_or(RunClaim()).run == end.run && ++claims > 1) return false;
    const std::optional<Segment> segment = Segment::Parse(name);
    found = segment.has_value() && segment->run > end.run ? has(*segment) : false;
    if (!found.ok()) return found;
    if (*found) return false;
  }
  return true;
}

absl::StatusOr<bool> Auditor::ConfirmBase(Repository& repository, const AuditRequest& request) {
  const std::string folder = ShardFolders(request.shard).bases;
  const auto names = repository.List(folder);
  if (!names.ok()) return names.status();
  if (!audit_.base.has_value() || std::ranges::count(*names, audit_.base->Name()) == 0)
    return false;
  const Segment& last = request.uploaded.back();
  BaseName newest = *audit_.base;
  for (const std::string& name : *names) {
    const BaseName base = BaseName::Parse(name).value_or(BaseName());
    if (base.position.run == last.run && base.position.offset <= last.end)
      newest = std::max(newest, base);
  }
  if (newest == audit_.base) return true;
  // While the later base is unusable, the earlier one still serves.
  const auto manifest = ReadRecord<BaseManifest>(repository, StrCat(folder, "/", newest.Name()));
  if (IsFaultOfObject(manifest.status())) return true;
  absl::StatusOr<bool> begins =
      manifest.ok() ? repository.Has(PieceName(manifest->file, 0)) : manifest.status();
  if (!begins.ok()) return begins;
  if (!*begins) return true;
  audit_.base = newest;
  audit_.base_bytes = manifest->file.bytes;
  return true;
}

absl::StatusOr<Audit> Auditor::Run(Repository& repository, const AuditRequest& request) {
  absl::StatusOr<std::vector<std::string>> shards = repository.List(kShardsFolder);
  if (!shards.ok()) return shards.status();
  std::ranges::sort(*shards);
  absl::StatusOr<bool> holds =
      audit_.base.has_value() && !request.full ? ConfirmLog(repository, request) : false;
  if (holds.value_or(false)) holds = ConfirmBase(repository, request);
  if (!holds.ok()) return holds.status();
  if (*holds) {
    audit_.restorable_ms = request.uploaded.back().last_ms;
  } else {
    absl::StatusOr<Audit> full = AuditFully(repository, request);
    if (!full.ok()) return full;
    audit_ = *full;
  }
  audit_.shards = *std::move(shards);
  segment_ = request.uploaded.back();
  return audit_;
}

}  // namespace slotmesh::backup
