// Records: searching, following, downloading and producing them.

/** A page keeps no more records than this. */
export const RECORD_ROWS_MAX = 500;

/** auto: by the schema that the record names, else JSON, else text, else hex. */
export type WantedFormat = "auto" | "text" | "hex";

/** A key, a value or a header's value, as text. */
export interface Shown {
  format: "null" | "json" | "avro" | "protobuf" | "text" | "hex";
  text: string;
  bytes: number;
  /** The text is only the beginning. */
  isCut: boolean;
  schemaId?: number;
  /** Why its schema could not be used. */
  problem?: string;
}

export interface RecordRow {
  partition: number;
  offset: number;
  timestampMs: number;
  key: Shown;
  value: Shown;
  isDeadLetter: boolean;
}

/** What a dead letter's headers report about its origin. */
export interface DeadLetter {
  topic: string;
  partition: number | null;
  offset: number | null;
  /** The share group in which the record has failed. */
  groupId: string | null;
  error: string | null;
  /** How often the record was replayed before. */
  redrives: number;
}

export interface RecordDetail extends Omit<RecordRow, "isDeadLetter"> {
  deadLetter: DeadLetter | null;
  headers: { name: string; value: Shown }[];
  /** `headers` has only the first ones. */
  headerCount: number;
  /** Absent unless the record belongs to a sampled trace. */
  traceId?: string | undefined;
}

/** The offsets of a partition that a search has not passed yet; `to` is exclusive. */
export type Range = [partition: number, from: number, to: number];

/** The next offset to read in a partition. */
export type Position = [partition: number, offset: number];

/** The records that a search, a tail or a download returns. */
export interface Selection {
  topic: string;
  /** Looked for in keys, values and headers, with `searchPattern`. Empty matches all records. */
  text: string;
  /** Conditions on fields, such as `total > 20 and shipTo.city = Linz`. Empty matches all records. */
  filter: string;
  partition?: number;
  /** The first offset or time to include. */
  offset?: number;
  timestampMs?: number;
}

export interface SearchRequest extends Selection {
  order: "newest" | "oldest";
  limit: number;
  /** Continues an earlier search. */
  rest?: Range[];
}

/** One line of a search's response. A search can be continued from any of them. */
export interface SearchProgress {
  /** Found since the line before. */
  records: RecordRow[];
  /** Offsets passed since the line before. */
  passed: number;
  rest: Range[];
  /** Partitions that were left out because they have no leader. */
  offline: number[];
  /** The end offsets when the search began, where a tail continues. Only in the first line of a search. */
  ends?: Position[];
}

export interface TailRequest extends Selection {
  /** A partition that is not listed is read from its start. */
  positions: Position[];
}

export interface TailResponse {
  /** The newest matches after the positions, newest first. */
  records: RecordRow[];
  /** Offsets that were not examined, because records arrive faster than the tail reads or shows them. */
  skipped: number;
  positions: Position[];
}

/** A key, a value or a header's value, as a user edits it. */
export type Draft =
  | { format: "null" | "text" | "json" | "hex"; text: string }
  /** JSON, which is serialized with the registered schema `schemaId`. `message` is the name of a Protobuf message. */
  | { format: "schema"; text: string; schemaId: number; subject?: string; message?: string };

export interface RecordDraft {
  key: Draft;
  value: Draft;
  headers: { name: string; value: Draft }[];
}

export interface RecordPlace {
  partition: number;
  offset: number;
}

export interface ReplayRequest {
  /** The dead-letter topic. */
  topic: string;
  /** Only the letters of this share group. */
  group?: string;
  limit?: number;
  /** Only this letter, even if it was replayed before. */
  only?: RecordPlace;
}

export interface Replayed {
  sent: number;
  sentByTopic: { topic: string; records: number }[];
  skipped: number;
  /** The first ones. */
  skippedLetters: (RecordPlace & { reason: string })[];
  /** False if the limit or the time of the request was reached. */
  isComplete: boolean;
}
