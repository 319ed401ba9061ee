// Decides what a node of a declared cluster does while it does not belong to the formed cluster.
//
// The input is a survey: the answer, or the silence, of every address that cluster-seeds resolves
// to. A fresh node joins a formed cluster that any answer names. Otherwise the fresh nodes gather
// in the log of the node with the lowest name, and that log's leader gives out the slots. Both
// steps need a survey in which all addresses answer, all are fresh, and the declared nodes are
// among them (SAFETY 29). Silence never counts as consent, so no timeout forms a cluster.
//
// A node that the cluster removed while it was down may hold the last copy of a shard. It discards
// its keys only after each primary has shown a sign of life since then (SAFETY 61). If it sees a
// primary down or restarted first, it keeps them for an operator, because that shard may serve
// again with older data or none.
//
// A step machine without I/O or clock. Thread-compatible.
#ifndef SLOTMESH_ADMIN_DECLARED_FORMING_H_
#define SLOTMESH_ADMIN_DECLARED_FORMING_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "admin/declared/declaration.h"
#include "admin/view/standing.h"

namespace slotmesh::admin {

struct SeedAnswer {
  std::string host;  // An IP address, or a name that did not resolve.
  uint16_t bus_port = 0;
  std::optional<Standing> standing;  // Absent if no node answered.
  std::string error = {};            // Why no node answered.
};
using Survey = std::vector<SeedAnswer>;

struct FormingStep {
  enum class Kind : uint8_t {
    kWait,
    kMeet,         // Join the node at `host` and `bus_port`.
    kForm,         // All nodes are in this node's log. Its leader may give out the slots.
    kStartOver,    // Leave the log under a new id. It lost a node before it had any slots.
    kDiscardCopy,  // Remove the keys that this node had before its removal.
  };
  Kind kind = Kind::kWait;
  std::string text;  // What the node does or waits for, for the log and for `check`.
  std::string host = {};
  uint16_t bus_port = 0;
};

class FormingMachine {
 public:
  // How long a fresh node's log may fail to decide or to join before the node starts over.
  static constexpr absl::Duration kStuckAfter = absl::Seconds(30);

  // REQUIRES: own.history is not kFormed.
  FormingStep Step(const Declaration& declared, const Standing& own, const Survey& survey,
                   absl::Time now);

 private:
  FormingStep JudgeFormerCopy(const Standing& own, const Survey& survey, absl::Time now);

  slots::LogId log_;
  absl::Time in_log_since_;
  bool has_seen_outage_ = false;  // Of the former cluster, while in `log_`.
  // Time spent stuck in `log_`. A survey with an obstacle pauses the count and does not reset it,
  // because other nodes are obstacles for a moment whenever they start over.
  absl::Duration stuck_for_;
  std::optional<absl::Time> stuck_at_;  // Of the last step, if the node was stuck then.
  size_t meets_ = 0;  // Selects the member to meet, so that a retry asks another one.
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_DECLARED_FORMING_H_
