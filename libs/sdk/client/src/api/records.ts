// Public types of records, as they are sent and read.

export interface Header {
  name: string;
  value: Uint8Array | null;
}

export interface OutgoingRecord {
  topic: string;
  /**
   * If omitted, the partition is chosen by the hash of the key (murmur2, as in Java's client), or by the sticky
   * partitioner for records without a key.
   */
  partition?: number | undefined;
  key?: Uint8Array | string | null | undefined;
  value: Uint8Array | string | null;
  headers?: readonly Header[] | undefined;
  timestampMs?: number | undefined;
}

type HeaderValue = Uint8Array | string | null;

/**
 * A record for `send`. Header values may be strings. Headers may also be an object keyed by name, in which a list
 * stands for a repeated header.
 */
export interface RecordToSend extends Omit<OutgoingRecord, "headers"> {
  /**
   * Share groups deliver the record only this long after its timestamp. It becomes the header `moldau.delay.ms`. Other
   * consumers receive the record at once. Requires Moldau.
   */
  delayMs?: number | undefined;
  /**
   * The id by which the job is found and cancelled, of at most 512 bytes. It becomes the header `moldau.job.id`. A record is not
   * written while a recent one of its partition has the same id, and the id chooses the partition of a record without a key. In a
   * topic that does not deduplicate, the record is rejected, unless it or the queue has `deduplicationMs: 0`.
   */
  jobId?: string | number | undefined;
  /**
   * Shortens the queue's deduplication period for this job. With 0, the job is written in any case, and does not make a later
   * job a duplicate.
   */
  deduplicationMs?: number | undefined;
  headers?:
    | readonly { name: string; value: HeaderValue }[]
    | Readonly<Record<string, HeaderValue | readonly HeaderValue[]>>;
}

/** The part of a producer that sends records, for code that needs nothing else. */
export interface RecordSink {
  send(record: OutgoingRecord): Promise<RecordPlace>;
}

/** Where a record was written. The offset is -1 if the cluster did not report it. */
export interface RecordPlace {
  partition: number;
  offset: number;
  /** The record was not written, because the job at this place has the same `jobId`. */
  isDuplicate?: true;
}

export interface IncomingRecord {
  topic: string;
  partition: number;
  offset: number;
  timestampMs: number;
  /** Whether `timestampMs` was set by the producer or by the broker; absent if unknown. */
  timestampType?: "CreateTime" | "LogAppendTime";
  /** Epoch of the leader that appended the record; absent if the cluster is too old to report it. */
  leaderEpoch?: number;
  key: Uint8Array | null;
  value: Uint8Array | null;
  headers: Header[];
}
