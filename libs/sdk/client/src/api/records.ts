// Public types of records, as they are sent and read.

export interface Header {
  name: string;
  value: Uint8Array | null;
}

export interface OutgoingRecord {
  topic: string;
  /** Absent: chosen by the key (murmur2, as Java's client does), or sticky for records without a key. */
  partition?: number | undefined;
  key?: Uint8Array | string | null | undefined;
  value: Uint8Array | string | null;
  headers?: readonly Header[] | undefined;
  timestampMs?: number | undefined;
}

type HeaderValue = Uint8Array | string | null;

/** What `send` takes: headers may be text, and an object by name, in which a list is a header that appears several times. */
export interface RecordToSend extends Omit<OutgoingRecord, "headers"> {
  headers?:
    readonly { name: string; value: HeaderValue }[] | Readonly<Record<string, HeaderValue | readonly HeaderValue[]>>;
}

/** The part of a producer that others write through. */
export interface RecordSink {
  send(record: OutgoingRecord): Promise<RecordPlace>;
}

/** Where a record was written; offset -1 if the cluster did not say. */
export interface RecordPlace {
  partition: number;
  offset: number;
}

export interface IncomingRecord {
  topic: string;
  partition: number;
  offset: number;
  timestampMs: number;
  /** Whether `timestampMs` was set by the producer or by the broker; absent if unknown. */
  timestampType?: "CreateTime" | "LogAppendTime";
  /** Epoch of the leader that appended the record; absent where the cluster is too old to report it. */
  leaderEpoch?: number;
  key: Uint8Array | null;
  value: Uint8Array | null;
  headers: Header[];
}
