// The records that one fetch has acquired from one partition. Their locks start together, and are renewed and lost
// together. A record is first unread, then taken by the application, then acknowledged, and then sent to the broker.
import type { ShareRecord } from "../api";
import type { KafkaClientError } from "../client-error";
import { partitionName } from "../topic-partition";
import {
  type AcknowledgedRange,
  type AcknowledgementDetails,
  addRange,
  type RangeType,
  type SharePartition,
  UNUSED,
} from "./acknowledgements";
import {
  type AcquiredRange,
  AcquiredRecords,
  type AcquiredRecordsOptions,
  type SkipListener,
} from "./acquired-records";

export interface LeaseOwner {
  /** The lease has acknowledgements to send, or wants a renewal. */
  onPending(): void;
  /** These acknowledgements cannot be sent, because the locks are lost. */
  onUnsent(at: SharePartition, ranges: readonly AcknowledgedRange[], error: KafkaClientError): void;
  warn(message: string): void;
}

/** What a lease from a Moldau broker has in addition. Its records can be released without using up an attempt. */
export interface LeaseExtensions {
  readonly ordersByKey: boolean;
  /** The locks last this much longer than the group's duration. */
  readonly extraLockMs: number;
}

export class Lease implements SkipListener {
  readonly at: SharePartition;
  /** The time of the acquisition, on the clock of `performance.now()`. */
  readonly acquiredAtMs: number;
  /** When the locks were acquired or renewed. */
  lockedAtMs: number;
  lockMs: number;
  /** "requested": the application has asked for a renewal. "refused": the broker does not renew these locks. */
  renewal: "none" | "requested" | "refused" = "none";
  /** The error by which the locks were lost. It is undefined while they are held. */
  lostBy: KafkaClientError | undefined;
  readonly extensions: LeaseExtensions | undefined;
  /** How often a worker has crashed or frozen while it held the record that was taken last. */
  interruptions = 0;
  /**
   * The offset of a job that is suspected of crashing workers, and is about to run with no other job. The next renewal tells
   * the broker, so that only this job is blamed for a crash. It is -1 if there is none.
   */
  private aloneOffset = -1;
  private unread: AcquiredRecords | undefined;
  private readonly taken = new Set<number>();
  private unsent: AcknowledgedRange[] = [];
  private readonly firstOffset: number;
  private readonly lastOffset: number;

  constructor(
    private readonly owner: LeaseOwner,
    options: AcquiredRecordsOptions & {
      at: SharePartition;
      nowMs: number;
      lockMs: number;
      extensions?: LeaseExtensions | undefined;
    },
  ) {
    this.at = options.at;
    this.extensions = options.extensions;
    this.acquiredAtMs = this.lockedAtMs = options.nowMs;
    this.lockMs = options.lockMs;
    this.unread = new AcquiredRecords(options, this);
    const ranges = this.unread.remainingRanges();
    this.firstOffset = ranges[0]!.firstOffset;
    this.lastOffset = ranges.at(-1)!.lastOffset;
  }

  get unreadCount(): number {
    return this.unread?.remaining ?? 0;
  }

  get unreadBytes(): number {
    return this.unread?.sizeBytes ?? 0;
  }

  /** The number of records that the application has not acknowledged. */
  get openCount(): number {
    return this.unreadCount + this.taken.size;
  }

  get hasUnsent(): boolean {
    return this.unsent.length > 0;
  }

  isExpired(nowMs: number): boolean {
    return nowMs >= this.lockedAtMs + this.lockMs + (this.extensions?.extraLockMs ?? 0);
  }

  renewed(atMs: number, lockMs: number): void {
    this.lockedAtMs = Math.max(this.lockedAtMs, atMs);
    this.lockMs = lockMs;
    if (this.aloneOffset < 0) this.renewal = "none";
  }

  take(): ShareRecord | undefined {
    const record = this.unread?.read();
    this.interruptions = this.unread?.interruptions ?? 0;
    if (this.unreadCount === 0) this.unread = undefined;
    if (record !== undefined) this.taken.add(record.offset);
    return record;
  }

  acknowledge(offset: number, type: RangeType, details?: AcknowledgementDetails): void {
    if (type === "renew") {
      if (this.renewal === "none") this.renewal = "requested";
      return this.owner.onPending();
    }
    this.taken.delete(offset);
    this.add(offset, offset, type, details);
  }

  /** Tells the broker with the next request that this job is about to run with no other. */
  announceAlone(offset: number): void {
    this.aloneOffset = offset;
    this.renewal = "requested";
    this.owner.onPending();
  }

  /** Releases the unread records. In Apache Kafka that uses up an attempt, so it spares records that were delivered before. */
  releaseUnread(): void {
    const ranges = this.unread?.remainingRanges() ?? [];
    if (this.extensions === undefined && ranges.some(({ deliveryCount }) => deliveryCount > 1)) return;
    this.unread = undefined;
    for (const { firstOffset, lastOffset } of ranges)
      // `UNUSED` tells a Moldau broker that this delivery does not count as an attempt.
      this.add(firstOffset, lastOffset, "release", this.extensions && UNUSED);
  }

  takeUnsent(): AcknowledgedRange[] {
    const { unsent } = this;
    this.unsent = [];
    return unsent;
  }

  /** The open records, as ranges for a renewal. */
  openRanges(): AcknowledgedRange[] {
    const ranges: AcknowledgedRange[] = [];
    for (const offset of this.taken) {
      addRange(ranges, offset, offset, "renew", offset === this.aloneOffset ? { runsAlone: true } : undefined);
    }
    for (const { firstOffset, lastOffset } of this.unread?.remainingRanges() ?? []) {
      addRange(ranges, firstOffset, lastOffset, "renew");
    }
    return ranges;
  }

  /** `openRanges`, with the announcement of a job that runs alone. */
  takeRenewal(): AcknowledgedRange[] {
    const ranges = this.openRanges();
    this.aloneOffset = -1;
    return ranges;
  }

  /** The open records, and those whose acknowledgements are not sent yet, as ranges for a renewal. */
  lockedRanges(): AcknowledgedRange[] {
    const ranges = this.openRanges();
    for (const { firstOffset, lastOffset } of this.unsent) addRange(ranges, firstOffset, lastOffset, "renew");
    return ranges;
  }

  /** Whether this lease still counts on one of these offsets. If the broker delivers it again, the lock was lost. */
  overlaps(acquired: readonly AcquiredRange[]): boolean {
    const near = acquired.filter(
      (range) => range.firstOffset <= this.lastOffset && range.lastOffset >= this.firstOffset,
    );
    if (near.length === 0) return false;
    return this.lockedRanges().some((own) =>
      near.some((range) => range.firstOffset <= own.lastOffset && range.lastOffset >= own.firstOffset),
    );
  }

  /**
   * Gives up the records. Their acknowledgements are never sent: the broker would reject them together with the valid
   * ones of the same request, or apply them to a later delivery.
   */
  lose(error: KafkaClientError): void {
    this.lostBy = error;
    this.unread = undefined;
    if (this.hasUnsent) this.owner.onUnsent(this.at, this.takeUnsent(), error);
  }

  onSkipped(firstOffset: number, lastOffset: number, type: "gap" | "release"): void {
    this.add(firstOffset, lastOffset, type);
  }

  onUnreadable(baseOffset: number, { message }: Error): void {
    this.owner.warn(`${partitionName(this.at)}: released the unreadable batch at offset ${baseOffset}: ${message}`);
  }

  private add(firstOffset: number, lastOffset: number, type: RangeType, details?: AcknowledgementDetails): void {
    if (this.lostBy !== undefined)
      return this.owner.onUnsent(this.at, [{ firstOffset, lastOffset, type }], this.lostBy);
    const isFirst = !this.hasUnsent;
    addRange(this.unsent, firstOffset, lastOffset, type, details);
    if (isFirst) this.owner.onPending();
  }
}
