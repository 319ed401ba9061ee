// The card of a shard, and the facts about a member that other views repeat.

import { isOnline, primaryOf, shardColour, shardOf, slotCount } from "./cluster.js";
import { h } from "./dom.js";
import * as format from "./format.js";
import { badge, bar, facts, nodeLink, swatch } from "./widgets.js";

const HEALTH_TONES = { online: "ok", joining: "info", suspected: "warning" };
const RANGES_NAMED = 2;

export const healthBadge = (member) => badge(HEALTH_TONES[member.health] ?? "error", member.health);

// A replica's lag in bytes. Null unless both ends of its link are up.
export function lagOf(cluster, member) {
  const primary = member.link === "up" && primaryOf(shardOf(cluster, member));
  return primary && isOnline(primary) && isOnline(member) ? member.lag_bytes : null;
}

function replication(cluster, member) {
  if (!member.link || !isOnline(member)) return null;
  if (member.link !== "up") return badge("warning", `link ${member.link}`);
  const lag = lagOf(cluster, member);
  return lag !== null && `lag ${format.bytes(lag)}`;
}

export function memberFacts(cluster, member) {
  return [
    member.role,
    member.hostname,
    member.zone && `zone ${member.zone}`,
    member.id === cluster.leader ? "ledger leader" : member.voter && "voter",
    replication(cluster, member),
  ];
}

function usage(member) {
  if (!format.isKnown(member.keys)) return facts("size unknown");
  const limit = member.maxmemory_bytes > 0 ? ` of ${format.bytes(member.maxmemory_bytes)}` : "";
  const sizes = [format.counted(member.keys, "key"), format.bytes(member.memory_bytes) + limit];
  if (!isOnline(member)) return facts(`last reported ${sizes.join(", ")}`);
  return [
    facts(...sizes, `${format.amount(member.commands_per_second)} commands/s`),
    limit && bar("Memory in use", member.memory_bytes, member.maxmemory_bytes),
  ];
}

export function memberList(cluster, members) {
  return h("ul", {}, members.map((member) => h("li", { "data-key": member.id },
    h("p", { class: "spread" }, nodeLink(member), healthBadge(member)),
    facts(...memberFacts(cluster, member)),
    (member.role !== "replica" || cluster.standalone) && usage(member))));
}

// A rebalance by load leaves many ranges, whose bounds tell a reader nothing.
export function holdings(shard) {
  const { ranges, databases } = shard;
  const parts = [
    ranges.length > RANGES_NAMED
      ? `${format.count(slotCount(shard))} slots in ${format.count(ranges.length)} ranges`
      : ranges.length > 0 && `Slots ${format.ranges(ranges)}`,
    databases.length > 0 && format.counted(databases.length, "whole database"),
  ];
  return parts.filter(Boolean).join(", ") || "No slots";
}

export function shardCard(cluster, shard) {
  const colour = shardColour(cluster, shard);
  const look = {
    class: `card shard ${shard.down ? "error" : ""}`,
    style: `--series: var(${colour})`,
  };
  return h("li", { ...look, "data-key": shard.id },
    h("div", { class: "spread" },
      h("h3", {}, swatch(colour), cluster.standalone ? "Standalone" : holdings(shard)),
      shard.down && badge("error", "not serving")),
    memberList(cluster, shard.members));
}
