// The card of the continuous backup.

import { callCommand, findMember, isOnline, membersOf, toolCommand } from "./cluster.js";
import { h } from "./dom.js";
import * as format from "./format.js";
import { badge, command, note } from "./widgets.js";

const AGE_SECONDS_MAX = 60; // kBackupAgeSecondsMax in admin/view/health_report.h.

// The page needs no login, so it must not hold the repository's path. The command asks a member
// for the path, with the rights of the user who runs the command.
function listCommand(cluster, recorders) {
  const myself = findMember(cluster, cluster.myself);
  const member = recorders.includes(myself) ? myself : recorders.find(isOnline) ?? recorders[0];
  const query = callCommand(member, ["CONFIG", "GET", "backup-target"]);
  return `slotmesh backup list "$(${query} | sed -n 's/^2) //p')"`;
}

function withoutBackup(cluster) {
  return h("div", { class: "card" },
    h("p", {}, "No continuous backup is running. This command starts one:"),
    command(toolCommand(cluster, ["backup", "start", "--to", "REPOSITORY"])),
    note("This command lists the full backups and the restorable moments of a repository:"),
    command("slotmesh backup list REPOSITORY"));
}

export function backupCard(cluster) {
  const age = cluster.backup_age_seconds;
  // A dead member's last report may describe a backup that has been stopped since.
  const members = membersOf(cluster).filter((member) => age !== null || isOnline(member));
  const recorders = members.filter(
    (member) => format.isKnown(member.backup_age_seconds) || member.backup_failing);
  if (recorders.length === 0) return withoutBackup(cluster);
  const failing = members.filter((member) => member.backup_failing);
  const isBehind = age === null || age > AGE_SECONDS_MAX;
  const fault = failing.length > 0 ? "failing" : isBehind && "behind";
  return h("div", { class: `card backup ${fault ? "warning" : ""}` },
    h("p", {}, fault ? badge("warning", fault) : badge("ok", "up to date"), " ",
      age === null ? "Not all primaries report a restorable moment."
        : `The last restorable moment is ${format.seconds(age)} old.`),
    failing.length > 0 && h("p", { class: "notice warning" },
      `Uploads fail on ${failing.map((member) => member.address).join(", ")}.`),
    note("This command asks a node for the repository, and lists the restorable moments and the ",
      "full backups in it:"),
    command(listCommand(cluster, recorders)));
}
