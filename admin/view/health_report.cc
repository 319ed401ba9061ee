#include "admin/view/health_report.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "slots/encoding.h"

namespace slotmesh::node {

// A kind of a later release is kept. No finding mentions it.
template <typename Archive>
void Fields(Archive& a, PeerFault& x) {
  auto kind = static_cast<uint8_t>(x.kind);
  a(x.node, kind, x.address);
  if constexpr (Archive::kReading) {
    x.kind = static_cast<PeerFault::Kind>(kind);
    if (x.address.size() > admin::HealthReport::kAddressBytesMax ||
        !std::all_of(x.address.begin(), x.address.end(), absl::ascii_isgraph)) {
      a.Fail("an address is malformed");
    }
  }
}

}  // namespace slotmesh::node

namespace slotmesh::admin {

// slots::Writer and slots::Reader find these two by argument-dependent lookup.
template <typename Archive>
void Fields(Archive& a, MoveReport& x) {
  a(x.plan, x.keys, x.bytes, x.age_seconds, x.stalled);
}

template <typename Archive>
void Fields(Archive& a, HealthReport& x) {
  a(x.version, x.symptoms, x.keys, x.memory_bytes, x.memory_limit_bytes, x.clients,
    x.commands_per_second, x.wall_seconds, x.certificate_expiry_seconds, x.moves, x.machine,
    x.ordinal_limit);
  if constexpr (Archive::kReading) {
    if (a.left() == 0) return;
  }
  a(x.leader_term);
  if (x.leader_term != 0) a(x.leader_index);
  a(x.silent_replicas, x.fault);
  // Only a node with a backup or a move sends these. A version that adds more must always send
  // them.
  if constexpr (Archive::kReading) {
    if (a.left() > 0) a(x.backup_age_seconds);
  } else if (x.backup_age_seconds.has_value() || !x.moves.empty()) {
    a(x.backup_age_seconds);
  }
  for (MoveReport& move : x.moves) {
    if constexpr (Archive::kReading) {
      if (a.left() == 0) return;
    }
    a(move.keys_total);
  }
}

std::string EncodeHealthReport(const HealthReport& report) {
  slots::Writer writer;
  writer(report);
  return writer.Take();
}

std::optional<HealthReport> DecodeHealthReport(std::string_view bytes) {
  slots::Reader reader(bytes);
  HealthReport report;
  reader(report);
  const bool valid = reader.ok() && report.moves.size() <= HealthReport::kMovesMax &&
                     report.silent_replicas.size() <= HealthReport::kSilentReplicasMax &&
                     report.version.size() <= HealthReport::kVersionBytesMax &&
                     std::all_of(report.version.begin(), report.version.end(), absl::ascii_isgraph);
  if (!valid) return std::nullopt;
  return report;
}

}  // namespace slotmesh::admin
