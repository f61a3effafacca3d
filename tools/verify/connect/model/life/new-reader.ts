// A reader that has never seen a capture's topics. It shares only the client and the converters with the capture.
import { type Admin, createPartitionReaders, type IncomingRecord } from "@moldau/client";
import { formatJson, type SinkRecord, type Struct } from "@moldau/connect";
import type { CommitMark } from "@moldau/extensions";
import { converterOf } from "../../../../../libs/connectors/converters/src/testing/order";

export interface Cluster {
  readonly bootstrap: string[];
  readonly admin: Admin;
  readonly registryUrl: string;
}

/** The committed records of a topic's only partition, before `end`. */
export async function readTopic(
  { bootstrap, admin }: Omit<Cluster, "registryUrl">,
  topic: string,
  end?: number,
): Promise<IncomingRecord[]> {
  const offsetAt = async (which: "earliest" | "latest") =>
    (await admin.listOffsets([{ topic, partition: 0 }], which, { isolation: "read_committed" })).get(`${topic}-0`)!;
  const [start, stop] = [await offsetAt("earliest"), Math.min(end ?? Infinity, await offsetAt("latest"))];
  let wake = (): void => undefined;
  const readers = createPartitionReaders({
    bootstrap,
    isolation: "read_committed",
    maxWaitMs: 50,
    onReadable: () => wake(),
  });
  const reader = readers.open({ topic, partition: 0, offset: start });
  const records: IncomingRecord[] = [];
  try {
    while (start < stop) {
      const batch = reader.read(1000);
      records.push(...batch.filter(({ offset }) => offset < stop));
      if (reader.position >= stop) break;
      if (batch.length === 0) await new Promise<void>((resolve) => void setTimeout((wake = resolve), 100));
    }
    return records;
  } finally {
    await readers.close();
  }
}

export async function readMarks(cluster: Cluster, prefix: string): Promise<CommitMark[]> {
  const records = await readTopic(cluster, `${prefix}-commits`);
  return records.map(({ value }) => JSON.parse(Buffer.from(value!).toString()) as CommitMark);
}

/** What a log cleaner leaves when all tombstones have expired. It compares the bytes of keys. */
export function afterCompaction<R extends Pick<IncomingRecord, "key" | "value">>(records: readonly R[]): R[] {
  const idOf = ({ key }: R): string => Buffer.from(key ?? []).toString("hex");
  const last = new Map(records.map((record) => [idOf(record), record]));
  return records.filter((record) => record.key !== null && record.value !== null && last.get(idOf(record)) === record);
}

/** The last event of each row that exists. It compares the values of keys. */
export function rowsOf<R extends Pick<SinkRecord, "key" | "value">>(events: readonly R[]): R[] {
  const rows = new Map<string, R>();
  for (const event of events) {
    if ((event.value as Struct | null)?.after) rows.set(formatJson(event.key), event);
    else rows.delete(formatJson(event.key));
  }
  return [...rows.values()];
}

export async function decode({ registryUrl }: Cluster, format: "Avro" | "Json", records: readonly IncomingRecord[]) {
  const keys = {
    "schema.registry.url": registryUrl,
    "replace.null.with.default": "false",
    "ignore.default.for.nullables": "true",
  };
  const converter = await converterOf(format, keys);
  const events: SinkRecord[] = [];
  try {
    for (const { topic, partition, offset, key: keyBytes, value: valueBytes, headers: raw } of records) {
      const [key, value] = [
        await converter.deserialize(topic, keyBytes),
        await converter.deserialize(topic, valueBytes),
      ];
      const headers = raw.map(({ name, value }) => ({ key: name, value: value && Buffer.from(value).toString() }));
      const place = { topic, originalTopic: topic, partition, offset };
      events.push({
        ...place,
        headers,
        key: key.value,
        keySchema: key.schema,
        value: value.value,
        valueSchema: value.schema,
      });
    }
    return events;
  } finally {
    converter.close?.();
  }
}
