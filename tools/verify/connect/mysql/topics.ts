import { createAdmin, createConsumer } from "@moldau/client";
import { until } from "../../../support/cluster";
import type { ConnectApi } from "../../../support/connect/connect-api";
import type { Config } from "./scenario";

export interface TextRecord {
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: Readonly<Record<string, string | null>>;
}

/** Routes all records of a connector to one topic, which keeps their order. */
export function routedTo(topic: string): Config {
  return {
    transforms: "route",
    "transforms.route.type": "org.apache.kafka.connect.transforms.RegexRouter",
    "transforms.route.regex": ".*",
    "transforms.route.replacement": topic,
  };
}

/** Passes the committed records of a topic to `onRecord`, until that has returned true. It fails if the connector does. */
export async function readTopic(
  { bootstrap, topic, api, connector }: { bootstrap: string[]; topic: string; api?: ConnectApi; connector?: string },
  onRecord: (record: TextRecord) => boolean,
): Promise<void> {
  const consumer = createConsumer({ bootstrap, isolation: "read_committed" });
  const admin = createAdmin({ bootstrap });
  const text = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString();
  try {
    await until(`the connector has created ${topic}`, async () => {
      await api?.healthyStatus(connector ?? topic);
      return (await admin.listTopics()).some(({ name }) => name === topic);
    });
    await consumer.assign([{ topic, partition: 0, offset: "earliest" }]);
    await until(`the last record is in ${topic}`, async () => {
      await api?.healthyStatus(connector ?? topic);
      for (const { key, value, headers } of await consumer.poll(500, 5000)) {
        const named = Object.fromEntries(headers.map((header) => [header.name, text(header.value)]));
        if (onRecord({ key: text(key), value: text(value), headers: named })) return true;
      }
      return false;
    });
  } finally {
    await Promise.all([consumer.close(), admin.close()]);
  }
}
