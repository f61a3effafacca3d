import { createConsumer } from "@moldau/client";
import { partitionName } from "../clients";
import { delay } from "../cluster/machine";
import { life, noteError, nowMs, partitions, progress, record, task } from "./context";

type Client = ReturnType<typeof createConsumer>;
/** Properties of a consumer that are recorded with each poll. */
export interface Reading {
  mode: "assign" | "subscribe";
  isolation: "read_uncommitted" | "read_committed";
  /** Name of the consumer instance. */
  consumer: string;
}

const uncommitted = (mode: Reading["mode"]): Reading => ({
  mode,
  isolation: "read_uncommitted",
  consumer: task.process,
});

/** Records the result of one poll, an event for each partition. */
function recordPoll(
  reading: Reading,
  before: ReadonlyMap<string, number>,
  records: Awaited<ReturnType<Client["poll"]>>,
  invokeMs: number,
): void {
  const endMs = nowMs();
  const byPartition = new Map<string, [number, string][]>();
  for (const { topic, partition, offset, value } of records) {
    const name = partitionName(topic, partition);
    let list = byPartition.get(name);
    if (list === undefined) byPartition.set(name, (list = []));
    list.push([offset, value === null ? "" : Buffer.from(value).toString()]);
  }
  for (const [partition, list] of byPartition) {
    const position = before.get(partition) ?? -1;
    record({
      type: "poll",
      process: task.process,
      ...reading,
      partition,
      // If the position was unknown before the poll, it is that of the first record.
      position: position >= 0 ? position : list[0]![0],
      records: list,
      invokeMs,
      endMs,
    });
  }
  progress.polled += records.length;
}

/** Next offset of each partition, by name; -1 if unknown. */
export function positionsOf(consumer: Client): Map<string, number> {
  return new Map(
    consumer.assignment().map(({ topic, partition, position }) => [partitionName(topic, partition), position]),
  );
}

function noteLag(consumer: Client): void {
  progress.lag = consumer
    .assignment()
    .reduce((sum, { position, highWatermark }) => sum + Math.max(0, highWatermark - Math.max(0, position)), 0);
}

/** A consumer without a group that reads all partitions from the beginning. */
export async function assigned(): Promise<void> {
  const consumer = createConsumer({
    bootstrap: task.bootstrap,
    clientId: task.process,
    offsetReset: "none",
    isolation: "read_uncommitted",
  });
  const fromTheBeginning = partitions.map((at) => ({ ...at, offset: 0 }));
  while (!life.stopping) {
    try {
      await consumer.assign(fromTheBeginning);
      break;
    } catch (error) {
      noteError(error);
      await delay(200);
    }
  }
  while (!life.stopping) await pollOnce(consumer, uncommitted("assign"));
  await consumer.close().catch(noteError);
}

/** Polls once and records it; returns, for each partition with records, the offset after the last one. */
export async function pollOnce(consumer: Client, reading: Reading): Promise<Map<string, number>> {
  const before = positionsOf(consumer);
  const invokeMs = nowMs();
  const ends = new Map<string, number>();
  try {
    const records = await consumer.poll(300);
    recordPoll(reading, before, records, invokeMs);
    for (const { topic, partition, offset } of records) ends.set(partitionName(topic, partition), offset + 1);
  } catch (error) {
    noteError(error);
    await delay(100);
  }
  noteLag(consumer);
  progress.positions = Object.fromEntries(positionsOf(consumer));
  return ends;
}

/** A member of a group that commits at intervals and before its partitions are revoked. */
export async function member(groupProtocol: "classic" | "consumer"): Promise<void> {
  const { commitEveryMs } = task;
  let generation: number | undefined;
  const consumer = createConsumer({
    bootstrap: task.bootstrap,
    clientId: task.process,
    groupId: task.group,
    offsetReset: "earliest",
    isolation: "read_uncommitted",
    ...(groupProtocol === "classic" ? { sessionTimeoutMs: 10_000, heartbeatIntervalMs: 1_000 } : { groupProtocol }),
    onAssigned: (list, of) => {
      generation = of;
      record({
        type: "rebalance",
        process: task.process,
        consumer: task.process,
        group: task.group,
        generation,
        assigned: list.map(({ topic, partition }) => partitionName(topic, partition)),
        endMs: nowMs(),
      });
    },
    onRevoked: () => commit(consumer, groupProtocol, generation),
  });
  await consumer.subscribe(task.topics.map(({ name }) => name));
  let nextCommitMs = nowMs() + commitEveryMs;
  while (!life.stopping) {
    await pollOnce(consumer, uncommitted("subscribe"));
    if (nowMs() < nextCommitMs) continue;
    nextCommitMs = nowMs() + commitEveryMs;
    await commit(consumer, groupProtocol, generation);
  }
  await commit(consumer, groupProtocol, generation);
  await consumer.close().catch(noteError);
}

/** Commits the positions; for a partition that another member has taken over the outcome stays unknown. */
async function commit(
  consumer: Client,
  groupProtocol: "classic" | "consumer",
  generation: number | undefined,
): Promise<void> {
  const invokeMs = nowMs();
  const changed = consumer.assignment().filter(({ position, committed }) => position >= 0 && position !== committed);
  const commits = changed.map(({ topic, partition, position }) => ({
    type: "commit" as const,
    process: task.process,
    group: task.group,
    partition: partitionName(topic, partition),
    offset: position,
    ...(groupProtocol === "classic" ? { generation } : { memberEpoch: generation }),
    invokeMs,
  }));
  for (const each of commits) record({ ...each, outcome: { kind: "unknown" } });
  try {
    await consumer.commit();
    const after = new Map(
      consumer.assignment().map((at) => [partitionName(at.topic, at.partition), at.committed] as const),
    );
    for (const each of commits) {
      if (after.get(each.partition) !== each.offset) continue;
      record({ ...each, outcome: { kind: "acked", endMs: nowMs() } });
      progress.committed++;
    }
  } catch (error) {
    noteError(error);
  }
}
