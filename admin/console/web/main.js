// The console's frame: chooses the view, polls the node, and routes the user's input.
//
// A view is an object:
//   name, title                 Its place in the URL, and in the navigation.
//   clusterOnly                 True if a standalone node has no such view.
//   load(cluster), seconds      Optional. Fetches the view's own data, at this interval.
//   draw(cluster, data)         Returns its elements.
//   paint(page, cluster, data)  Optional. Draws on its canvases.
//   actions                     For each data-action, handlers by event type. After a handler the
//                               view is drawn again, and with `reloads` it is also loaded again.

import { Refusal, get, membersOf } from "./api.js";
import { charts } from "./charts.js";
import { h, update } from "./dom.js";
import * as format from "./format.js";
import { clients, events, keys, slowLog } from "./lists.js";
import { overview } from "./overview.js";
import { slots } from "./slots.js";
import { badge, copyCommand, note } from "./widgets.js";

const VIEWS = [overview, slots, charts, events, keys, slowLog, clients];
const CLUSTER_SECONDS = 2;
const SHARED_ACTIONS = { copy: { click: copyCommand } };

// Loads a value again and again while the page is visible, and keeps the last one after a failure.
class Poll {
  value = null;
  failure = null;
  loadedAt = null;
  #timer = null;
  #round = 0;

  constructor(load, seconds) {
    this.load = load;
    this.seconds = seconds;
  }

  async start() {
    this.stop();
    const round = this.#round;
    const result = await this.load().then(
      (value) => ({ value, failure: null, loadedAt: Date.now() }), (failure) => ({ failure }));
    if (round !== this.#round) return;
    Object.assign(this, result);
    if (!document.hidden) this.#timer = setTimeout(() => this.start(), this.seconds * 1e3);
    draw();
  }

  stop() {
    clearTimeout(this.#timer);
    this.#round++;
  }
}

const page = document.querySelector("main");
const clusterPoll = new Poll(() => get("cluster"), CLUSTER_SECONDS);
let shown = { view: null, poll: null };

function health(cluster) {
  if (clusterPoll.failure) return ["error", "no connection"];
  if (!cluster.serves) return ["error", "not serving"];
  if (cluster.health === "error") return ["error", "degraded"];
  return cluster.health === "warning" ? ["warning", "has warnings"] : ["ok", "healthy"];
}

function failureNotice(poll) {
  if (!poll?.failure) return null;
  const cause = poll.failure instanceof Refusal
    ? `The node refuses: ${poll.failure.message}` : "The node does not answer.";
  const age = poll.loadedAt === null ? "" : ` This is from ${format.timeOfDay(poll.loadedAt)}.`;
  return h("p", { "class": "notice error", "role": "alert", "data-key": "failure" }, cause + age);
}

function drawFrame(cluster, views) {
  const [tone, state] = health(cluster);
  document.title = `${shown.view.title}: slotmesh, ${state}`;
  update(document.querySelector("#health"), badge(tone, state));
  update(document.querySelector("nav"), views.map((view) => h("a",
    { "href": `#${view.name}`, "aria-current": view === shown.view && "page" }, view.title)));
  const myself = membersOf(cluster).find((member) => member.id === cluster.myself);
  const version = myself?.version ? `, slotmesh ${myself.version}` : "";
  update(document.querySelector("footer"), myself && `As seen by ${myself.address}${version}. `,
    h("a", { href: "metrics" }, "Metrics"));
}

function enter(view) {
  shown.poll?.stop();
  shown = { view, poll: view.load && new Poll(() => view.load(clusterPoll.value), view.seconds) };
  shown.poll?.start();
}

function draw() {
  const cluster = clusterPoll.value;
  if (cluster === null) return update(page, h("h1", {}, "slotmesh"), failureNotice(clusterPoll));
  const views = VIEWS.filter((view) => !(view.clusterOnly && cluster.standalone));
  const view = views.find((one) => `#${one.name}` === location.hash) ?? overview;
  if (view !== shown.view) enter(view);
  const data = shown.poll?.value;
  drawFrame(cluster, views);
  update(page,
    h("h1", {}, view.title),
    failureNotice(clusterPoll) ?? failureNotice(shown.poll),
    h("div", { "data-key": view.name, "aria-busy": String(data === null) },
      data === null ? note("Loading…") : view.draw(cluster, data)));
  if (data !== null) view.paint?.(page, cluster, data);
}

function onInput(event) {
  const element = event.target.closest("[data-action]");
  const action = { ...SHARED_ACTIONS, ...shown.view?.actions }[element?.dataset.action];
  if (!action?.[event.type]) return;
  action[event.type](element, event);
  if (action.reloads) shown.poll.start();
  draw();
}

for (const type of ["click", "change", "keydown", "submit"]) page.addEventListener(type, onInput);
addEventListener("hashchange", draw);
document.addEventListener("visibilitychange", () => {
  if (document.hidden) return;
  clusterPoll.start();
  shown.poll?.start();
});
clusterPoll.start();
