#include "node/cluster/driver/node_folders.h"

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <system_error>

#include "node/cluster/control/node_record.h"
#include "node/cluster/driver/nodes_conf_start.h"
#include "slots/base/strings.h"
#include "slots/ledger/log_disk.h"
#include "slots/ledger/storage.h"

namespace slotmesh::node {
namespace {

constexpr const char* kDefaultFile = "nodes.conf";
constexpr const char* kDefaultLedger = "ledger";
constexpr const char* kDefaultLibraries = "functions";
// A record of a node takes some kilobytes in a large cluster.
constexpr uintmax_t kRecordBytesMax = 1 << 20;

bool Exists(const std::string& path) {
  std::error_code error;
  return std::filesystem::exists(path, error);
}

std::optional<slots::LogId> LogIn(const std::string& folder) {
  const absl::StatusOr<std::unique_ptr<ledger::LogDisk>> disk = ledger::OpenSharedLogDisk(folder);
  if (!disk.ok()) return std::nullopt;
  const absl::StatusOr<slots::LogId> log = ledger::FileStorage(**disk).ReadLogId();
  return log.ok() ? std::optional(*log) : std::nullopt;
}

std::optional<NodeRecord> ReadRecord(const std::string& path) {
  absl::StatusOr<std::unique_ptr<NodeFile>> file = OpenNodeFile(path);
  if (!file.ok()) return std::nullopt;
  absl::StatusOr<std::optional<NodeRecord>> record = (*file)->Load();
  return record.ok() ? *std::move(record) : std::nullopt;
}

// A crash may have come between noting another log and giving up the one before.
bool IsOf(const NodeRecord& record, const slots::LogId& log) {
  return record.log == log ||
         std::find(record.ended.begin(), record.ended.end(), log) != record.ended.end();
}

bool AnyRecordIsOf(const slots::LogId& log) {
  std::error_code error;
  for (std::filesystem::directory_iterator at(".", error), end; !error && at != end;
       at.increment(error)) {
    std::error_code unknown;
    if (!at->is_regular_file(unknown) || at->file_size(unknown) > kRecordBytesMax) continue;
    const std::optional<NodeRecord> record = ReadRecord(at->path().filename().string());
    if (record.has_value() && IsOf(*record, log)) return true;
  }
  return false;
}

// The folders without a file's name are this node's, from an earlier version.
bool UsesDefaults(const std::string& node_file) {
  if (!Exists(kDefaultLedger)) return false;
  const std::optional<slots::LogId> log = LogIn(kDefaultLedger);
  // Release 537e48f keeps the record in the cluster-config-file itself.
  std::optional<NodeRecord> record = ReadRecord(node_file);
  if (!record.has_value()) record = ReadRecord(RecordFileOf(node_file));
  if (record.has_value()) return !log.has_value() || IsOf(*record, *log);
  // Whose are they? If nobody's, this node has lost its file, which is an error that names them.
  return log.has_value() && !AnyRecordIsOf(*log);
}

}  // namespace

NodeFolders FindNodeFolders(const std::string& node_file) {
  NodeFolders own{StrCat(node_file, ".", kDefaultLedger),
                  StrCat(node_file, ".", kDefaultLibraries)};
  const bool defaults =
      node_file == kDefaultFile || (!Exists(own.ledger) && UsesDefaults(node_file));
  return defaults ? NodeFolders{kDefaultLedger, kDefaultLibraries} : own;
}

}  // namespace slotmesh::node
