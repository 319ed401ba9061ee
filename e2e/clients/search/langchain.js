// LangChain's two vector stores.

const assert = require("node:assert/strict");
const { FluentRedisVectorStore, Geo, Num, RedisVectorStore, Tag, Text } =
  require("@langchain/redis");
const { embeddings, run } = require("./common");

// In the order of their distance from "cat".
const DOCUMENTS = [
  ["a cat", "short-story", 2001, "kept at home", 10],
  ["cat, cat and dog", "poem", 2002, "found in parks", 20],
  ["cat eats fish", "poem", 2003, "kept in parks", 30],
  ["a dog", "essay", 2004, "lost at sea", 40],
].map(([pageContent, kind, year, note, longitude]) =>
  ({ pageContent, metadata: { kind, year, note, place: [longitude, 50] } }));

const years = (found) => found.map(([document]) => Number(document.metadata.year));

// A store writes in transactions, so its keys need one slot in a cluster.
const options = (redisClient, indexName, customSchema) =>
  ({ redisClient, indexName, customSchema, keyPrefix: `{${indexName}}:` });

async function plainStore(client) {
  const schema = { kind: { type: "TAG" }, year: { type: "NUMERIC", SORTABLE: true } };
  const store = new RedisVectorStore(embeddings, options(client, "plain", schema));
  assert.equal(await store.checkIndexExists(), false);
  // The store numbers new keys from FT.INFO's count. A count that is too low loses documents.
  for (const document of DOCUMENTS) await store.addDocuments([document]);

  const found = await store.similaritySearchWithScore("cat", 10);
  assert.deepEqual(found.map(([{ pageContent, metadata }]) => ({ pageContent, metadata })),
    DOCUMENTS);
  assert.deepEqual(found.map(([, distance]) => distance.toFixed(4)),
    ["0.0000", "0.1056", "0.2929", "1.0000"]);
  assert.deepEqual(years(await store.similaritySearchWithScore("dog", 2)), [2004, 2002]);
  const [retrieved] = await store.asRetriever(1).invoke("fish");
  assert.equal(retrieved.pageContent, "cat eats fish");
  const filtered = async (filter) =>
    years(await store.similaritySearchVectorWithScoreAndMetadata([1, 0, 0], 2, filter));
  assert.deepEqual(await filtered({ kind: "poem", year: { min: 2003 } }), [2003]);
  assert.deepEqual(await filtered({ kind: ["essay", "short-story"] }), [2001, 2004]);
  assert.deepEqual(years(await store.similaritySearchWithScore("cat", 3, ["20", "40"])),
    [2002, 2004]);

  await store.delete({ ids: ["0"] });
  assert.deepEqual(years(await store.similaritySearchWithScore("cat", 1)), [2002]);
  await store.delete({ deleteAll: true });
  assert.equal(await store.checkIndexExists(), false);
  assert.equal(await client.exists("{plain}:1"), 0);
}

async function fluentStore(client) {
  const schema = Object.entries({ kind: "tag", year: "numeric", note: "text", place: "geo" })
    .map(([name, type]) => ({ name, type }));
  const store = await FluentRedisVectorStore.fromDocuments(DOCUMENTS, embeddings,
    options(client, "fluent", schema));
  for (const [filter, expected] of [
    [Tag("kind").eq("short-story"), [2001]],
    [Tag("kind").ne("poem"), [2001, 2004]],
    [Num("year").gt(2001), [2002, 2003]],
    [Text("note").eq("parks").and(Num("year").ne(2002)), [2003]],
    [Text("note").match("park").or(Tag("kind").eq("essay")), [2002, 2003]],
    [Text("note").wildcard("hom*"), [2001]],
    [Geo("place").within(40.1, 50, 20, "km"), [2004]],
  ]) {
    const found = await store.similaritySearchWithScore("cat", 2, filter);
    assert.deepEqual(years(found), expected, filter.toString());
  }
}

run(plainStore, fluentStore);
