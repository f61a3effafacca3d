// The messages between a broker and its validation thread. Replies come in the order of the jobs.
import type { KafkaErrorCode } from "@moldau/base";
import type { SchemaRules } from "./schema-rules";

export interface BatchToCheck {
  /** One batch, which has passed `validateForAppend`. */
  readonly bytes: Uint8Array;
  /** The topic whose schemas apply. A thread keeps those of several topics apart. */
  readonly schemaTopic: string;
  /** The name that the subjects have for the batch's topic. */
  readonly topic: string;
  readonly partition: number;
  readonly rules: SchemaRules;
  readonly decompressedBytesMax: number | undefined;
}

export interface Refusal {
  readonly error: KafkaErrorCode;
  readonly message: string;
  readonly recordErrors: { batchIndex: number; message: string }[];
}

/** Clients show either the text of the batch or that of a record, so both get the remark. */
export function withRemark({ error, message, recordErrors }: Refusal, remark: string): Refusal {
  const remarked = recordErrors.map((each) => ({ ...each, message: `${each.message}; ${remark}` }));
  return { error, message: `${message}; ${remark}`, recordErrors: remarked };
}

/** What is wrong with a batch. */
export interface Findings {
  readonly refusal: Refusal;
  /** A record names a schema or subject that may have been registered a moment ago. */
  readonly missesSchema: boolean;
  /** These schemas do not cover the topic: a subject does not exist, or an id that would determine the subject. */
  readonly missesSubject?: boolean;
  /** Instead of the rejection: batches for the dead-letter topic, and the batch without their records. */
  readonly diversion?: { readonly letters: Uint8Array[]; readonly rest: Uint8Array };
}

/** Batches of a topic with schemas, from `offset` on. At offset 0, the thread first forgets that topic's schemas. */
export interface SchemaBatches {
  readonly schemaTopic: string;
  readonly bytes: Uint8Array;
  readonly offset: number;
}

export type Job = ({ readonly kind: "check" } & BatchToCheck) | ({ readonly kind: "learn" } & SchemaBatches);

export type Reply = { readonly result: Findings | number | undefined } | { readonly failure: string };
