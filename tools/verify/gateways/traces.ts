import assert from "node:assert/strict";
import { createAdmin, createProducer, createShareConsumer } from "@moldau/client";
import { eventually, until } from "../../support/cluster";
import { Application, type Library } from "./application";
import type { Collector, Span } from "./collector";
import { bootstrapOf, metricOf, type Node, type Site } from "./site";

const CODECS = ["none", "gzip", "snappy", "lz4", "zstd"];
const RATE = 1_000;
const WHOLE_MIN = 0.99;

interface Setting {
  site: Site;
  collector: Collector;
  /** A gateway of another pool, for the consumers. */
  readers: Node;
  seconds: number;
}

export async function checkTraces(library: Library, { site, collector, readers, seconds }: Setting): Promise<string> {
  const topic = `traced-${library}`;
  const groups = [`billing-${library}`, `shipping-${library}`];
  const admin = createAdmin(site.client());
  await admin.createTopic({ name: topic, partitions: 3 }).finally(() => admin.close());
  const application = new Application(library, { site, topic, collectorUrl: collector.url });
  try {
    for (const group of groups) await application.consume(bootstrapOf([readers]), group);
    const sampled = new Map<string, string[]>();
    for (const codec of library === "kafkajs" ? CODECS.slice(0, 2) : CODECS) {
      await application.produce(bootstrapOf([site.gateway]), { codec, rate: RATE, ids: ["shop"] });
      await application.acknowledges(RATE * seconds);
      await application.finish();
      sampled.set(codec, [...application.sampled]);
      application.sampled.clear();
    }
    assert.deepEqual(application.errors, []);
    assert.equal(await metricOf(readers, 'moldau_gateway_rack_bytes_total{direction="produce"'), 0);
    assert.equal(await metricOf(site.gateway, 'moldau_gateway_rack_bytes_total{direction="fetch"'), 0);
    const results = () =>
      [...sampled].map(([codec, ids]) => {
        const gaps = ids.flatMap(
          (id) =>
            gapIn(
              collector.spans.filter(({ traceId }) => traceId === id),
              topic,
              groups,
            ) ?? [],
        );
        const text = `${codec} ${ids.length - gaps.length} of ${ids.length}`;
        assert(1 - gaps.length / ids.length >= WHOLE_MIN, `${text}; missing: ${[...new Set(gaps)].join(", ")}`);
        return text;
      });
    return `whole traces of ${library}: ${(await eventually(results, { intervalMs: 1_000 })).join(", ")}`;
  } finally {
    await application.program.stop("SIGKILL");
  }
}

/** A share group receives a sampled record from a broker that was a follower when it was written. */
export async function checkDeliveryByNewLeader({ site, collector, readers }: Omit<Setting, "seconds">): Promise<void> {
  const [topic, traceId] = ["jobs", "c".repeat(32)];
  await using admin = createAdmin(site.client());
  await using producer = createProducer({ ...site.client(), compression: "zstd" });
  await admin.createTopic({ name: topic, partitions: 1 });
  const headers = { traceparent: `00-${traceId}-00f067aa0ba902b7-01` };
  await producer.sendAll([
    { topic, value: "first" },
    { topic, value: "second", headers },
  ]);
  const partition = async () => (await admin.describeTopics([topic]))[0]!.partitions[0]!;
  const { leader, replicas } = await partition();
  await admin.reassignPartitions([{ topic, partition: 0, replicas: replicas.filter((id) => id !== leader) }]);
  await until("the leader has changed", async () => (await partition()).leader !== leader);
  await using consumer = createShareConsumer({ ...site.client(readers), groupId: "workers", offsetReset: "earliest" });
  await consumer.subscribe([topic]);
  const { attributes } = await until("the delivery's span", async () => {
    await consumer.poll(500);
    return collector.spans.find((span) => span.traceId === traceId && span.name === "deliver");
  });
  assert.deepEqual([attributes["messaging.kafka.offset"], attributes["messaging.consumer.group.name"]], [1, "workers"]);
}

/** The first step that is not below the producer's own span; undefined if the trace is whole. */
function gapIn(spans: readonly Span[], topic: string, groups: readonly string[]): string | undefined {
  const below = (parents: readonly Span[], ...names: string[]) =>
    spans.filter(
      ({ name, parentSpanId }) => names.includes(name) && parents.some(({ spanId }) => spanId === parentSpanId),
    );
  const offsetOf = (span: Span) => Number(span.attributes["messaging.kafka.offset"]);
  const partitionOf = (span: Span) => span.attributes["messaging.destination.partition.id"];
  const producer = spans.filter(({ parentSpanId }) => !parentSpanId);
  if (producer.length === 0) return "producer";
  const gateway = below(producer, "kafka.Produce", "produce");
  if (gateway.length === 0) return "gateway";
  for (const name of [`wait in ${topic}`, "deliver"]) {
    const reached = below(producer, name).map((span) => span.attributes["messaging.consumer.group.name"]);
    if (!groups.every((group) => reached.includes(group))) return name;
  }
  const record = below(producer, "deliver")[0]!;
  const hasRecord = (write: Span) => {
    const index = offsetOf(record) - offsetOf(write);
    return (
      partitionOf(write) === partitionOf(record) &&
      index >= 0 &&
      index < Number(write.attributes["messaging.batch.message_count"])
    );
  };
  const appends = below([...gateway, ...below(gateway, "broker call")], "broker append").filter((append) =>
    below([append], "write").some(hasRecord),
  );
  if (appends.length === 0) return "append";
  const followers = below(
    below(gateway, "replicate to follower").filter((span) => partitionOf(span) === partitionOf(record)),
    "follower write",
  );
  return new Set(followers.map((span) => span.attributes["moldau.node.id"])).size === 2 ? undefined : "replication";
}
