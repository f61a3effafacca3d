// Runs the connector in this process, without a worker.
import { mariadbSource, mysqlSource } from "@moldau/connectors-mysql";
import { type SourceHarness, type SourceRecord, type StoredOffset, type Struct, testSource } from "@moldau/connect";
import type { MysqlServer } from "../../../support/connect/mysql-server";
import { type Config, connectorConfig } from "./scenario";

export interface Change {
  readonly op: string;
  readonly before: Struct | null;
  readonly after: Struct | null;
  readonly source: Struct;
}

export interface LocalOptions {
  readonly config?: Config;
  readonly offsets?: readonly StoredOffset[];
  readonly isExactlyOnce?: boolean;
  readonly tolerateErrors?: boolean;
  readonly warnings?: string[];
}

/** The topic of the records that stand for checkpoints. */
export const CHECKPOINT = "checkpoint";

/** By default, there are no schema change events and no tombstones. Checkpoints appear as records. */
export function startLocal(server: MysqlServer, database: string, options: LocalOptions = {}): Promise<SourceHarness> {
  const source = server.flavor === "mysql" ? mysqlSource : mariadbSource;
  const { "connector.class": _, ...connection } = connectorConfig(server, "local", database);
  return testSource(
    {
      ...source,
      async *read(context) {
        for await (const items of source.read(context)) {
          yield [items]
            .flat()
            .map((item) => (item.topic === undefined ? { ...item, topic: CHECKPOINT, value: null } : item));
        }
      },
    },
    {
      ...options,
      config: { ...connection, "include.schema.changes": false, "tombstones.on.delete": false, ...options.config },
      onLog: (level, message) => void (level === "warn" && options.warnings?.push(message)),
    },
  );
}

export function changeOf(record: SourceRecord): Change {
  return record.value as unknown as Change;
}

/** The next `count` records. It continues to the next checkpoint, which must follow them directly. */
export async function takeRecords(task: SourceHarness, count: number): Promise<SourceRecord[]> {
  const records: SourceRecord[] = [];
  for (;;) {
    const [record] = await task.take(1);
    if (record === undefined) throw new Error(`The task ended after ${records.length} of ${count} records.`);
    if (record.topic !== CHECKPOINT) records.push(record);
    else if (records.length === count) return records;
    if (records.length > count) throw new Error(`The task produced more than ${count} records.`);
  }
}

export async function withLocal<T>(
  server: MysqlServer,
  database: string,
  options: LocalOptions,
  use: (task: SourceHarness) => Promise<T>,
): Promise<T> {
  const task = await startLocal(server, database, options);
  try {
    return await use(task);
  } finally {
    await task.close();
  }
}
