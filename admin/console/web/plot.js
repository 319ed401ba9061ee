// Draws lines and the marks of events on a canvas, with the chart library.
//
// A measure is { title, text(value), value(step) }. A scene is what all charts of a view share:
//   lines                  See history.js.
//   from, to, stepSeconds  The time axis, in Unix seconds.
//   marks                  Each is { at, kind, text }. `kind` is a key of MARKS.
//   outages                Each is { from, to }.

import * as format from "./format.js";

const TICK_SECONDS = [30, 60, 120, 300, 600, 900];
const TICKS_MAX = 4;
const TOOLTIP_LINES_MAX = 5;
const TOOLTIP_MARKS_MAX = 2;
const THICK_LINES_MAX = 8;
const MARK_PIXELS = 4;
const MARK_GAP_PIXELS = 10; // Closer marks of one row are drawn as one.
const MARK_ROW_PIXELS = 10;
const AXIS_PIXELS = 62; // The same in all charts, so that equal times line up.

// Marks stand in two rows above the lines, so that a recovery never hides a failure. No shard has
// their colours. Within a row, an earlier kind hides a later one. Each path starts at its centre.
export const MARKS = {
  failure: { sign: "▼", colour: "--error", row: 0, path: "m-4 -4h8l-4 8z" },
  failover: { sign: "◆", colour: "--muted", row: 0, path: "m0 -4l4 4l-4 4l-4 -4z" },
  recovery: { sign: "▲", colour: "--text", row: 1, path: "m-4 4h8l-4 -8z" },
};

export const darkMode = matchMedia("(prefers-color-scheme: dark)");
export const loadChartLibrary = () => import("./chart.min.js");

const plots = new Map(); // From each canvas to { chart, scene, dark }.

const colourOf = (name) => getComputedStyle(document.documentElement).getPropertyValue(name);

function drawMarks({ canvas, ctx, chartArea: { top, height }, scales }) {
  const scene = plots.get(canvas)?.scene;
  if (!scene) return;
  const pixel = (time) => Math.round(scales.x.getPixelForValue(Math.max(time, scene.from)));
  ctx.save();
  ctx.fillStyle = colourOf("--error-back");
  for (const { from, to } of scene.outages) {
    ctx.fillRect(pixel(from), top, pixel(to) - pixel(from), height);
  }
  const drawn = [];
  for (const [kind, { colour, row, path }] of Object.entries(MARKS)) {
    ctx.fillStyle = colourOf(colour);
    for (const mark of scene.marks.filter((one) => one.kind === kind)) {
      const x = pixel(mark.at);
      if (drawn.some((one) => one.row === row && Math.abs(one.x - x) < MARK_GAP_PIXELS)) continue;
      drawn.push({ row, x });
      ctx.fill(new Path2D(`M${x} ${top - (row + 0.6) * MARK_ROW_PIXELS}${path}`));
    }
  }
  ctx.restore();
}

function tooltip(canvas, { text }) {
  const textsNear = (time) => {
    const { marks, stepSeconds, from, to } = plots.get(canvas).scene;
    const reach = Math.max(stepSeconds, (to - from) * MARK_GAP_PIXELS / canvas.clientWidth);
    const texts = marks.filter(({ at }) => Math.abs(at - time) <= reach).map((mark) => mark.text);
    const hidden = texts.splice(TOOLTIP_MARKS_MAX);
    return hidden.length > 0 ? [...texts, `and ${hidden.length} more`] : texts;
  };
  const itemSort = (a, b) => b.raw.y - a.raw.y;
  return {
    itemSort,
    footerFont: { weight: "normal" },
    filter: (point, _, all) => [...all].sort(itemSort).indexOf(point) < TOOLTIP_LINES_MAX,
    callbacks: {
      title: ([point]) => point && format.timeOfDay(point.raw.x * 1e3),
      label: ({ dataset, raw }) => ` ${dataset.label}: ${format.atLeast(text(raw.y), raw.partial)}`,
      footer: ([point]) => point && textsNear(point.raw.x),
    },
  };
}

function multiplesBetween(step, from, to) {
  const first = Math.ceil(from / step);
  return Array.from({ length: Math.floor(to / step) - first + 1 }, (_, at) => (first + at) * step);
}

function placeTimeTicks(axis) {
  const step = TICK_SECONDS.find((one) => one * TICKS_MAX >= axis.max - axis.min);
  axis.ticks = multiplesBetween(step, axis.min, axis.max).map((value) => ({ value }));
}

function createChart(canvas, measure) {
  globalThis.Chart.defaults.font.family = getComputedStyle(canvas).fontFamily;
  globalThis.Chart.defaults.font.size = 11;
  const clock = (seconds) => format.clock(seconds * 1e3).replace(/:00$/, "");
  return new globalThis.Chart(canvas, {
    type: "line",
    plugins: [{ id: "marks", beforeDraw: drawMarks }],
    options: {
      animation: false,
      parsing: false,
      maintainAspectRatio: false,
      layout: { padding: { top: 2 * MARK_ROW_PIXELS, right: MARK_PIXELS } },
      interaction: { mode: "index", axis: "x", intersect: false },
      scales: {
        x: {
          type: "linear",
          grid: { display: false, drawBorder: false },
          ticks: { callback: clock, maxRotation: 0 },
          afterBuildTicks: placeTimeTicks,
        },
        y: {
          beginAtZero: true,
          suggestedMax: measure.axisMin,
          grid: { drawBorder: false, drawTicks: false },
          ticks: { callback: (value) => measure.text(value), maxTicksLimit: 5, padding: 6 },
          afterFit: (axis) => { axis.width = AXIS_PIXELS; },
        },
      },
      plugins: { legend: { display: false }, tooltip: tooltip(canvas, measure) },
    },
  });
}

// An unknown value leaves a gap, and a total that lacks a shard is dashed.
function dataset(line, measure, { lines, from, to, stepSeconds }) {
  const data = multiplesBetween(stepSeconds, from, to).map((x) => {
    const step = line.steps.get(x);
    return { x, y: step ? measure.value(step) : null, partial: step?.partial };
  });
  const has = (index) => format.isKnown(data[index]?.y);
  const radii = data.map((_, index) => (has(index) && !has(index - 1) && !has(index + 1) ? 2 : 0));
  const borderDash = ({ p0DataIndex: index }) => (
    data[index].partial || data[index + 1].partial ? [3, 3] : undefined);
  // Options that differ from point to point are slow, so only a line that needs them has them.
  return {
    label: line.name,
    data,
    borderColor: colourOf(line.colour),
    backgroundColor: colourOf(line.colour),
    borderWidth: lines.length > THICK_LINES_MAX ? 1 : 2,
    borderJoinStyle: "round",
    pointRadius: radii.some(Boolean) ? radii : 0,
    segment: data.some((point) => point.partial) ? { borderDash } : undefined,
  };
}

// Does nothing if the canvas already shows this scene.
export function plot(canvas, measure, scene) {
  const known = plots.get(canvas);
  if (known?.scene === scene && known.dark === darkMode.matches) return;
  const chart = known?.chart ?? createChart(canvas, measure);
  plots.set(canvas, { chart, scene, dark: darkMode.matches });
  chart.data.datasets = scene.lines.map((line) => dataset(line, measure, scene));
  const { x, y } = chart.options.scales;
  Object.assign(x, { min: scene.from, max: scene.to });
  x.ticks.color = y.ticks.color = colourOf("--muted");
  y.grid.color = colourOf("--border");
  chart.update();
}

// Frees the charts whose canvases have left the page.
export function releasePlots() {
  for (const [canvas, { chart }] of plots) {
    if (canvas.isConnected) continue;
    chart.destroy();
    plots.delete(canvas);
  }
}
