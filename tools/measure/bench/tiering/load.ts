import { randomBytes } from "node:crypto";
import { type Admin, createProducer } from "@moldau/client";
import { until } from "../../../support/cluster";

/** Large records keep the client cheap, so that the broker and the store determine the result. */
export const RECORD_BYTES = 64 * 1024;
export const BATCH_BYTES = 1_000_000;
const value = randomBytes(RECORD_BYTES);
const RECORDS_PER_SEND = 15;
export const RECORD_BYTES_PER_BATCH = RECORDS_PER_SEND * RECORD_BYTES;
const SENDS_IN_FLIGHT = 4;

/** Without this key, the bucket would get a copy of the topic. */
export const NOT_IN_BUCKET = { "remote.storage.enable": "false" };

/** Writes to partition 0 as fast as it can. */
export async function fill(bootstrap: readonly string[], topic: string, bytes: number): Promise<void> {
  await using producer = createProducer({ bootstrap, batchBytesMax: BATCH_BYTES, lingerMs: 0, timeoutMs: 120_000 });
  const records = Array.from({ length: RECORDS_PER_SEND }, () => ({ topic, partition: 0, value }));
  let left = bytes;
  const send = async (): Promise<void> => {
    while (left > 0) {
      const count = Math.min(RECORDS_PER_SEND, Math.ceil(left / RECORD_BYTES));
      left -= count * RECORD_BYTES;
      await producer.send(records.slice(0, count));
    }
  };
  await Promise.all(Array.from({ length: SENDS_IN_FLIGHT }, send));
}

export async function replicaOf(admin: Admin, topic: string, brokerId = 1) {
  const [broker] = await admin.describeLogDirs([brokerId]);
  return broker!.dirs.flatMap(({ replicas }) => replicas).find((replica) => replica.topic === topic);
}

/** Waits until all closed segments are uploaded, and the local log has at most `localBytes`. */
export async function untilTiered(admin: Admin, topic: string, localBytes = Infinity): Promise<void> {
  await until(`${topic} is uploaded`, async () => {
    const replica = await replicaOf(admin, topic);
    return replica?.remote?.uploadLagBytes === 0 && replica.remote.bytes > 0 && replica.bytes <= localBytes;
  });
}
