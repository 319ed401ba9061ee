// The uptime, persistence, settings and log on the page of a node.
//
// `metrics` is the result of getMetrics() for the node that serves the page, and null for the other
// members. The page needs no login, so it names commands for the log and for most settings. Those
// can hold paths, users' data and passwords.

import { callCommand, isOnline, shellCommand, toolCommand } from "./cluster.js";
import { h } from "./dom.js";
import * as format from "./format.js";
import { command, note, tile } from "./widgets.js";

// Gossip carries no uptime, so that of another member comes from `events`, which are newest first.
export function uptimeTile(cluster, member, metrics, events) {
  if (!isOnline(member)) return tile("Uptime", null);
  if (metrics) return tile("Uptime", format.seconds(metrics.uptime_seconds));
  const start = events.find(
    (event) => event.node === member.id && ["restart", "join"].includes(event.kind));
  if (!start) return tile("Uptime", null, "no start on record");
  const age = format.age(start.unix_ms, cluster.now_unix_ms);
  return start.kind === "restart" ? tile("Uptime", age, "since its last recorded restart")
    : tile("Uptime", format.atLeast(age, true), "since it joined");
}

// `pairs` holds [name, value]. The list leaves out entries that are null or false.
function values(...pairs) {
  return h("dl", { class: "values" }, pairs.filter(Boolean).map(([name, value]) => (
    h("div", { "class": "spread", "data-key": name }, h("dt", {}, name), h("dd", {}, value)))));
}

function card(title, ...content) {
  return h("li", { "class": "card", "data-key": title }, h("h3", {}, title), content);
}

function files(cluster, metrics) {
  const age = format.age(metrics.rdb_last_save_timestamp_seconds * 1e3, cluster.now_unix_ms);
  const saved = metrics.rdb_saves_total > 0 ? `${age} ago` : "none since the start";
  return values(
    ["Append-only file", metrics.aof_enabled ? format.bytes(metrics.aof_size_bytes) : "off"],
    ["Last RDB save", metrics.rdb_save_in_progress ? `${saved}, saving now` : saved],
    ["Changes since then", format.count(metrics.rdb_unsaved_changes)]);
}

function persistence(cluster, member, metrics) {
  const faults = member.persistence_faults;
  const reports = isOnline(member) ? "The node reports" : "Its last report had";
  return card("Persistence",
    faults?.map((fault) => h("p", { class: "notice error" }, fault)),
    metrics ? files(cluster, metrics)
      : faults?.length === 0 && h("p", {}, `${reports} no failed save or write.`),
    note(metrics ? "This command shows more:"
      : "Its own console shows its files and its last save, and so does this command:"),
    command(callCommand(member, ["INFO", "persistence"])));
}

function settings(cluster, member, metrics) {
  const limit = member.maxmemory_bytes;
  return card("Settings",
    values(
      format.isKnown(limit) && ["maxmemory", limit > 0 ? format.bytes(limit) : "no limit"],
      metrics && ["maxclients", format.count(metrics.max_clients)],
      metrics && ["appendonly", metrics.aof_enabled ? "yes" : "no"]),
    note("Other settings can hold paths and passwords. This command shows them all:"),
    command(cluster.standalone ? callCommand(member, ["CONFIG", "GET", "*"])
      : toolCommand(cluster, ["config", "get", "*"], member)));
}

function log(member) {
  return card("Log",
    note("The log can hold users' data, so this page does not show it. This command prints its ",
      isOnline(member) ? "latest lines:" : "latest lines once the node answers again:"),
    command(shellCommand(["slotmesh", "logs", member.address])));
}

export function detailCards(cluster, member, metrics) {
  return h("ul", { class: "cards" },
    persistence(cluster, member, metrics), settings(cluster, member, metrics), log(member));
}
