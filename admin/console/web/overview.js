// The first view: totals, findings, the last hour, moves, the latest events, shards and backups.

import { backupCard } from "./backups.js";
import {
  MAIN_MEASURES, chartCards, chartSection, loadPast, paintCharts, sceneOf,
} from "./charts.js";
import { isOnline, membersOf, shardName, slotCount, sum } from "./cluster.js";
import { h } from "./dom.js";
import { eventTable } from "./events.js";
import { findingsSection } from "./findings.js";
import * as format from "./format.js";
import { memberList, shardCard } from "./shard_card.js";
import { numberColumn, table } from "./table.js";
import { badge, bar, note, section, tile } from "./widgets.js";

const SLOT_COUNT = 16384;
const EVENTS_SHOWN = 5;

function slotsTile(cluster) {
  const served = format.count(cluster.served_slots);
  if (cluster.served_slots === SLOT_COUNT) return tile("Slots served", served, "all slots");
  const lacking = SLOT_COUNT - sum(cluster.shards.filter((shard) => !shard.down), slotCount);
  const reasons = [
    lacking > 0 && `${format.count(lacking)} lack a primary`,
    !cluster.serves && "all are refused",
  ];
  return tile("Slots served", served, reasons.filter(Boolean).join(", "), "error");
}

function nodesTile(cluster, members) {
  const away = members.filter((member) => !isOnline(member));
  const value = `${members.length - away.length} of ${members.length}`;
  if (away.length === 0) {
    return tile("Nodes online", value, format.counted(cluster.shards.length, "shard"));
  }
  const states = [...new Set(away.map((member) => member.health))];
  const counts = states.map((state) => `${sum(away, (one) => one.health === state)} ${state}`);
  return tile("Nodes online", value, counts.join(", "),
    states.includes("failed") || !cluster.serves ? "error" : "warning");
}

// The sum of the members that report now. It is a lower bound while another is silent.
function totalTile(name, members, field, text, detail) {
  const known = members.filter((member) => isOnline(member) && format.isKnown(member[field]));
  const silent = members.length - known.length;
  const total = text(sum(known, (member) => member[field]));
  if (silent === 0) return tile(name, total, detail);
  return tile(name, known.length > 0 ? format.atLeast(total, true) : null,
    `${format.counted(silent, "node")} unknown`, "warning");
}

function tiles(cluster) {
  const members = membersOf(cluster);
  const holders = cluster.shards.flatMap((shard) => shard.members.slice(0, 1));
  const [ofHolders, ofAll] = cluster.standalone ? [] : ["on primaries", "on all nodes"];
  return h("dl", { class: "tiles" },
    !cluster.standalone && [slotsTile(cluster), nodesTile(cluster, members)],
    totalTile("Keys", holders, "keys", format.amount, ofHolders),
    totalTile("Memory", holders, "memory_bytes", format.bytes, ofHolders),
    totalTile("Commands/s", members, "commands_per_second", format.amount, ofAll),
    totalTile("Clients", members, "clients", format.amount, ofAll));
}

function moves(cluster) {
  const names = new Map(cluster.shards.map((shard) => [shard.id, shardName(shard)]));
  const total = (move) => Math.max(move.keys, move.keys_total);
  const progress = (move) => [
    bar("Keys copied", move.keys, move.keys_total),
    `${format.count(move.keys)} of ${format.counted(total(move), "key")}`,
    move.stalled && [" ", badge("warning", "stalled")],
  ];
  const share = (move) => move.keys / (total(move) || 1);
  const columns = [
    { title: "What", kind: "wide", value: (move) => move.cargo },
    { title: "From", labelled: true, value: (move) => names.get(move.from) },
    { title: "To", labelled: true, value: (move) => names.get(move.to) },
    { title: "Progress", kind: "wide", value: share, cell: progress },
    numberColumn("Sent", "bytes", format.bytes),
    numberColumn("Time", "seconds", format.seconds),
  ];
  const empty = "No slots are moving right now.";
  return table({ title: "Moves", columns, rows: cluster.moves, keyOf: (move) => move.id, empty },
    cluster.activity && note(`Running: ${cluster.activity}.`));
}

// Shards in trouble come first, so that a large cluster does not hide them.
function shards(cluster) {
  const trouble = (shard) => (shard.down ? 2 : Number(!shard.members.every(isOnline)));
  const ordered = [...cluster.shards].sort((a, b) => trouble(b) - trouble(a));
  return section(cluster.standalone ? "Node" : "Shards", h("ul", { class: "cards" },
    ordered.map((shard) => shardCard(cluster, shard)),
    cluster.other_members.length > 0 && h("li", { class: "card shard" },
      h("h3", {}, "Outside the shards"), memberList(cluster, cluster.other_members))));
}

const isNote = (finding) => finding.severity === "info";

export const overview = {
  name: "overview",
  title: "Overview",
  seconds: 10,
  load: loadPast,
  drawsAtOnce: true,
  draw: (cluster, past) => [
    cluster.remembered && h("p", { class: "notice warning" },
      "This node has not reached its cluster. It shows the layout from its own files."),
    h("div", { class: "summary" }, tiles(cluster),
      findingsSection("Findings", cluster, cluster.findings.filter((one) => !isNote(one)))),
    chartSection(past ? chartCards(sceneOf(cluster, past, "shards"), MAIN_MEASURES)
      : h("p", { class: "card note placeholder" }, "Loading…")),
    (cluster.moves.length > 0 || cluster.activity) && moves(cluster),
    past && !cluster.standalone &&
      eventTable(cluster, { title: "Latest events", rows: past.events, firstRows: EVENTS_SHOWN }),
    shards(cluster),
    findingsSection("Notes", cluster, cluster.findings.filter(isNote)),
    section("Backups", backupCard(cluster)),
  ],
  paint: (page, cluster, past) => paintCharts(page, sceneOf(cluster, past, "shards")),
};
