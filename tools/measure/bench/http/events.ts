// The events of a web shop, as the data of the HTTP benchmarks.
import { SeededRandom } from "@moldau/base";
import { createAdmin, createProducer } from "@moldau/client";
import { createRegistryClient, writerFor } from "@moldau/serdes";

const TYPES = ["page_view", "add_to_cart", "purchase", "search"];
const CITIES = ["Linz", "Leeds", "Lyon", "Austin", "Osaka", "Porto", "Cork", "Perth", "Mělník", "São Paulo"];
const FIELDS = {
  id: "string",
  type: "string",
  user: "int",
  ts: "long",
  url: "string",
  city: "string",
  amount: "double",
};
const SENT_TOGETHER = 5_000;

export const EVENT_SCHEMA = JSON.stringify({
  type: "record",
  name: "Event",
  fields: Object.entries(FIELDS).map(([name, type]) => ({ name, type })),
});

/** About 180 bytes as JSON. Users are below a million. */
export function eventOf(random: SeededRandom) {
  const hex = (digits: number) => Array.from({ length: digits }, () => random.below(16).toString(16)).join("");
  return {
    id: [8, 4, 4, 4, 12].map(hex).join("-"),
    type: random.pick(TYPES),
    user: random.below(1e6),
    ts: 18e11 + random.below(1e8),
    url: `https://shop.example/products/${random.below(5_000)}`,
    city: random.pick(CITIES),
    amount: random.below(2e4) / 100,
  };
}

export interface EventTopic {
  readonly topic: string;
  readonly count: number;
  readonly seed: number;
  readonly hasKeys?: boolean | undefined;
  /** With a registry, the values are Avro, and otherwise JSON. */
  readonly registryUrl?: string | undefined;
}

/** Creates a topic with six partitions, and fills it with events. */
export async function writeEvents(bootstrap: string, options: EventTopic): Promise<void> {
  const { topic, count, seed, hasKeys, registryUrl } = options;
  const [admin, producer] = [createAdmin({ bootstrap: [bootstrap] }), createProducer({ bootstrap: [bootstrap] })];
  const registry = registryUrl === undefined ? undefined : createRegistryClient({ url: registryUrl });
  await admin.createTopic({ name: topic, partitions: 6 });
  const avro = registry && (await writerFor(registry, { schema: { schema: EVENT_SCHEMA } }, { topic, isKey: false }));
  const random = new SeededRandom(seed);
  for (let sent = 0; sent < count; sent += SENT_TOGETHER) {
    const events = Array.from({ length: Math.min(SENT_TOGETHER, count - sent) }, () => eventOf(random));
    await producer.sendAll(
      events.map((event) => ({
        topic,
        key: hasKeys ? `user-${event.user}` : null,
        value: avro?.encode(event) ?? JSON.stringify(event),
      })),
    );
  }
  registry?.close();
  await Promise.all([admin.close(), producer.close()]);
}
