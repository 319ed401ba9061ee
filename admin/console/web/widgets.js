// The pieces that several views show.

import { membersOf } from "./api.js";
import { h } from "./dom.js";

export function section(title, ...content) {
  return h("section", { "data-key": title }, h("h2", {}, title), content);
}

export function note(...content) {
  return h("p", { class: "note" }, content);
}

// `tone` is ok, info, warning or error.
export function badge(tone, text) {
  return h("span", { class: `badge ${tone}` }, text);
}

export function bar(label, value, max) {
  return h("progress", { "aria-label": label, value: Math.min(value, max), max: max || 1 });
}

// A column is { title, cell(row), number, wide }. On a phone, each row becomes a small grid in
// which a wide cell takes a whole line.
export function table(columns, rows, keyOf, emptyText) {
  if (rows.length === 0) return note(emptyText);
  const style = (column) => (column.number ? "number" : column.wide && "wide");
  const head = columns.map((one) => h("th", { scope: "col", class: style(one) }, one.title));
  const body = rows.map((row) => h("tr", { "data-key": keyOf(row) }, columns.map(
    (one) => h("td", { class: style(one), "data-label": one.title }, one.cell(row)))));
  return h("table", {}, h("thead", {}, h("tr", {}, head)), h("tbody", {}, body));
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
  return h("p", { class: "notice warning" }, `This view lacks the numbers of ${names}${more}.`);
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
