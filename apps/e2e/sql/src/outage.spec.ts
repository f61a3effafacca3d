import { once } from "node:events";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { eventually } from "@moldau/e2e-support";
import { Fixture, SqlCaller } from "./testing/fixture";

const fixture = new Fixture({ registry: true });

let isDown = false;
const proxy = createServer((incoming, outgoing) => {
  if (isDown) return void outgoing.writeHead(401).end();
  const { url, method, headers } = incoming;
  incoming.pipe(
    request(`${fixture.cluster.registryUrl}${url}`, { method, headers }, (response) =>
      response.pipe(outgoing.writeHead(response.statusCode!, response.headers)),
    ),
  );
});
afterAll(() => proxy.close().closeAllConnections());

it("waits for the registry without a restart, reports that, and lets other queries continue", async () => {
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  // A query that failed would not start again within the test.
  const options = { registry: { url }, retryInitialMs: 3_600_000, retryMaxMs: 3_600_000 };
  const first = await fixture.start("a", options);
  await new SqlCaller(first.url).run(`
    CREATE STREAM typed (n INT) WITH (kafka_topic='typed', partitions=1, value_format='AVRO');
    CREATE STREAM plain (n INT) WITH (kafka_topic='plain', partitions=1, value_format='JSON');
    CREATE STREAM decoded WITH (value_format='JSON') AS SELECT n FROM typed;
    CREATE STREAM encoded WITH (value_format='AVRO') AS SELECT n FROM plain;
    CREATE STREAM copied AS SELECT n FROM plain;
    INSERT INTO typed VALUES (1);`);
  const [typed] = await fixture.cluster.waitForRecords("typed", 1);
  await first.close();

  isDown = true;
  await fixture.producer.send({ topic: "typed", value: typed!.value });
  const sql = new SqlCaller((await fixture.start("a", options)).url);
  const states = () =>
    Promise.all(["DECODED", "ENCODED", "COPIED"].map(async (name) => (await sql.writerOf(name)).state));
  await eventually(async () => expect(await states()).toEqual(["ERROR", "ERROR", "RUNNING"]));
  expect((await sql.send(`EXPLAIN ${(await sql.writerOf("DECODED")).id};`)).text).toContain("The query waits");
  await fixture.producer.send({ topic: "plain", value: '{"n":2}' });
  await fixture.cluster.waitForRecords("COPIED", 1);

  isDown = false;
  await eventually(async () => expect(await sql.rows("SELECT n FROM decoded;")).toEqual([[1], [1]]));
  await eventually(async () => expect(await sql.rows("SELECT n FROM encoded;")).toEqual([[2]]));
  expect(await states()).toEqual(["RUNNING", "RUNNING", "RUNNING"]);
});
