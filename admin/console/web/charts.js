// The view of the last hour, and the charts that other views embed.

import { get } from "./api.js";
import { membersOf, shardName, shardOf } from "./cluster.js";
import { h } from "./dom.js";
import { eventTable, eventsAbout, isIncident } from "./events.js";
import * as format from "./format.js";
import { HOUR_SECONDS, loadHistory, nodeLines, shardLines, totalLine } from "./history.js";
import { MARKS, loadChartLibrary, plot } from "./plot.js";
import { choice, missingMembers, note, swatch, unknown } from "./widgets.js";

const LEGEND_LINES_MAX = 8;
const AXIS_SECONDS_MIN = 60;
const PERIODS = [[HOUR_SECONDS, "Last hour"], [900, "Last 15 min"], [300, "Last 5 min"]];
const OUTAGE_ENDS = { "shard-down": "shard-up", "majority-lost": "majority-back" };
const OUTAGE_MARKS = { begins: "failure", ends: "recovery" };

function hitRate(step) {
  const lookups = step.hits_per_second + step.misses_per_second;
  return lookups === 0 ? null : step.hits_per_second / lookups;
}

// The axis reaches at least `axisMin`, so that an idle cluster shows no fractions of a key.
function column(title, name, text, axisMin = 4) {
  return { title, text, axisMin, value: (step) => step[name] };
}

const bytesPerSecond = (value) => `${format.bytes(value)}/s`;

const MEASURES = [
  column("Requests", "requests_per_second", format.rate),
  column("Errors", "errors_per_second", format.rate),
  column("Run time, p99", "p99_micros", format.micros),
  column("Memory", "memory_bytes", format.bytes),
  column("Keys", "keys", format.amount),
  column("Evictions", "evictions_per_second", format.rate),
  column("Engine CPU", "cpu_micros_per_second", format.cpu),
  column("Replica lag", "lag_seconds", format.seconds),
  column("Replica lag in bytes", "lag_bytes", format.bytes),
  column("Clients", "clients", format.amount),
  column("Network in", "bytes_in_per_second", bytesPerSecond),
  column("Network out", "bytes_out_per_second", bytesPerSecond),
  { title: "Hit rate", text: format.percent, axisMin: 1, value: hitRate, isRatio: true },
  column("Run time, p50", "p50_micros", format.micros),
];
export const MAIN_MEASURES = MEASURES.slice(0, 3);

export async function loadPast() {
  const [history, { events }] =
    await Promise.all([loadHistory(), get("events"), loadChartLibrary()]);
  return { history, events, scenes: new Map() };
}

// Returns the lines and events of a scope, and the line that gives a chart its headline.
function contentOf(cluster, { history, events }, scope) {
  const member = membersOf(cluster).find((one) => cluster.standalone || scope === `node/${one.id}`);
  if (member) {
    const lines = nodeLines(history, [member]);
    const about = eventsAbout(events, [member], shardOf(cluster, member));
    return { lines, summary: lines[0], events: about };
  }
  const shards = shardLines(history, cluster);
  const index = cluster.shards.findIndex((one) => scope === `shard/${one.id}`);
  if (index >= 0) {
    const { members } = cluster.shards[index];
    const about = eventsAbout(events, members, cluster.shards[index]);
    return { lines: nodeLines(history, members), summary: shards[index], events: about };
  }
  const summary = totalLine(shards);
  return { lines: scope === "total" ? [summary] : shards, summary, events };
}

// `events` are newest first. An outage without an end counts only while the cluster confirms it,
// because a shard that was given up never serves again.
function outagesOf(cluster, events, now) {
  return events.flatMap((start, index) => {
    if (!Object.hasOwn(OUTAGE_ENDS, start.kind)) return [];
    const end = events.slice(0, index).findLast(
      (one) => one.kind === OUTAGE_ENDS[start.kind] && one.shard === start.shard);
    const lasts = start.shard
      ? cluster.shards.some((shard) => shard.id === start.shard && shard.down) : !cluster.serves;
    return end || lasts ? [{ from: start.unix_ms / 1e3, to: end ? end.unix_ms / 1e3 : now }] : [];
  });
}

function buildScene(cluster, past, scope, seconds) {
  const { lines, summary, events } = contentOf(cluster, past, scope);
  const { end, stepSeconds } = past.history;
  const to = Math.ceil(Math.max(cluster.now_unix_ms / 1e3, end));
  const from = Math.max(to - seconds, Math.min(to - AXIS_SECONDS_MIN, ...summary.steps.keys()));
  const incidents = events.filter((one) => isIncident(one) && one.unix_ms >= from * 1e3);
  const marks = incidents.map(({ unix_ms: millis, outage, text }) => (
    { at: Math.min(millis / 1e3, to), kind: OUTAGE_MARKS[outage] ?? "failover", text }));
  const outages = outagesOf(cluster, events, to).filter((outage) => outage.to > from);
  const latest = summary.steps.get(end);
  return { lines, from, to, stepSeconds, marks, outages, incidents, latest };
}

// The charts of all views share the period.
const chosen = { scope: "shards", seconds: HOUR_SECONDS };
const periodChoice = () => choice("Period", "period", PERIODS, chosen.seconds);

export const chartActions = {
  period: { change: (select) => { chosen.seconds = Number(select.value); } },
};

// A section for charts in another view, with the choice of their period.
export function chartSection(content) {
  return h("section", { "data-key": "History" },
    h("div", { class: "heading" }, h("h2", {}, "History"), periodChoice()), content);
}

// The scene (see plot.js) of the chosen period for a result of loadPast(), which caches it. `scope`
// is "shards", "total", "shard/ID" or "node/ID".
export function sceneOf(cluster, past, scope) {
  const { seconds } = chosen;
  const key = `${scope} ${seconds}`;
  if (!past.scenes.has(key)) past.scenes.set(key, buildScene(cluster, past, scope, seconds));
  return past.scenes.get(key);
}

function headline({ text, value, isRatio }, step) {
  if (!step) return unknown();
  if (!format.isKnown(value(step))) return unknown("no data");
  return format.atLeast(text(value(step)), step.partial && !isRatio);
}

function legend({ lines, marks, outages }) {
  return h("p", { class: "facts legend" },
    lines.length > LEGEND_LINES_MAX ? `${lines.length} lines. Point at a chart for the highest.`
      : lines.map((line) => h("span", {}, swatch(line.colour), line.name)),
    Object.entries(MARKS).map(([kind, { sign, colour }]) => (
      marks.some((mark) => mark.kind === kind) &&
        h("span", { style: `color: var(${colour})` }, `${sign} ${kind}`))),
    outages.length > 0 && h("span", {}, swatch("--error-back"), "not serving"),
    h("span", { class: "since" }, "Times in UTC"));
}

// Returns empty canvases, which paintCharts() fills once they are in the page.
export function chartCards(scene, measures = MEASURES) {
  const card = (measure) => h("li", { "class": "card", "data-key": measure.title },
    h("p", { class: "spread" }, h("span", { class: "note" }, measure.title),
      h("strong", { class: "latest" }, headline(measure, scene.latest))),
    h("div", { "class": "chart", "data-own": true },
      h("canvas", { "role": "img", "aria-label": `${measure.title}, over time` })));
  return h("div", { "data-key": "charts" },
    legend(scene), h("ul", { class: "cards" }, measures.map(card)));
}

export function paintCharts(page, scene) {
  for (const measure of MEASURES) {
    const canvas = page.querySelector(`[data-key="${measure.title}"] canvas`);
    if (canvas) plot(canvas, measure, scene);
  }
}

const chosenScene = (cluster, past) => sceneOf(cluster, past, chosen.scope);

export const charts = {
  name: "charts",
  title: "Charts",
  seconds: 10,
  load: loadPast,
  controls: (cluster) => [
    !cluster.standalone && choice("Show", "scope", [
      ["shards", "Each shard"],
      ["total", "The total"],
      ...cluster.shards.map((shard) => [`shard/${shard.id}`, `Shard of ${shardName(shard)}`]),
    ], chosen.scope),
    periodChoice(),
  ],
  draw(cluster, past) {
    const scene = chosenScene(cluster, past);
    return [
      missingMembers(cluster, past.history),
      chartCards(scene),
      note(`Each point covers ${scene.stepSeconds} seconds. A gap is unknown, and a total with ≥ `,
        "or dashes lacks a shard. Run times, CPU and lag are those of the worst node."),
      scene.incidents.length > 0 &&
        eventTable(cluster, { title: "Marked events", rows: scene.incidents }),
    ];
  },
  paint: (page, cluster, past) => paintCharts(page, chosenScene(cluster, past)),
  actions: { scope: { change: (select) => { chosen.scope = select.value; } } },
};
