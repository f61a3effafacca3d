// The keys of a table whose latest record cannot be read. A query that needs such a row has no right result, until a later record of
// the key replaces it.
import type { IncomingRecord } from "@moldau/client";
import { type Row, TableTruncated, type Value, ValueError } from "@moldau/rows";
import { identityOf, type Source } from "@moldau/sql";
import { type FailurePolicy, InvalidRecord, type RegistryPort, sourceCodec } from "@moldau/sql-engine";
import type { RecordErrors } from "../running/record-errors";

/** An estimate of an entry with its error. */
const ENTRY_BYTES = 1_000;

interface Invalid {
  readonly record: InvalidRecord["record"];
  readonly error: ValueError;
}

export class InvalidRows {
  private readonly byKey = new Map<Value, Invalid>();
  /** The records whose key cannot be read, by its bytes. They can concern any row. */
  private readonly byBytes = new Map<string, Invalid>();
  private readonly codec;

  constructor(
    private readonly source: Source,
    registry: RegistryPort | undefined,
  ) {
    this.codec = sourceCodec(source, registry);
  }

  get size(): number {
    return this.byKey.size + this.byBytes.size;
  }

  get bytes(): number {
    return ENTRY_BYTES * this.size;
  }

  /** The key of a record as `add` and `remove` take it. Undefined if it cannot be read. */
  async keyOf(record: IncomingRecord): Promise<Row | undefined> {
    try {
      const { key, row } = await this.codec.read({ ...record, value: null });
      return key ? rowKeyOf(this.source, key, row) : undefined;
    } catch (error) {
      if (error instanceof ValueError) return undefined;
      throw error;
    }
  }

  /** Returns false for a record that is no row of the table, because it has no key. */
  add({ topic, partition, offset, key: bytes, value }: IncomingRecord, key: Row | undefined, error: ValueError) {
    if (bytes === null && !(error instanceof TableTruncated)) return false;
    const invalid = { record: { topic, partition, offset, key: null, value: null }, error };
    const text = Buffer.from(bytes ?? []).toString("latin1");
    if (key) this.byKey.set(identityOf(key), invalid);
    else if (value === null) this.byBytes.delete(text);
    else this.byBytes.set(text, invalid);
    return true;
  }

  /** Call it for each valid record. */
  remove(key: Row, row: Row): void {
    if (this.byKey.size > 0) this.byKey.delete(identityOf(rowKeyOf(this.source, key, row)));
  }

  clear(): void {
    this.byKey.clear();
    this.byBytes.clear();
  }

  /** Reports the invalid rows among `keys`, or else among all. @throws InvalidRecord if the policy does not skip them */
  report(keys: readonly Row[] | undefined, policy: FailurePolicy, errors: RecordErrors): void {
    const ofKeys = keys && !this.source.window && keys.flatMap((key) => this.byKey.get(identityOf(key)) ?? []);
    for (const { record, error } of [...(ofKeys || this.byKey.values()), ...this.byBytes.values()]) {
      if (policy.failsAt({ stage: "deserialization", error })) throw new InvalidRecord(record, error, this.source);
      const { topic, partition, offset } = record;
      errors.count({ stage: "deserialization", message: error.message, topic, partition, offset });
    }
  }
}

/** The last two values of a windowed row are the bounds of its window. */
function rowKeyOf({ window }: Source, key: Row, row: Row): Row {
  return window ? [...key, ...row.slice(-2)] : key;
}
