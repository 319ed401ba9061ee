#include "node/cluster/driver/node_directory.h"

#include <filesystem>
#include <utility>

#include "node/cluster/control/config_file.h"
#include "node/cluster/driver/node_folders.h"
#include "node/cluster/driver/nodes_conf_start.h"
#include "node/config/seed_address.h"
#include "slots/base/status_macros.h"

namespace slotmesh::node {
namespace {

std::string FolderOfFile(const std::filesystem::path& path) {
  return path.has_parent_path() ? path.parent_path().string() : ".";
}

std::string ConfigNameOf(const std::filesystem::path& node_file) {
  return node_file.filename().string().append(kConfigFileSuffix);
}

}  // namespace

std::shared_ptr<const SharedConfig> NodeDirectory::PeekAtConfig(const std::string& node_file) {
  std::error_code error;
  if (std::filesystem::exists(std::string(node_file).append(kConfigFileSuffix), error)) {
    const auto disk = ledger::OpenSharedLogDisk(FolderOfFile(node_file));
    const auto file = disk.ok() ? ConfigFile::Open(**disk, ConfigNameOf(node_file)) : disk.status();
    if (file.ok()) return (*file)->config();
  }
  return std::make_shared<SharedConfig>();
}

absl::StatusOr<std::unique_ptr<NodeDirectory>> NodeDirectory::Open(const Options& options,
                                                                   Log& log) {
  std::unique_ptr<NodeDirectory> directory(new NodeDirectory(options));
  const NodeFolders folders = FindNodeFolders(options.node_file);
  // The lock on this folder also keeps a second process away from nodes.conf.
  absl::StatusOr<std::unique_ptr<ledger::LogDisk>> disk = ledger::OpenLogDisk(folders.ledger);
  if (!disk.ok()) return disk.status();
  directory->ledger_disk_ = *std::move(disk);
  absl::Status status = directory->OpenNodesConf(options, log);
  if (!status.ok()) return status;
  disk = ledger::OpenLogDisk(folders.libraries);
  if (!disk.ok()) return disk.status();
  directory->library_disk_ = *std::move(disk);
  disk = ledger::OpenSharedLogDisk(FolderOfFile(options.node_file), ledger::kOwnerOnly);
  if (!disk.ok()) return disk.status();
  directory->private_disk_ = *std::move(disk);
  disk = ledger::OpenSharedLogDisk(FolderOfFile(options.node_file));
  if (!disk.ok()) return disk.status();
  directory->record_disk_ = *std::move(disk);
  return directory;
}

ControlNode::Files NodeDirectory::MakeFiles() {
  const std::string name = std::filesystem::path(options_.node_file).filename();
  ledger::LogDisk& private_folder = queue_.Wrap(*private_disk_, DiskContent::kShared);
  storage_ =
      std::make_unique<ledger::FileStorage>(queue_.Wrap(*ledger_disk_, DiskContent::kLedger));
  record_ = MakeNodeFile(queue_.Wrap(*record_disk_, DiskContent::kLedger), RecordFileOf(name));
  if (options_.stores_secret) secret_ = MakeSecretFile(private_folder, name + ".secret");
  return {.queue = queue_,
          .file = *record_,
          .storage = *storage_,
          .libraries = queue_.Wrap(*library_disk_, DiskContent::kShared),
          .config = {private_folder, ConfigNameOf(name)},
          .secret = secret_.get()};
}

absl::Status NodeDirectory::OpenNodesConf(const Options& options, Log& log) {
  const std::filesystem::path path(options.node_file);
  ASSIGN_OR_RETURN(std::unique_ptr<ledger::LogDisk> disk,
                   ledger::OpenSharedLogDisk(FolderOfFile(path)));
  conf_disk_ = std::move(disk);
  const std::string name = path.filename().string();
  // A damaged ledger counts as present. ControlNode::Open reports the damage.
  const bool has_ledger =
      !absl::IsNotFound(ledger::FileStorage(*ledger_disk_).ReadLogId().status());
  ASSIGN_OR_RETURN(NodesConfAtStart start, PrepareNodesConf(*conf_disk_, name, has_ledger));
  for (const std::string& note : start.notes) log.Notice(note);
  for (const std::string& warning : start.warnings) log.Warning(warning);
  listed_ = start.nodes;
  writer_ =
      std::make_unique<NodesConfWriter>(*conf_disk_, log,
                                        NodesConfWriter::Options{.name = name,
                                                                 .text = std::move(start.text),
                                                                 .listed = std::move(start.nodes),
                                                                 .tls_first = options.tls_first});
  return absl::OkStatus();
}

void NodeDirectory::AddHostnames(const slots::SlotMap& map) {
  for (const slots::NodeInfo& node : map.data().nodes) {
    listed_.try_emplace(node.id,
                        ListedAddress{.bus_port = node.bus_port, .hostname = node.hostname});
  }
}

std::vector<AddressHint> NodeDirectory::Hints(const std::vector<std::string>& seeds) const {
  std::vector<AddressHint> hints;
  for (const auto& [node, address] : listed_) {
    for (const std::string* host : {&address.ip, &address.hostname}) {
      if (!host->empty() && address.bus_port != 0) hints.push_back({node, *host, address.bus_port});
    }
  }
  for (const std::string& word : seeds) {
    const absl::StatusOr<SeedAddress> seed = ParseSeedAddress(word);
    if (seed.ok()) hints.push_back({.host = seed->host, .bus_port = seed->bus_port});
  }
  return hints;
}

}  // namespace slotmesh::node
