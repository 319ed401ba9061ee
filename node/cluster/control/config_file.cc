#include "node/cluster/control/config_file.h"

#include <algorithm>
#include <utility>

#include "node/cluster/control/node_record.h"
#include "node/cluster/link/library_digest.h"
#include "slots/base/check.h"
#include "slots/base/status_macros.h"
#include "slots/base/strings.h"
#include "slots/encoding.h"

namespace slotmesh::node {
namespace {

enum class ConfigFrame : uint8_t { kState = 1, kStaged = 2, kReached = 3 };

constexpr size_t kConfigFrameOverhead = 8;  // The length before the frame, its checksum behind.
constexpr size_t kStagedBytesMax = 4 * kSharedConfigBytesMax;
constexpr size_t kSpareFileBytes = size_t{1} << 20;

std::string WithLengthAndChecksum(std::string_view frame) {
  slots::Writer length;
  length.PutFixed32(static_cast<uint32_t>(frame.size()));
  slots::Writer checksum;
  checksum.PutFixed32(static_cast<uint32_t>(slots::Checksum(frame)));
  return StrCat(length.bytes(), frame, checksum.bytes());
}

// Absent unless `bytes` begin with a whole frame.
std::optional<std::string_view> FirstFrameOf(std::string_view bytes) {
  slots::Reader reader(bytes);
  const std::string_view frame = reader.GetRaw(reader.GetFixed32());
  const uint32_t checksum = reader.GetFixed32();
  const bool whole =
      reader.ok() && !frame.empty() && checksum == static_cast<uint32_t>(slots::Checksum(frame));
  return whole ? std::optional(frame) : std::nullopt;
}

// A crash damages only the end of the file, so no whole frame follows the first bad one.
bool IsTornTail(std::string_view bytes) {
  const size_t next = size_t{slots::Reader(bytes).GetFixed32()} + kConfigFrameOverhead;
  return next >= bytes.size() || !FirstFrameOf(bytes.substr(next)).has_value();
}

std::string FrameOf(ConfigFrame kind, const slots::MapVersion& version,
                    const ledger::ConfigDigest& digest, std::string_view change) {
  slots::Writer writer;
  writer(static_cast<uint8_t>(kind), version.log, version.generation, version.sequence, digest);
  writer.PutBlob(change);
  return writer.Take();
}

}  // namespace

absl::StatusOr<std::unique_ptr<ConfigFile>> ConfigFile::Open(ledger::LogDisk& folder,
                                                             std::string name) {
  std::unique_ptr<ConfigFile> file(new ConfigFile(folder, std::move(name)));
  const absl::StatusOr<std::string> bytes = folder.Read(file->name_);
  if (absl::IsNotFound(bytes.status())) return file;
  if (!bytes.ok()) return bytes.status();
  std::string_view rest = *bytes;
  do {
    const std::optional<std::string_view> frame = FirstFrameOf(rest);
    if (!frame.has_value() && file->frames_ > 0 && IsTornTail(rest)) {
      file->frames_ = 0;
      return file;
    }
    if (!frame.has_value() || !file->Replay(*frame, /*is_first=*/file->frames_ == 0)) {
      return absl::DataLossError(StrCat(
          file->name_, " in ", folder.name(), " is damaged at byte ", bytes->size() - rest.size(),
          ". Remove it, and the node fetches the cluster's users and settings from the other "
          "members. For a node that is alone, restore it from a backup."));
    }
    ++file->frames_;
    rest.remove_prefix(frame->size() + kConfigFrameOverhead);
  } while (!rest.empty());
  file->file_bytes_ = bytes->size();
  return file;
}

bool ConfigFile::Replay(std::string_view frame, bool is_first) {
  slots::Reader reader(frame);
  uint8_t number = 0;
  slots::MapVersion version;
  ledger::ConfigDigest digest;
  reader(number, version.log, version.generation, version.sequence, digest);
  const std::string_view change = reader.GetBlob(frame.size());
  const auto kind = static_cast<ConfigFrame>(number);
  if (!reader.Finish("frame").ok() || is_first != (kind == ConfigFrame::kState)) return false;
  switch (kind) {
    case ConfigFrame::kState: {
      const absl::StatusOr<ConfigChange> all = DecodeConfigChange(change);
      if (all.ok())
        config_ = std::make_shared<const SharedConfig>(SharedConfig().With(*all, digest));
      version_ = version;
      return all.ok();
    }
    case ConfigFrame::kStaged:
      return Remember(std::string(change)).ok();
    case ConfigFrame::kReached:
      if (!CanReach(digest)) return false;
      Advance(digest, version);
      return true;
  }
  return false;
}

absl::Status ConfigFile::Remember(std::string change) {
  ASSIGN_OR_RETURN(const ConfigChange decoded, DecodeConfigChange(change));
  const ledger::ConfigDigest digest = LibraryDigestOf(change);
  std::erase_if(staged_, [&digest](const Change& known) { return known.digest == digest; });
  staged_.push_back({decoded.parent, digest, std::move(change)});
  size_t bytes = 0;
  for (const Change& staged : staged_) bytes += staged.bytes.size();
  while (staged_.size() > kStagedMax || (bytes > kStagedBytesMax && staged_.size() > 1)) {
    bytes -= staged_.front().bytes.size();
    staged_.pop_front();
  }
  return absl::OkStatus();
}

std::optional<std::vector<const ConfigFile::Change*>> ConfigFile::PathTo(
    const ledger::ConfigDigest& digest) const {
  std::vector<const Change*> path;
  for (ledger::ConfigDigest at = digest; at != config_->digest(); at = path.back()->parent) {
    const auto found = std::ranges::find(staged_, at, &Change::digest);
    if (found == staged_.end() || path.size() == staged_.size()) return std::nullopt;
    path.push_back(&*found);
  }
  std::ranges::reverse(path);
  return path;
}

bool ConfigFile::CanReach(const ledger::ConfigDigest& digest) const {
  return digest.is_zero() || PathTo(digest).has_value();
}

void ConfigFile::Advance(const ledger::ConfigDigest& digest, const slots::MapVersion& version) {
  version_ = version;
  if (digest.is_zero()) {
    config_ = std::make_shared<const SharedConfig>();
    recent_.clear();
    recent_bytes_ = 0;
  }
  for (const Change* change : PathTo(digest).value_or(std::vector<const Change*>())) {
    const ConfigChange decoded = DecodeConfigChange(change->bytes).value_or(ConfigChange());
    config_ = std::make_shared<const SharedConfig>(config_->With(decoded, change->digest));
    recent_.push_back(*change);
    recent_bytes_ += change->bytes.size();
  }
  while (recent_.size() > kRecentMax || recent_bytes_ > kSpareFileBytes) {
    recent_bytes_ -= recent_.front().bytes.size();
    recent_.pop_front();
  }
  // The ledger can no longer decide a change that does not build on the new state.
  std::deque<Change> open;
  for (const Change& change : staged_) {
    if (change.digest != digest && PathTo(change.digest).has_value()) open.push_back(change);
  }
  staged_ = std::move(open);
}

absl::Status ConfigFile::Stage(std::string change) {
  absl::Status status = Remember(std::move(change));
  return status.ok() ? Write(FrameOf(ConfigFrame::kStaged, {}, {}, staged_.back().bytes)) : status;
}

absl::Status ConfigFile::Sync() { return folder_.Fsync(name_); }

absl::Status ConfigFile::Reach(const ledger::ConfigDigest& digest,
                               const slots::MapVersion& version) {
  CHECK(CanReach(digest));
  Advance(digest, version);
  if (digest.is_zero()) return Rewrite();  // No password stays behind.
  absl::Status status = Write(FrameOf(ConfigFrame::kReached, version, digest, ""));
  return status.ok() ? Sync() : status;
}

absl::Status ConfigFile::Replace(SharedConfig config, const slots::MapVersion& version) {
  config_ = std::make_shared<const SharedConfig>(std::move(config));
  recent_.clear();
  recent_bytes_ = 0;
  const ledger::ConfigDigest digest = config_->digest();  // Advance may replace `config_`.
  Advance(digest, version);
  return Rewrite();
}

std::optional<std::vector<std::string>> ConfigFile::ChangesSince(
    const ledger::ConfigDigest& digest) const {
  std::vector<std::string> changes;
  if (digest == config_->digest()) return changes;
  const auto first = std::ranges::find(recent_, digest, &Change::parent);
  if (first == recent_.end()) return std::nullopt;
  for (auto change = first; change != recent_.end(); ++change) changes.push_back(change->bytes);
  return changes;
}

absl::Status ConfigFile::Write(std::string_view frame) {
  if (frames_ == 0 || frames_ >= kFramesMax ||
      file_bytes_ > 2 * config_->bytes() + kSpareFileBytes) {
    return Rewrite();
  }
  ++frames_;
  file_bytes_ += frame.size() + kConfigFrameOverhead;
  return folder_.Append(name_, WithLengthAndChecksum(frame));
}

absl::Status ConfigFile::Rewrite() {
  std::string bytes = WithLengthAndChecksum(
      FrameOf(ConfigFrame::kState, version_, config_->digest(), Encode(config_->AsChange())));
  for (const Change& change : staged_) {
    bytes += WithLengthAndChecksum(FrameOf(ConfigFrame::kStaged, {}, {}, change.bytes));
  }
  frames_ = 1 + staged_.size();
  file_bytes_ = bytes.size();
  return ReplaceDiskFile(folder_, name_, bytes);
}

}  // namespace slotmesh::node
