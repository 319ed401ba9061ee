// The first view: totals, findings, moves, shards and backups.

import { addressBook, membersOf } from "./api.js";
import { h } from "./dom.js";
import * as format from "./format.js";
import { badge, bar, command, note, section, table } from "./widgets.js";

const HEALTH_TONES = { online: "ok", joining: "info", suspected: "warning" };

function sum(members, field) {
  return members.reduce((total, member) => total + (member[field] ?? 0), 0);
}

function tiles(cluster) {
  const members = membersOf(cluster);
  const online = members.filter((member) => member.health === "online");
  const holders = cluster.shards.flatMap((shard) => shard.members.slice(0, 1));
  const tile = (name, value) => h("div", {}, h("dt", {}, name), h("dd", {}, value));
  return h("dl", { class: "tiles" },
    !cluster.standalone && [
      tile("Nodes online", `${online.length} of ${members.length}`),
      tile("Slots assigned", format.count(cluster.assigned_slots)),
    ],
    tile("Keys", format.amount(sum(holders, "keys"))),
    tile("Memory", format.bytes(sum(holders, "memory_bytes"))),
    tile("Commands/s", format.amount(sum(online, "commands_per_second"))),
    tile("Clients", format.amount(sum(online, "clients"))));
}

function finding(one) {
  return h("li", { class: `card finding ${one.severity}`, "data-key": one.state },
    h("p", {}, badge(one.severity, one.severity), " ", h("strong", {}, one.state)),
    h("p", {}, `${one.text}. ${one.consequence}`),
    one.advice && h("p", {}, one.advice.replace(/\.?$/, one.command ? ":" : ".")),
    one.command && command(one.command));
}

function moves(cluster) {
  const addressOf = addressBook(cluster);
  const progress = (move) => [
    bar("Keys copied", move.keys, move.keys_total),
    `${format.count(move.keys)} of ${format.counted(Math.max(move.keys, move.keys_total), "key")}`,
    move.stalled && [" ", badge("warning", "stalled")],
  ];
  const columns = [
    { title: "What", wide: true, cell: (move) => move.cargo },
    { title: "From", cell: (move) => addressOf(move.from) },
    { title: "To", cell: (move) => addressOf(move.to) },
    { title: "Progress", wide: true, cell: progress },
    { title: "Sent", number: true, cell: (move) => format.bytes(move.bytes) },
    { title: "Time", number: true, cell: (move) => format.seconds(move.seconds) },
  ];
  return section("Moves", cluster.activity && note(`Running: ${cluster.activity}.`),
    table(columns, cluster.moves, (move) => move.id, "No slots are moving right now."));
}

function usage(member) {
  if (member.keys === undefined) return null;
  const limit = member.maxmemory_bytes > 0 ? ` of ${format.bytes(member.maxmemory_bytes)}` : "";
  return [
    format.counted(member.keys, "key"),
    `${format.bytes(member.memory_bytes)}${limit}`,
    `${format.amount(member.commands_per_second)} commands/s`,
  ];
}

function lag(member) {
  if (member.role !== "replica" || !member.link) return null;
  if (member.link !== "up") return badge("warning", `link ${member.link}`);
  return member.lag_bytes !== undefined && `lag ${format.bytes(member.lag_bytes)}`;
}

function memberItem(cluster, member) {
  const facts = [
    member.role,
    member.hostname,
    member.zone && `zone ${member.zone}`,
    member.id === cluster.leader ? "ledger leader" : member.voter && "voter",
    lag(member),
    member.id === cluster.myself && "this node",
  ];
  const line = (parts) => h("p", { class: "facts" },
    parts.filter(Boolean).map((part) => h("span", {}, part)));
  const used = member.role !== "replica" || cluster.standalone ? usage(member) : null;
  return h("li", { "data-key": member.id },
    h("p", { class: "spread" }, h("code", { title: member.id }, member.address),
      badge(HEALTH_TONES[member.health] ?? "error", member.health)),
    line(facts),
    used && line(used),
    used && member.maxmemory_bytes > 0 &&
      bar("Memory in use", member.memory_bytes, member.maxmemory_bytes));
}

function shardTitle(shard) {
  const parts = [
    shard.ranges.length > 0 && `Slots ${format.ranges(shard.ranges)}`,
    shard.databases.length > 0 && format.counted(shard.databases.length, "whole database"),
  ];
  return parts.filter(Boolean).join("; ") || "No slots";
}

function shards(cluster) {
  const card = (key, title, members) => h("li", { class: "card shard", "data-key": key },
    h("h3", {}, title), h("ul", {}, members.map((member) => memberItem(cluster, member))));
  const cards = cluster.shards.map(
    (one) => card(one.id, cluster.standalone ? "Standalone" : shardTitle(one), one.members));
  if (cluster.other_members.length > 0) {
    cards.push(card("others", "Outside the shards", cluster.other_members));
  }
  return section(cluster.standalone ? "Node" : "Shards", h("ul", { class: "cards" }, cards));
}

function backups(cluster) {
  const list = [note("This command lists the restorable moments, and the full backups too:"),
    command("slotmesh backup list REPOSITORY")];
  if (cluster.backup_age_seconds === null) {
    return section("Backups", note("No continuous backup is running. This command starts one:"),
      command("slotmesh backup start --to REPOSITORY"), list);
  }
  const failing = membersOf(cluster).filter((member) => member.backup_failing);
  return section("Backups",
    h("p", {}, `The last restorable moment is ${format.seconds(cluster.backup_age_seconds)} old.`),
    failing.length > 0 && h("p", { class: "notice warning" },
      `Uploads fail on ${failing.map((member) => member.address).join(", ")}.`),
    list);
}

export const overview = {
  name: "overview",
  title: "Overview",
  draw: (cluster) => [
    cluster.remembered && h("p", { class: "notice warning" },
      "This node has not reached its cluster. It shows the layout from its own files."),
    tiles(cluster),
    cluster.findings.length > 0 &&
      section("Findings", h("ul", { class: "stack" }, cluster.findings.map(finding))),
    (cluster.moves.length > 0 || cluster.activity) && moves(cluster),
    shards(cluster),
    backups(cluster),
  ],
};
