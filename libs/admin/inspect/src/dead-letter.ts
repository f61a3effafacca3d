// Recognizes dead letters by the headers that their writers add.
import type { Header, IncomingRecord } from "@moldau/client";

export interface DeadLetterOrigin {
  /** "client" also stands for schema validation, which writes the same headers. */
  kind: "share" | "connect" | "streams" | "client";
  topic: string;
  /** Null if the writer did not know it. */
  partition: number | null;
  offset: number | null;
  /** The share group in which the record has failed. */
  groupId: string | null;
  error: string | null;
  /** How often the record was sent back before. */
  redrives: number;
}

/** Counts how often a record was sent back. */
export const REDRIVE_HEADER = "moldau.redrive.count";

/** Sources: KIP-1191, KIP-298, KIP-1034, and `deadLetters` of the client. */
const writers = {
  share: { prefix: "__dlq.errors.", error: "message" },
  connect: { prefix: "__connect.errors.", error: "exception.message" },
  streams: { prefix: "__streams.errors.", error: "message" },
  client: { prefix: "dead-letter.", error: "error" },
} as const;
const kinds = Object.keys(writers) as DeadLetterOrigin["kind"][];

/** The headers of the client's `retryTopics`. A record that is sent back starts with its first attempt. */
const retryHeaders = /^retry\.(attempt|due-ms|topic|original-(topic|partition|offset))$/;

/** Where a dead letter comes from; undefined if its headers do not name a topic. */
export function deadLetterOrigin({ headers }: Pick<IncomingRecord, "headers">): DeadLetterOrigin | undefined {
  // A record can fail in several systems, and each of them appends its headers.
  const kind = headers
    .map(({ name }) => kinds.find((each) => name === `${writers[each].prefix}topic`))
    .findLast((each) => each !== undefined);
  if (kind === undefined) return undefined;
  const { prefix, error } = writers[kind];
  const topic = textIn(headers, `${prefix}topic`);
  if (!topic) return undefined;
  return {
    kind,
    topic,
    partition: numberIn(headers, `${prefix}partition`),
    offset: numberIn(headers, `${prefix}offset`),
    groupId: kind === "share" ? textIn(headers, `${prefix}group`) : null,
    error: textIn(headers, prefix + error),
    redrives: redrivesOf(headers),
  };
}

/** The id of the topic in which a share group's record has failed; null in the dead letters of Apache Kafka. */
export function originTopicId(headers: readonly Header[]): string | null {
  return textIn(headers, `${writers.share.prefix}topic.id`);
}

export function redrivesOf(headers: readonly Header[]): number {
  return numberIn(headers, REDRIVE_HEADER) ?? 0;
}

/** The headers that the record had before it failed. */
export function ownHeaders(headers: readonly Header[], kind: DeadLetterOrigin["kind"]): Header[] {
  const { prefix } = writers[kind];
  return headers.filter(({ name }) => !name.startsWith(prefix) && !(kind === "client" && retryHeaders.test(name)));
}

/**
 * Whether the dead letter is a source connector's record from before its transforms and converters, which only that connector
 * can write.
 */
export function needsConnector(headers: readonly Header[]): boolean {
  return (textIn(headers, `${writers.connect.prefix}encoding`) ?? "bytes") !== "bytes";
}

function textIn(headers: readonly Header[], name: string): string | null {
  const value = headers.findLast((header) => header.name === name)?.value;
  return value ? Buffer.from(value).toString() : null;
}

function numberIn(headers: readonly Header[], name: string): number | null {
  const text = textIn(headers, name);
  return text !== null && /^\d{1,15}$/.test(text) ? Number(text) : null;
}
