// Processes a connector's dead letters with its current configuration. A consumer group remembers how far the replays have come.
import { createProducer, type IncomingRecord } from "@moldau/client";
import { ConfigError, type Properties, type SinkConnector } from "@moldau/connect";
import type { Replay } from "../api";
import { isSource } from "../connector/connector";
import { contextOf, withoutContext } from "../connector/dead-letters";
import { Task } from "../connector/task";
import { partitionName, partitionsOf, rangesOf, readRanges } from "../connector/topics";
import { SinkWriter } from "../sink/sink-writer";
import { letterCodec } from "../source/source-letters";
import { SourceWriter } from "../source/source-writer";
import type { Scope } from "../thread/scope";
import { openFirstTask } from "./dry-run";

/** Resolves when each letter of one partition is in the target, or has been counted as skipped. */
type ReplayBatch = (letters: readonly IncomingRecord[]) => Promise<void>;

/** A record that fails again is a new dead letter, and an outage ends the replay soon, because a caller is waiting. */
const REPLAY_KEYS = {
  "errors.tolerance": "all",
  "errors.deadletterqueue.context.headers.enable": "true",
  "errors.retry.timeout": "10000",
};

/**
 * Replays the dead letters up to the current end of their topic. `contextOf` reads the `__connect.errors.*` headers of a
 * letter.
 */
export async function replay(properties: Properties, scope: Scope): Promise<Replay> {
  const connector = await openFirstTask({ ...properties, ...REPLAY_KEYS }, scope);
  const { admin, clients, common, name } = connector;
  const key = "errors.deadletterqueue.topic.name";
  if (common[key] === "")
    throw new ConfigError(`The connector has no dead-letter topic, because ${key} is not set.`, { key });
  const groupId = `${clients.consumer.groupId}-replay`;
  const committed = new Map((await admin.committedOffsets(groupId)).map((each) => [partitionName(each), each.offset]));
  const ranges = (await rangesOf(admin, await partitionsOf(admin, common[key]), "read_committed")).map((range) => {
    const offset = committed.get(partitionName(range)) ?? 0;
    // An offset beyond the end is from a topic that has been recreated.
    return { ...range, start: offset > range.end ? range.start : Math.max(range.start, offset) };
  });

  const task = new Task(connector, { taskId: 0, taskCount: 1 });
  let replayBatch: ReplayBatch | undefined;
  let total = 0;
  for await (const records of readRanges(clients.consumer, ranges, scope.signal)) {
    // Connectors can share a dead-letter topic. A letter without headers has lost its origin.
    const own = records.filter(({ headers }) => (contextOf(headers, "connector.name") ?? name) === name);
    const letters = own.filter(({ headers }) => contextOf(headers, "topic") !== undefined);
    total += own.length;
    task.counters.skipped += own.length - letters.length;
    if (letters.length > 0) {
      replayBatch ??= isSource(connector) ? sourceReplay(task) : await sinkReplay(task as Task<SinkConnector>);
      await replayBatch(letters);
    }
    await task.deadLetters?.flush();
    const { topic, partition, offset } = records.at(-1)!;
    await admin.commitOffsets(groupId, [{ topic, partition, offset: offset + 1 }]);
  }
  return { replayed: total - task.counters.skipped, failed: task.counters.skipped };
}

/** The record as it was before it became a dead letter. Its partition is NaN if the source had not chosen one. */
function originalOf(letter: IncomingRecord): IncomingRecord {
  const { headers } = letter;
  const partition = Number(contextOf(headers, "partition"));
  const offset = Number(contextOf(headers, "offset"));
  return { ...letter, topic: contextOf(headers, "topic")!, partition, offset, headers: withoutContext(headers) };
}

function sourceReplay(task: Task): ReplayBatch {
  const { scope, clients } = task.connector;
  const writer = new SourceWriter(task, scope.own(createProducer(clients.producer)), false);
  return async (letters) => {
    for (const letter of letters) {
      const original = originalOf(letter);
      const partition = Number.isNaN(original.partition) ? undefined : original.partition;
      const encoding = contextOf(letter.headers, "encoding");
      if (encoding === "json") await writer.write({ ...(await letterCodec.deserialize(original)), partition });
      else if (encoding === "bytes") await writer.send({ ...original, partition, headers: undefined }, original);
      else task.counters.skipped++;
    }
    await writer.flush();
  };
}

/** The sink gets the records at their original offsets, and is not assigned their partitions. */
async function sinkReplay(task: Task<SinkConnector>): Promise<ReplayBatch> {
  const writer = new SinkWriter(task, () => undefined);
  await writer.start({ isReplay: true });
  const { sink } = writer;
  return async (letters) => {
    writer.add(letters.map(originalOf));
    await task.retrying(() => writer.drain());
    task.connector.scope.throwIfFailed();
    if (sink.flush) await task.retrying(() => sink.flush!({ isFinal: true }));
  };
}
