// What the applications share. Their arguments are `PORT single|cluster`, and they exit with 0 if
// all their assertions hold.

const { createClient, createCluster } = require("redis");

const url = `redis://127.0.0.1:${process.argv[2]}`;
const onCluster = process.argv[3] === "cluster";

// A text's vector counts these words.
const TOPICS = ["cat", "dog", "fish"];
const embed = (text) => TOPICS.map((topic) => text.split(topic).length - 1);
const embeddings = {
  embedQuery: async (text) => embed(text),
  embedDocuments: async (texts) => texts.map(embed),
};

// Calls each function with a connected client. A rejection ends the process.
async function run(...scenarios) {
  const client = onCluster ? createCluster({ rootNodes: [{ url }] }) : createClient({ url });
  await client.connect();
  for (const scenario of scenarios) await scenario(client);
  await client.quit();
  console.log("passed");
}

module.exports = { embeddings, onCluster, run, url };
