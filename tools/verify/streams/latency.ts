// npm run verify -- streams-latency: what a repartition adds to the delay of a result when there is little traffic.
// It sends records for 54 s in all.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { createAdmin, createProducer } from "@moldau/client";
import { KafkaStreams, Serdes, StreamsBuilder, TimeWindows } from "@moldau/streams";
import { startCluster } from "@moldau/testkit";
import { until } from "../../support/cluster";

const RECORDS = { warmUp: 3, measured: 15, intervalMs: 500 };
const PARTITIONS = 4;
const text = { key: Serdes.string, value: Serdes.string };

async function measure(
  bootstrap: string[],
  stateDir: string,
  processingGuarantee: "at_least_once" | "exactly_once_v2",
  repartitions: number,
): Promise<number[]> {
  const topic = `${processingGuarantee}-${repartitions}`;
  const [admin, producer] = [createAdmin({ bootstrap }), createProducer({ bootstrap })];
  await admin.createTopic({ name: topic, partitions: PARTITIONS });
  const delays: number[] = [];
  const builder = new StreamsBuilder();
  let stream = builder.stream(topic, text);
  for (let hop = 0; hop < repartitions; hop++)
    stream = stream.selectKey((key) => `${key}.`).repartition({ name: `hop${hop}`, ...text });
  stream
    .groupByKey()
    .windowedBy(TimeWindows.of({ sizeMs: 60_000 }))
    .reduce((_earlier, sentMs) => sentMs, { name: "latest", caching: false })
    .toStream()
    .foreach((_key, sentMs) => void delays.push(performance.now() - Number(sentMs)));
  const streams = new KafkaStreams(builder.build(), { applicationId: topic, bootstrap, stateDir, processingGuarantee });
  await streams.start();
  const count = RECORDS.warmUp + RECORDS.measured;
  for (let index = 0; index < count; index++)
    await Promise.all([
      producer.send({ topic, key: `k${index}`, value: String(performance.now()) }),
      delay(RECORDS.intervalMs),
    ]);
  try {
    await until(`${topic} has all results`, () => delays.length + streams.status().droppedLate >= count);
  } catch (error) {
    console.error(streams.status());
    throw error;
  } finally {
    await Promise.all([streams.close(), producer.close(), admin.close()]);
  }
  return delays.slice(RECORDS.warmUp).sort((a, b) => a - b);
}

async function main(): Promise<void> {
  const cluster = await startCluster();
  const stateDir = mkdtempSync(join(tmpdir(), "moldau-streams-latency-"));
  try {
    for (const guarantee of ["at_least_once", "exactly_once_v2"] as const) {
      for (const repartitions of [0, 1, 3]) {
        const delays = (await measure([...cluster.bootstrap], stateDir, guarantee, repartitions)).map(Math.round);
        console.log(
          `${guarantee}, ${repartitions} repartitions: median ${delays[delays.length >> 1]} ms, highest ${delays.at(-1)} ms`,
        );
      }
    }
  } finally {
    await cluster.stop();
    rmSync(stateDir, { recursive: true, force: true });
  }
}

void main();
