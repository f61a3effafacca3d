import {
  Codec,
  compressionCodec,
  cursorOf,
  DEFAULT_MAX_DECOMPRESSED_BYTES,
  HEADER_BYTES,
  type BatchHeader,
  type RecordCursor,
} from "@moldau/record-batch";
import type { BatchCodecs } from "../environment";
import type { LogConfig } from "../log/log-config";
import type { CleaningPace } from "./cleaning-pace";

/** How many records are processed before other work gets a chance to run. */
const RECORDS_AT_ONCE = 1_000;

/** Reads the records of batches for compaction. It yields to other work within a large batch, and reads a small one synchronously. */
export class BatchOpener {
  readonly batches: BatchCodecs;
  readonly #config: LogConfig;
  readonly #pace: CleaningPace;

  constructor(batches: BatchCodecs, config: LogConfig, pace: CleaningPace) {
    this.batches = batches;
    this.#config = config;
    this.#pace = pace;
  }

  /**
   * Gives `read` the records, which are valid until it has ended. Throws, or rejects, if the batch cannot be read or exceeds the limits in
   * the topic's configuration.
   */
  open<T>(
    bytes: Uint8Array,
    at: number,
    header: BatchHeader,
    read: (records: RecordCursor) => T | Promise<T>,
  ): T | Promise<T> {
    const codec = compressionCodec(header.attributes);
    const body = bytes.subarray(at + HEADER_BYTES, at + header.sizeBytes);
    if (codec === Codec.none || body.length === 0) return read(cursorOf(bytes, at, {}, header));
    const { maxRecordBytes, maxBatchInsideBytes = DEFAULT_MAX_DECOMPRESSED_BYTES } = this.#config;
    return this.batches.withUnpacked({ codec, bytes: body, maxBytes: maxBatchInsideBytes }, (inside) =>
      read(cursorOf(bytes, at, { decompress: () => inside, maxRecordBytes }, header)),
    );
  }

  /** Calls `visit` for each record until it returns false. Returns whether it reached the end. */
  each(records: RecordCursor, visit: () => boolean): boolean | Promise<boolean> {
    for (let count = 0; count < RECORDS_AT_ONCE; count++) {
      if (!records.next()) return true;
      if (!visit()) return false;
    }
    return this.#eachLater(records, visit);
  }

  async #eachLater(records: RecordCursor, visit: () => boolean): Promise<boolean> {
    for (let count = 1; records.next(); count++) {
      if (!visit()) return false;
      if (count % RECORDS_AT_ONCE === 0) await this.#pace.onBatch();
    }
    return true;
  }
}

/** Calls `goOn` at once with a value, or later with the result of a promise. */
export function whenDone<T, R>(value: T | Promise<T>, goOn: (value: T) => R | Promise<R>): R | Promise<R> {
  return value instanceof Promise ? value.then(goOn) : goOn(value);
}
