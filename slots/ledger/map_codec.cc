#include "slots/ledger/map_codec.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "slots/encoding.h"
#include "slots/ledger/fields.h"
#include "slots/slot_map.h"

namespace slotmesh::slots {

template <typename Archive>
void Fields(Archive& a, MapVersion& x) {
  a(x.log, x.generation, x.sequence);
}
template <typename Archive>
void Fields(Archive& a, ShardInfo& x) {
  a(x.id, x.epoch, x.primary, x.primary_boot, x.replicas, x.in_sync, x.in_sync_version, x.slots);
}
template <typename Archive>
void Fields(Archive& a, SlotMapData& x) {
  a(x.version, x.current_epoch, x.nodes, x.shards);
}
template <typename Archive>
void Fields(Archive& a, WholeDatabase& x) {
  a(x.slot, x.name, x.limit);
}

}  // namespace slotmesh::slots

namespace slotmesh::ledger {

template <typename Archive>
void Fields(Archive& a, MovePlan& x) {
  a(x.plan, x.slots, x.source, x.target);
}
template <typename Archive>
void Fields(Archive& a, FinishedMove& x) {
  a(x.plan, x.committed, x.reason, x.sequence);
}
template <typename Archive>
void Fields(Archive& a, Seal& x) {
  a(x.into, x.into_created, x.at, x.addresses);
}
template <typename Archive>
void Fields(Archive& a, InSyncSet& x) {
  a(x.shard, x.members, x.synced);
}
template <typename Archive>
void Fields(Archive& a, OpenedSlot& x) {
  a(x.slot, x.shard, x.migrating_to, x.importing_from);
}
template <typename Archive>
void Fields(Archive& a, LibraryRecord& x) {
  a(x.declared, x.version);
}
template <typename Archive>
void Fields(Archive& a, Leftover& x) {
  a(x.slot, x.shard, x.deleted_at);
}
template <typename Archive>
void Fields(Archive& a, ConfigHead& x) {
  a(x.digest, x.generation);
}

// A member's labels, which follow the view's own fields.
struct Labelled {
  NodeId node;
  slots::NodeLabels labels;
};
template <typename Archive>
void Fields(Archive& a, Labelled& x) {
  a(x.node, x.labels);
}
// The ports that a member announces to clients, which follow the whole databases.
struct MemberPorts {
  NodeId node;
  slots::AnnouncedPorts for_clients;
};
template <typename Archive>
void Fields(Archive& a, MemberPorts& x) {
  a(x.node, x.for_clients);
}
template <typename Archive>
void Fields(Archive& a, View& x) {
  a(x.map, x.created, x.members, x.in_sync, x.voters, x.moves, x.finished, x.opened, x.seal,
    x.joined, x.cancelled, x.libraries, x.libraries_version);
}

namespace {

// 2: a view without function libraries; 3: without write safety.
constexpr uint8_t kMapVersion = 4;
// With a list of labels at the end. What has none is written without, for builds that know none.
constexpr uint8_t kVersionWithLabels = 5;
// A view with a list of labels, which may be empty, and then the whole databases. A view that never
// had a database keeps an older version, which older builds read.
constexpr uint8_t kVersionWithDatabases = 6;
// All of the above, and then a list of ports for clients. Used only while that list is not empty.
constexpr uint8_t kVersionWithPorts = 7;
// All of the above, and then View::forked_at. Used only if that is not 0.
constexpr uint8_t kVersionWithFork = 8;
// All of the above, and then View::namespaces. Used only while that list is not empty.
constexpr uint8_t kVersionWithNamespaces = 9;
// All of the above, and then the shared configuration's digest and the modules. Used only while
// View::SharesConfig().
constexpr uint8_t kVersionWithConfig = 10;
// The second byte of every encoded view.
constexpr uint8_t kKindOfView = 2;

std::vector<Labelled> LabelsOf(const slots::SlotMapData& map) {
  std::vector<Labelled> labels;
  for (const slots::NodeInfo& node : map.nodes) {
    if (!node.labels.empty()) labels.push_back({node.id, node.labels});
  }
  return labels;
}

std::vector<MemberPorts> PortsOf(const slots::SlotMapData& map) {
  std::vector<MemberPorts> ports;
  for (const slots::NodeInfo& node : map.nodes) {
    if (!node.for_clients.empty()) ports.push_back({node.id, node.for_clients});
  }
  return ports;
}

uint8_t VersionOf(const slots::SlotMapData& map) {
  if (!PortsOf(map).empty()) return kVersionWithPorts;
  const auto labelled = [](const slots::NodeInfo& node) { return !node.labels.empty(); };
  return std::any_of(map.nodes.begin(), map.nodes.end(), labelled) ? kVersionWithLabels
                                                                   : kMapVersion;
}

uint8_t VersionOf(const View& view) {
  if (view.SharesConfig()) return kVersionWithConfig;
  if (!view.namespaces.empty()) return kVersionWithNamespaces;
  if (view.forked_at != 0) return kVersionWithFork;
  if (view.databases.empty() && view.retired.empty()) return VersionOf(view.map);
  return std::max(kVersionWithDatabases, VersionOf(view.map));
}

// REQUIRES: the map's nodes are as they were read, maybe in no order.
void ReadLabels(slots::Reader& reader, slots::SlotMapData& map) {
  std::vector<Labelled> list;
  reader(list);
  auto node = map.nodes.begin();
  for (Labelled& labelled : list) {
    node = std::find_if(node, map.nodes.end(),
                        [&](const slots::NodeInfo& info) { return info.id == labelled.node; });
    if (node == map.nodes.end()) return reader.Fail("labels are of no member, or out of order");
    if (labelled.labels.empty()) return reader.Fail("labels are empty");
    (node++)->labels = std::move(labelled.labels);
  }
}

void ReadPorts(slots::Reader& reader, slots::SlotMapData& map) {
  std::vector<MemberPorts> list;
  reader(list);
  auto node = map.nodes.begin();
  for (const MemberPorts& ports : list) {
    node = std::find_if(node, map.nodes.end(),
                        [&](const slots::NodeInfo& info) { return info.id == ports.node; });
    if (node == map.nodes.end()) return reader.Fail("ports are of no member, or out of order");
    if (ports.for_clients.empty()) return reader.Fail("ports are empty");
    (node++)->for_clients = ports.for_clients;
  }
}

absl::StatusOr<View> ReadView(std::string_view bytes) {
  if (bytes.size() < 6 || bytes.size() > kViewBytesMax) {
    return absl::InvalidArgumentError(absl::StrCat("view: ", bytes.size(), " bytes long"));
  }
  const std::string_view body = bytes.substr(0, bytes.size() - 4);
  if (slots::Reader(bytes.substr(body.size())).GetFixed32() !=
      static_cast<uint32_t>(slots::Checksum(body))) {
    return absl::InvalidArgumentError("view: the checksum does not match");
  }
  slots::Reader reader(body);
  uint8_t version = 0;
  uint8_t kind = 0;
  reader(version, kind);
  if (reader.ok() && version < kMapVersion) {
    return absl::UnimplementedError(
        absl::StrCat("view: it was written by an older version of slotmesh (format ", version,
                     ", this one reads ", kMapVersion, " to ", kVersionWithConfig, ")"));
  }
  if (version < kMapVersion || version > kVersionWithConfig) {
    return absl::UnimplementedError(
        absl::StrCat("view: format version ", version, " is not known to this build"));
  }
  if (kind != kKindOfView) reader.Fail("it is of another kind");
  View view{};
  reader(view);
  if (version >= kVersionWithLabels) ReadLabels(reader, view.map);
  if (version >= kVersionWithDatabases) reader(view.databases, view.retired, view.leftovers);
  if (version >= kVersionWithPorts) ReadPorts(reader, view.map);
  if (version >= kVersionWithFork) reader(view.forked_at);
  if (version >= kVersionWithNamespaces) reader(view.namespaces);
  if (version >= kVersionWithConfig)
    reader(view.config, view.required_modules, view.module_reports);
  if (version != VersionOf(view)) reader.Fail("its version does not fit its content");
  if (absl::Status status = reader.Finish("view"); !status.ok()) return status;
  return view;
}

}  // namespace

std::string EncodeView(const View& view) {
  const uint8_t version = VersionOf(view);
  slots::Writer writer;
  writer(version, kKindOfView, view);
  if (version >= kVersionWithLabels) writer(LabelsOf(view.map));
  if (version >= kVersionWithDatabases) writer(view.databases, view.retired, view.leftovers);
  if (version >= kVersionWithPorts) writer(PortsOf(view.map));
  if (version >= kVersionWithFork) writer(view.forked_at);
  if (version >= kVersionWithNamespaces) writer(view.namespaces);
  if (version >= kVersionWithConfig)
    writer(view.config, view.required_modules, view.module_reports);
  writer.PutChecksum();
  return writer.Take();
}

absl::StatusOr<View> DecodeView(std::string_view bytes) {
  absl::StatusOr<View> view = ReadView(bytes);
  if (!view.ok()) return view;
  if (const auto built = slots::SlotMap::Build(view->map); !built.ok()) return built.status();
  if (const absl::Status status = CheckView(*view); !status.ok()) {
    return absl::InvalidArgumentError(status.message());
  }
  return view;
}

}  // namespace slotmesh::ledger
