// The view of the events, and their selection for other views.

import { get } from "./api.js";
import { membersOf } from "./cluster.js";
import { h } from "./dom.js";
import { table, timeColumn } from "./table.js";
import { badge, choice, nodeLink } from "./widgets.js";

const OUTAGE_TONES = { begins: "error", ends: "ok" };

export const isIncident = (event) => Boolean(event.outage) || event.kind === "failover";

function toneOf(event) {
  return OUTAGE_TONES[event.outage] ?? (isIncident(event) ? "warning" : "plain");
}

// The events of these members, of their shard if they have one, and outages of the whole cluster.
export function eventsAbout(list, members, shard) {
  return list.filter((event) => members.some((member) => member.id === event.node) ||
    event.shard === shard?.id || (event.outage && !event.node && !event.shard));
}

function actorOf({ user, address }) {
  return address ? `${user || "the cluster's secret"} at ${address}` : user;
}

// Turns each word that is a member's address into a link.
function linkedText(cluster, { text }) {
  const members = new Map(membersOf(cluster).map((member) => [member.address, member]));
  return text.split(/( )/).map((word) => (members.has(word) ? nodeLink(members.get(word)) : word));
}

// `options` are those of table().
export function eventTable(cluster, options, ...footer) {
  const columns = [
    timeColumn((one) => one.unix_ms),
    { title: "Kind", value: (one) => one.kind, cell: (one) => badge(toneOf(one), one.kind) },
    {
      title: "Event",
      kind: "wide",
      value: (one) => `${one.text} ${one.cause}`,
      cell: (one) => [
        linkedText(cluster, one), one.cause && h("span", { class: "note" }, ` · ${one.cause}`)],
    },
    ...(options.rows.some(actorOf) ? [{ title: "By", labelled: true, value: actorOf }] : []),
  ];
  const keyOf = (one) => `${one.unix_ms} ${one.text}`;
  return table({ columns, keyOf, empty: "No events.", ...options }, footer);
}

const SELECTIONS = {
  "All events": () => true,
  "Failures and recoveries": isIncident,
  "Changes by users": actorOf,
};
let [selection] = Object.keys(SELECTIONS);

export const events = {
  name: "events",
  title: "Events",
  clusterOnly: true,
  seconds: 5,
  load: () => get("events"),
  controls: () => choice("Show", "selection",
    Object.keys(SELECTIONS).map((name) => [name, name]), selection),
  draw: (cluster, answer) => eventTable(cluster,
    { title: selection, rows: answer.events.filter(SELECTIONS[selection]) }),
  actions: { selection: { change: (select) => { selection = select.value; } } },
};
