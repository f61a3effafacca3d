// Keys or values that Kafka Connect has written, with the types of the system that they come from.
import type { IncomingRecord } from "@moldau/client";
import { ConnectDecoder, type ConnectRow } from "@moldau/row-formats";
import type { DataType, Value } from "@moldau/rows";
import { datumReader, declare } from "../columns/schema-types";
import type { Datum } from "../columns/shape";
import type { PartShapes } from "./part-shapes";
import type { SchemaDecoder } from "./schema-decoder";

type Result = { datum: Datum } | undefined;

export class ConnectPart {
  /** Whether a record had no schema, which leaves dates as numbers. */
  lacksTypes = false;
  private readonly decoder: ConnectDecoder;
  private readonly readers = new WeakMap<DataType, (value: Value) => Datum>();

  constructor(
    hasEvents: boolean,
    private readonly schemas: SchemaDecoder,
    private readonly shapes: PartShapes,
  ) {
    this.decoder = new ConnectDecoder({ hasEvents, schemaOf: (id) => schemas.sourceOf(id) });
  }

  /** Returns undefined for a deletion. */
  decode(bytes: Uint8Array, { headers }: IncomingRecord): Result | Promise<Result> {
    const decoded = this.decoder.decode(bytes, { isKey: this.shapes.part === "key", headers });
    return decoded instanceof Promise ? decoded.then((row) => this.resultOf(row)) : this.resultOf(decoded);
  }

  async declareLatest(): Promise<void> {
    const source = await this.schemas.latestSource();
    if (source) this.resultOf({ type: this.decoder.typeOf(source), row: null });
  }

  private resultOf({ type, row }: ConnectRow): Result {
    if (type && !this.readers.has(type)) {
      declare(this.shapes.of(true), type, "connect");
      this.readers.set(type, datumReader(type, "connect"));
    }
    if (row === null) return undefined;
    this.lacksTypes ||= type === undefined;
    return { datum: type ? this.readers.get(type)!(row) : row };
  }
}
