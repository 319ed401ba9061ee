// Counts through a Sentinel client that knows one address. It runs until it is stopped.
//
//   node sentinel_client.js ioredis|node-redis PORT
"use strict";

const [library, port] = process.argv.slice(2);
const sentinel = { host: "127.0.0.1", port: Number(port) };

async function connect() {
  if (library === "ioredis") {
    const Redis = require("ioredis");
    return new Redis({ sentinels: [sentinel], name: "any" }).on("error", () => {});
  }
  const { createSentinel } = require("redis");
  const client = createSentinel({ name: "any", sentinelRootNodes: [sentinel] });
  return client.on("error", () => {}).connect();
}

async function main() {
  const client = await connect();
  for (;;) {
    await client.incr(library).catch(() => {});
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

main();
