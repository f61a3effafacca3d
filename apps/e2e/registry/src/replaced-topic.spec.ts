// A mirror replaces the registry's topic.
import { createAdmin, createProducer } from "@moldau/client";
import { callerOf, eventually } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

let cluster: TestCluster;
beforeAll(async () => void (cluster = await startCluster({ registry: true })));
afterAll(() => cluster.stop());

it("keeps its schemas while its topic is gone, and reads a new one from its start", async () => {
  const ask = callerOf(cluster.registryUrl!);
  await using admin = createAdmin(cluster.client);
  await ask("POST /subjects/old/versions", { schema: '"int"' });
  await admin.deleteTopic("_schemas");
  expect((await ask("GET /subjects")).body).toEqual(["old"]);

  await admin.createTopic({ name: "_schemas", configs: { "cleanup.policy": "compact" } });
  await using producer = createProducer(cluster.client);
  const place = { subject: "new", version: 1 };
  await producer.send({
    topic: "_schemas",
    key: JSON.stringify({ keytype: "SCHEMA", magic: 1, ...place }),
    value: JSON.stringify({ id: 7, schema: '"string"', deleted: false, ...place }),
  });
  await eventually(async () => expect((await ask("GET /subjects")).body).toEqual(["new"]));
  expect((await ask("POST /subjects/next/versions", { schema: '"long"' })).body).toMatchObject({ id: 8 });
});
