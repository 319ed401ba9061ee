// The list of all nodes, and the page of one.

import { chartCards, chartSection, loadPast, paintCharts, sceneOf } from "./charts.js";
import { findMember, isOnline, membersOf, shardName, shardOf, toolCommand } from "./cluster.js";
import { h } from "./dom.js";
import { eventTable, eventsAbout } from "./events.js";
import { findingsSection } from "./findings.js";
import * as format from "./format.js";
import { healthBadge, lagOf, memberFacts, shardCard } from "./shard_card.js";
import { numberColumn, table } from "./table.js";
import { command, facts, nodeLink, note, section, tile } from "./widgets.js";

const NODES_SHOWN = 100;
const EVENTS_SHOWN = 5;

function nodeRow(cluster, member) {
  const shard = shardOf(cluster, member);
  const silent = !isOnline(member) && { keys: null, memory_bytes: null };
  return { ...member, ...silent, shard: shard && shardName(shard), lag: lagOf(cluster, member) };
}

export const nodes = {
  name: "nodes",
  title: "Nodes",
  clusterOnly: true,
  draw(cluster) {
    const rows = membersOf(cluster).map((member) => nodeRow(cluster, member));
    const isReplica = (row) => row.role === "replica";
    const lag = numberColumn("Lag", "lag", format.bytes);
    const columns = [
      { title: "Node", value: (row) => `${row.address} ${row.hostname}`, cell: nodeLink },
      { title: "Health", value: (row) => row.health, cell: healthBadge },
      { title: "Role", value: (row) => (isReplica(row) ? `replica of ${row.shard}` : row.role) },
      ...(rows.some((row) => row.zone) ? [{ title: "Zone", value: (row) => row.zone }] : []),
      numberColumn("Keys", "keys", format.count),
      numberColumn("Memory", "memory_bytes", format.bytes),
      numberColumn("Commands/s", "commands_per_second", format.amount),
      numberColumn("Clients", "clients", format.count),
      { ...lag, cell: (row) => isReplica(row) && lag.cell(row) },
      { title: "Version", labelled: true, value: (row) => row.version },
    ];
    const keyOf = (row) => row.id;
    const empty = "This node knows no member yet.";
    return table({ title: "Members", columns, rows, keyOf, empty, firstRows: NODES_SHOWN });
  },
};

function tiles(member) {
  const one = (name, field, text, detail) => (
    format.isKnown(member[field]) ? tile(name, text(member[field]), detail) : tile(name, null));
  const stale = !isOnline(member) && "last reported";
  const limit = member.maxmemory_bytes > 0 && `of ${format.bytes(member.maxmemory_bytes)}`;
  return h("dl", { class: "tiles" },
    one("Keys", "keys", format.count, stale),
    one("Memory", "memory_bytes", format.bytes, stale || limit || "no limit"),
    one("Commands/s", "commands_per_second", format.amount),
    one("Clients", "clients", format.count));
}

function identity(cluster, member) {
  return h("li", { class: "card" },
    h("h3", {}, "This node"),
    note("Id ", h("code", {}, member.id)),
    member.version && note(`slotmesh ${member.version}`),
    isOnline(member) && command(toolCommand(cluster, ["logs"], member)));
}

export const node = {
  name: "node",
  parent: nodes,
  heading: (cluster, id) => `Node ${findMember(cluster, id)?.address ?? id.slice(0, 8)}`,
  seconds: 10,
  load: loadPast,
  drawsAtOnce: true,
  draw(cluster, past, id) {
    const member = findMember(cluster, id);
    if (!member) return note("The cluster has no member with this id.");
    const shard = shardOf(cluster, member);
    const rows = past && eventsAbout(past.events, [member], shard);
    return [
      facts(healthBadge(member), ...memberFacts(cluster, member)),
      tiles(member),
      findingsSection("Findings", cluster, cluster.findings.filter((one) => one.node === id)),
      !cluster.standalone && [
        section("Place in the cluster", h("ul", { class: "cards" },
          shard && shardCard(cluster, shard), identity(cluster, member))),
        rows && eventTable(cluster, { title: "Its events", rows, firstRows: EVENTS_SHOWN }),
      ],
      past && chartSection(chartCards(sceneOf(cluster, past, `node/${id}`))),
    ];
  },
  paint: (page, cluster, past, id) => paintCharts(page, sceneOf(cluster, past, `node/${id}`)),
};
