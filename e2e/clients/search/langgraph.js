// LangGraph's checkpointer and its store of memories.

const assert = require("node:assert/strict");
const { Annotation, Command, START, StateGraph, interrupt } = require("@langchain/langgraph");
const { RedisSaver } = require("@langchain/langgraph-checkpoint-redis");
const { RedisStore } = require("@langchain/langgraph-checkpoint-redis/store");
const { embeddings, onCluster, run, url } = require("./common");

// The library only logs a failure of FT.CREATE, and then works without the index.
console.error = (...words) => assert.fail(words.join(" "));

function compile(checkpointer) {
  const log = Annotation({ reducer: (all, more) => all.concat(more), default: () => [] });
  return new StateGraph(Annotation.Root({ log }))
    .addNode("draft", () => ({ log: ["drafted"] }))
    .addNode("review", () => ({ log: [interrupt("approve?")] }))
    .addEdge(START, "draft")
    .addEdge("draft", "review")
    .compile({ checkpointer });
}

// Sorted, because checkpoints of the same millisecond have no order.
async function steps(history) {
  const found = [];
  for await (const state of history) found.push(state.metadata.step);
  return found.sort();
}

async function checkpoints(client) {
  const [mine, other] =
    ["user-1@shop", "user-2"].map((id) => ({ configurable: { thread_id: id } }));
  const saver = await RedisSaver.fromUrl(url);
  for (const thread of [mine, other]) await compile(saver).invoke({ log: ["héllo"] }, thread);
  await saver.end();

  const successor = new RedisSaver(client);
  const graph = compile(successor);
  assert.deepEqual((await graph.getState(mine)).next, ["review"]);
  assert.deepEqual(await graph.invoke(new Command({ resume: "approved" }), mine),
    { log: ["héllo", "drafted", "approved"] });
  assert.deepEqual(await steps(graph.getStateHistory(mine)), [-1, 0, 1, 2]);
  assert.deepEqual(await steps(graph.getStateHistory(mine, { limit: 1 })), [2]);
  assert.deepEqual(await steps(successor.list(other, { filter: { source: "loop" } })), [0, 1]);
  assert.deepEqual(await steps(successor.list({}, { filter: { step: -1 } })), [-1, -1]);
  await successor.deleteThread("user-1@shop");
  assert.deepEqual(await steps(successor.list({})), [-1, 0, 1]);
  assert.equal((await client.ft.info("checkpoints")).numDocs, 3);
}

async function memories(client) {
  const store = new RedisStore(client, { index: { dims: 3, embed: embeddings } });
  await store.setup();
  await store.put(["users", "ann"], "pet-1", { text: "a fish" });
  await store.put(["users", "ann"], "pet-1", { text: "a cat" });
  await store.put(["users", "ann"], "pet-2", { text: "a dog" });
  await store.put(["users", "bob"], "pet-3", { text: "cat and dog" });
  await store.put(["shops"], "pet-4", { text: "a dog" });
  const keys = async (...request) => (await store.search(...request)).map((item) => item.key);

  assert.deepEqual((await store.get(["users", "ann"], "pet-1")).value, { text: "a cat" });
  assert.deepEqual((await keys(["users", "ann"])).sort(), ["pet-1", "pet-2"]);
  assert.deepEqual(await keys(["users"], { query: "dog", limit: 2 }), ["pet-2", "pet-3"]);
  assert.deepEqual(await store.listNamespaces(), [["shops"], ["users", "ann"], ["users", "bob"]]);
  await store.delete(["users", "ann"], "pet-1");
  assert.equal(await store.get(["users", "ann"], "pet-1"), null);
  assert.deepEqual(await keys([], { query: "cat", limit: 1 }), ["pet-3"]);
}

// The checkpointer needs KEYS, which node-redis' cluster client lacks.
run(memories, ...(onCluster ? [] : [checkpoints]));
