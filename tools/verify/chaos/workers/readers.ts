import { createAdmin, createConsumer } from "@moldau/client";
import { partitionName } from "../clients";
import { delay } from "../cluster/machine";
import { readMetadata } from "./administrator";
import { pollOnce, positionsOf, type Reading } from "./consumers";
import { life, noteError, nowMs, partitions, progress, record, task, untilItSucceeds } from "./context";

/** Reads the group's committed offsets once a second. */
export async function auditor(): Promise<void> {
  const admin = createAdmin({ bootstrap: task.bootstrap, clientId: task.process, timeoutMs: 10_000 });
  const groups = task.transactions ? [task.group, `${task.group}-txn`] : [task.group];
  const readAll = async () => {
    for (const group of groups) await readGroup(group);
  };
  const readGroup = async (group: string) => {
    const invokeMs = nowMs();
    // After an acknowledged EndTxn the old offsets stay visible until the marker has arrived, unless only stable ones are requested.
    const committed = await admin.committedOffsets(group, { requireStable: true });
    const offsets = new Map(committed.map((at) => [partitionName(at.topic, at.partition), at.offset] as const));
    for (const { topic, partition } of partitions) {
      record({
        type: "committed-read",
        process: task.process,
        group,
        partition: partitionName(topic, partition),
        offset: offsets.get(partitionName(topic, partition)) ?? -1,
        invokeMs,
        endMs: nowMs(),
      });
    }
  };
  while (!life.stopping) {
    await readAll().catch(noteError);
    await delay(1_000);
  }
  // The verdict needs the final offsets.
  await untilItSucceeds(readAll);
  await admin.close();
}

/** Reads every partition from the beginning to its current end, after all faults are healed. */
export async function finalReader(): Promise<void> {
  const admin = createAdmin({ bootstrap: task.bootstrap, clientId: task.process });
  const ends = await untilItSucceeds(() => admin.listOffsets(partitions, "latest"));
  await untilItSucceeds(() => readMetadata(admin));
  await admin.close();
  progress.ends = await readTo(ends, { mode: "assign", isolation: "read_uncommitted", consumer: task.process });
  if (!task.transactions) return;
  const consumer = `${task.process}-committed`;
  progress.committedEnds = await readTo(ends, { mode: "assign", isolation: "read_committed", consumer });
}

/** Reads everything up to `ends`; returns the offset after the last record of each partition. */
async function readTo(ends: ReadonlyMap<string, number>, reading: Reading): Promise<Record<string, number>> {
  const consumer = createConsumer({
    bootstrap: task.bootstrap,
    clientId: reading.consumer,
    offsetReset: "none",
    isolation: reading.isolation,
  });
  await untilItSucceeds(() => consumer.assign(partitions.map((at) => ({ ...at, offset: 0 }))));
  const isDone = () =>
    [...positionsOf(consumer)].every(([name, position]) => position >= (ends.get(name) ?? Number.POSITIVE_INFINITY));
  const read: Record<string, number> = {};
  while (!isDone()) for (const [partition, end] of await pollOnce(consumer, reading)) read[partition] = end;
  await consumer.close().catch(noteError);
  return read;
}
