// Looks things up in the answer to api/cluster.

const SERIES_COLOURS = 8; // console.css defines them.

export const isOnline = (member) => member.health === "online";
export const primaryOf = (shard) => shard.members.find((member) => member.role === "primary");
export const shardName = (shard) => primaryOf(shard)?.address ?? shard.id.slice(0, 8);
export const slotCount = (shard) => sum(shard.ranges, ([first, last]) => last - first + 1);

// The CSS variable for the line or bar at this index.
export const seriesColour = (index) => `--series-${index % SERIES_COLOURS}`;

// A shard has one colour in all views, and keeps it when its slots move.
export function shardColour(cluster, shard) {
  return seriesColour(cluster.shards.filter((other) => other.id < shard.id).length);
}

export function sum(rows, value) {
  return rows.reduce((total, row) => total + (value(row) ?? 0), 0);
}

// Maps each key to its rows, which keep their order.
export function groupBy(rows, keyOf) {
  const groups = new Map();
  for (const row of rows) {
    const key = keyOf(row);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(row);
  }
  return groups;
}

export function membersOf(cluster) {
  return [...cluster.shards.flatMap((shard) => shard.members), ...cluster.other_members];
}

export function findMember(cluster, id) {
  return membersOf(cluster).find((member) => member.id === id);
}

export function shardOf(cluster, member) {
  return cluster.shards.find((shard) => shard.members.includes(member));
}

const hostOf = (member) => member.address.replace(/:\d+$/, "");

// Maps the `machine` of each member to a name. Members gossip only a hash of cluster-machine. So a
// machine is named by its members' host if it alone has that host, and otherwise by the hash.
export function machineNames(cluster) {
  const members = membersOf(cluster);
  const machines = groupBy(members, (member) => member.machine);
  const hosts = groupBy(members, hostOf);
  return new Map([...machines].map(([machine, own]) => {
    const host = hostOf(own[0]);
    const isHost = hosts.get(host).length === own.length &&
      own.every((member) => hostOf(member) === host);
    return [machine, isHost ? host : `#${machine.toString(16).padStart(8, "0")}`];
  }));
}

// Members announce their own addresses, so these may contain anything.
function shellWord(text) {
  return /^[\w.:/+@-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

export const shellCommand = (words) => words.map(shellWord).join(" ");

// The command line that sends the client command `words` to a member or a standalone node.
export const callCommand = (member, words) => (
  shellCommand(["slotmesh", "call", member.address, ...words]));

// The command line that sends `words` to a member, by default the one that serves the page.
export function toolCommand(cluster, words, member = findMember(cluster, cluster.myself)) {
  return shellCommand(["slotmesh", ...words, ...(member ? ["--node", member.address] : [])]);
}
