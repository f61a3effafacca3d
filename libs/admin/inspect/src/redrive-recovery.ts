// A redrive sends dead letters back to their topics. This finds out which records an interrupted one has sent, by comparing
// digests of the letters with the records in the target partitions. A transaction cannot replace this: consumers and share
// groups read aborted records by default, and would get those twice.
import { createHash } from "node:crypto";
import { hasCode, KafkaError } from "@moldau/base";
import { JOB_DEDUPLICATION_HEADER, JOB_DELAY_HEADER } from "@moldau/extensions";
import type { Admin, IncomingRecord, OutgoingRecord } from "@moldau/client";
import { partitionName } from "@moldau/health";
import { deadLetterOrigin, REDRIVE_HEADER } from "./dead-letter";
import { RedriveError, type Sending } from "./redrive-progress";
import { LetterRestorer, type RecordContent } from "./restore-letter";

const READ_BYTES = 1024 * 1024;
/** A redrive or its producer changes these. */
const VOLATILE_HEADERS = [REDRIVE_HEADER, JOB_DELAY_HEADER, JOB_DEDUPLICATION_HEADER, "traceparent"];

interface Span {
  readonly topic: string;
  readonly partition: number;
  readonly start: number;
  /** Exclusive. */
  readonly end: number;
}

export async function* recordsIn(
  admin: Admin,
  { topic, partition, start, end }: Span,
  isolation: "read_committed" | "read_uncommitted",
): AsyncGenerator<IncomingRecord> {
  for (let offset = start; offset < end;) {
    const read = await admin.readRecords({ topic, partition, offset }, { bytesMax: READ_BYTES, isolation });
    if (read.nextOffset <= offset) {
      throw new RedriveError(
        `stopped at offset ${offset} of ${topic}-${partition}: the partition has returned no records`,
      );
    }
    for (const record of read.records) if (record.offset < end) yield record;
    offset = read.nextOffset;
  }
}

/** The offsets of the letters that have arrived besides those in `sent`, and the target topics that the user may not read. */
export async function findSent(
  admin: Admin,
  from: { topic: string; partition: number; shareGroupId: string | undefined },
  { sending, sent }: { sending: Sending; sent: ReadonlySet<number> },
): Promise<{ offsets: Set<number>; unreadable: string[] }> {
  /** The offsets of the letters that have not been found yet, by the digest of their record. */
  const missing = new Map<string, number[]>();
  const restorer = new LetterRestorer(admin);
  for await (const letter of retained(admin, { ...from, ...sending })) {
    if (sent.has(letter.offset)) continue;
    const origin = deadLetterOrigin(letter);
    if (origin === undefined || (from.shareGroupId !== undefined && origin.groupId !== from.shareGroupId)) continue;
    const content = await restorer.restore(letter, origin);
    if (typeof content === "string") continue;
    const digest = digestOf(content);
    missing.set(digest, [...(missing.get(digest) ?? []), letter.offset]);
  }
  const found = { offsets: new Set<number>(), unreadable: [] as string[] };
  for (const [topic, partition, start] of sending.targets) {
    try {
      for await (const record of retained(admin, { topic, partition, start, end: Infinity })) {
        if (missing.size === 0) return found;
        const isRedriven =
          sizeOf(record) >= (sending.unmarkedBytesMin ?? Infinity) ||
          record.headers.some(({ name }) => name === REDRIVE_HEADER);
        const digest = isRedriven ? digestOf(record) : "";
        const equal = missing.get(digest);
        if (equal === undefined) continue;
        found.offsets.add(equal.shift()!);
        if (equal.length === 0) missing.delete(digest);
      }
    } catch (error) {
      if (hasCode(error, KafkaError.TOPIC_AUTHORIZATION_FAILED)) found.unreadable.push(topic);
      else if (!hasCode(error, KafkaError.UNKNOWN_TOPIC_OR_PARTITION)) throw error;
    }
  }
  return found;
}

/** The records of the span that the partition has now. */
async function* retained(admin: Admin, span: Span): AsyncGenerator<IncomingRecord> {
  const at = { topic: span.topic, partition: span.partition };
  const [described] = await admin.describeTopics([at.topic]);
  if (described?.partitions[at.partition] === undefined) return;
  const [starts, ends] = await Promise.all([admin.listOffsets([at], "earliest"), admin.listOffsets([at], "latest")]);
  const start = Math.max(span.start, starts.get(partitionName(at))!);
  yield* recordsIn(admin, { ...at, start, end: Math.min(span.end, ends.get(partitionName(at))!) }, "read_uncommitted");
}

/** The bytes of a record's key, value and header values. */
export function sizeOf({ key, value, headers = [] }: Pick<OutgoingRecord, "key" | "value" | "headers">): number {
  return [key, value, ...headers.map((header) => header.value)].reduce((sum, part) => sum + (part?.length ?? 0), 0);
}

function digestOf({ key, value, headers }: RecordContent): string {
  const hash = createHash("sha256");
  const lasting = headers.filter(({ name }) => !VOLATILE_HEADERS.includes(name));
  for (const part of [key, value, ...lasting.flatMap((header) => [header.name, header.value])]) {
    hash.update(`${part?.length ?? -1}:`).update(part ?? "");
  }
  return hash.digest("base64");
}
