// A function that imports moldau/sql, in a persistent query of the SQL server that `moldau up` loads.
import { setTimeout as delay } from "node:timers/promises";

async function post(path, body) {
  const request = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
  const response = await fetch(process.argv[2] + path, request);
  if (!response.ok) throw new Error(await response.text());
  return response.text();
}

await post("/ksql", {
  ksql: `CREATE STREAM orders (item STRING KEY, n INT) WITH (kafka_topic='orders', partitions=1, value_format='AVRO');
    CREATE TABLE totals AS SELECT item, SUM(TWICE(n)) AS n FROM orders GROUP BY item;
    INSERT INTO orders VALUES ('tea', 21);`,
});
let row;
for (let attempt = 0; attempt < 600 && !row; attempt++, await delay(100)) {
  row = (await post("/query-stream", { sql: "SELECT * FROM totals;" })).split("\n")[1];
}
console.log(row);
