#include "node/cluster/control/node_record.h"

#include <algorithm>
#include <utility>

#include "slots/base/host_port.h"
#include "slots/base/strings.h"
#include "slots/encoding.h"

namespace slotmesh::node {
namespace {

constexpr uint8_t kRecordVersion = 1;
constexpr size_t kChecksumBytes = 4;

class DiskNodeFile : public NodeFile {
 public:
  DiskNodeFile(ledger::LogDisk& folder, std::string name)
      : folder_(folder), name_(std::move(name)) {}

  absl::StatusOr<std::optional<NodeRecord>> Load() override {
    const absl::StatusOr<std::string> bytes = folder_.Read(name_);
    if (absl::IsNotFound(bytes.status())) return std::optional<NodeRecord>();
    if (!bytes.ok()) return bytes.status();
    absl::StatusOr<NodeRecord> record = DecodeNodeRecord(*bytes);
    if (!record.ok()) {
      return absl::DataLossError(StrCat(name_, " in ", folder_.name(), ": ",
                                        ToStd(record.status().message()),
                                        ". Restore the file from a backup. ", kStartAsNewNode));
    }
    return std::optional<NodeRecord>(*std::move(record));
  }

  absl::Status Save(const NodeRecord& record) override {
    return ReplaceDiskFile(folder_, name_, EncodeNodeRecord(record));
  }

 private:
  ledger::LogDisk& folder_;
  std::string name_;
};

class OwnedNodeFile : public NodeFile {
 public:
  OwnedNodeFile(std::unique_ptr<ledger::LogDisk> folder, std::string name)
      : folder_(std::move(folder)), file_(MakeNodeFile(*folder_, std::move(name))) {}
  absl::StatusOr<std::optional<NodeRecord>> Load() override { return file_->Load(); }
  absl::Status Save(const NodeRecord& record) override { return file_->Save(record); }

 private:
  std::unique_ptr<ledger::LogDisk> folder_;
  std::unique_ptr<NodeFile> file_;
};

}  // namespace

template <typename Archive>
void Fields(Archive& a, NodeRecord& x) {
  a(x.id, x.log, x.founder, x.begun, x.member_since, x.peers, x.ended);
}

std::string BusAddress(const slots::NodeInfo& node) { return JoinHostPort(node.ip, node.bus_port); }

std::string EncodeNodeRecord(const NodeRecord& record) {
  slots::Writer writer;
  writer(kRecordVersion, record);
  writer.PutChecksum();
  return writer.Take();
}

absl::StatusOr<NodeRecord> DecodeNodeRecord(std::string_view bytes) {
  if (bytes.size() <= kChecksumBytes) return absl::InvalidArgumentError("the file is too short");
  const std::string_view body = bytes.substr(0, bytes.size() - kChecksumBytes);
  const uint32_t found = slots::Reader(bytes.substr(body.size())).GetFixed32();
  if (found != static_cast<uint32_t>(slots::Checksum(body))) {
    return absl::InvalidArgumentError("the checksum is wrong");
  }
  slots::Reader reader(body);
  uint8_t version = 0;
  NodeRecord record;
  reader(version);
  if (version != kRecordVersion) {
    return absl::InvalidArgumentError(
        StrCat("the file is of version ", version, ", which is not known to this build"));
  }
  reader(record);
  if (record.ended.size() > kEndedLogsMax) reader.Fail("too many logs have ended");
  if (record.id.is_zero() || record.log.is_zero()) reader.Fail("an id is missing");
  const absl::Status whole = reader.Finish("node record");
  if (!whole.ok()) return whole;
  return record;
}

absl::Status ReplaceDiskFile(ledger::LogDisk& folder, const std::string& name,
                             std::string_view bytes) {
  const std::string fresh = name + ".new";
  absl::Status status = folder.Remove(fresh);  // A crash may have left one.
  if (!status.ok() && !absl::IsNotFound(status)) return status;
  status = folder.Append(fresh, bytes);
  if (status.ok()) status = folder.Fsync(fresh);
  if (status.ok()) status = folder.Rename(fresh, name);
  if (status.ok()) status = folder.SyncDir();
  return status;
}

std::unique_ptr<NodeFile> MakeNodeFile(ledger::LogDisk& folder, std::string name) {
  return std::make_unique<DiskNodeFile>(folder, std::move(name));
}

absl::StatusOr<std::unique_ptr<NodeFile>> OpenNodeFile(const std::string& path) {
  const size_t slash = path.rfind('/');
  std::string folder = slash == std::string::npos ? "." : path.substr(0, slash + 1);
  absl::StatusOr<std::unique_ptr<ledger::LogDisk>> disk = ledger::OpenSharedLogDisk(folder);
  if (!disk.ok()) return disk.status();
  return std::unique_ptr<NodeFile>(std::make_unique<OwnedNodeFile>(
      *std::move(disk), slash == std::string::npos ? path : path.substr(slash + 1)));
}

}  // namespace slotmesh::node
