#include "admin/repository/shard_objects.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "admin/repository/stored_file.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"

namespace slotmesh::backup {
namespace {

using Names = std::vector<std::string>;

enum class StatesToRead : uint8_t { kAll, kFirstOfEachRun };

class ShardReader {
 public:
  ShardReader(Repository& repository, const std::string& shard)
      : repository_(repository), folders_(shard), objects_{.shard = shard} {}

  absl::StatusOr<ShardObjects> Read(StatesToRead wanted) &&;

 private:
  Names List(const std::string& folder);
  template <typename Record>
  absl::StatusOr<Record> Get(const std::string& name) {
    return failure_.ok() ? ReadRecord<Record>(repository_, name) : failure_;
  }
  absl::Status Missing(const std::string& name) const {
    return absl::NotFoundError(repository_.Locate(name) + " is missing");
  }
  // `error` makes the object `user` unusable. Returns false unless that is a fault of the backup.
  bool NoteFault(const absl::Status& error, const std::string& user);
  absl::Status AddBase(const BaseName& name, const Names& sorted_pieces);
  absl::Status AddStates(const Segment& segment, const Names& sorted_states, StatesToRead wanted);

  Repository& repository_;
  const ShardFolders folders_;
  ShardObjects objects_;
  absl::Status failure_;  // The store's first error. No request follows it.
};

Names ShardReader::List(const std::string& folder) {
  absl::StatusOr<Names> names = failure_.ok() ? repository_.List(folder) : failure_;
  failure_ = names.status();
  if (!names.ok()) return {};
  objects_.names += names->size();
  return *std::move(names);
}

bool ShardReader::NoteFault(const absl::Status& error, const std::string& user) {
  if (!failure_.ok()) return false;
  const absl::StatusOr<bool> unpruned = IsFaultOfObject(error) ? repository_.Has(user) : error;
  failure_ = unpruned.status();
  if (!unpruned.value_or(false)) return false;
  objects_.faults.push_back(absl::DataLossError(error.message()));
  return true;
}

absl::Status ShardReader::AddBase(const BaseName& name, const Names& sorted_pieces) {
  ASSIGN_OR_RETURN(auto manifest, Get<BaseManifest>(StrCat(folders_.bases, "/", name.Name())));
  for (uint64_t i = 0; i < manifest.file.pieces; ++i) {
    const std::string piece = PieceName(manifest.file, i);
    if (!std::ranges::binary_search(sorted_pieces, piece.substr(piece.rfind('/') + 1)))
      return Missing(piece);
  }
  objects_.bases.push_back({name, std::move(manifest)});
  return absl::OkStatus();
}

absl::Status ShardReader::AddStates(const Segment& segment, const Names& sorted_states,
                                    StatesToRead wanted) {
  const std::string name = StrCat(folders_.states, "/", segment.Name());
  if (!std::ranges::binary_search(sorted_states, segment.Name())) return Missing(name);
  const bool is_first = objects_.states.empty() || objects_.states.back().run != segment.run;
  if (wanted == StatesToRead::kFirstOfEachRun && !is_first) return absl::OkStatus();
  ASSIGN_OR_RETURN(auto changes, Get<std::vector<StateChange>>(name));
  objects_.states.push_back({segment.run, std::move(changes)});
  return absl::OkStatus();
}

absl::StatusOr<ShardObjects> ShardReader::Read(StatesToRead wanted) && {
  const Names bases = List(folders_.bases);
  std::vector<Segment> with_states;
  for (const std::string& name : List(folders_.log)) {
    const std::optional<Segment> segment = Segment::Parse(name);
    if (segment.has_value())
      (segment->has_states ? with_states : objects_.segments).push_back(*segment);
  }
  Names states = List(folders_.states);
  Names pieces = List(folders_.pieces);
  std::ranges::sort(with_states);
  std::ranges::sort(states);
  std::ranges::sort(pieces);
  for (const std::string& name : states) {
    if (const auto claim = RunClaim::Parse(name)) objects_.claims.push_back(*claim);
  }
  for (const std::string& name : bases) {
    const std::optional<BaseName> base = BaseName::Parse(name);
    const absl::Status added = base.has_value() ? AddBase(*base, pieces) : absl::OkStatus();
    if (!added.ok()) NoteFault(added, StrCat(folders_.bases, "/", name));
  }
  for (const Segment& segment : with_states) {
    if (const absl::Status added = AddStates(segment, states, wanted); added.ok()) {
      objects_.segments.push_back(segment);
    } else if (NoteFault(added, StrCat(folders_.log, "/", segment.Name()))) {
      objects_.damaged_ms = std::max(objects_.damaged_ms, segment.last_ms);
    }
  }
  if (!failure_.ok()) return failure_;
  return std::move(objects_);
}

absl::Status StoreClaim(Repository& repository, const std::string& shard, const RunClaim& claim) {
  if (claim.recorder == 0) return absl::OkStatus();
  const std::string name = StrCat(ShardFolders(shard).states, "/", claim.Name());
  ASSIGN_OR_RETURN(const bool stored, repository.Has(name));
  return stored ? absl::OkStatus() : repository.Put(name, "");
}

}  // namespace

absl::StatusOr<ShardObjects> ReadShardObjects(Repository& repository, const std::string& shard) {
  return ShardReader(repository, shard).Read(StatesToRead::kAll);
}

absl::StatusOr<ShardObjects> ReadShardOutline(Repository& repository, const std::string& shard) {
  RETURN_IF_ERROR(repository.CheckIdentity());
  absl::StatusOr<ShardObjects> objects =
      ShardReader(repository, shard).Read(StatesToRead::kFirstOfEachRun);
  if (!objects.ok()) return objects;
  RETURN_IF_ERROR(repository.CheckIdentity());
  return objects;
}

absl::Status StoreSegment(Repository& repository, const SegmentContent& content) {
  const ShardFolders folders(content.shard);
  const std::string name = content.segment.Name();
  // A segment with another id looks sound in a listing. If this node then dies, none rewrites it.
  RETURN_IF_ERROR(repository.CheckIdentity());
  RETURN_IF_ERROR(StoreClaim(repository, content.shard, {content.segment.run, content.recorder}));
  if (content.segment.has_states) {
    RETURN_IF_ERROR(repository.Put(StrCat(folders.states, "/", name), ToJson(content.states)));
  }
  RETURN_IF_ERROR(
      repository.Put(StrCat(folders.log, "/", name), content.bytes, Compression::kZstd));
  return repository.CheckIdentity();
}

absl::Status StoreManifest(Repository& repository, const Base& base) {
  const ShardState& state = base.manifest.state;
  RETURN_IF_ERROR(StoreClaim(repository, state.shard, {base.name.position.run, state.recorder}));
  return repository.Put(base.ManifestName(), ToJson(base.manifest));
}

}  // namespace slotmesh::backup
