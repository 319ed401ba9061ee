// The views that are tables: events, keys, the slow log and clients.

import { addressBook, get } from "./api.js";
import { h } from "./dom.js";
import * as format from "./format.js";
import { behindLogin } from "./login.js";
import { badge, command, note, section, table } from "./widgets.js";

const KEYS_SHOWN = 15;

const code = (text) => h("code", {}, text);

function nodeColumn(cluster) {
  const addressOf = addressBook(cluster);
  return { title: "Node", cell: (row) => addressOf(row.node ?? "") };
}

function numberColumn(title, field, text) {
  return { title, number: true, cell: (row) => text(row[field]) };
}

function timeColumn(unixMillis) {
  return { title: "Time", cell: (row) => h("time", {}, format.dateAndTime(unixMillis(row))) };
}

export const events = {
  name: "events",
  title: "Events",
  clusterOnly: true,
  seconds: 5,
  load: () => get("events"),
  draw(cluster, answer) {
    const columns = [
      timeColumn((one) => one.unix_ms),
      { title: "Kind", cell: ({ kind }) => badge(kind === "failover" ? "warning" : "info", kind) },
      { title: "Event", wide: true, cell: (one) => one.text },
      { title: "Cause", wide: true, cell: (one) => one.cause },
    ];
    return table(columns, answer.events, (one) => `${one.unix_ms} ${one.text}`, "No events yet.");
  },
};

function databaseOf(key) {
  return key.user ? `${key.database} of ${key.user}` : String(key.database);
}

export const keys = behindLogin({
  name: "keys",
  title: "Keys",
  needs: "run SERVERLOAD HOTKEYS and read all keys",
  draw(cluster, answer) {
    const keyOf = (key) => `${key.node} ${databaseOf(key)} ${key.name}`;
    const list = (columns, rows, empty) => table(columns, rows.slice(0, KEYS_SHOWN), keyOf, empty);
    const place = [
      { title: "Key", wide: true, cell: (key) => code(key.name) },
      { title: "Database", cell: databaseOf },
      nodeColumn(cluster),
    ];
    const hot = [
      ...place,
      numberColumn("Requests/s", "requests_per_second", format.amount),
      numberColumn("CPU", "cpu_micros_per_second", (micros) => format.percent(micros / 1e6)),
    ];
    const big = [
      ...place,
      { title: "Type", cell: (key) => key.type },
      numberColumn("Size", "bytes", format.bytes),
    ];
    return [
      section("Hot keys", list(hot, answer.hot,
        "No key was sampled in the last minute. The cluster is idle, or load-sampling is off.")),
      section("Big keys", list(big, answer.big, "No key has been measured yet.")),
      note("The tool lists more keys, and shows what fills the memory:"),
      command("slotmesh keys --by-prefix"),
    ];
  },
});

export const slowLog = behindLogin({
  name: "slowlog",
  title: "Slow log",
  needs: "run SLOWLOG GET",
  draw(cluster, answer) {
    const columns = [
      timeColumn((one) => one.unix_seconds * 1e3),
      numberColumn("Took", "micros", format.micros),
      { title: "Command", wide: true, cell: (one) => code(one.words.join(" ")) },
      { title: "Client", cell: (one) => one.client_name || one.client },
      nodeColumn(cluster),
    ];
    const keyOf = (one) => `${one.node} ${one.unix_seconds} ${one.micros}`;
    return [
      table(columns, answer.entries, keyOf, "No command was slow."),
      answer.total > answer.entries.length &&
        note(`These are the latest of ${format.count(answer.total)} entries.`),
    ];
  },
});

export const clients = behindLogin({
  name: "clients",
  title: "Clients",
  needs: "run CLIENT LIST",
  draw(cluster, answer) {
    const columns = [
      { title: "Client", wide: true, cell: (one) => [code(one.address), ` ${one.name}`] },
      { title: "User", cell: (one) => one.user },
      nodeColumn(cluster),
      { title: "Last command", cell: (one) => one.command },
      numberColumn("Idle", "idle_seconds", format.seconds),
      numberColumn("Commands", "commands", format.amount),
      numberColumn("Memory", "memory_bytes", format.bytes),
    ];
    const list = (rows) => table(columns, rows, (one) => `${one.node} ${one.id}`, "No client.");
    return [
      note(`${format.counted(answer.total, "connection")} in all.`),
      section("Most memory", list(answer.by_memory)),
      section("Most commands", list(answer.by_commands)),
    ];
  },
});
