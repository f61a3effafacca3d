import { estimateRecordBytes, type RecordDraft } from "@moldau/record-batch";
import type { DeliveryListener, RecordPlace } from "../api";
import type { EncodedBatch } from "./encoded-batch";
import type { JobIdentity } from "./job-id";
import type { PendingRecord, SendCall } from "./pending-record";
import type { ReadRecord } from "./read-record";

/** The producer's accounting of its unacknowledged records. */
export interface RecordLedger {
  acknowledged(record: ProducerRecord): void;
  failed(record: ProducerRecord, error: Error): void;
}

/** A record from `send` or `enqueue`, until it is acknowledged or has failed. It is a class so that a record costs no closures. */
export class ProducerRecord implements PendingRecord {
  readonly topic: string;
  readonly partition: number | undefined;
  readonly draft: RecordDraft;
  readonly encoded: EncodedBatch | undefined;
  readonly bytes: number;
  readonly isDelayed: boolean;
  readonly job: JobIdentity | undefined;
  traceparent: string | undefined = undefined;
  call: SendCall | undefined = undefined;
  /** The topic was looked up while this record waited. */
  isLookedUp = false;
  private isOpen = true;

  constructor(
    { topic, partition, draft, encoded, isDelayed, job }: ReadRecord,
    readonly deadlineMs: number,
    /** The flush that waits for it; see `Outstanding`. */
    readonly epoch: number,
    private readonly listener: DeliveryListener,
    private readonly ledger: RecordLedger,
  ) {
    this.topic = topic;
    this.partition = partition;
    this.draft = draft;
    this.encoded = encoded;
    this.isDelayed = isDelayed === true;
    this.job = job;
    this.bytes = encoded?.bytes.length ?? estimateRecordBytes(draft);
  }

  resolve(at: RecordPlace): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.listener.onAcknowledged(at, this.topic);
    this.ledger.acknowledged(this);
  }

  reject(error: Error): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.listener.onFailed(error, this.topic, this.bytes, this.draft.value);
    this.ledger.failed(this, error);
  }
}
