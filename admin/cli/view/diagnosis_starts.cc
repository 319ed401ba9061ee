// Finds out when findings began, as far as any member knows.
#include <algorithm>
#include <cstdint>

#include "admin/cli/view/diagnosis_parts.h"
#include "admin/rpc/wire_enums.h"
#include "admin/session/choose.h"

namespace slotmesh::admin::diagnosis {

// Members date these outages by their events. Those count first, because the last contact with a
// member of a large cluster may be much older than its failure.
std::optional<absl::Time> SilentSince(const Survey& survey, const wire::Node& node,
                                      absl::Time now) {
  if (IsOnline(node)) return std::nullopt;
  int64_t first_ms = INT64_MAX;
  for (const auto& [id, answers] : survey) {
    if (!answers.status.ok()) continue;
    for (const wire::Finding& finding : answers.status->findings()) {
      if (finding.node() == node.id() && finding.since_unix_ms() != 0 &&
          IsOneOf(finding, {State::kNodeDown, State::kShardDown}))
        first_ms = std::min(first_ms, finding.since_unix_ms());
    }
  }
  if (first_ms != INT64_MAX) return absl::FromUnixMillis(first_ms);
  if (node.heard_ms() > 0) return now - absl::Milliseconds(node.heard_ms());
  return std::nullopt;
}

// The asked member may have started after a state began. The member concerned knows its own states
// best, and its first error dates the failures that only the tool sees.
void DateByOwnReports(const Survey& survey, wire::ClusterStatus* status) {
  for (wire::Finding& finding : *status->mutable_findings()) {
    const wire::Node* const about = FindById(*status, finding.node());
    const wire::ClusterStatus* const own = about == nullptr ? nullptr : OwnStatus(survey, *about);
    if (own == nullptr) continue;
    const bool is_effect = IsOneOf(finding, {State::kNodeCutOff, State::kNotServing});
    for (const wire::Finding& other : own->findings()) {
      const bool fits = is_effect
                            ? other.severity() == wire::Finding::ERROR
                            : other.state() == finding.state() && other.node() == finding.node();
      const int64_t since = other.since_unix_ms();
      if (fits && since != 0 && (finding.since_unix_ms() == 0 || since < finding.since_unix_ms()))
        finding.set_since_unix_ms(since);
      if (fits) break;
    }
  }
}

// The tool's own findings have no time, and neither have those of an older member.
void DateBySilence(const Survey& survey, absl::Time now, wire::ClusterStatus* status) {
  for (wire::Finding& finding : *status->mutable_findings()) {
    const wire::Node* const about = FindById(*status, finding.node());
    if (about == nullptr || finding.since_unix_ms() != 0 ||
        !IsOneOf(finding, {State::kRequestsFail, State::kNodeDown, State::kShardDown}))
      continue;
    if (const auto since = SilentSince(survey, *about, now))
      finding.set_since_unix_ms(absl::ToUnixMillis(*since));
  }
}

}  // namespace slotmesh::admin::diagnosis
