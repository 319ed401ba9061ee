// The pieces that several views show.

import { membersOf } from "./cluster.js";
import { h } from "./dom.js";
import * as format from "./format.js";

export function section(title, ...content) {
  return h("section", { "data-key": title },
    h("div", { class: "heading" }, h("h2", {}, title)), content);
}

export function note(...content) {
  return h("p", { class: "note" }, content);
}

// `tone` is plain, ok, info, warning or error.
export function badge(tone, text) {
  return h("span", { class: `badge ${tone}` }, text);
}

export function bar(label, value, max) {
  return h("progress", { "aria-label": label, value: Math.min(value, max), max: max || 1 });
}

// A line of short facts. It leaves out those that are empty.
export function facts(...parts) {
  return h("p", { class: "facts" }, parts.filter(Boolean).map((part) => h("span", {}, part)));
}

export function unknown(text = "unknown") {
  return h("span", { class: "unknown" }, text);
}

// An entry of a <dl>. A `value` of null is unknown.
export function tile(name, value, detail, tone = "") {
  return h("div", { "class": `card ${tone}`, "data-key": name }, h("dt", {}, name),
    h("dd", { class: "value" }, value ?? unknown()), detail && h("dd", {}, detail));
}

// `colour` is the name of a CSS variable.
export function swatch(colour) {
  return h("span", { class: "swatch", style: `background: var(${colour})` });
}

export function nodeLink(member) {
  return h("a", { class: "node", href: `#node/${member.id}` }, member.address);
}

// The tooltip has the local time.
export function time(unixMillis) {
  return h("time", { title: String(new Date(unixMillis)) }, format.dateAndTime(unixMillis));
}

export function measuringText(answer) {
  return `Measuring the keys: ${answer.percent_measured}% done.`;
}

// `options` holds [value, label]. A change calls the view's action of that name.
export function choice(label, action, options, chosen) {
  return h("label", { class: "field" }, label, h("select", { "data-action": action }, options.map(
    ([value, text]) => h("option", { "data-key": value, value, selected: value === chosen }, text),
  )));
}

// Names the members of shards whose numbers an answer lacks.
export function missingMembers(cluster, answer) {
  const answered = new Set(answer.answered);
  const silent = membersOf(cluster).filter(
    (one) => ["primary", "replica"].includes(one.role) && !answered.has(one.id));
  if (silent.length === 0) return null;
  const names = silent.slice(0, 5).map((one) => one.address).join(", ");
  const more = silent.length > 5 ? ` and ${silent.length - 5} more` : "";
  return h("p", { "class": "notice warning", "data-key": "missing" },
    `This view lacks the numbers of ${names}${more} at the moment.`);
}

export function command(text) {
  const button = { type: "button", "data-action": "copy", "aria-label": `Copy ${text}` };
  return h("div", { class: "command" }, h("code", {}, text), h("button", button, "Copy"));
}

// Browsers offer navigator.clipboard only over HTTPS and on localhost.
export async function copyCommand(button) {
  const code = button.previousElementSibling;
  getSelection().selectAllChildren(code);
  try {
    await navigator.clipboard.writeText(code.textContent);
  } catch {
    document.execCommand("copy");
  }
}
