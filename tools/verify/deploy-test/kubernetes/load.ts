import assert from "node:assert/strict";
import { createAdmin, createConsumer } from "@moldau/client";
import { eventually } from "../../../support/cluster";
import { delay, monotonicMs } from "../../chaos/cluster/machine";
import { waitFor } from "../check";
import { type Access, type Client, clientOptions, type ClientTask, kafkajs, ownClient, PARTITIONS } from "./clients";
import { kcatClients } from "./kcat";

const PAUSE_MS = 100;
const BATCH = 20;
let runs = 0;
/** The number of keys in each topic of the finished runs. */
const written = new Map<string, number>();

export async function earlierRecordsRemain(access: Access): Promise<string> {
  let total = 0;
  for (const [topic, keyCount] of written) total += await countStored(access, topic, keyCount);
  return `${total} earlier records are readable`;
}

/**
 * Runs `work` while clients write and read: this project's inside of Kubernetes, the others outside. No client may see an error, each
 * group must get every record, and afterwards all records must still be there. Returns the figures.
 * With `mayStall`, a send that has timed out is repeated, and kafkajs, whose default retries end within seconds, is omitted.
 */
export async function underLoad(
  { inside, outside }: { inside: Access; outside: Access },
  work: () => Promise<void>,
  { mayStall = false } = {},
): Promise<string> {
  runs++;
  const streams = await Promise.all([
    startStream("moldau", ownClient, { ...inside, mayStall }),
    ...(mayStall ? [] : [startStream("kafkajs", kafkajs, outside)]),
    ...kcatClients({ mayStall }).map(([name, open]) => startStream(name, open, outside)),
  ]);
  await work();
  return `${mayStall ? "" : "no error, "}nothing lost; ${(await Promise.all(streams.map((finish) => finish()))).join(", ")}`;
}

/** Resolves when records flow, with the function that ends and judges the stream. */
async function startStream(
  name: string,
  open: (task: ClientTask) => Promise<Client>,
  access: Access & { mayStall?: boolean },
) {
  const topic = `${name}-${runs}`;
  const bounded = <T>(what: string, work: Promise<T>) => waitFor(() => `${name} ${what}`, work);
  const admin = createAdmin(clientOptions(access));
  const created = admin.createTopic({ name: topic, partitions: PARTITIONS }).finally(() => admin.close());
  await bounded("has its topic", created);
  const sentMs: number[] = [];
  const delaysMs = new Map<number, number>();
  const onError = (error: unknown) => assert.fail(`${name} has seen an error: ${String(error)}`);
  const onRecord = (key: string) => {
    if (!delaysMs.has(+key)) delaysMs.set(+key, monotonicMs() - sentMs[+key]!);
  };
  const client = await bounded("connects", open({ ...access, topic, onRecord, onError }));
  const nextKeys = () => Array.from({ length: BATCH }, () => String(sentMs.push(monotonicMs()) - 1));
  let isOver = false;
  let timeouts = 0;
  const send = (keys: readonly string[]): Promise<unknown> =>
    client.send(keys).catch((error: unknown) => {
      if (!access.mayStall || !/not acknowledged within/.test(String(error))) throw error;
      timeouts++;
      return send(keys);
    });
  const sending = (async () => {
    while (!isOver) await Promise.all([bounded("has sent its records", send(nextKeys())), delay(PAUSE_MS)]);
  })().catch(onError);
  await eventually(() => assert(delaysMs.size > 0, `${name} reads nothing`));
  const startMs = monotonicMs();

  return async (): Promise<string> => {
    isOver = true;
    await sending;
    await bounded("closes its producer", client.closeProducer());
    await eventually(() =>
      assert.equal(
        delaysMs.size,
        sentMs.length,
        `the group of ${name} has ${delaysMs.size} of ${sentMs.length} records`,
      ),
    );
    await bounded("closes its consumer", client.closeConsumer());
    written.set(topic, sentMs.length);
    const stored = await bounded("reads its topic again", countStored(access, topic, sentMs.length));
    if (client.isIdempotent && timeouts === 0) assert.equal(stored, sentMs.length, `${name} has duplicates`);
    // The time in which the group formed does not count, but a record that was under way at the start does.
    const slowestMs = [...delaysMs].reduce(
      (most, [key, ms]) => Math.max(most, ms - Math.max(0, startMs - sentMs[key]!)),
      0,
    );
    return `${name} ${sentMs.length} records (slowest ${(slowestMs / 1000).toFixed(1)} s${timeouts > 0 ? `, repeated sends: ${timeouts}` : ""})`;
  };
}

/** Reads a topic anew until it has seen so many different keys; returns the number of records. */
async function countStored(access: Access, topic: string, keyCount: number): Promise<number> {
  const consumer = createConsumer(clientOptions(access));
  await consumer.assign(Array.from({ length: PARTITIONS }, (_, partition) => ({ topic, partition, offset: 0 })));
  const keys: string[] = [];
  await eventually(async () => {
    for (let records; (records = await consumer.poll(1_000)).length > 0;) {
      keys.push(...records.map(({ key }) => String(key)));
    }
    assert.equal(new Set(keys).size, keyCount, `${topic} has lost records`);
  });
  await consumer.close();
  return keys.length;
}
