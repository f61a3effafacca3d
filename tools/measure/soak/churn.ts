// What happens in an hour of the played month. No name is used twice, so whatever the server keeps for a name adds up.
import { randomBytes } from "node:crypto";
import {
  type Admin,
  type ClientOptions,
  createAdmin,
  createConsumer,
  createProducer,
  createTransactionalProducer,
} from "@moldau/client";

const CODECS = ["none", "lz4", "gzip", "snappy"] as const;
const PROTOCOLS = ["classic", "consumer"] as const;
const TRANSACTIONS = 6;
const RECORDS = 40;
const TOPIC_LIFE_HOURS = 6;
/** The one topic that stays: it collects the state of producers and the offsets of groups, until they expire. */
const LASTING = "lasting";
const TIMEOUT_MS = 120_000;
const noise = randomBytes(256 * 1024);

export const EACH_HOUR = {
  topics: 1,
  groups: PROTOCOLS.length,
  clients: 2 + CODECS.length + PROTOCOLS.length,
  transactions: TRANSACTIONS,
};

/** The server's periods, in played time. Offsets, transactional ids and records are kept for two days, so that the month sees many expire. */
export function configFor(hourMs: number): Record<string, number> {
  const hours = (count: number): number => Math.ceil(count * hourMs);
  return {
    "offsets.retention.minutes": Math.ceil(hours(48) / 60_000),
    "offsets.retention.check.interval.ms": hours(2),
    "transactional.id.expiration.ms": hours(48),
    "transaction.remove.expired.transaction.cleanup.interval.ms": hours(2),
    "producer.id.expiration.ms": hours(24),
    "producer.id.expiration.check.interval.ms": hours(2),
    "log.retention.ms": hours(48),
    "log.retention.check.interval.ms": hours(2),
    "log.roll.ms": hours(48),
    "log.cleaner.backoff.ms": hours(2),
    "log.cleaner.delete.retention.ms": hours(24),
    "log.segment.delete.delay.ms": hours(1),
    "metadata.log.max.snapshot.interval.ms": hours(24),
    "group.initial.rebalance.delay.ms": 0,
  };
}

/** @throws if a request fails, or a group does not get exactly the committed records */
export async function playHour(bootstrap: string[], hour: number): Promise<void> {
  const client = (name: string) => ({ bootstrap, clientId: `${name}-${hour}`, timeoutMs: TIMEOUT_MS });
  const topic = `topic-${hour}`;
  await using admin = createAdmin(client("admin"));
  if (hour === 0) await admin.createTopic({ name: LASTING, partitions: 3 });
  await admin.createTopic({ name: topic, partitions: 3 });
  if (hour >= TOPIC_LIFE_HOURS) await admin.deleteTopic(`topic-${hour - TOPIC_LIFE_HOURS}`);

  await Promise.all(
    CODECS.map(async (compression) => {
      await using producer = createProducer({ ...client(compression), compression });
      // Sizes vary, as those that fragment an allocator do.
      const bytesMax = compression === "none" ? 40_000 : 2000;
      const value = (at: number) => noise.subarray(at * 4000).subarray(0, (hour * 7919 + at * 104_729) % bytesMax);
      await producer.sendAll([
        ...Array.from({ length: RECORDS }, (_, at) => ({ topic, key: `${at}`, value: value(at) })),
        { topic: LASTING, key: topic, value: value(0) },
      ]);
    }),
  );

  if (hour % 24 === 12) await playBatchJob(admin, client("job"), Math.floor(hour / 24));

  await using producer = createTransactionalProducer({ ...client("transactions"), transactionalId: `id-${hour}` });
  for (let at = 0; at < TRANSACTIONS; at++) {
    await producer.beginTransaction();
    await producer.sendAll([topic, LASTING].map((topic) => ({ topic, key: `${at}`, value: "paid" })));
    await (at === 0 ? producer.abortTransaction() : producer.commitTransaction());
  }

  const committed = CODECS.length * RECORDS + TRANSACTIONS - 1;
  await Promise.all(
    PROTOCOLS.map(async (groupProtocol) => {
      const groupId = `${groupProtocol}-${hour}`;
      await using consumer = createConsumer({
        ...client(groupProtocol),
        ...({ groupId, groupProtocol, offsetReset: "earliest", isolation: "read_committed" } as const),
      });
      await consumer.subscribe([topic]);
      const deadlineMs = performance.now() + TIMEOUT_MS;
      let read = 0;
      while (read < committed && performance.now() < deadlineMs) read += (await consumer.poll(1000)).length;
      if (read !== committed) throw new Error(`group ${groupId} read ${read} of ${committed} records`);
      await consumer.close({ commit: true });
      // Half of the groups are deleted; the others are left to expire.
      if (hour % 2 === 0) await admin.deleteGroup(groupId);
      else await admin.commitOffsets(groupId, [{ topic: LASTING, partition: 0, offset: 0 }]);
    }),
  );
}

/** Once a day, 10 to 50 MB go through a compacted topic as fast as they can: a peak whose memory has to be given back. */
async function playBatchJob(admin: Admin, client: ClientOptions, day: number): Promise<void> {
  const topic = `job-${day}`;
  const partitions = [0, 1, 2, 3].map((partition) => ({ topic, partition, offset: 0 }));
  const configs = { "cleanup.policy": "compact", "segment.bytes": "2000000" };
  await admin.createTopic({ name: topic, partitions: partitions.length, configs });
  if (day > 0) await admin.deleteTopic(`job-${day - 1}`);
  const length = 250 * (1 + ((day * 3) % 5));
  await Promise.all(
    partitions.map(async (at) => {
      const compression = at.partition === 0 ? "zstd" : "none";
      await using producer = createProducer({ ...client, compression, batchBytesMax: 900_000 });
      const value = (i: number) => noise.subarray(i * 100).subarray(0, 10_000);
      await producer.sendAll(Array.from({ length }, (_, i) => ({ ...at, key: `${i % 200}`, value: value(i) })));
      await using consumer = createConsumer(client);
      await consumer.assign([at]);
      while (consumer.assignment()[0]!.position < length) {
        if ((await consumer.poll(TIMEOUT_MS)).length === 0) throw new Error(`${topic} has lost its last records`);
      }
    }),
  );
}
