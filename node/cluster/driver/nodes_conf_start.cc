#include "node/cluster/driver/nodes_conf_start.h"

#include <utility>

#include "node/cluster/control/node_record.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

absl::Status RecordIsLost(const std::string& name) {
  return absl::DataLossError(
      StrCat(RecordFileOf(name),
             " is missing, but the ledger's folder is there. That file holds "
             "this node's id. Restore it from a backup. ",
             kStartAsNewNode));
}

absl::Status IsOfAnotherServer(const std::string& name) {
  return absl::FailedPreconditionError(StrCat(
      name, " belongs to a Redis or Valkey cluster node: it lists nodes, but slotmesh's ",
      RecordFileOf(name),
      " and ledger are not there. No file was changed. To move in with the data ", "files, rename ",
      name,
      " on each former primary, start slotmesh there, and run `slotmesh create` with those nodes. "
      "To move in while the old cluster runs, form a cluster in other directories and run "
      "`slotmesh import OLD_HOST:PORT`."));
}

absl::StatusOr<NodesConfAtStart> StartWithoutFile(ledger::LogDisk& folder, const std::string& name,
                                                  bool has_record, bool has_ledger) {
  if (has_ledger && !has_record) return RecordIsLost(name);
  if (has_ledger) {
    return absl::DataLossError(StrCat(
        name, " is missing, but the ledger's folder is there. To resume as the same member, ",
        "create an empty ", name,
        ", which the node fills again. To start under a new id with the same data files, "
        "move the ledger's folder out of the directory."));
  }
  absl::Status status;
  if (has_record) status = folder.Remove(RecordFileOf(name));
  if (has_record && status.ok()) status = folder.SyncDir();
  // The file must exist before the ledger does.
  if (status.ok()) status = ReplaceDiskFile(folder, name, "");
  if (!status.ok()) return status;
  return NodesConfAtStart{};
}

// The node changes the record only after both steps, so a restart may repeat them.
absl::StatusOr<NodesConfAtStart> MoveRecord(ledger::LogDisk& folder, const std::string& name,
                                            const std::string& record) {
  absl::Status status = ReplaceDiskFile(folder, RecordFileOf(name), record);
  if (status.ok()) status = ReplaceDiskFile(folder, name, "");
  if (!status.ok()) return status;
  return NodesConfAtStart{
      .notes = {StrCat(name, " is now text, and its former content is in ", RecordFileOf(name),
                       ". Before you start an older release, rename that file to ", name)}};
}

absl::Status IsUnreadable(const std::string& name, std::string_view reason, bool has_record) {
  const std::string advice =
      has_record
          ? std::string("Repair it, or replace it with an empty file, which the node fills again.")
          : StrCat(
                "Check cluster-config-file. If it names the right file, restore that file "
                "from a backup. ",
                kStartAsNewNode);
  return absl::DataLossError(StrCat("Cannot read ", name, " (", reason, "). ", advice));
}

}  // namespace

absl::StatusOr<NodesConfAtStart> PrepareNodesConf(ledger::LogDisk& folder, const std::string& name,
                                                  bool has_ledger) {
  absl::Status record = folder.Read(RecordFileOf(name)).status();
  if (!record.ok() && !absl::IsNotFound(record)) return record;
  const bool has_record = record.ok();
  absl::StatusOr<std::string> text = folder.Read(name);
  if (absl::IsNotFound(text.status())) {
    return StartWithoutFile(folder, name, has_record, has_ledger);
  }
  if (!text.ok()) return text.status();
  if (DecodeNodeRecord(*text).ok()) return MoveRecord(folder, name, *text);

  absl::StatusOr<ParsedNodesConf> parsed = ParseNodesConf(*text);
  if (!parsed.ok()) return IsUnreadable(name, ToStd(parsed.status().message()), has_record);
  if (!has_record) {
    if (has_ledger) return RecordIsLost(name);
    if (!parsed->nodes.empty()) return IsOfAnotherServer(name);
    if (!parsed->problems.empty()) return IsUnreadable(name, parsed->problems[0], has_record);
  }
  NodesConfAtStart start{.text = *std::move(text), .nodes = std::move(parsed->nodes)};
  for (const std::string& problem : parsed->problems) {
    start.warnings.push_back(StrCat(name, ", ", problem, ". The node ignores this line"));
  }
  return start;
}

}  // namespace slotmesh::node
