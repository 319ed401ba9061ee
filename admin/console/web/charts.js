// The view of the last hour, for the whole cluster or one shard. The chart library draws it.

import { get } from "./api.js";
import { h } from "./dom.js";
import * as format from "./format.js";
import { choice, missingMembers, note } from "./widgets.js";

const HOUR_SECONDS = 3600;
// The time that the answer to "history?recent" is sure to cover.
const RECENT_SECONDS = 40;
const TICK_SECONDS = [10, 30, 60, 120, 300, 600, 900];
const TICKS_MAX = 5;

const field = (name) => (step) => step[name];
const perSecond = (text) => (value) => `${text(value)}/s`;

function hitRate(step) {
  const lookups = step.hits_per_second + step.misses_per_second;
  return lookups === 0 ? null : step.hits_per_second / lookups;
}

// Each line of a chart has a name and a function from a step to its value.
const CHARTS = [
  {
    title: "Requests",
    text: perSecond(format.amount),
    lines: { all: field("requests_per_second") },
  },
  {
    title: "Run time of commands, slowest node",
    text: format.micros,
    lines: { p99: field("p99_micros"), p50: field("p50_micros") },
  },
  {
    title: "Engine CPU, busiest node",
    text: format.percent,
    lines: { all: (step) => step.cpu_micros_per_second / 1e6 },
  },
  { title: "Memory of primaries", text: format.bytes, lines: { all: field("memory_bytes") } },
  {
    title: "Network",
    text: perSecond(format.bytes),
    lines: { out: field("bytes_out_per_second"), in: field("bytes_in_per_second") },
  },
  { title: "Hit rate", text: format.percent, lines: { all: hitRate } },
  { title: "Keys", text: format.amount, lines: { all: field("keys") } },
  { title: "Clients", text: format.amount, lines: { all: field("clients") } },
];

let shardId = "";
let history = { nodes: null, loadedAt: 0, steps: [] };
let drawn = [];

// Asks for the whole hour only when the steps so far cannot be continued.
async function load(cluster) {
  const members = cluster.shards.find((shard) => shard.id === shardId)?.members ?? [];
  const nodes = shardId === "" ? "" : members.map((member) => `&node=${member.id}`).join("");
  const continues = nodes === history.nodes && Date.now() - history.loadedAt < RECENT_SECONDS * 1e3;
  const [answer] = await Promise.all(
    [get(`history?${continues ? "recent" : "all"}${nodes}`), import("./chart.min.js")]);
  // The oldest recent step may lack the members whose clocks are ahead.
  const fresh = continues && history.steps.length > 0 ? answer.steps.slice(1) : answer.steps;
  const start = fresh[0]?.unix_seconds ?? Infinity;
  const kept = continues ? history.steps.filter((step) => step.unix_seconds < start) : [];
  const steps = [...kept, ...fresh].slice(-HOUR_SECONDS / answer.step_seconds);
  history = { nodes, loadedAt: Date.now(), steps };
  return { ...answer, steps, complete: nodes === "" };
}

function latest({ text, lines }, step) {
  return Object.entries(lines).map(([name, value], index) => {
    const shown = step && value(step) !== null ? text(value(step)) : "none";
    return h("span", { class: `line-${index}` }, name === "all" ? shown : `${name} ${shown}`);
  });
}

function createChart(canvas, { text, lines }) {
  const time = (seconds) => format.timeOfDay(seconds * 1e3);
  const datasets = Object.keys(lines).map((label, index) => (
    { label, data: [], borderWidth: 2, pointRadius: 0, borderDash: index > 0 ? [5, 3] : [] }));
  return new globalThis.Chart(canvas, {
    type: "line",
    data: { datasets },
    options: {
      animation: false,
      parsing: false,
      maintainAspectRatio: false,
      interaction: { mode: "index", intersect: false },
      scales: {
        x: { type: "linear", ticks: { callback: time, includeBounds: false, maxRotation: 0 } },
        y: { beginAtZero: true, ticks: { callback: (value) => text(value), maxTicksLimit: 5 } },
      },
      plugins: {
        legend: { display: false },
        tooltip: {
          callbacks: {
            title: ([point]) => time(point.parsed.x),
            label: (point) => text(point.parsed.y),
          },
        },
      },
    },
  });
}

function fill(chart, { lines }, answer) {
  const styles = getComputedStyle(chart.canvas);
  const colour = (name) => styles.getPropertyValue(name);
  Object.values(lines).forEach((value, index) => Object.assign(chart.data.datasets[index], {
    data: answer.steps.map((step) => ({ x: step.unix_seconds, y: value(step) })),
    spanGaps: 2 * answer.step_seconds,
    borderColor: colour(`--line-${index}`),
    backgroundColor: colour(`--line-${index}`),
  }));
  const { x, y } = chart.options.scales;
  const max = answer.steps.at(-1)?.unix_seconds ?? Date.now() / 1e3;
  const min = Math.min(answer.steps[0]?.unix_seconds ?? max, max - 60);
  Object.assign(x, { min, max });
  x.ticks.stepSize = TICK_SECONDS.find((step) => step * TICKS_MAX >= max - min);
  for (const axis of [x, y]) {
    axis.ticks.color = colour("--muted");
    axis.grid.color = colour("--border");
  }
  chart.update();
}

export const charts = {
  name: "charts",
  title: "Charts",
  seconds: 10,
  load,
  draw(cluster, answer) {
    const shards = cluster.shards.map((one) => [one.id, `Shard of ${one.members[0]?.address}`]);
    const figure = (chart) => h("li", { "class": "card", "data-key": chart.title },
      h("h2", {}, chart.title),
      h("p", { class: "latest" }, latest(chart, answer.steps.at(-1))),
      h("div", { "class": "chart", "data-own": true },
        h("canvas", { "role": "img", "aria-label": `${chart.title}, over the last hour` })));
    return [
      answer.complete && missingMembers(cluster, answer),
      !cluster.standalone && choice("Show", "shard", [["", "All shards"], ...shards], shardId),
      h("ul", { class: "cards" }, CHARTS.map(figure)),
      note(`Each point covers ${answer.step_seconds} seconds. A node keeps up to an hour, and `,
        "loses it when it restarts."),
    ];
  },
  paint(page, cluster, answer) {
    const canvases = [...page.querySelectorAll(".chart canvas")];
    if (drawn[0]?.canvas !== canvases[0]) {
      for (const chart of drawn) chart.destroy();
      drawn = canvases.map((canvas, index) => createChart(canvas, CHARTS[index]));
    }
    drawn.forEach((chart, index) => fill(chart, CHARTS[index], answer));
  },
  actions: {
    shard: { reloads: true, change: (select) => { shardId = select.value; } },
  },
};
