// Passes one batch to `eachMessage` or `eachBatch`, and records how far it was processed.
import { setImmediate as nextIteration } from "node:timers/promises";
import { type IncomingRecord, KafkaError } from "@moldau/client";
import {
  type EachBatchHandler,
  type EachMessageHandler,
  type IBatchProcessEvent,
  KafkaJSNonRetriableError,
} from "../api";
import { integerOf, readOffsets } from "../arguments";
import { protocolError } from "../translate-error";
import type { Commits } from "./commits";
import { messageOf } from "./messages";
import type { OwnedPartition } from "./owned-partition";
import type { RunContext } from "./run-context";

/** The part of `Generation` that a handler's callbacks need. */
export interface HandlerHost {
  readonly context: RunContext;
  readonly commits: Commits;
  readonly state: "consuming" | "rebalancing" | "stopping";
  isStale(partition: OwnedPartition): boolean;
  setPaused(partition: OwnedPartition, isPaused: boolean): void;
}

/** Handlers that never wait for I/O would otherwise block heartbeats for a whole batch. */
const BLOCKING_MS_MAX = 25;

/** A batch is decoded in parts of this size, so that the garbage collector frees the short-lived records without copying them. */
const RECORDS_PER_PART = 128;

/** How many records of a batch to decode at once. `eachBatch` and the events of a batch need all of them. */
export function recordsMaxOf({ options, session: { events } }: RunContext): number {
  const isObserved = events.isObserved("START_BATCH_PROCESS") || events.isObserved("END_BATCH_PROCESS");
  return options.eachMessage && !isObserved ? RECORDS_PER_PART : Infinity;
}

export async function handleBatch(host: HandlerHost, owned: OwnedPartition, records: IncomingRecord[]): Promise<void> {
  const { session, options } = host.context;
  const startedMs = performance.now();
  const summary = summaryOf(owned, records);
  session.events.emit("START_BATCH_PROCESS", summary);
  if (records.length === 0) owned.resolved = owned.reader.position;
  else if (options.eachMessage) await eachMessage(host, owned, records, options.eachMessage);
  else await eachBatch(host, owned, records, options.eachBatch!);
  session.events.emit("END_BATCH_PROCESS", { duration: Math.round(performance.now() - startedMs), ...summary });
}

async function eachMessage(
  host: HandlerHost,
  owned: OwnedPartition,
  records: IncomingRecord[],
  handler: EachMessageHandler,
): Promise<void> {
  const { topic, partition, reader } = owned;
  const { heartbeat, pause } = controlsOf(host, owned);
  const { commits, context } = host;
  let yieldedMs = performance.now();
  for (let part = records; part.length > 0; part = owned.takeMore(RECORDS_PER_PART)) {
    for (let i = 0; i < part.length; i++) {
      if (host.state !== "consuming" || reader.isPaused || host.isStale(owned)) return;
      const record = part[i]!;
      await handler({ topic, partition, message: messageOf(record), heartbeat, pause });
      owned.resolved = record.offset + 1;
      const nowMs = performance.now();
      if (context.options.autoCommit && commits.isDue(nowMs)) await commits.commit();
      if (nowMs - yieldedMs > BLOCKING_MS_MAX) {
        await nextIteration();
        yieldedMs = performance.now();
      }
    }
    owned.resolved = reader.position;
  }
}

async function eachBatch(
  host: HandlerHost,
  owned: OwnedPartition,
  records: IncomingRecord[],
  handler: EachBatchHandler,
): Promise<void> {
  const { commits, context } = host;
  const { topic, partition, highWatermark, ...summary } = summaryOf(owned, records);
  const lastMessageOffset = records.at(-1)!.offset;
  const endOffset = owned.reader.position;
  let wasInterrupted = false;
  await handler({
    batch: {
      topic,
      partition,
      highWatermark,
      messages: records.map(messageOf),
      isEmpty: () => false,
      firstOffset: () => summary.firstOffset,
      lastOffset: () => summary.lastOffset,
      offsetLag: () => summary.offsetLag,
      offsetLagLow: () => summary.offsetLagLow,
    },
    resolveOffset(given) {
      const offset = integerOf(given);
      if (!(offset >= -1))
        throw new KafkaJSNonRetriableError(`resolveOffset needs the offset of a message, not ${given}`);
      owned.resolved = offset === lastMessageOffset ? endOffset : offset + 1;
    },
    async commitOffsetsIfNecessary(offsets) {
      if (offsets || commits.isDue(performance.now())) await commits.commit(offsets?.topics && readOffsets(offsets));
    },
    uncommittedOffsets: () => commits.uncommitted(),
    isRunning() {
      wasInterrupted = host.state === "stopping";
      return !wasInterrupted;
    },
    isStale: () => host.isStale(owned),
    ...controlsOf(host, owned),
  });
  // A handler that has learned of a stop may have returned before the end of its batch.
  if (!wasInterrupted && (context.options.eachBatchAutoResolve ?? true)) owned.resolved = endOffset;
}

function controlsOf(host: HandlerHost, owned: OwnedPartition) {
  let yieldedMs = performance.now();
  return {
    heartbeat: async (): Promise<void> => {
      if (performance.now() - yieldedMs > BLOCKING_MS_MAX) {
        await nextIteration();
        yieldedMs = performance.now();
      }
      if (host.state !== "rebalancing") return;
      throw protocolError({ message: "The group is rebalancing", code: KafkaError.REBALANCE_IN_PROGRESS });
    },
    pause: () => {
      host.setPaused(owned, true);
      return () => host.setPaused(owned, false);
    },
  };
}

function summaryOf(
  { topic, partition, reader, resolved }: OwnedPartition,
  records: IncomingRecord[],
): IBatchProcessEvent {
  const first = records[0]?.offset ?? resolved;
  const end = Math.max(reader.endOffset, reader.position);
  return {
    topic,
    partition,
    highWatermark: String(end),
    offsetLag: String(end - reader.position),
    offsetLagLow: String(end - 1 - first),
    batchSize: records.length,
    firstOffset: String(first),
    lastOffset: String(reader.position - 1),
  };
}
