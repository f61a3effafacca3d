// Processes a connector's dead letters with its current configuration. A consumer group remembers how far the replays have come.
import { createProducer, type IncomingRecord } from "@moldau/client";
import { ConfigError, type Properties, type SinkConnector } from "@moldau/connect";
import type { Replay } from "../api";
import { type Connector, isSource } from "../connector/connector";
import { contextOf, withoutContext } from "../connector/dead-letters";
import { Task } from "../connector/task";
import { partitionName, partitionsOf, type Range, rangesOf, readRanges } from "../connector/topics";
import { SinkWriter } from "../sink/sink-writer";
import { letterCodec } from "../source/source-letters";
import { SourceWriter } from "../source/source-writer";
import type { Scope } from "../thread/scope";
import { openFirstTask } from "./dry-run";
import { LaterRecords } from "./later-records";
import { replacedInTopics } from "./replaced-keys";

/**
 * Resolves when each letter is in the target, has been counted as skipped, or is *superseded* by a later record for its row.
 * The result is the number of those.
 */
type ReplayBatch = (letters: readonly IncomingRecord[]) => Promise<number>;

/** Each batch reads the records that follow its letters, so large batches save reads. */
const BATCH_MAX = { letters: 10_000, bytes: 16 << 20 };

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
  let superseded = 0;
  for await (const records of batchesOf(ranges, connector)) {
    // Connectors can share a dead-letter topic. A letter without headers has lost its origin.
    const own = records.filter(({ headers }) => (contextOf(headers, "connector.name") ?? name) === name);
    const letters = own.filter(({ headers }) => contextOf(headers, "topic") !== undefined);
    total += own.length;
    task.counters.skipped += own.length - letters.length;
    if (letters.length > 0) {
      replayBatch ??= isSource(connector) ? sourceReplay(task) : await sinkReplay(task as Task<SinkConnector>);
      superseded += await replayBatch(letters);
    }
    await task.deadLetters?.flush();
    const { topic, partition, offset } = records.at(-1)!;
    await admin.commitOffsets(groupId, [{ topic, partition, offset: offset + 1 }]);
  }
  const failed = task.counters.skipped;
  return { replayed: Math.max(0, total - failed - superseded), failed, superseded };
}

/** Each batch has letters of one partition. */
async function* batchesOf(ranges: readonly Range[], { clients, scope }: Connector): AsyncGenerator<IncomingRecord[]> {
  for (const range of ranges) {
    let [batch, bytes] = [[] as IncomingRecord[], 0];
    for await (const records of readRanges(clients.consumer, [range], scope.signal)) {
      batch.push(...records);
      for (const { key, value, headers } of records)
        for (const part of [key, value, ...headers.map((header) => header.value)]) bytes += part?.length ?? 0;
      if (batch.length < BATCH_MAX.letters && bytes < BATCH_MAX.bytes) continue;
      yield batch;
      [batch, bytes] = [[], 0];
    }
    if (batch.length > 0) yield batch;
  }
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
    const replaced = await replacedInTopics(task.connector, letters, originalOf);
    for (const letter of letters) {
      if (replaced.has(letter)) continue;
      const original = originalOf(letter);
      const partition = Number.isNaN(original.partition) ? undefined : original.partition;
      const encoding = contextOf(letter.headers, "encoding");
      if (encoding === "json") await writer.write({ ...(await letterCodec.deserialize(original)), partition });
      else if (encoding === "bytes") await writer.send({ ...original, partition, headers: undefined }, original);
      else task.counters.skipped++;
    }
    await writer.flush();
    const unordered = [...replaced.values()].filter((verdict) => verdict === "unordered").length;
    task.counters.skipped += unordered;
    return replaced.size - unordered;
  };
}

/** The sink gets the records at their original offsets, and is not assigned their partitions. */
async function sinkReplay(task: Task<SinkConnector>): Promise<ReplayBatch> {
  const writer = new SinkWriter(task, () => undefined);
  await writer.start({ isReplay: true });
  const { sink } = writer;
  const write = async (records: readonly IncomingRecord[]): Promise<void> => {
    writer.add(records);
    await task.retrying(() => writer.drain());
    task.connector.scope.throwIfFailed();
    if (sink.flush) await task.retrying(() => sink.flush!({ isFinal: true }));
  };
  return async (letters) => {
    const originals = letters.map(originalOf);
    const written = new Set<IncomingRecord>();
    const followers: LaterRecords[] = [];
    let superseded = letters.length;
    for (const ofPartition of Map.groupBy(originals, partitionName).values()) {
      const later = new LaterRecords(task.connector, sink, ofPartition[0]!);
      const { current, rejected } = await later.sort(ofPartition);
      for (const letter of current) written.add(letter);
      for (const { letter, error } of rejected) writer.reject(letter, error);
      superseded -= current.length + rejected.length;
      followers.push(later);
    }
    await write(originals.filter((letter) => written.has(letter)));
    for (const later of followers)
      for (let records; (records = await later.overtaken()).length > 0;) await write(records);
    return superseded;
  };
}
