// A share-partition sends a dead letter again if it cannot know whether the letter was written: after a timeout, or after a change of
// either leader. The leader of the dead-letter partition drops such repetitions, by comparing them with the end of its log.
import { createHash } from "node:crypto";
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { newAppendResult } from "@moldau/contracts";
import { buildBatch, readBatchHeader, type RecordDraft, type RecordHeader } from "@moldau/record-batch";
import type { BrokerCore } from "../broker-core";
import type { HostedPartition } from "../partitions/hosted-partition";
import { acceptsShareDeadLetters } from "../schemas/dead-letters";
import type { Broker } from "../schemas/leader-of";
import { readableOffset, readPage, visitRecords } from "./read-page";

export const HEADER_PREFIX = "__dlq.errors.";

const IDENTITY = ["failure.id", "group", "topic.id", "partition", "offset"].map((name) => HEADER_PREFIX + name);
/** A repetition is found among at least this many preceding letters, or as many as take about this size. */
const RECENT_LETTERS = 20_000;
const RECENT_BYTES = 128 * 1024 * 1024;
const PAGE_BYTES = 1024 * 1024;
const POLL_MS = 10;

/** Wraps the append of dead letters. The letters of share groups are appended to a partition one batch after the other. */
export function withoutRepeatedLetters(core: BrokerCore, append: Broker["append"]): Broker["append"] {
  const partitions = new WeakMap<HostedPartition, RecentLetters>();
  return async (request, call) => {
    await core.partitions.whenReady(request.partitions);
    const [asked, ...others] = request.partitions;
    const hosted = asked && core.partitions.get(asked.topicId, asked.partition);
    if (!hosted || others.length > 0 || !acceptsShareDeadLetters(core.observer.image, hosted.topic))
      return append(request, call);
    const known = partitions.get(hosted);
    const recent = known?.leaderEpoch === hosted.replica.leaderEpoch ? known : new RecentLetters(core, hosted);
    partitions.set(hosted, recent);
    const deadlineMs = core.clock.monotonicMs() + request.timeoutMs;
    return recent.inTurn(async () => {
      const error = await recent.catchUp(deadlineMs);
      const records = error === KafkaError.NONE ? await recent.newLetters(asked.records) : undefined;
      if (records === undefined) return { partitions: [newAppendResult(asked, error)] };
      return append({ ...request, partitions: [{ ...asked, records, leaderEpoch: recent.leaderEpoch }] }, call);
    });
  };
}

/** The identities of the last letters of a partition, for one leader epoch. */
class RecentLetters {
  readonly leaderEpoch: number;
  /** The identities are kept in two generations. When the newer one is full, it replaces the older one. */
  #newer = new Set<string>();
  #older = new Set<string>();
  #readOffset = 0;
  #last: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly core: BrokerCore,
    private readonly hosted: HostedPartition,
  ) {
    this.leaderEpoch = hosted.replica.leaderEpoch;
  }

  inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#last.then(work);
    this.#last = result.catch(() => undefined);
    return result;
  }

  /** Reads up to the end of the log, and waits until that is committed: a letter that may still be lost does not count as written. */
  async catchUp(deadlineMs: number): Promise<KafkaErrorCode> {
    const { core, hosted } = this;
    const { logEndOffset } = hosted.replica;
    const averageBytes = (hosted.log.sizeBytes + 1) / (logEndOffset - hosted.log.logStartOffset + 1);
    const firstOffset = logEndOffset - Math.min(RECENT_LETTERS, Math.ceil(RECENT_BYTES / averageBytes));
    while (core.clock.monotonicMs() < deadlineMs) {
      const error = hosted.replica.checkLeader(this.leaderEpoch);
      const offset = Math.max(this.#readOffset, firstOffset, hosted.log.logStartOffset);
      if (error !== KafkaError.NONE || offset >= logEndOffset) return error;
      const hasRead = offset < readableOffset(hosted, false) && (await this.#read(offset));
      if (!hasRead) await new Promise<void>((resolve) => core.timers.after(POLL_MS, resolve));
    }
    return KafkaError.REQUEST_TIMED_OUT;
  }

  /** The batch without the letters that the log has; undefined if it has them all. */
  async newLetters(bytes: Uint8Array): Promise<Uint8Array | undefined> {
    const records: RecordDraft[] = [];
    let repeated = 0;
    await visitRecords({ header: readBatchHeader(bytes, 0), bytes }, (record) => {
      const headers = record.headers();
      const identity = identityOf(headers);
      if (identity !== undefined && (this.#newer.has(identity) || this.#older.has(identity))) repeated++;
      else records.push({ key: record.key(), value: record.value(), headers, timestamp: record.timestamp });
    });
    if (repeated === 0) return bytes;
    return records.length === 0 ? undefined : buildBatch({ records });
  }

  async #read(offset: number): Promise<boolean> {
    const page = await readPage(this.hosted, { offset, maxBytes: PAGE_BYTES, readCommitted: false, withKeys: false });
    if (page === undefined) return false;
    try {
      for (const batch of page.batches) await visitRecords(batch, (record) => this.#remember(record.headers()));
    } finally {
      page.release();
    }
    this.#readOffset = page.endOffset;
    return true;
  }

  #remember(headers: readonly RecordHeader[]): void {
    const identity = identityOf(headers);
    if (identity === undefined) return;
    this.#newer.add(identity);
    if (this.#newer.size < RECENT_LETTERS) return;
    this.#older = this.#newer;
    this.#newer = new Set();
  }
}

/**
 * Returns a dead letter's identity as a hash, since any producer of the topic can choose the size of these headers. Undefined for
 * other records.
 */
function identityOf(headers: readonly RecordHeader[]): string | undefined {
  const hash = createHash("sha256");
  for (const name of IDENTITY) {
    const value = headers.findLast(({ key }) => key === name)?.value;
    if (!value) return undefined;
    hash.update(`${value.length}:`).update(value);
  }
  return hash.digest("binary");
}
