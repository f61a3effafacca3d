// The incidents of the search sink.
import assert from "node:assert/strict";
import { createProducer, type RecordToSend } from "@moldau/client";
import { eventually, remedied, until } from "@moldau/e2e-support";
import { OpenSearchServer } from "../../../support/connect/opensearch-server";
import { type Keys, sinkOffset, type Worker } from "./worker";

export function searchIncidents(worker: Worker): void {
  let server: OpenSearchServer;
  beforeAll(async () => void (server = await OpenSearchServer.start()));
  afterAll(() => server.stop());

  /** The sink of the topic with the same name. */
  const configure = (topic: string, keys: Keys = {}, offsets?: Parameters<Worker["configure"]>[2]) =>
    worker.configure(
      topic,
      {
        "connector.class": "ElasticsearchSinkConnector",
        "connection.url": server.url,
        topics: topic,
        "key.converter": "StringConverter",
        "value.converter": "JsonConverter",
        "value.converter.schemas.enable": false,
        ...keys,
      },
      offsets,
    );

  async function send(topic: string, value: object, more: Partial<RecordToSend> = {}): Promise<void> {
    await using producer = createProducer({ bootstrap: worker.cluster.bootstrap });
    await producer.send({ topic, key: "k", value: JSON.stringify(value), ...more });
  }

  const untilIndexed = (index: string, field: string, values: unknown[]) =>
    eventually(async () =>
      assert.deepEqual([...(await server.documents(index)).values()].map((each) => each[field]).sort(), values),
    );

  test("a field whose mapping has no fractions", async () => {
    const topic = "prices";
    await server.call("PUT", `/${topic}`, { mappings: { properties: { price: { type: "long" } } } });
    await send(topic, { price: 0.5 });
    await configure(topic);
    await remedied("mapping", worker.incidentsOf(topic), async () => {
      const renamed = {
        transforms: "rename",
        "transforms.rename.type": "RegexRouter",
        "transforms.rename.regex": topic,
        "transforms.rename.replacement": "prices-2",
      };
      await configure(topic, renamed, "reset");
      await untilIndexed("prices-2", "price", [0.5]);
      const sum = { size: 0, aggs: { total: { sum: { field: "price" } } } };
      const { aggregations } = await server.call<{ aggregations: unknown }>("POST", "/prices-2/_search", sum);
      assert.deepEqual(aggregations, { total: { value: 0.5 } });
      await worker.acknowledge(topic, "mapping");
    });
  });

  test("an index whose versions are not offsets", async () => {
    const topic = "foreign";
    // Another writer has used the time in microseconds.
    await server.call("PUT", `/${topic}/_doc/k?version=${1000 * Date.now()}&version_type=external`, { n: 0 });
    await send(topic, { n: 1 });
    await configure(topic);
    await remedied("skipped-documents", worker.incidentsOf(topic), async () => {
      await configure(topic, { "write.method": "UPSERT" }, "reset");
      await untilIndexed(topic, "n", [1]);
      await worker.acknowledge(topic, "skipped-documents");
    });
  });

  test("a data stream with a second record of a key", async () => {
    const [topic, stream] = ["visits", "logs-app-visits"];
    const streamed = { "data.stream.type": "logs", "data.stream.dataset": "app" };
    await server.call("PUT", "/_index_template/logs", { index_patterns: ["logs-*"], data_stream: {} });
    await send(topic, { n: 1 });
    await configure(topic, streamed);
    await untilIndexed(stream, "n", [1]);
    await send(topic, { n: 2 });
    await remedied("taken-ids", worker.incidentsOf(topic), async (message) => {
      const [, offset] = /offset (\d+) of visits-0.* Set key\.ignore=true/.exec(message)!;
      await configure(topic, { ...streamed, "key.ignore": true }, sinkOffset(topic, Number(offset)));
      await untilIndexed(stream, "n", [1, 2]);
      await worker.acknowledge(topic, "taken-ids");
    });
  });

  test("upserts of a moved key that share only some fields", async () => {
    const topic = "moved";
    const { admin } = worker;
    await admin.createTopic({ name: topic, partitions: 1 });
    // With two partitions, this key belongs to partition 1.
    const key = "d";
    await send(topic, { n: 1, m: 1 }, { key, timestampMs: Date.now() - 1_000 });
    await admin.createPartitions(topic, 2);
    await send(topic, { n: 2 }, { key });
    assert.equal((await admin.listOffsets([{ topic, partition: 1 }], "latest")).get(`${topic}-1`), 1);
    // The new partition is read first, as another task would do.
    const [older, newer] = [0, 1].map((partition) => ({ topic, partition }));
    await admin.commitOffsets(`connect-${topic}`, [
      { ...older!, offset: 1 },
      { ...newer!, offset: 0 },
    ]);
    const upserts = { "write.method": "UPSERT" };
    await configure(topic, upserts);
    await untilIndexed(topic, "n", [2]);
    await configure(topic, upserts, sinkOffset(topic, 0));
    await remedied("moved-keys", worker.incidentsOf(topic), async () => {
      await until("the older upsert is written", async () => (await server.documents(topic)).get(key)?.["m"] === 1);
      await send(topic, { n: 2 }, { key });
      await untilIndexed(topic, "n", [2]);
      await worker.acknowledge(topic, "moved-keys");
    });
  });
}
