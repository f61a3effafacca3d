// A statement with its parameters. Its query starts at the first fetch, and then stays at most one buffer ahead of the client.
import type { Field, Row } from "@moldau/rows";
import type { RowSink } from "@moldau/sql-queries";
import { PostgresError } from "../errors";
import { writerOf } from "../types/binary-format";
import { modifierOf, postgresTypeOf } from "../types/postgres-types";
import { printerOf } from "../types/text-format";
import type { Channel } from "../wire/channel";
import { dataRow, rowDescription, warning } from "../wire/messages";

/** A query that has passed all checks. */
export interface Result {
  readonly columns: readonly Field[];
  /** Runs the query. Aborting `control` ends it with the abort reason. */
  produce(sink: RowSink, control: AbortController): Promise<void>;
}

/** The message for the encoded values of a row. */
export type RowFraming = typeof dataRow;

const BUFFER_BYTES = 64 * 1024;

/** The format codes of a Bind message: none for text, one for all values, or one for each. @throws PostgresError */
export function binaryFlags(codes: readonly number[], count: number): boolean[] {
  if ((codes.length > 1 && codes.length !== count) || codes.some((code) => code > 1))
    throw new PostgresError("protocol_violation", `The format codes do not fit ${count} values.`);
  return Array.from({ length: count }, (_, index) => (codes[index] ?? codes[0]) === 1);
}

export function describeRows(columns: readonly Field[], formats: readonly number[] = []): Buffer {
  const flags = binaryFlags(formats, columns.length);
  return rowDescription(
    columns.map(({ name, type }, index) => ({
      ...postgresTypeOf(type),
      name,
      modifier: modifierOf(type),
      isBinary: flags[index]!,
    })),
  );
}

/**
 * Buffers the encoded rows between a running query and the client. The query pauses when the buffer is full, and `refill` wakes
 * it when the client has taken all rows.
 */
export class Portal {
  private readonly control = new AbortController();
  private rows: Buffer[] = [];
  private sentCount = 0;
  private bytes = 0;
  private readonly warnings: string[] = [];
  private state: "new" | "running" | "done" = "new";
  private formats = "";
  private wakeReader: (() => void) | undefined;
  private wakeQuery: (() => void) | undefined;

  constructor(private readonly result: Result) {
    this.control.signal.addEventListener("abort", () => {
      this.rows = [];
      this.wakeQuery?.();
      this.wakeReader?.();
    });
  }

  get columns(): readonly Field[] {
    return this.result.columns;
  }

  /** Sends up to `limit` rows. Rejects with the error of the query, or with the reason of `abort`. */
  async fetch(
    channel: Channel,
    limit: number,
    formats: readonly number[],
    frame: RowFraming = dataRow,
  ): Promise<number> {
    const flags = binaryFlags(formats, this.columns.length);
    if (this.state === "new") this.start(flags, frame);
    else if (this.formats !== flags.join())
      throw new PostgresError("feature_not_supported", "All fetches from a cursor must have the same format.");
    return this.advance(channel, limit, (row) => channel.send(row));
  }

  /** Discards up to `limit` rows. If the query has not started yet, `formats` become those of its later rows. */
  skip(channel: Channel, limit: number, formats: readonly number[]): Promise<number> {
    if (this.state === "new") this.start(binaryFlags(formats, this.columns.length), dataRow);
    return this.advance(channel, limit, () => undefined);
  }

  abort(reason: unknown): void {
    this.control.abort(reason);
  }

  /** Passes up to `limit` rows to `onRow`, and resolves with their number. */
  private async advance(channel: Channel, limit: number, onRow: (row: Buffer) => void): Promise<number> {
    for (let count = 0; ;) {
      for (const text of this.warnings.splice(0)) channel.send(warning(text));
      this.control.signal.throwIfAborted();
      for (; count < limit && this.sentCount < this.rows.length; count++) onRow(this.rows[this.sentCount++]!);
      if (count === limit || this.state === "done") return count;
      if (channel.isFull) await channel.flush();
      else await this.refill();
    }
  }

  private refill(): Promise<void> {
    [this.rows, this.sentCount, this.bytes] = [[], 0, 0];
    this.wakeQuery?.();
    return new Promise((resolve) => (this.wakeReader = resolve));
  }

  private start(flags: readonly boolean[], frame: RowFraming): void {
    [this.state, this.formats] = ["running", flags.join()];
    const encoders = this.columns.map(({ type }, index) => (flags[index] ? writerOf(type) : printerOf(type)));
    const isFull = (): boolean => this.bytes >= BUFFER_BYTES;
    const sink: RowSink = {
      add: (row: Row) => {
        const message = frame(encoders.map((encode, index) => (row[index] === null ? null : encode(row[index]!))));
        this.rows.push(message);
        this.bytes += message.length;
      },
      get isFull() {
        return isFull();
      },
      flush: () => {
        if (this.control.signal.aborted || !isFull()) return undefined;
        this.wakeReader?.();
        return new Promise((resolve) => (this.wakeQuery = resolve));
      },
      warn: (text) => void this.warnings.push(text),
    };
    this.result.produce(sink, this.control).then(
      () => {
        this.state = "done";
        this.wakeReader?.();
      },
      (error: unknown) => this.abort(error),
    );
  }
}
