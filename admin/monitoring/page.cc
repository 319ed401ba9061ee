#include "admin/monitoring/page.h"

#include "admin/diagnosis/check.h"
#include "admin/view/ownership_text.h"
#include "admin/view/plain_text.h"
#include "slots/strings.h"

namespace slotmesh::admin {
namespace {

constexpr char kHead[] = R"(<!DOCTYPE html>
<html lang="en"><head><meta charset="utf-8"><meta http-equiv="refresh" content="2">
<meta name="viewport" content="width=device-width">
<title>slotmesh</title><style>
body{font:15px/1.5 system-ui,sans-serif;margin:2em auto;max-width:70em;padding:0 1em}
body{color:#222;background:#fff}
table{border-collapse:collapse;width:100%}
th,td{text-align:left;padding:.3em .8em .3em 0;border-bottom:1px solid #ddd}
td.n,th.n{text-align:right}.ok{color:#176d31}.bad{color:#b00020}code{font-size:90%}
@media(prefers-color-scheme:dark){body{color:#ddd;background:#181818}th,td{border-color:#444}
.ok{color:#6fcf87}.bad{color:#ff8a8a}}
</style></head><body>
)";

std::string Escape(std::string_view text) {
  std::string escaped;
  for (const char c : PrintableText(text)) {
    switch (c) {
      case '&':
        escaped += "&amp;";
        break;
      case '<':
        escaped += "&lt;";
        break;
      case '>':
        escaped += "&gt;";
        break;
      case '"':
        escaped += "&quot;";
        break;
      default:
        escaped += c;
    }
  }
  return escaped;
}

std::string Megabytes(uint64_t bytes) { return StrCat((bytes + 500'000) / 1'000'000, " MB"); }

std::string Role(const ClusterView& view, const slots::NodeInfo& node) {
  const slots::ShardInfo* const shard = view.map->ShardOf(node.id);
  if (shard == nullptr) return node.arbiter ? "arbiter" : "none";
  if (shard->primary == node.id) return "primary";
  const slots::NodeInfo* const primary = view.map->FindNode(shard->primary);
  return primary == nullptr ? "replica" : StrCat("replica of ", Escape(AddressOf(*primary)));
}

// A primary's slots and databases, or a replica's link and lag.
std::string Holding(const ClusterView& view, const slots::NodeInfo& node) {
  const slots::ShardInfo* const shard = view.map->ShardOf(node.id);
  if (shard == nullptr) return "";
  if (shard->primary != node.id) {
    const std::string_view link = view.LinkOf(node.id);
    return link.empty() ? "" : StrCat("link ", link, ", ", view.LagOf(node.id), " bytes behind");
  }
  std::string ranges = shard->slots.HashSlots().ToString();
  if (ranges.size() > 60) ranges.replace(57, std::string::npos, "...");
  const slots::SlotSet whole = shard->slots.WholeSlots();
  if (whole.empty()) return ranges;
  return StrCat(ranges, ranges.empty() ? "" : " and ", Escape(NameOwned(view, whole)));
}

std::string Row(const ClusterView& view, const slots::NodeInfo& node) {
  const slots::ShardInfo* const shard = view.map->ShardOf(node.id);
  const bool primary = shard != nullptr && shard->primary == node.id;
  const NodeState& state = view.StateOf(node.id);
  return StrCat("<tr><td>", Escape(AddressOf(node)), node.id == view.myself ? " (this node)" : "",
                "</td><td><code>", node.id.ToHex().substr(0, 8), "</code></td><td>",
                Role(view, node), node.voter ? ", voter" : "",
                "</td><td class=", state.health == NodeHealth::kOnline ? "ok" : "bad", ">",
                NameOf(state.health), "</td><td class=n>",
                primary ? shard->slots.HashSlots().count() : 0, "</td><td>", Holding(view, node),
                "</td><td class=n>", state.report ? StrCat(state.report->keys) : "",
                "</td><td class=n>", state.report ? Megabytes(state.report->memory_bytes) : "",
                "</td></tr>\n");
}

std::string Paragraph(const Finding& finding) {
  std::string text =
      StrCat("<p><b", finding.severity == Finding::Severity::kInfo ? "" : " class=bad", ">",
             NameOf(finding.severity), " ", NameOf(finding.state), "</b>: ", Escape(finding.cause),
             ". ", Escape(finding.consequence));
  if (!finding.advice.empty()) text += StrCat("<br>", Escape(finding.advice));
  if (!finding.command.empty()) text += StrCat(":<br><code>", Escape(finding.command), "</code>");
  return text + "</p>\n";
}

std::string Headline(const ClusterView& view, const std::vector<Finding>& findings) {
  if (!view.ok) return StrCat("<b class=bad>not ok</b>: ", Escape(view.reason));
  return HealthOf(findings) == "error" ? "<b class=bad>degraded</b>" : "<b class=ok>ok</b>";
}

// Empty on a member without a vote that has not heard the leader, because it has no log.
std::string LedgerPosition(const ClusterView& view) {
  const slots::NodeInfo* const self = view.map->FindNode(view.myself);
  if (self != nullptr && !self->voter && view.ledger.leader.is_zero()) return "";
  return StrCat(", ledger term ", view.ledger.term, ", index ", view.ledger.index);
}

}  // namespace

std::string RenderPage(const ClusterView& view) {
  const std::vector<Finding> findings = Check(view);
  std::string page = kHead;
  page +=
      StrCat("<h1>slotmesh</h1>\n<p>The cluster is ", Headline(view, findings), ". ",
             view.map->assigned_slots(), " of ", slots::kSlotCount,
             " slots are assigned; map version ", view.map->version().sequence,
             view.remembered ? " (from this node's files)" : "", LedgerPosition(view), ".</p>\n");
  for (const Finding& finding : findings) page += Paragraph(finding);
  page +=
      "<table><tr><th>Node<th>Id<th>Role<th>Health<th class=n>Slots<th>Ranges or link"
      "<th class=n>Keys<th class=n>Memory</tr>\n";
  for (const slots::NodeInfo& node : view.map->data().nodes) page += Row(view, node);
  page += "</table>\n<p><a href=\"/metrics\">metrics</a></p></body></html>\n";
  return page;
}

std::string RenderHealth(std::string_view down_reason, const std::vector<Finding>& findings) {
  const std::string_view serving = HealthOf(findings) == "error" ? "degraded" : "ok";
  const std::string states = StateNames(findings);
  return StrCat(down_reason.empty() ? serving : down_reason, "\n", states,
                states.empty() ? "" : "\n");
}

std::string RenderInfoFields(const std::vector<Finding>& findings) {
  return StrCat("cluster_health:", HealthOf(findings),
                "\r\ncluster_findings:", StateNames(findings), "\r\n");
}

}  // namespace slotmesh::admin
