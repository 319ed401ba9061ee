// Keeps each node's last hour, and derives the lines of the charts from it.
//
// A line is { name, colour, steps }. `steps` maps Unix seconds to an object with the columns of
// api/history. A time without a step is unknown, and so is a null in a step.

import { get } from "./api.js";
import { membersOf, seriesColour, shardColour, shardName, sum } from "./cluster.js";
import { isKnown } from "./format.js";

export const HOUR_SECONDS = 3600;
// The time that the answer to "history?recent" is sure to cover.
const RECENT_SECONDS = 40;
// Several nodes have the highest of their values in these columns, and the sum in the others.
const WORST_COLUMNS = new Set(
  ["cpu_micros_per_second", "p50_micros", "p99_micros", "lag_bytes", "lag_seconds"]);

let kept = { nodes: new Map(), answered: [], loadedAt: 0 };

// Asks for the whole hour only when the kept steps cannot be continued.
async function fetchSteps() {
  if (Date.now() - kept.loadedAt < RECENT_SECONDS * 1e3) {
    const answer = await get("history?recent");
    if (answer.answered.every((id) => kept.answered.includes(id))) return answer;
  }
  return get("history?all");
}

// In the result, `nodes` maps ids to steps, and `end` is the last time that all live nodes have.
export async function loadHistory() {
  const answer = await fetchSteps();
  const end = answer.steps.at(-1)?.unix_seconds ?? 0;
  const { nodes } = kept;
  for (const { id, steps } of answer.nodes) {
    if (!nodes.has(id)) nodes.set(id, new Map());
    for (const row of steps) {
      const { unix_seconds: time, ...step } =
        Object.fromEntries(answer.columns.map((name, index) => [name, row[index]]));
      if (time <= end) nodes.get(id).set(time, step);
    }
  }
  for (const [id, steps] of nodes) {
    for (const time of steps.keys()) if (time <= end - HOUR_SECONDS) steps.delete(time);
    if (steps.size === 0) nodes.delete(id);
  }
  const { answered, step_seconds: stepSeconds } = answer;
  kept = { nodes, end, answered, stepSeconds, loadedAt: Date.now() };
  return kept;
}

function combine(steps) {
  const total = {};
  for (const name of Object.keys(steps[0])) {
    const values = steps.map((step) => step[name]).filter(isKnown);
    if (WORST_COLUMNS.has(name)) total[name] = values.length > 0 ? Math.max(...values) : null;
    else total[name] = values.length === steps.length ? sum(values, Number) : null;
  }
  return total;
}

// Calls `merge` with the steps of each time, and leaves out the times for which it returns nothing.
function mergeByTime(sources, merge) {
  const merged = new Map();
  for (const time of new Set(sources.flatMap((steps) => [...steps.keys()]))) {
    const step = merge(sources.map((steps) => steps.get(time)).filter(Boolean), time);
    if (step) merged.set(time, step);
  }
  return merged;
}

const stepsOf = (history, id) => history.nodes.get(id) ?? new Map();

// A shard is unknown without its primary, and its replicas' copies do not count as data.
function shardSteps(history, ids) {
  return mergeByTime(ids.map((id) => stepsOf(history, id)), (steps) => {
    const primary = steps.find((step) => step.primary);
    return primary && { ...combine(steps), keys: primary.keys, memory_bytes: primary.memory_bytes };
  });
}

export function nodeLines(history, members) {
  return members.map(({ id, address }, index) => (
    { name: address, colour: seriesColour(index), steps: stepsOf(history, id) }));
}

// A primary that has left the cluster keeps a line of its own, which is marked as `removed`.
export function shardLines(history, cluster) {
  const members = new Set(membersOf(cluster).map((member) => member.id));
  const removed = [...history.nodes.keys()].filter((id) => !members.has(id)).map((id) => ({
    name: `${id.slice(0, 8)} (removed)`,
    colour: "--muted",
    steps: shardSteps(history, [id]),
    removed: true,
  }));
  const present = cluster.shards.map((shard) => ({
    name: shardName(shard),
    colour: shardColour(cluster, shard),
    steps: shardSteps(history, shard.members.map((member) => member.id)),
  }));
  return [...present, ...removed.filter((line) => line.steps.size > 0)];
}

// The total of the lines of shardLines(). A step is `partial` if a shard is unknown at its time,
// unless that shard's line begins later.
export function totalLine(lines) {
  const expected = lines.filter((line) => !line.removed).map(
    ({ steps }) => ({ steps, start: steps.size > 0 ? Math.min(...steps.keys()) : 0 }));
  const steps = mergeByTime(lines.map((line) => line.steps), (parts, time) => ({
    ...combine(parts),
    partial: expected.some((one) => one.start <= time && !one.steps.has(time)),
  }));
  return { name: "All shards", colour: "--accent", steps };
}
