#include "admin/repository/auditor.h"

#include <algorithm>
#include <utility>

#include "slots/strings.h"

namespace slotmesh::backup {
namespace {

constexpr uint64_t kNamesPerRequest = 1000;  // The page size of S3's listings.
constexpr uint64_t kFullAuditRequestsMin = 6;

// Sorted.
absl::StatusOr<std::vector<BaseName>> ListBasesUpTo(Repository& repository,
                                                    const std::string& shard,
                                                    const Segment& segment) {
  const auto names = repository.List(ShardFolders(shard).bases);
  if (!names.ok()) return names.status();
  std::vector<BaseName> bases;
  for (const std::string& name : *names) {
    const std::optional<BaseName> base = BaseName::Parse(name);
    if (base.has_value() && base->position <= Position{segment.run, segment.end})
      bases.push_back(*base);
  }
  std::ranges::sort(bases);
  return bases;
}

}  // namespace

absl::StatusOr<bool> Auditor::Confirm(Repository& repository, const AuditRequest& request) {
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
  for (const std::string& name : *states) {
    const std::optional<Segment> segment = Segment::Parse(name);
    found = segment.has_value() && segment->run > end.run ? has(*segment) : false;
    if (!found.ok()) return found;
    if (*found) return false;
  }
  return true;
}

absl::Status Auditor::RunFull(Repository& repository, const AuditRequest& request) {
  absl::StatusOr<ShardObjects> objects = ReadShardOutline(repository, request.shard);
  if (!objects.ok()) return objects.status();
  names_ = objects->names;
  const uint64_t requests = kFullAuditRequestsMin + names_ / kNamesPerRequest +
                            objects->bases.size() + objects->states.size();
  audits_until_full_ = requests / kRequestsPerAudit;
  const ShardLog log(*std::move(objects));
  const Segment& last = request.uploaded.back();
  audit_ = {.own = log.Summarize(last.run)};
  const std::optional<ShardLog::Cut> cut = log.Find(last.last_ms);
  if (const std::optional<RunId> rival = log.RivalOf(last.run)) {
    audit_.rival = log.Summarize(*rival);
  } else if (cut.has_value() && cut->run == last.run) {
    audit_.base = cut->base->name;
    audit_.base_bytes = cut->base->manifest.file.bytes;
  } else {
    audit_.restorable_ms = std::min(log.LastRestorable(), last.first_ms);
  }
  return absl::OkStatus();
}

absl::StatusOr<Audit> Auditor::Run(Repository& repository, const AuditRequest& request) {
  const Segment& last = request.uploaded.back();
  absl::StatusOr<std::vector<BaseName>> bases = ListBasesUpTo(repository, request.shard, last);
  if (!bases.ok()) return bases.status();
  const bool may_hold =
      !request.full && audits_until_full_ > 0 && audit_.base.has_value() && *bases == bases_;
  const absl::StatusOr<bool> holds = may_hold ? Confirm(repository, request) : false;
  if (!holds.ok()) return holds.status();
  if (*holds) {
    --audits_until_full_;
  } else if (absl::Status listed = RunFull(repository, request); !listed.ok()) {
    return listed;
  }
  bases_ = *std::move(bases);
  segment_ = last;
  if (audit_.base.has_value()) audit_.restorable_ms = last.last_ms;
  return audit_;
}

}  // namespace slotmesh::backup
