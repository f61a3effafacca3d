// Decodes a topic into the file from which DuckDB reads it for `moldau query` (the spool). It has one line of JSON for each record:
//   {"p": partition, "o": offset, "t": timestamp, "h": headers, "k": key, "v": object, "w": other value, "x": true for a tombstone}
import { open } from "node:fs/promises";
import { CliError, isRegistryError, plural, printable } from "@moldau/admin-kit";
import type { IncomingRecord } from "@moldau/client";
import type { RegistryClient } from "@moldau/serdes";
import { blobJson } from "../columns/wire-json";
import type { StartProgress, TopicPlan } from "../options";
import { type Decoded, isDecodingError, PartDecoder } from "./part-decoder";
import type { Part } from "./part-shapes";
import { type Reading, readSpans, type Span, type TopicSpans } from "./read-topic";

const SAMPLES_MAX = 100;
const SAMPLED_PARTITIONS_MAX = 4;
const WRITE_LENGTH = 256 * 1024;

export interface Spool extends Record<Part, PartDecoder> {
  readonly path: string;
  readonly lineLengthMax: number;
}

interface Spooling extends Reading {
  readonly registry: RegistryClient;
  readonly startProgress: StartProgress;
}

/** @throws CliError for a record that cannot be decoded, unless the plan skips such records */
export async function spoolTopic(plan: TopicPlan, spans: TopicSpans, path: string, spooling: Spooling): Promise<Spool> {
  const { topic, range, formats } = plan;
  const samples = await sample(spans.inRange.length > 0 ? spans.inRange : spans.whole.map(endOf), spooling);
  const key = await PartDecoder.create({ topic, part: "key", format: formats.key }, samples, spooling);
  const value = await PartDecoder.create({ topic, part: "value", format: formats.value }, samples, spooling);
  const lines = new Lines(plan, { key, value });
  const total = spans.inRange.reduce((sum, { from, to }) => sum + to - from, 0);
  const file = await open(path, "wx");
  const progress = await spooling.startProgress({ what: `read ${topic}`, total, unit: "records" });
  let text = "";
  let done = 0;
  let lineLengthMax = 0;
  try {
    for await (const { records, offsetCount } of readSpans(spans.inRange, spooling)) {
      for (const record of records) {
        if (record.timestampMs < range.sinceMs || record.timestampMs >= range.untilMs) continue;
        const pending = lines.of(record);
        const line = typeof pending === "string" ? pending : await pending;
        lineLengthMax = Math.max(lineLengthMax, line.length);
        text += line;
        if (text.length < WRITE_LENGTH) continue;
        await file.appendFile(text);
        text = "";
      }
      done += offsetCount;
      progress.update(done);
    }
    await file.appendFile(text);
  } finally {
    progress.stop();
    await file.close();
  }
  for (const warning of lines.warnings()) spooling.warn(warning);
  if (lineLengthMax === 0) await describeEmpty({ ...plan, skipsInvalid: true }, { key, value }, samples, spooling);
  return { path, key, value, lineLengthMax };
}

function endOf(span: Span): Span {
  return { ...span, from: Math.max(span.from, span.to - SAMPLES_MAX) };
}

/** The first records of a few partitions. They decide only the format, never a type. */
async function sample(spans: readonly Span[], reading: Reading): Promise<IncomingRecord[]> {
  const samples: IncomingRecord[] = [];
  const sampleSpan = async (span: Span) => {
    let count = 0;
    for await (const { records } of readSpans([span], reading)) {
      for (const record of records) {
        if (record.value === null && samples.length >= SAMPLES_MAX) continue;
        samples.push(record);
        if (record.value !== null && ++count === SAMPLES_MAX) return;
      }
      if (count > 0) return;
    }
  };
  for (const [index, span] of spans.entries()) {
    if (index >= SAMPLED_PARTITIONS_MAX && samples.some(({ value }) => value !== null)) break;
    await sampleSpan(span);
  }
  return samples;
}

/**
 * Finds the columns of a table that has no rows. They come from records outside
 * the time range, or else from the registry.
 */
async function describeEmpty(
  plan: TopicPlan,
  decoders: Record<Part, PartDecoder>,
  samples: readonly IncomingRecord[],
  { warn }: Reading,
): Promise<void> {
  const lines = new Lines(plan, decoders);
  for (const record of samples) await lines.of(record);
  if (samples.length > 0) return;
  warn(`topic ${plan.topic} has no committed records`);
  await decoders.value.declareLatest().catch((error: unknown) => {
    // A cluster need not have a registry.
    if (!isRegistryError(error)) throw error;
  });
}

/** Turns records into lines, and counts those that it leaves out. */
class Lines {
  private invalidCount = 0;
  private firstInvalid = "";
  private keylessCount = 0;

  constructor(
    private readonly plan: TopicPlan,
    private readonly decoders: Record<Part, PartDecoder>,
  ) {}

  /** Returns an empty result for a record that is left out. A promise only if the record names a new schema. */
  of(record: IncomingRecord): string | Promise<string> {
    if (this.plan.isLatest && record.key === null) {
      this.keylessCount++;
      // The event of a TRUNCATE has no key, and is an error.
      return this.plan.formats.value === "debezium" ? this.decode("value", record, undefined, () => "") : "";
    }
    return this.decode("key", record, undefined, (key) =>
      this.decode("value", record, key, (value) => this.line(record, key, value)),
    );
  }

  *warnings(): Generator<string> {
    const { topic } = this.plan;
    const { repairedCount, connect } = this.decoders.value;
    if (repairedCount > 0)
      yield `in ${plural(repairedCount, "record")} of ${topic}, half of a surrogate pair is read as U+FFFD`;
    if (connect?.lacksTypes)
      yield `records of ${topic} have no schema, so dates and times can be numbers, and decimals Base64; set the converter's schemas.enable`;
    if (this.invalidCount > 0)
      yield `skipped ${plural(this.invalidCount, "record")} of ${topic}; the first: ${this.firstInvalid}`;
    if (this.keylessCount > 0)
      yield `skipped ${plural(this.keylessCount, "record")} of ${topic} without a key, because of --latest`;
  }

  /**
   * Decodes one part and passes it to `next`, without a promise unless a schema must be loaded. `key` is the decoded key, if
   * any.
   */
  private decode(
    part: Part,
    record: IncomingRecord,
    key: Decoded | undefined,
    next: (decoded: Decoded | undefined) => string | Promise<string>,
  ): string | Promise<string> {
    const skip = (error: unknown): string => {
      this.reject(part, record, error);
      // With --latest, an invalid value is written as a tombstone, so that an older value does not appear as the latest.
      return this.plan.isLatest && key ? this.line(record, key, undefined) : "";
    };
    let decoded;
    try {
      decoded = this.decoders[part].decode(record);
    } catch (error) {
      return skip(error);
    }
    return decoded instanceof Promise ? decoded.then(next, skip) : next(decoded);
  }

  private reject(part: Part, { topic, partition, offset }: IncomingRecord, error: unknown): void {
    if (!isDecodingError(error)) throw error;
    const problem = `the ${part} at offset ${offset} of ${topic}-${partition} cannot be decoded: ${printable(error.message)}`;
    if (!this.plan.skipsInvalid)
      throw new CliError(`${problem}; pass --skip-invalid, or choose a format with --${part}-format`);
    if (this.invalidCount++ === 0) this.firstInvalid = problem;
  }

  private line(
    { partition, offset, timestampMs, headers }: IncomingRecord,
    key: Decoded | undefined,
    value: Decoded | undefined,
  ): string {
    let line = `{"p":${partition},"o":${offset},"t":${timestampMs}`;
    if (headers.length > 0) {
      const members = headers.map(
        (each) => `{"key":${JSON.stringify(each.name)},"value":${each.value && blobJson(each.value)}}`,
      );
      line += `,"h":[${members.join(",")}]`;
    }
    if (key) line += this.decoders.key.spool(key);
    return `${line}${value ? this.decoders.value.spool(value) : ',"x":true'}}\n`;
  }
}
