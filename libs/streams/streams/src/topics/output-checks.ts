import type { Admin } from "@moldau/client";
import { compressionId } from "@moldau/compression";
import { Codec, estimateRecordBytes } from "@moldau/record-batch";
import { type Header, type OutputRecord, toBytes } from "@moldau/topology";
import type { SharedOptions } from "../api/options";
import { draftOf, largestSizeOf, objectionTo, type OutputRules, outputRulesOf } from "./output-rules";
import { readConfigs, type TopicConfigs } from "./topic-configs";

/** The prefix of the headers that describe the failure in a dead letter. */
const ERRORS = "__streams.errors.";
/** Enough for a topic name, so that a dead letter always leads to its record. */
const HEADER_BYTES_MIN = 255;
const REJECTED_SIZES_MAX = 1000;

/**
 * Finds the records that the topics of one topology would reject, before they are sent. A rejection by the broker would end
 * the whole transaction, whereas an objection here fails only one record, which can then become a dead letter.
 */
export class OutputChecks {
  private readonly rules = new Map<string, OutputRules>();
  /**
   * The record sizes that brokers have rejected, by topic, in ascending order. They replace a limit that is unreadable or was
   * lowered.
   */
  private readonly rejectedSizes = new Map<string, number[]>();
  /** The size of the last rejected record, by task id. */
  private readonly lastRejected = new Map<string, number>();
  /** The topics whose limits a record has exceeded since the last `refresh`. */
  private readonly objecting = new Set<string>();
  private readonly codec: number;

  constructor(configs: ReadonlyMap<string, TopicConfigs>, compression: SharedOptions["compression"] = "none") {
    for (const [topic, each] of configs) this.rules.set(topic, outputRulesOf(each));
    this.codec = compressionId(compression)!;
  }

  /** Returns why the record's topic would reject it, or undefined if the topic would accept it. */
  readonly objectionTo = (record: OutputRecord, nowMs: number): string | undefined => {
    const rules = this.rules.get(record.topic);
    const objection = (rules && objectionTo(record, rules, nowMs, this.codec)) ?? this.earlierRejection(record);
    if (objection !== undefined) this.objecting.add(record.topic);
    return objection;
  };

  /**
   * Notes that a broker has rejected a record of this size. Returns false if the task's previous rejection had the same size,
   * so that a retry would not help.
   */
  onTooLarge(topic: string, bytes: number, taskId: string): boolean {
    if (this.lastRejected.get(taskId) === bytes && this.rejectedSizes.has(topic)) return false;
    this.lastRejected.set(taskId, bytes);
    const sizes = this.rejectedSizes.get(topic) ?? [];
    this.rejectedSizes.set(
      topic,
      [...sizes.slice(0, REJECTED_SIZES_MAX), bytes].sort((a, b) => a - b),
    );
    return true;
  }

  /** Reads the limits that records have exceeded again, because an operator may have raised them. */
  async refresh(admin: Admin): Promise<void> {
    for (const topic of [...this.objecting]) {
      const configs = await readConfigs(admin, topic);
      this.objecting.delete(topic);
      if (configs.size === 0) continue;
      this.rules.set(topic, outputRulesOf(configs));
      this.rejectedSizes.delete(topic);
    }
  }

  /** Changes a dead letter until its topic accepts it. The details of the error are shortened before the record's own parts. */
  fitted(original: OutputRecord, nowMs: number): OutputRecord {
    const fits = (record: OutputRecord): boolean => this.objectionTo(record, nowMs) === undefined;
    if (fits(original)) return original;
    const letter = { ...original };
    if (this.rules.get(letter.topic)?.needsKey) letter.key ??= positionOf(letter.headers);
    // If even an empty record is rejected, the cause is its timestamp.
    if (!fits({ ...letter, key: "", value: null, headers: [] })) letter.timestampMs = nowMs;
    if (fits(letter)) return letter;
    const own = letter.headers.filter(({ name }) => !name.startsWith(ERRORS));
    const details = letter.headers
      .filter(({ name }) => name.startsWith(ERRORS) && name !== `${ERRORS}stacktrace`)
      .map(({ name, value }) => ({ name, value: truncate(value, HEADER_BYTES_MIN) }));
    let shortened = { ...letter, headers: [...own, ...details] };
    // Each round halves the length that the key, the value and each original header may keep.
    for (let bytes = estimateRecordBytes(draftOf(letter)); !fits(shortened) && bytes > 0;) {
      bytes >>= 1;
      const kept = bytes === 0 ? [] : own.map(({ name, value }) => ({ name, value: truncate(value, bytes) }));
      const headers = [...kept, ...details, { name: `${ERRORS}truncated`, value: toBytes(String(bytes)) }];
      shortened = { ...letter, key: truncate(letter.key, bytes), value: truncate(letter.value, bytes), headers };
    }
    return shortened;
  }

  private earlierRejection(record: OutputRecord): string | undefined {
    const sizes = this.rejectedSizes.get(record.topic);
    if (sizes === undefined || largestSizeOf(record) < sizes[0]!) return undefined;
    const bytes = estimateRecordBytes(draftOf(record));
    // A larger record may compress better.
    if (this.codec === Codec.none ? bytes < sizes[0]! : !sizes.includes(bytes)) return undefined;
    return `the record takes about ${bytes} bytes, which is more than max.message.bytes of ${record.topic}`;
  }
}

function truncate(data: Uint8Array | string | null, bytes: number): Uint8Array | null {
  return data === null ? null : toBytes(data).subarray(0, bytes);
}

function positionOf(headers: readonly Header[]): string {
  const detail = (part: string) => headers.findLast(({ name }) => name === ERRORS + part)?.value ?? [];
  return ["topic", "partition", "offset"].map((part) => Buffer.from(detail(part)).toString()).join("-");
}
