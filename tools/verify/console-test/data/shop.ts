// A small shop: topics in every format, groups that keep up and groups that do not, and traffic that rises and falls.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type ConsumerOptions, createConsumer, createProducer, type OutgoingRecord } from "@moldau/client";
import { createRegistryClient, writerFor } from "@moldau/serdes";
import { until } from "../../../support/cluster";
import type { Cluster } from "../programs";

const topics = { orders: 6, payments: 3, shipments: 3, "app-logs": 2, thumbnails: 1 };
const customers = ["ada", "grace", "edsger", "barbara", "alan", "donald", "radia"];
const cities = ["Praha", "Český Krumlov", "Mělník", "Dresden", "Linz"];
/** Orders that exist at the start, one for each minute before it. */
const FIRST_ORDERS = 120;
const TICK_MS = 500;

const payment = JSON.stringify({
  type: "record",
  name: "Payment",
  namespace: "shop",
  fields: [
    { name: "order", type: "long" },
    { name: "cents", type: "int", doc: "Including tax" },
    { name: "method", type: { type: "enum", name: "Method", symbols: ["CARD", "INVOICE"] } },
  ],
});
const shipment =
  'syntax = "proto3";\npackage shop;\nmessage Shipment { int32 order = 1; string city = 2; repeated string parcels = 3; }';

export async function openShop({
  admin,
  client,
  data,
}: Cluster): Promise<Record<"pause" | "close", () => Promise<void>>> {
  for (const [name, partitions] of Object.entries(topics))
    await admin.createTopic({ name, partitions, replicationFactor: 3, configs: { "min.insync.replicas": "2" } });
  const recordsOf = await recordMaker(readFileSync(join(data, "run/registry.url"), "utf8").trim());
  const producer = createProducer({ ...client, clientId: "checkout" });
  let sold = 0;
  const sell = (count: number, apartMs = 0) =>
    producer.sendAll(
      Array.from({ length: count }, (_, i) => recordsOf(sold++, Date.now() - (count - i) * apartMs)).flat(),
    );
  await sell(FIRST_ORDERS, 60_000);
  await producer.send({
    topic: "thumbnails",
    key: "sencha.png",
    value: Buffer.from("89504e470d0a1a0a0000000d49484452000000400000004008060000", "hex"),
  });
  const commit = (group: string, topic: keyof typeof topics, offset: number) =>
    admin.commitOffsets(
      group,
      Array.from({ length: topics[topic] }, (_, partition) => ({ topic, partition, offset })),
    );
  await commit("nightly-export", "orders", 10);
  await commit("fraud-check", "payments", 38);
  await commit("log-archive", "app-logs", 50);
  await admin.alterClientQuotas({ clientId: "nightly-export" }, { consumer_byte_rate: 5_000_000 });
  await admin.alterClientQuotas({ user: "partner" }, { producer_byte_rate: 1_000_000, request_percentage: 25 });

  const consume = async (topic: string, options: Partial<ConsumerOptions>) => {
    const consumer = createConsumer({ ...client, offsetReset: "earliest", maxWaitMs: 2_000, ...options });
    await consumer.subscribe([topic]);
    consumer.each(() => undefined).catch((error: Error) => console.error(`${options.clientId}: ${error.message}`));
    await until(`${options.clientId} has partitions`, () => consumer.assignment().length > 0);
    return consumer;
  };
  const consumers = [
    await consume("orders", { groupId: "billing", clientId: "billing-1", heartbeatIntervalMs: 1_000 }),
    await consume("orders", { groupId: "billing", clientId: "billing-2" }),
    await consume("shipments", { groupId: "tracking", clientId: "tracking-1", groupProtocol: "consumer" }),
  ];
  let isOpen = true;
  const selling = (async () => {
    for (let tick = 0; isOpen; tick++)
      await Promise.all([sell(Math.round(40 + 18 * Math.sin(tick / 70) + 9 * Math.sin(tick / 17))), delay(TICK_MS)]);
  })().catch((error: Error) => console.error(`checkout: ${error.message}`));
  return {
    pause() {
      isOpen = false;
      return selling;
    },
    close: async () => void (await Promise.all([producer, ...consumers].map((each) => each.close()))),
  };
}

/** Registers the schemas; the function returns the records of one order. */
async function recordMaker(url: string): Promise<(n: number, timestampMs: number) => OutgoingRecord[]> {
  const registry = createRegistryClient({ url, timeoutMs: 120_000 });
  const avro = await writerFor(registry, { schema: { schema: payment } }, { topic: "payments", isKey: false });
  const protobuf = await writerFor(
    registry,
    { schema: { schemaType: "PROTOBUF", schema: shipment } },
    { topic: "shipments", isKey: false },
  );
  registry.close();
  return (n, timestampMs) => {
    const [order, customer, city, cents] = [48_000 + n, customers[n % 7]!, cities[n % 5]!, 490 + ((n * 731) % 9_000)];
    const headers = [{ name: "source", value: Buffer.from(`till-${n % 1000}.web`) }];
    const to = (topic: keyof typeof topics, value: OutgoingRecord["value"]) => ({
      topic,
      partition: n % topics[topic],
      key: customer,
      value,
      headers,
      timestampMs,
    });
    return [
      to(
        "orders",
        JSON.stringify({
          order,
          customer,
          total: cents / 100,
          gift: n % 9 === 0,
          items: [{ sku: `TEA-${100 + (n % 37)}`, quantity: 1 + (n % 3) }],
          shipTo: { city },
        }),
      ),
      to("payments", avro.encode({ order, cents, method: n === 3 ? "INVOICE" : "CARD" }, "json")),
      to("shipments", protobuf.encode({ order, city, parcels: [`CZ${7_000_000 + n}`] }, "json")),
      to("app-logs", `INFO checkout: order ${order} of ${customer} accepted in ${12 + (n % 40)} ms`),
    ];
  };
}
