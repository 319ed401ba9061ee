// The view of the slots: a bar for each shard, which names its heavy slots and whole databases.

import { get } from "./api.js";
import { primaryOf, shardColour, shardName, sum, toolCommand } from "./cluster.js";
import { h } from "./dom.js";
import * as format from "./format.js";
import { holdings } from "./shard_card.js";
import { nodeColumn, numberColumn, table } from "./table.js";
import {
  choice, command, facts, measuringText, missingMembers, nodeLink, note, section, swatch, unknown,
} from "./widgets.js";

// A bar counts only the slots that add to its measure. `having` names what those slots have.
const MEASURES = {
  bytes: { label: "Data size", text: format.bytes, having: "keys", rebalanceBy: "memory" },
  cpuMicros: { label: "CPU", text: format.cpu, having: "requests", rebalanceBy: "cpu" },
  requests: { label: "Requests", text: format.rate, having: "requests" },
  keys: { label: "Keys", text: format.count, having: "keys" },
};
const HEAVIEST_SHOWN = 10;
// A bar names up to NAMED_MAX slots that have HEAVY_SHARE of it, and as many whole databases.
const HEAVY_SHARE = 0.02;
const NAMED_MAX = 5;

let measure = "bytes";

// `loads` is indexed by slot, and lacks those that are empty and idle.
async function load() {
  const answer = await get("slots");
  const loads = [];
  for (let at = 0; at < answer.slots.length; at += answer.columns.length) {
    const [slot, keys, bytes, millirequests, cpuNanos] = answer.slots.slice(at, at + 5);
    loads[slot] = { keys, bytes, requests: millirequests / 1e3, cpuMicros: cpuNanos / 1e3 };
  }
  return { ...answer, loads };
}

const heavierFirst = (a, b) => b[measure] - a[measure];

// Returns the shard's slots and databases as `parts`, and their `total` in the chosen measure. If
// that is unknown, `gap` says why.
function weigh(shard, answer) {
  const node = primaryOf(shard)?.id;
  if (!answer.answered.includes(node)) return { parts: [], gap: "Its primary does not answer" };
  if (shard.down) return { parts: [], gap: "Its primary does not serve" };
  const unknowns = {
    ...(answer.unmeasured.includes(node) && { bytes: null }),
    ...(!answer.samples_requests && { requests: null, cpuMicros: null }),
  };
  if (measure in unknowns) {
    return { parts: [], gap: measure === "bytes" ? "Measuring…" : "load-sampling is off" };
  }
  const idle = { keys: 0, bytes: 0, requests: 0, cpuMicros: 0 };
  const part = (slot, name, whole) => (
    { slot, name, whole, node, ...(answer.loads[slot] ?? idle), ...unknowns });
  const parts = shard.databases.map(({ slot, name }) => part(slot, `Whole ${name}`, true));
  for (const [first, last] of shard.ranges) {
    for (let slot = first; slot <= last; slot++) {
      if (answer.loads[slot]) parts.push(part(slot, `Slot ${slot}`, false));
    }
  }
  return { parts: parts.sort(heavierFirst), total: sum(parts, (one) => one[measure]) };
}

function segmentsOf({ parts, total }) {
  const named = [
    ...parts.filter((one) => one.whole).slice(0, NAMED_MAX),
    ...parts.filter((one) => !one.whole && one[measure] > HEAVY_SHARE * total).slice(0, NAMED_MAX),
  ].sort(heavierFirst);
  const rest = parts.filter((one) => !named.includes(one) && one[measure] > 0);
  const segments = named.map((one) => ({ name: one.name, value: one[measure], kind: "named" }));
  if (rest.length === 0) return segments;
  const counted = rest.some((one) => one.whole) ? `${format.count(rest.length)} others`
    : format.counted(rest.length, named.length > 0 ? "other slot" : "slot");
  const name = `${counted} with ${MEASURES[measure].having}`;
  return [...segments, { name, value: sum(rest, (one) => one[measure]), kind: "rest" }];
}

// All bars share one scale. The line below a bar repeats its names, which a thin segment hides.
function stackedBar(weight, max) {
  const { text } = MEASURES[measure];
  const segments = segmentsOf(weight);
  const box = ({ name, value, kind }) => value > 0 && h("div", {
    "class": `segment ${kind}`,
    "data-key": name,
    "title": `${name}: ${text(value)}`,
    "style": `width: ${100 * value / max}%`,
  }, h("span", {}, name), h("strong", {}, text(value)));
  return [
    h("div", { "class": "track", "aria-hidden": "true" }, segments.map(box)),
    facts(segments.length > 0 && "Within the shard", ...segments.map(({ name, value }) => (
      [`${name}: `, h("strong", {}, format.percent(value / (weight.total || 1)))]))),
  ];
}

function shardBars(weights) {
  const max = Math.max(...weights.map((one) => one.total ?? 0));
  const all = weights.some((one) => one.gap) ? 0 : sum(weights, (one) => one.total);
  return h("ul", { class: "card bars" }, weights.map((weight) => {
    const { shard, colour, total, gap } = weight;
    return h("li", { "data-key": shard.id, "style": `--series: var(${colour})` },
      h("div", {},
        h("h3", {}, swatch(colour),
          primaryOf(shard) ? nodeLink(primaryOf(shard)) : shardName(shard)),
        h("p", {},
          h("strong", { class: "latest" }, gap ? unknown() : MEASURES[measure].text(total)),
          all > 0 && h("span", { class: "note" }, ` ${format.percent(total / all)} of all`)),
        facts(holdings(shard))),
      h("div", {}, gap ? h("p", { class: "track gap" }, gap) : stackedBar(weight, max)));
  }));
}

// Estimated sizes would rank the wrong slots, so the list waits for the measurement.
function heaviest(cluster, answer, weights) {
  const waits = measure === "bytes" && !answer.measured;
  return table({
    title: "Heaviest",
    columns: [
      { title: "Slot", value: (one) => one.name },
      nodeColumn(cluster),
      ...Object.entries(MEASURES).map(([name, { label, text }]) => numberColumn(label, name, text)),
    ],
    rows: waits ? [] : weights.flatMap((weight) => weight.parts).sort(heavierFirst),
    keyOf: (one) => one.slot,
    empty: waits ? measuringText(answer) : "No slot has a known load.",
    firstRows: HEAVIEST_SHOWN,
  }, answer.measured && format.isKnown(answer.measured_seconds_ago) &&
    note(`Sizes were measured up to ${format.seconds(answer.measured_seconds_ago)} ago.`));
}

export const slots = {
  name: "slots",
  title: "Slots",
  clusterOnly: true,
  seconds: 8,
  load,
  isPending: (answer) => !answer.measured,
  controls: () => choice("Show", "measure",
    Object.entries(MEASURES).map(([name, { label }]) => [name, label]), measure),
  draw(cluster, answer) {
    const { label, rebalanceBy } = MEASURES[measure];
    const weights = cluster.shards
      .map((shard) => ({ shard, colour: shardColour(cluster, shard), ...weigh(shard, answer) }))
      .sort((a, b) => Boolean(b.gap) - Boolean(a.gap) || (b.total ?? 0) - (a.total ?? 0));
    const mayRebalance = cluster.serves && weights.length > 1 && !weights.some((one) => one.gap);
    return [
      missingMembers(cluster, answer),
      section(`${label} by shard`, shardBars(weights), rebalanceBy && mayRebalance && [
        note("This command shows the moves that would even out the shards:"),
        command(toolCommand(cluster, ["rebalance", "--by", rebalanceBy, "--dry-run"])),
      ]),
      heaviest(cluster, answer, weights),
    ];
  },
  actions: { measure: { change: (select) => { measure = select.value; } } },
};
