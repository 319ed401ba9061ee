// Tables that sort, filter and grow on demand. Each keeps the user's choices until a reload.
//
// A column is an object:
//   title
//   value(row)  A number or a text, by which rows sort. The filter searches the texts. Null and
//               undefined mean unknown, and sort last.
//   cell(row)   Optional. What the cell shows instead of the value.
//   kind        Optional. "number" aligns right. "wide" wraps, and has its own line on a phone.
//   labelled    True if a phone, which shows no columns, must put the title before the value.

import { groupBy, membersOf } from "./cluster.js";
import { h } from "./dom.js";
import * as format from "./format.js";
import { nodeLink, note, time, unknown } from "./widgets.js";

const FIRST_ROWS = 20;
const MORE_ROWS = 100;
const collator = new Intl.Collator("en", { numeric: true });

const choicesByTitle = new Map();

function choicesOf(title) {
  if (!choicesByTitle.has(title)) {
    choicesByTitle.set(title, { filter: "", sortBy: null, order: null, extraRows: 0 });
  }
  return choicesByTitle.get(title);
}

export function numberColumn(title, field, text) {
  const value = (row) => row[field];
  const cell = (row) => (format.isKnown(value(row)) ? text(value(row)) : unknown());
  return { title, kind: "number", labelled: true, value, cell };
}

export function timeColumn(unixMillis) {
  return { title: "Time", value: unixMillis, cell: (row) => time(unixMillis(row)) };
}

// For rows whose `node` is a member's id.
export function nodeColumn(cluster) {
  const members = new Map(membersOf(cluster).map((member) => [member.id, member]));
  const member = (row) => members.get(row.node ?? "");
  const value = (row) => member(row)?.address ?? row.node?.slice(0, 8);
  const cell = (row) => (member(row) ? nodeLink(member(row)) : value(row));
  return { title: "Node", value, cell };
}

function filtered(rows, columns, { filter }) {
  const words = filter.toLowerCase().split(" ").filter(Boolean);
  if (words.length === 0) return rows;
  return rows.filter((row) => {
    const texts = columns.map(({ value }) => value(row)).filter((one) => typeof one === "string");
    const line = texts.join(" ").toLowerCase();
    return words.every((word) => line.includes(word));
  });
}

function sorted(rows, columns, { sortBy, order }) {
  const value = columns.find((column) => column.title === sortBy)?.value;
  if (!value) return rows;
  const sign = order === "ascending" ? 1 : -1;
  const compare = (a, b) => {
    if (!format.isKnown(a) || !format.isKnown(b)) return format.isKnown(b) - format.isKnown(a);
    return sign * (typeof a === "number" ? a - b : collator.compare(a, b));
  };
  return [...rows].sort((a, b) => compare(value(a), value(b)));
}

// The button's value is the order that a click chooses. Numbers start with the greatest.
function heading({ title, kind }, choices) {
  const order = choices.sortBy === title && choices.order;
  const next = (order ? order === "ascending" : kind === "number") ? "descending" : "ascending";
  return h("th", { "scope": "col", "class": kind, "aria-sort": order },
    h("button", { "type": "button", "data-action": "sort", "name": title, "value": next }, title));
}

function cells(columns, row) {
  return columns.map(({ title, value, cell = value, kind, labelled }) => h("td",
    { "class": kind, "data-label": labelled && title }, cell(row)));
}

// Orders the rows by the names of their groups, and keeps their order within a group.
function grouped(rows, groups) {
  return groups ? [...rows].sort((a, b) => collator.compare(groups.of(a), groups.of(b))) : rows;
}

function bodies(rows, { columns, keyOf, groups }) {
  return [...groupBy(rows, groups?.of ?? (() => ""))].map(([name, own]) => (
    h("tbody", { "data-key": name },
      groups && h("tr", { class: "group" },
        h("th", { scope: "rowgroup", colspan: columns.length }, groups.heading(name))),
      own.map((row) => h("tr", { "data-key": keyOf(row) }, cells(columns, row))))));
}

// A section with a table. `title` identifies it among the tables of all views. `rows` keep their
// order until the user sorts them. `empty` is the text for no rows, and `footer` follows the table.
// The optional `groups` has of(row), which names a row's group, and heading(name).
export function table(options, ...footer) {
  const { title, columns, rows, empty, groups, firstRows = FIRST_ROWS } = options;
  const choices = choicesOf(title);
  const matching = grouped(sorted(filtered(rows, columns, choices), columns, choices), groups);
  const shown = matching.slice(0, firstRows + choices.extraRows);
  return h("section", { "data-key": title },
    h("div", { class: "heading" }, h("h2", {}, title), rows.length > 0 && h("input", {
      "type": "search",
      "placeholder": "Filter",
      "aria-label": `Filter ${title}`,
      "data-action": "filter",
      "value": choices.filter,
    })),
    h("div", { class: "card rows" },
      shown.length === 0 ? note(rows.length === 0 ? empty : "No row matches the filter.")
        : h("table", {},
          h("thead", {}, h("tr", {}, columns.map((column) => heading(column, choices)))),
          bodies(shown, options)),
      shown.length < matching.length && h("p", { class: "note spread more" },
        `${format.count(shown.length)} of ${format.count(matching.length)}`,
        h("button", { "type": "button", "data-action": "more" }, "Show more"))),
    footer);
}

const choicesAt = (element) => choicesOf(element.closest("section").dataset.key);

export const tableActions = {
  filter: { input: (input) => { choicesAt(input).filter = input.value; } },
  more: { click: (button) => { choicesAt(button).extraRows += MORE_ROWS; } },
  sort: {
    click(button) {
      Object.assign(choicesAt(button), { sortBy: button.name, order: button.value });
    },
  },
};
