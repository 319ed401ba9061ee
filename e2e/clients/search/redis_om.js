// Redis OM: each type of field, in hashes and in JSON.

const assert = require("node:assert/strict");
const { EntityId, Repository, Schema } = require("redis-om");
const { run } = require("./common");

const FIELDS = {
  artist: { type: "string" },
  title: { type: "text", sortable: true },
  year: { type: "number", sortable: true },
  genres: { type: "string[]" },
  live: { type: "boolean" },
  released: { type: "date", sortable: true },
  studio: { type: "point" },
};
const ALBUMS = [
  ["a", "Jay & Co.", "Running with wolves", 1984, ["rock", "new wave"], true, 13.4],
  ["b", "Jay & Co.", "Quiet river runs", 1991, ["folk"], false, 13.5],
  ["c", "Mära", "River quiet", 2003, ["rock"], false, 2.3],
  ["d", "x-ray", "Butterfly", 2020, ["jazz", "folk"], true, -74],
].map(([id, artist, title, year, genres, live, longitude]) => ({
  [EntityId]: id, artist, title, year, genres, live,
  released: new Date(Date.UTC(year, 5)),
  studio: { longitude, latitude: 50 },
}));

async function finds(search, ids) {
  assert.deepEqual((await search.return.allIds()).sort(), [...ids], search.query);
  assert.equal(await search.return.count(), ids.length, search.query);
}

async function filter(albums) {
  const where = (field) => albums.search().where(field);
  await finds(albums.search(), "abcd");
  await finds(where("artist").equals("Jay & Co."), "ab");
  await finds(where("artist").equals("MÄRA"), "c");
  await finds(where("artist").not.equals("x-ray"), "abc");
  await finds(where("year").between(1991, 2003), "bc");
  await finds(where("year").gt(1991), "cd");
  await finds(where("genres").containsOneOf("new wave", "jazz"), "ad");
  await finds(where("live").true(), "ad");
  await finds(where("released").before(new Date(Date.UTC(2000))), "ab");
  await finds(where("studio").inRadius((circle) => circle.origin(13.4, 50).radius(9).miles), "ab");
  await finds(where("title").matches("run"), "ab");
  await finds(where("title").matches("quiet river"), "bc");
  await finds(where("title").matchesExactly("quiet river"), "b");
  await finds(where("title").matches("butt*"), "d");
  await finds(where("title").matches("buterfly", { fuzzyMatching: true }), "d");
  await finds(where("live").false().and("genres").contains("rock").or("year").lt(1990), "ac");
}

async function manage(client, dataStructure) {
  const repository = (fields) =>
    new Repository(new Schema(`album${dataStructure}`, fields, { dataStructure }), client);
  const albums = repository(FIELDS);
  await albums.createIndex();
  for (const album of ALBUMS) await albums.save(album);
  await filter(albums);

  const page = await albums.search().sortDescending("year").return.page(1, 2);
  assert.deepEqual(page.map((album) => album.year), [2003, 1991]);
  const first = await albums.search().return.min("title");
  for (const field in FIELDS) assert.deepEqual(first[field], ALBUMS[3][field]);
  const paged = await albums.search().return.all({ pageSize: 3 });
  assert.deepEqual(paged.map((album) => album[EntityId]).sort(), [..."abcd"]);

  await albums.save({ ...(await albums.fetch("b")), live: true, label: "blue" });
  await albums.remove("a");
  await finds(albums.search().where("live").true(), "bd");

  // A changed schema makes Redis OM replace the index.
  const labelled = repository({ ...FIELDS, label: { type: "string" } });
  await labelled.createIndex();
  await finds(labelled.search().where("label").equals("blue"), "b");
  await assert.rejects(labelled.searchRaw("(").return.all(), /had a syntax error/);
  await labelled.dropIndex();
  await assert.rejects(labelled.search().return.all(), /no such index/i);
}

run((client) => manage(client, "HASH"), (client) => manage(client, "JSON"));
