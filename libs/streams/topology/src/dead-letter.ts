import { encodeUtf8 } from "./bytes/text";
import { messageOf } from "./errors";
import type { OutputRecord, RecordFailure, UntimelyRecord } from "./ports";

/** A parser's message may quote its whole input, which must not make the dead letter too large to send. */
const TEXT_LENGTH_MAX = 4096;

/**
 * The input record's bytes and headers, followed by headers that describe the failure (KIP-1034). `__streams.errors.step` is an
 * addition to Java's headers. The failure of a punctuator has no key and no value.
 */
export function deadLetterRecord(topic: string, failure: RecordFailure, nowMs: number): OutputRecord {
  const { record, error, step } = failure;
  const { name, stack } = (error ?? {}) as Partial<Error>;
  const details = {
    exception: String(name ?? typeof error),
    message: messageOf(error),
    stacktrace: String(stack ?? ""),
    topic: record?.topic,
    partition: String(record?.partition ?? -1),
    offset: String(record?.offset ?? -1),
    step,
  };
  const headers = Object.entries(details).map(([detail, text]) => ({
    name: `__streams.errors.${detail}`,
    value: text === undefined ? null : encodeUtf8(text.slice(0, TEXT_LENGTH_MAX)),
  }));
  return {
    topic,
    timestampMs: record && record.timestampMs >= 0 ? record.timestampMs : nowMs,
    key: record?.key ?? null,
    value: record?.value ?? null,
    headers: [...(record?.headers ?? []), ...headers],
  };
}

/** Describes a late record in the form of a dead letter. */
export function failureOfLate({ step, record, timestampMs, streamTimeMs }: UntimelyRecord): RecordFailure {
  const message = `its timestamp ${timestampMs} is ${streamTimeMs - timestampMs} ms behind stream time`;
  return { stage: "processing", step, record, error: { name: "LateRecord", message } };
}
