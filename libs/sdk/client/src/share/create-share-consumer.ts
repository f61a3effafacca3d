import type { AcknowledgeType, ShareConsumer, ShareConsumerOptions, ShareRecord } from "../api";
import { trailingOptionsError } from "../check-options";
import { closedError, type KafkaClientError } from "../client-error";
import { readPollRecords, readPollTime } from "../consumer/read-arguments";
import { Waker } from "../consumer/waker";
import { tracePoll } from "../spans";
import type { Lease } from "./lease";
import { invalid, readShareConsumerOptions, readShareTopics } from "./read-share-options";
import { ShareMember } from "./share-member";

const types: readonly string[] = ["accept", "release", "reject", "renew"];

/**
 * Creates a member of a share group (KIP-932), which acquires records and acknowledges them one by one. It fetches
 * only while `poll` waits. Most programs are simpler with `createWorker`.
 */
export function createShareConsumer(options: ShareConsumerOptions): ShareConsumer {
  return new PollingShareConsumer(readShareConsumerOptions(options));
}

class PollingShareConsumer implements ShareConsumer {
  private readonly member: ShareMember;
  private readonly leases = new WeakMap<ShareRecord, Lease>();
  private readonly waker = new Waker();
  /** The limit of the `poll` that is waiting. */
  private wanted: number | undefined;
  private fatalError: KafkaClientError | undefined;
  private acknowledgementError: KafkaClientError | undefined;
  private state: "new" | "subscribed" | "closed" = "new";

  constructor(options: ShareConsumerOptions) {
    this.member = new ShareMember(options, {
      recordsWanted: () => this.wanted ?? 0,
      onFetched: () => this.waker.wake(),
      onFatal: (error) => {
        this.fatalError = error;
        this.waker.wake();
      },
      onAcknowledgementFailed: (error) => (this.acknowledgementError ??= error),
    });
  }

  async subscribe(topics: readonly string[], trailing?: unknown): Promise<void> {
    if (this.state === "closed") throw closedError();
    const error = trailingOptionsError("subscribe", trailing);
    if (error) throw error;
    const names = readShareTopics(topics);
    this.state = "subscribed";
    await this.member.subscribe(names);
  }

  async poll(timeoutMs: number, maxRecords?: number): Promise<ShareRecord[]> {
    if (this.state === "closed") throw closedError();
    if (this.state === "new") throw invalid("poll: call subscribe first");
    if (this.wanted !== undefined) throw invalid("poll: another poll of this consumer is still waiting");
    const startedMs = performance.now();
    const deadlineMs = startedMs + readPollTime(timeoutMs);
    const limit = Math.floor(readPollRecords(maxRecords));
    this.wanted = limit;
    try {
      for (let isFirst = true; this.state === "subscribed"; isFirst = false) {
        const records = this.take(limit);
        if (records.length > 0) {
          tracePoll(records, startedMs);
          return records;
        }
        const { fatalError } = this;
        this.fatalError = undefined;
        if (fatalError !== undefined) throw fatalError;
        const leftMs = deadlineMs - performance.now();
        // A poll without a timeout also has to start a fetch, or a loop of such polls would never get a record.
        if (leftMs <= 0 && !isFirst) break;
        this.member.wake();
        await this.waker.sleep(Math.max(1, leftMs));
      }
      return [];
    } finally {
      this.wanted = undefined;
    }
  }

  acknowledge(record: ShareRecord, type: AcknowledgeType | "renew" = "accept"): void {
    if (!types.includes(type)) throw invalid(`acknowledge: expected one of ${types.join(", ")}, not ${String(type)}`);
    if (this.state === "closed") throw closedError();
    const lease = this.leases.get(record);
    if (lease === undefined) {
      throw invalid("acknowledge: the record is already acknowledged, or is not an object that poll has returned");
    }
    if (type !== "renew") this.leases.delete(record);
    lease.acknowledge(record.offset, type);
  }

  async commit(): Promise<void> {
    await this.member.flush();
    const error = this.acknowledgementError;
    this.acknowledgementError = undefined;
    if (error !== undefined) throw error;
  }

  assignment(): ReturnType<ShareConsumer["assignment"]> {
    return this.member.assignment();
  }

  async close(): Promise<void> {
    this.state = "closed";
    this.waker.wake();
    await this.member.close();
    const error = this.acknowledgementError;
    this.acknowledgementError = undefined;
    if (error !== undefined) this.member.warn(`acknowledged records may be delivered again: ${error.message}`);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private take(limit: number): ShareRecord[] {
    const records: ShareRecord[] = [];
    const nowMs = performance.now();
    for (let taken; records.length < limit && (taken = this.member.take(nowMs)) !== undefined;) {
      this.leases.set(taken.record, taken.lease);
      records.push(taken.record);
    }
    return records;
  }
}
