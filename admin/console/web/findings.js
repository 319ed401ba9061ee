// Shows the findings of the diagnosis. A destructive command is folded away below the safe step.

import { findMember, toolCommand } from "./cluster.js";
import { h } from "./dom.js";
import * as format from "./format.js";
import { badge, command, nodeLink, section, time } from "./widgets.js";

const FINDINGS_UNFOLDED = 4;

function since(cluster, { since_unix_ms: start }) {
  if (!format.isKnown(start)) return "start unknown";
  return [`for ${format.age(start, cluster.now_unix_ms)}, since `, time(start)];
}

function remedy(cluster, one) {
  if (!one.destructive) {
    return [
      one.advice && h("p", {}, one.advice.replace(/\.?$/, one.command ? ":" : ".")),
      one.command && command(one.command),
    ];
  }
  return [
    h("p", { class: "notice info safe-step" }, h("strong", {}, "Do this first: "), one.safe_step),
    h("p", {}, "This is one node's view. Ask all members before you give anything up:"),
    command(toolCommand(cluster, ["check"])),
    // A new command gets a new element, so it never appears in a fold that is already open.
    h("details", { "class": "last-resort error", "data-key": one.command },
      h("summary", {}, "Last resort ", badge("error", "destructive")),
      h("p", {}, h("strong", {}, "This cannot be undone. Run it only if check advises it too.")),
      h("p", {}, `${one.last_resort}:`),
      command(one.command)),
  ];
}

function finding(cluster, one) {
  const member = one.node && findMember(cluster, one.node);
  return h("li", { "class": `card finding ${one.severity}`, "data-key": one.state + one.node },
    h("p", { class: "facts" }, badge(one.severity, `${one.severity}: ${one.state}`),
      member && nodeLink(member), h("span", { class: "since" }, since(cluster, one))),
    h("h3", {}, one.text),
    one.consequence && h("p", {}, one.consequence),
    remedy(cluster, one));
}

// Returns null without findings.
export function findingsSection(title, cluster, findings) {
  if (findings.length === 0) return null;
  const list = (some) => h("ul", { class: "stack" }, some.map((one) => finding(cluster, one)));
  const rest = findings.slice(FINDINGS_UNFOLDED);
  return section(title, list(findings.slice(0, FINDINGS_UNFOLDED)),
    rest.length > 0 && h("details", {}, h("summary", {}, `${rest.length} more`), list(rest)));
}
