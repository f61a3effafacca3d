// Members of the share group: one kind with the share consumer, and one with the worker.
import {
  type AcknowledgementOutcome,
  type AcknowledgeType,
  createShareConsumer,
  createWorker,
  RejectedJobError,
  type ShareRecord,
} from "@moldau/client";
import { partitionName } from "../clients";
import { delay } from "../cluster/machine";
import { SHARE_GROUP, SHARE_LOCK_MS } from "../share/share-plan";
import { life, noteError, nowMs, progress, record, task, untilItSucceeds } from "./context";

type Delivered = Pick<ShareRecord, "topic" | "partition" | "offset" | "value" | "deliveryCount">;

const POLL_RECORDS = 20;
const topics = task.topics.map(({ name }) => name);
const who = { process: task.process, consumer: task.process, group: SHARE_GROUP };
const options = {
  bootstrap: task.bootstrap,
  clientId: task.process,
  groupId: SHARE_GROUP,
  onWarning: noteError,
  onAcknowledged,
};
/** When the acknowledgements without an outcome were made, by partition and offset. */
const invoked = new Map<string, number>();

/** Most jobs succeed. Some fail once, some fail in every attempt, and some are rejected. */
function fateOf({ offset, deliveryCount }: Delivered): AcknowledgeType {
  if (offset % 53 === 0) return "reject";
  return offset % 101 === 0 || (offset % 7 === 0 && deliveryCount === 1) ? "release" : "accept";
}

function recordDelivery({ topic, partition, offset, value, deliveryCount }: Delivered, invokeMs: number): void {
  progress.polled++;
  record({
    type: "share-delivery",
    ...who,
    partition: partitionName(topic, partition),
    records: [[offset, String(value), deliveryCount]],
    lockMs: SHARE_LOCK_MS,
    invokeMs,
    endMs: nowMs(),
  });
}

function recordAcknowledgement({ topic, partition: index, offset }: Delivered, kind: AcknowledgeType): void {
  const partition = partitionName(topic, index);
  const invokeMs = nowMs();
  invoked.set(`${partition}:${offset}`, invokeMs);
  record({
    type: "share-acknowledge",
    ...who,
    partition,
    offsets: [offset],
    kind,
    invokeMs,
    outcome: { kind: "unknown" },
  });
}

/** A failed acknowledgement stays unknown, because the client may have repeated one that was applied. */
function onAcknowledged({
  topic,
  partition: index,
  firstOffset,
  lastOffset,
  type,
  error,
}: AcknowledgementOutcome): void {
  const partition = partitionName(topic, index);
  const outcome = { kind: "acked", endMs: nowMs() } as const;
  for (let offset = firstOffset; offset <= lastOffset; offset++) {
    const invokeMs = invoked.get(`${partition}:${offset}`);
    invoked.delete(`${partition}:${offset}`);
    if (error !== null || invokeMs === undefined) continue;
    record({ type: "share-acknowledge", ...who, partition, offsets: [offset], kind: type, invokeMs, outcome });
  }
}

export async function shareConsumer(): Promise<void> {
  const consumer = createShareConsumer(options);
  await untilItSucceeds(() => consumer.subscribe(topics));
  // A fetch can outlive its poll, but not a commit. Once the fetched records are used up, all further records
  // therefore come from fetches that were sent after the last commit began.
  let fetchedAfterMs = 0;
  let committedAtMs = 0;
  while (!life.stopping) {
    const records = await untilItSucceeds(() => consumer.poll(500, POLL_RECORDS));
    for (const each of records) recordDelivery(each, fetchedAfterMs);
    if (records.length < POLL_RECORDS) fetchedAfterMs = committedAtMs;
    // Records that are held for a while give faults something to hit.
    await delay(Math.random() < 0.05 ? 1_000 : 50 * Math.random());
    for (const each of records) {
      recordAcknowledgement(each, fateOf(each));
      consumer.acknowledge(each, fateOf(each));
    }
    committedAtMs = nowMs();
    await consumer.commit().catch(noteError);
  }
  await consumer.close();
}

/** A job does not show when it was fetched, so these deliveries prove less. Some jobs need a renewal of their lock. */
export async function shareWorker(): Promise<void> {
  const stop = new AbortController();
  const watching = setInterval(() => life.stopping && stop.abort(), 100);
  await untilItSucceeds(() =>
    createWorker({ ...options, topics, concurrency: 10, signal: stop.signal, onFailure() {} }).run(async (job) => {
      recordDelivery(job, 0);
      await delay(job.offset % 211 === 0 ? 1.2 * SHARE_LOCK_MS : 20 * Math.random());
      const fate = fateOf(job);
      recordAcknowledgement(job, fate);
      if (fate !== "accept") throw fate === "reject" ? new RejectedJobError() : new Error();
    }),
  );
  clearInterval(watching);
}
