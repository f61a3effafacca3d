// Keys that have moved to the partition of another task, which has already written their newer records.
import assert from "node:assert/strict";
import { createAdmin, createProducer } from "@moldau/client";
import { type SinkRecord, testSink } from "@moldau/connect";
import { searchSink } from "@moldau/connectors-search";
import { freePort, startLocalCluster, until } from "../../../support/cluster";
import { ConnectApi } from "../../../support/connect/connect-api";
import type { OpenSearchServer } from "../../../support/connect/opensearch-server";

const KEYS = Array.from({ length: 60 }, (_, index) => `k${index}`);

/** The sink reads one partition at a time, in a new task, and the new partition first. */
export async function checkAddedPartitions(server: OpenSearchServer): Promise<void> {
  const [topic, port] = ["grown", await freePort()];
  const cluster = await startLocalCluster({
    args: ["--connect-port", String(port)],
    config: { "group.initial.rebalance.delay.ms": 0 },
  });
  const { bootstrap } = cluster;
  const [api, admin] = [new ConnectApi(`http://127.0.0.1:${port}`), createAdmin({ bootstrap })];
  const produce = (keys: readonly string[], n: number) => {
    const producer = createProducer({ bootstrap });
    return producer
      .sendAll(keys.map((key) => ({ topic, key, value: JSON.stringify({ n }) })))
      .finally(() => producer.close());
  };
  try {
    await admin.createTopic({ name: topic, partitions: 2 });
    await produce(KEYS, 1);
    await admin.createPartitions(topic, 3);
    await produce(KEYS.slice(10), 2);
    const partitions = [2, 1, 0].map((partition) => ({ topic, partition }));
    const ends = await admin.listOffsets(partitions, "latest");
    for (const own of partitions) {
      const name = `sink${own.partition}`;
      await admin.commitOffsets(
        `connect-${name}`,
        partitions.map((each) => ({ ...each, offset: each === own ? 0 : ends.get(`${topic}-${each.partition}`)! })),
      );
      await api.put(name, {
        "connector.class": "ElasticsearchSinkConnector",
        "connection.url": server.url,
        topics: topic,
        "key.converter": "StringConverter",
        "value.converter": "JsonConverter",
        "value.converter.schemas.enable": false,
      });
      const isWritten = async () =>
        (await api.healthyStatus(name)) &&
        (await admin.committedOffsets(`connect-${name}`)).every(
          ({ partition, offset }) => offset === ends.get(`${topic}-${partition}`),
        );
      await until("the partition is written", isWritten, { intervalMs: 300 });
    }
    assert.deepEqual(
      await server.documents(topic),
      new Map(KEYS.map((key, index) => [key, { n: index < 10 ? 1 : 2 }])),
    );
  } finally {
    await admin.close();
    await cluster.stop("SIGKILL");
  }
}

/** The newer record appears while the older one is being written. */
export async function checkOvertaken(server: OpenSearchServer): Promise<void> {
  const record = { topic: "overtaken", originalTopic: "overtaken", key: "k" };
  const reads = [[], [{ ...record, partition: 1, offset: 0, timestampMs: 2, value: { n: 2 } }]];
  async function* readAfterMove() {
    yield reads.shift() ?? [];
  }
  const start: typeof searchSink.start = (context) => searchSink.start({ ...context, readAfterMove });
  const sink = await testSink({ ...searchSink, start }, { config: { "connection.url": server.url } });
  await sink.put([{ ...record, offset: 50, timestampMs: 1, value: { n: 1 } }]).finally(() => sink.close());
  assert.deepEqual(await server.documents(record.topic), new Map([["k", { n: 2 }]]));
}

/** The newer upsert of each key has been written. The older ones have the same fields, others, and both. */
export async function checkMovedUpserts(server: OpenSearchServer): Promise<void> {
  const topic = "moved-upserts";
  const older = { same: { n: 1 }, other: { m: 1 }, late: { n: 1 }, both: { n: 1, m: 1 } };
  const place = { topic, originalTopic: topic, partition: 1, timestampMs: 2 };
  let reads: SinkRecord[][] = [];
  async function* readAfterMove() {
    yield reads.shift() ?? [];
  }
  const start: typeof searchSink.start = (context) => searchSink.start({ ...context, readAfterMove });
  const lines: string[] = [];
  const config = { "connection.url": server.url, "write.method": "upsert" };
  const sink = await testSink({ ...searchSink, start }, { config, onLog: (_, line) => lines.push(line) });
  for (const [offset, [key, value]] of Object.entries(older).entries()) {
    const newer = { ...place, key, offset, value: { n: 2 } };
    await sink.put([newer]);
    reads = key === "late" ? [[], [newer]] : [[newer]];
    await sink.put([{ ...newer, partition: 0, timestampMs: 1, value }]);
    assert.equal(lines.join().includes("share only some fields"), key === "both");
  }
  await sink.close();
  const documents = await server.documents(topic);
  assert.deepEqual(
    ["same", "other", "late"].map((key) => documents.get(key)),
    [{ n: 2 }, { n: 2, m: 1 }, { n: 2 }],
  );
}
