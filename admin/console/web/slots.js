// The view of the slots: a heat map, each shard's share and the heaviest slots.

import { get } from "./api.js";
import { h } from "./dom.js";
import * as format from "./format.js";
import { PIXELS, SLOT_COUNT, paint, slotAfterKey, slotAtPointer } from "./heat_map.js";
import { bar, choice, command, missingMembers, note, section, table } from "./widgets.js";

const MEASURES = {
  bytes: { label: "Bytes", text: format.bytes, rebalanceBy: "memory" },
  cores: { label: "CPU", text: (cores) => `${format.percent(cores)} CPU`, rebalanceBy: "cpu" },
  requests: { label: "Requests", text: (rate) => `${format.amount(rate)}/s` },
  keys: { label: "Keys", text: (keys) => format.counted(keys, "key") },
};
const HEAVIEST_SHOWN = 10;
// The scale ends at this quantile of the used slots, so that one huge slot does not darken all
// others. A slot that is MARKED_RATIO times as heavy gets a ring.
const SCALE_QUANTILE = 0.99;
const MARKED_RATIO = 4;

let measure = "bytes";
let chosen = null;
let surveyed = null; // draw() makes it, and paint() follows each draw().

async function load() {
  const answer = await get("slots");
  const loads = [];
  for (let at = 0; at < answer.slots.length; at += answer.columns.length) {
    const [slot, keys, bytes, millirequests, cpuNanos] = answer.slots.slice(at, at + 5);
    loads.push({ slot, keys, bytes, requests: millirequests / 1e3, cores: cpuNanos / 1e9 });
  }
  return { ...answer, loads };
}

// Joins the loads with the layout, for the chosen measure.
function survey(cluster, answer) {
  const owners = [];
  const names = new Map();
  for (const shard of cluster.shards) {
    for (const [first, last] of shard.ranges) {
      for (let slot = first; slot <= last; slot++) owners[slot] = shard;
    }
    for (const { slot, name } of shard.databases) {
      owners[slot] = shard;
      names.set(slot, name);
    }
  }
  const values = new Float64Array(SLOT_COUNT);
  const totals = new Map(cluster.shards.map((shard) => [shard, 0]));
  for (const one of answer.loads) {
    if (one.slot < SLOT_COUNT) values[one.slot] = one[measure];
    const owner = owners[one.slot];
    if (owner) totals.set(owner, totals.get(owner) + one[measure]);
  }
  const heaviest = answer.loads.filter((one) => one[measure] > 0)
    .sort((a, b) => b[measure] - a[measure]).slice(0, HEAVIEST_SHOWN);
  const used = values.filter((value) => value > 0).sort();
  const max = used[Math.floor(SCALE_QUANTILE * used.length)] ?? 0;
  const marked = heaviest.map((one) => one.slot).filter((one) => values[one] > MARKED_RATIO * max);
  return { owners, names, values, totals, heaviest, marked, max };
}

function primaryOf(shard) {
  return shard?.members[0]?.address ?? "no node";
}

function chosenText(answer, { owners, names }) {
  if (chosen === null) return "Choose a slot with a click or the arrow keys.";
  const one = answer.loads.find((candidate) => candidate.slot === chosen);
  const facts = Object.entries(MEASURES).map(([name, { text }]) => text(one?.[name] ?? 0));
  const what = names.get(chosen) ?? `Slot ${chosen}`;
  return `${what} on ${primaryOf(owners[chosen])}: ${facts.join(", ")}.`;
}

function heatMap(answer) {
  const { text } = MEASURES[measure];
  return section("Heat map",
    h("canvas", {
      "class": "heat-map",
      "data-own": true,
      "data-action": "point",
      "width": PIXELS,
      "height": PIXELS,
      "tabindex": 0,
      "role": "application",
      "aria-label": "Heat map of the slots. The arrow keys choose a slot.",
    }),
    h("p", { class: "legend" },
      "0", h("span", { class: "scale" }), `${text(surveyed.max)} or more`),
    h("p", { id: "chosen-slot", role: "status" }, chosenText(answer, surveyed)),
    note("Each row has 128 slots. White lines separate the shards, and red rings mark outliers. ",
      accuracy(answer)));
}

function accuracy(answer) {
  if (measure === "keys") return "";
  if (measure !== "bytes") return answer.samples_requests ? "" : "load-sampling is off.";
  if (answer.measured_seconds_ago === null) return "Sizes are estimates until they are measured.";
  return `Sizes were measured up to ${format.seconds(answer.measured_seconds_ago)} ago.`;
}

function shares({ totals }) {
  const { label, text, rebalanceBy } = MEASURES[measure];
  const rows = [...totals].sort((a, b) => b[1] - a[1]);
  const columns = [
    { title: "Primary", cell: ([shard]) => primaryOf(shard) },
    { title: label, number: true, cell: ([, total]) => text(total) },
    { title: "Share", wide: true, cell: ([, total]) => bar("Share", total, rows[0][1]) },
  ];
  return section("By shard", table(columns, rows, ([shard]) => shard.id, "There is no shard."),
    rebalanceBy && rows.length > 1 && command(`slotmesh rebalance --by ${rebalanceBy} --dry-run`));
}

function heaviestSlots({ heaviest, owners, names }) {
  const { label, text } = MEASURES[measure];
  const button = ({ slot }) => h("button",
    { "type": "button", "class": "link", "data-action": "choose", "value": slot },
    names.get(slot) ?? `Slot ${slot}`);
  const columns = [
    { title: "Slot", cell: button },
    { title: "Primary", cell: (one) => primaryOf(owners[one.slot]) },
    { title: label, number: true, cell: (one) => text(one[measure]) },
  ];
  return section("Heaviest", table(columns, heaviest, (one) => one.slot, "All slots are at zero."));
}

export const slots = {
  name: "slots",
  title: "Slots",
  clusterOnly: true,
  seconds: 8,
  load,
  draw(cluster, answer) {
    surveyed = survey(cluster, answer);
    const options = Object.entries(MEASURES).map(([name, { label }]) => [name, label]);
    return [
      missingMembers(cluster, answer),
      choice("Show", "measure", options, measure),
      h("div", { class: "columns" },
        heatMap(answer), h("div", {}, shares(surveyed), heaviestSlots(surveyed))),
    ];
  },
  paint: (page) => paint(page.querySelector(".heat-map"), { ...surveyed, chosen }),
  actions: {
    measure: { change: (select) => { measure = select.value; } },
    choose: { click: (button) => { chosen = Number(button.value); } },
    point: {
      click: (canvas, event) => { chosen = slotAtPointer(canvas, event); },
      keydown(canvas, event) {
        const slot = slotAfterKey(chosen ?? 0, event.key);
        if (slot === null) return;
        event.preventDefault();
        chosen = slot;
      },
    },
  },
};
