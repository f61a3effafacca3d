// A source that imports moldau/connect, and a sink that writes Parquet, in the worker that `moldau up` loads.
import { readdirSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

async function create(name, config) {
  const body = JSON.stringify({ "value.converter": "io.confluent.connect.avro.AvroConverter", ...config });
  const request = { method: "PUT", headers: { "content-type": "application/json" }, body };
  const response = await fetch(`${process.argv[2]}/connectors/${name}/config`, request);
  if (!response.ok) throw new Error(await response.text());
}

const directory = resolve(process.argv[3]);
const files = () => readdirSync(directory, { recursive: true }).filter((name) => name.endsWith(".parquet"));
await create("source", { "connector.class": "Three" });
await create("sink", {
  "connector.class": "DirectorySinkConnector",
  topics: "numbers",
  directory,
  "format.class": "ParquetFormat",
  "flush.size": "3",
});
for (let attempt = 0; attempt < 600 && files().length === 0; attempt++) await delay(100);
console.log(files().length);
