// The list of all nodes, and the page of one.

import { getMetrics } from "./api.js";
import { chartCards, chartSection, loadPast, paintCharts, sceneOf } from "./charts.js";
import {
  findMember, groupBy, isOnline, machineNames, membersOf, shardName, shardOf, slotCount, sum,
} from "./cluster.js";
import { h } from "./dom.js";
import { eventTable, eventsAbout } from "./events.js";
import { findingsSection } from "./findings.js";
import * as format from "./format.js";
import { detailCards, uptimeTile } from "./node_details.js";
import { healthBadge, lagOf, memberFacts, shardCard } from "./shard_card.js";
import { numberColumn, table } from "./table.js";
import { badge, choice, facts, nodeLink, note, section, tile } from "./widgets.js";

const NODES_SHOWN = 100;
const EVENTS_SHOWN = 5;
const GROUPINGS = [["machine", "Machine"], ["none", "Nothing"]];
let [[grouping]] = GROUPINGS;

function nodeRow(cluster, member, machines) {
  const shard = shardOf(cluster, member);
  const silent = !isOnline(member) && { keys: null, memory_bytes: null };
  return {
    ...member,
    ...silent,
    machine: machines.get(member.machine),
    shard: shard && shardName(shard),
    slots: member.role === "primary" ? slotCount(shard) : 0,
    vote: member.id === cluster.leader ? "leader" : member.voter ? "yes" : "no",
    lag: lagOf(cluster, member),
  };
}

// Says what the cluster loses if the machine fails.
function machineHeading(name, rows) {
  const primaries = sum(rows, (row) => row.role === "primary");
  const online = sum(rows, isOnline);
  return facts(h("strong", {}, `Machine ${name}`),
    format.counted(rows.length, "node"),
    `${primaries} ${primaries === 1 ? "primary" : "primaries"}`,
    format.counted(sum(rows, (row) => row.slots), "slot"),
    format.counted(sum(rows, (row) => row.voter), "voter"),
    online < rows.length && badge("warning", `${online} of ${rows.length} online`));
}

function nodeColumns(rows) {
  const isReplica = (row) => row.role === "replica";
  const slots = numberColumn("Slots", "slots", format.count);
  const lag = numberColumn("Lag", "lag", format.bytes);
  const text = (title, field) => ({ title, labelled: true, value: (row) => row[field] });
  const names = (row) => `${row.address} ${row.hostname} ${row.machine}`;
  return [
    { title: "Node", value: names, cell: nodeLink },
    { title: "Health", value: (row) => row.health, cell: healthBadge },
    { title: "Role", value: (row) => (isReplica(row) ? `replica of ${row.shard}` : row.role) },
    ...(rows.some((row) => row.zone) ? [text("Zone", "zone")] : []),
    text("Voter", "vote"),
    { ...slots, cell: (row) => row.role === "primary" && slots.cell(row) },
    { ...lag, cell: (row) => isReplica(row) && lag.cell(row) },
    numberColumn("Keys", "keys", format.count),
    numberColumn("Memory", "memory_bytes", format.bytes),
    numberColumn("Commands/s", "commands_per_second", format.amount),
    numberColumn("Clients", "clients", format.count),
    text("Version", "version"),
  ];
}

export const nodes = {
  name: "nodes",
  title: "Nodes",
  clusterOnly: true,
  controls: () => choice("Group by", "grouping", GROUPINGS, grouping),
  draw(cluster) {
    const names = machineNames(cluster);
    const rows = membersOf(cluster).map((member) => nodeRow(cluster, member, names));
    const of = (row) => row.machine;
    const machines = groupBy(rows, of);
    const heading = (name) => machineHeading(name, machines.get(name));
    return table({
      title: "Members",
      columns: nodeColumns(rows),
      rows,
      groups: grouping === "machine" ? { of, heading } : null,
      keyOf: (row) => row.id,
      empty: "This node knows no member yet.",
      firstRows: NODES_SHOWN,
    }, [...names.values()].some((name) => name.startsWith("#")) &&
      note("A machine with # is named by a hash of its nodes' cluster-machine."));
  },
  actions: { grouping: { change: (select) => { grouping = select.value; } } },
};

function tiles(member, uptime) {
  const one = (name, field, text, detail) => (
    format.isKnown(member[field]) ? tile(name, text(member[field]), detail) : tile(name, null));
  const stale = !isOnline(member) && "last reported";
  const limit = member.maxmemory_bytes > 0 && `of ${format.bytes(member.maxmemory_bytes)}`;
  return h("dl", { class: "tiles" },
    one("Keys", "keys", format.count, stale),
    one("Memory", "memory_bytes", format.bytes, stale || limit || "no limit"),
    one("Commands/s", "commands_per_second", format.amount),
    one("Clients", "clients", format.count),
    uptime);
}

function identity(cluster, member) {
  return h("li", { class: "card" },
    h("h3", {}, "This node"),
    note("Id ", h("code", {}, member.id)),
    note(`Machine ${machineNames(cluster).get(member.machine)}`),
    member.version && note(`slotmesh ${member.version}`));
}

async function loadNode() {
  const [past, metrics] = await Promise.all([loadPast(), getMetrics()]);
  return { ...past, metrics };
}

export const node = {
  name: "node",
  parent: nodes,
  heading: (cluster, id) => `Node ${findMember(cluster, id)?.address ?? id.slice(0, 8)}`,
  seconds: 10,
  load: loadNode,
  drawsAtOnce: true,
  draw(cluster, past, id) {
    const member = findMember(cluster, id);
    if (!member) return note("The cluster has no member with this id.");
    const shard = shardOf(cluster, member);
    const rows = past && eventsAbout(past.events, [member], shard);
    const metrics = past?.metrics?.node === id ? past.metrics : null;
    const uptime = past ? uptimeTile(cluster, member, metrics, past.events) : tile("Uptime", "…");
    return [
      facts(healthBadge(member), ...memberFacts(cluster, member)),
      h("div", { class: "summary" }, tiles(member, uptime),
        findingsSection("Findings", cluster, cluster.findings.filter((one) => one.node === id))),
      past && section("Process", detailCards(cluster, member, metrics)),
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
