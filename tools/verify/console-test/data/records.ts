// Writes and reads records with a client, to prepare the browser's actions and to verify them.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createProducer, type IncomingRecord, type RecordToSend } from "@moldau/client";
import { createRegistryClient, type RegistryClient } from "@moldau/serdes";
import type { Cluster } from "../programs";

/** Typed into every field. `Tester.check` fails if any of it becomes an element. */
export const MARKUP = `<img src=x onerror="document.title='run'"><b>bold</b>/?#%`;

export async function send({ client }: Cluster, records: readonly RecordToSend[]): Promise<void> {
  const producer = createProducer(client);
  await producer.sendAll(records).finally(() => producer.close());
}

/** All records of a partition. */
export async function recordsOf({ admin }: Cluster, topic: string, partition = 0): Promise<IncomingRecord[]> {
  const at = { topic, partition };
  const [offset] = (await admin.listOffsets([at], "earliest")).values();
  return [...(await admin.readRecords({ ...at, offset: offset! }, { bytesMax: 16 * 1024 * 1024 })).records];
}

export function textOf(bytes: Uint8Array | null | undefined, encoding: BufferEncoding = "utf8"): string | null {
  return bytes ? Buffer.from(bytes).toString(encoding) : null;
}

export function registryOf({ data, client: { tls, sasl } }: Cluster): RegistryClient {
  const url = readFileSync(join(data, "run/registry.url"), "utf8").trim();
  return createRegistryClient({ url, tls, auth: sasl && "password" in sasl ? sasl : undefined, timeoutMs: 120_000 });
}

export function avroRecord(fields: object[]): string {
  return JSON.stringify({ type: "record", name: "Refund", fields });
}
