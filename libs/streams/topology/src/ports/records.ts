export interface Header {
  name: string;
  value: Uint8Array | null;
}

/** A record as a consumer returns it. */
export interface InputRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: Header[];
}

/** A record for an output, repartition, changelog or dead-letter topic. Strings are written as UTF-8. */
export interface OutputRecord {
  readonly topic: string;
  /** Absent: the producer chooses the partition by the key, with murmur2. */
  readonly partition?: number | undefined;
  readonly timestampMs: number;
  readonly key: Uint8Array | string | null;
  readonly value: Uint8Array | string | null;
  readonly headers: readonly Header[];
}

export type ChangelogEntry = Omit<OutputRecord, "topic" | "partition">;
