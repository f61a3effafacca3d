// Sends lines of input to a topic: reads no faster than the cluster acknowledges, and needs little memory.
import { KafkaError } from "@moldau/base";
import type { DeliveryListener, OutgoingRecord } from "@moldau/client";
import { describeError, hasCode } from "@moldau/admin-kit";

export interface LineOptions {
  /** Separates key and value at its first occurrence; a line without it is a value. */
  keyDelimiter?: Uint8Array;
  /** Key of lines without one. */
  key?: Uint8Array;
  /** Sends an empty value, or an empty key before the delimiter, as null. */
  emptyIsNull?: boolean;
}

/** Key and value of a line, as views of it. Source: kcat -K, -k and -Z. Unlike kcat, an empty line is an empty record. */
export function keyAndValue(line: Uint8Array, options: LineOptions): Pick<OutgoingRecord, "key" | "value"> {
  const { keyDelimiter, key = null, emptyIsNull } = options;
  const at = keyDelimiter ? indexOf(line, keyDelimiter) : -1;
  if (at < 0) return { key, value: emptyIsNull && line.length === 0 ? null : line };
  const start = at + keyDelimiter!.length;
  return {
    key: emptyIsNull && at === 0 ? key : line.subarray(0, at),
    value: emptyIsNull && start === line.length ? null : line.subarray(start),
  };
}

function indexOf(line: Uint8Array, delimiter: Uint8Array): number {
  return delimiter.length === 1 ? line.indexOf(delimiter[0]!) : Buffer.prototype.indexOf.call(line, delimiter);
}

export interface ProduceOutcome {
  acknowledged: number;
  failed: number;
  /** Bytes of acknowledged keys and values. */
  bytes: number;
  /** The first failure, with its line; others are only counted. */
  failure?: { line: number; reason: string };
}

export interface ProduceRun {
  /** The lines of each chunk of the input. */
  lines: AsyncIterable<readonly Uint8Array[]>;
  /** A carriage return at the end of a line, and a byte order mark at its start, are not part of it. */
  isText?: boolean;
  skipsEmpty?: boolean;
  /** Sends the record of a line. An exception counts as its failure. */
  enqueue(line: Uint8Array, listener: DeliveryListener): void;
  flush(): Promise<void>;
  /** Stop after this many records. */
  count?: number;
  /** Records per transaction: after so many, once all are acknowledged, `end` is awaited. A failed record ends reading. */
  batch?: { records: number; end(soFar: ProduceOutcome): Promise<void> };
  /**
   * Limits for pending records; reading pauses above them. The client's buffer limits bytes only, and the listeners of small
   * records need more memory than the records.
   */
  inFlightBytesMax?: number;
  inFlightRecordsMax?: number;
  /** Records and input bytes so far. */
  onProgress?(records: number, inputBytes: number): void;
}

const CARRIAGE_RETURN = 0x0d;
/** What a pending record counts against `inFlightBytesMax` besides its line. */
const RECORD_OVERHEAD_BYTES = 100;
const PROGRESS_RECORDS = 256;

/** Errors of a single record: the next one may succeed. After any other error, reading stops. */
const recordFailures = [
  KafkaError.MESSAGE_TOO_LARGE,
  KafkaError.RECORD_LIST_TOO_LARGE,
  KafkaError.INVALID_RECORD,
  KafkaError.INVALID_TIMESTAMP,
];

/** A later line has a byte order mark if files were concatenated. */
function withoutMarks(line: Uint8Array): Uint8Array {
  const start = line[0] === 0xef && line[1] === 0xbb && line[2] === 0xbf ? 3 : 0;
  const end = line[line.length - 1] === CARRIAGE_RETURN ? line.length - 1 : line.length;
  return end - start === line.length ? line : line.subarray(start, end);
}

/** Resolves when every record that was read is acknowledged or has failed; rejects only if reading the input fails. */
export async function produceLines(run: ProduceRun): Promise<ProduceOutcome> {
  const { inFlightBytesMax = 16 << 20, inFlightRecordsMax = 20_000, count = Infinity } = run;
  const outcome: ProduceOutcome = { acknowledged: 0, failed: 0, bytes: 0 };
  let inFlightRecords = 0;
  let inFlightBytes = 0;
  let stopped = false;
  let wake: (() => void) | undefined;
  const isFull = (): boolean => inFlightRecords >= inFlightRecordsMax || inFlightBytes >= inFlightBytesMax;
  const settled = (lineBytes: number): void => {
    inFlightRecords--;
    inFlightBytes -= lineBytes + RECORD_OVERHEAD_BYTES;
    if (wake === undefined) return;
    if (stopped || !isFull() || inFlightRecords === 0) wake();
  };
  const nextWake = async (): Promise<void> => {
    await new Promise<void>((resolve) => (wake = resolve));
    wake = undefined;
  };

  /** It is a class so that a record costs no closures. */
  class PendingLine implements DeliveryListener {
    constructor(
      readonly number: number,
      readonly bytes: number,
    ) {}

    onAcknowledged(): void {
      outcome.acknowledged++;
      outcome.bytes += this.bytes;
      settled(this.bytes);
    }

    onFailed(error: unknown): void {
      outcome.failed++;
      if (!outcome.failure || this.number < outcome.failure.line)
        outcome.failure = { line: this.number, reason: describeError(error) };
      if (run.batch !== undefined || !hasCode(error, ...recordFailures)) stopped = true;
      settled(this.bytes);
    }
  }

  let read = 0;
  let sent = 0;
  let inputBytes = 0;
  let readFailure: { error: unknown } | undefined;
  try {
    reading: for await (const lines of count > 0 ? run.lines : []) {
      for (const whole of lines) {
        read++;
        const line = run.isText ? withoutMarks(whole) : whole;
        if (run.skipsEmpty && line.length === 0) continue;
        sent++;
        inFlightRecords++;
        inFlightBytes += line.length + RECORD_OVERHEAD_BYTES;
        const pending = new PendingLine(read, line.length);
        try {
          run.enqueue(line, pending);
        } catch (error) {
          pending.onFailed(error);
        }
        inputBytes += line.length + 1;
        if (sent % PROGRESS_RECORDS === 0) run.onProgress?.(sent, inputBytes);
        while (isFull() && !stopped) await nextWake();
        if (run.batch !== undefined && sent % run.batch.records === 0) {
          await run.flush().catch(() => undefined);
          while (inFlightRecords > 0) await nextWake();
          if (!stopped) await run.batch.end(outcome);
        }
        if (stopped || sent >= count) break reading;
      }
    }
  } catch (error) {
    // Records sent before that are still counted.
    readFailure = { error };
  }
  // Each record's failure is reported to its own listener.
  await run.flush().catch(() => undefined);
  while (inFlightRecords > 0) await nextWake();
  if (readFailure) throw readFailure.error;
  return outcome;
}

/** Ends with the input or with the signal, whichever comes first. */
export async function* untilAborted(
  chunks: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const iterator = chunks[Symbol.asyncIterator]();
  // Not Promise.race with a single promise for the abort: it would keep a reference to every chunk.
  let stop: (() => void) | undefined;
  const abort = (): void => stop?.();
  signal.addEventListener("abort", abort, { once: true });
  try {
    while (!signal.aborted) {
      const next = await new Promise<IteratorResult<Uint8Array> | undefined>((resolve, reject) => {
        stop = () => resolve(undefined);
        iterator.next().then(resolve, reject);
      });
      if (!next || next.done) return;
      yield next.value;
    }
  } finally {
    signal.removeEventListener("abort", abort);
  }
}
