// Decodes one part of a topic's records, the keys or the values, for `moldau query`. It also collects their shapes, the
// summaries from which the column types are chosen, and prints each part for the JSON file that DuckDB reads (the spool). A
// part is framed if it names a schema of the registry.
import { isUtf8 } from "node:buffer";
import { describeError, isRegistryError } from "@moldau/admin-kit";
import type { IncomingRecord } from "@moldau/client";
import { FormatError, int64, ValueError } from "@moldau/rows";
import { CodecError, namesSchema, readFrame } from "@moldau/schema-codecs";
import type { RegistryClient } from "@moldau/serdes";
import type { Datum } from "../columns/shape";
import { blobJson, wireJson } from "../columns/wire-json";
import type { Format } from "../options";
import { ConnectPart } from "./connect-part";
import { parseJsonBytes } from "./json-bytes";
import { isPlainObject, type Part, PartShapes } from "./part-shapes";
import { SchemaDecoder } from "./schema-decoder";

export interface Decoded {
  readonly datum: Datum;
  /** The record's own JSON, which saves printing the datum. */
  readonly json?: string;
  /** Half of a surrogate pair was replaced. */
  readonly isRepaired?: boolean;
}

/** `auto` becomes `structured` (a schema or JSON, record by record) or `raw` (text if all are text, otherwise binary). */
type Chosen = Exclude<Format, "auto"> | "structured" | "raw";

export function isDecodingError(error: unknown): error is Error {
  return error instanceof ValueError || error instanceof CodecError || error instanceof FormatError;
}

export class PartDecoder {
  repairedCount = 0;
  readonly connect: ConnectPart | undefined;

  private constructor(
    readonly format: Chosen,
    readonly shapes: PartShapes,
    private readonly schemas: SchemaDecoder,
  ) {
    if (format === "debezium" || format === "connect")
      this.connect = new ConnectPart(format === "debezium" && shapes.part === "value", schemas, shapes);
  }

  /** For the format `auto`, the majority of `samples`, which are records of the topic, decides. */
  static async create(
    { topic, part, format }: { topic: string; part: Part; format: Format },
    samples: readonly IncomingRecord[],
    { registry, warn }: { registry: RegistryClient; warn: (message: string) => void },
  ): Promise<PartDecoder> {
    const decoderOf = (chosen: Chosen) => {
      const shapes = new PartShapes(part);
      return new PartDecoder(chosen, shapes, new SchemaDecoder(registry, `${topic}-${part}`, shapes));
    };
    if (format !== "auto") return decoderOf(format);
    const present = samples.filter((record) => record[part] !== null);
    const framed = present.filter((record) => isFramed(record, part));
    if (part === "value") {
      const json = present.filter(({ value }) => isJsonContainer(value!));
      return decoderOf(2 * (framed.length + json.length) >= present.length ? "structured" : "raw");
    }
    if (2 * framed.length <= present.length) return decoderOf("raw");
    try {
      // A big-endian number also begins with a zero byte.
      await decoderOf("schema").decode(framed[0]!);
      return decoderOf("schema");
    } catch (error) {
      if (!isDecodingError(error) && !isRegistryError(error)) throw error;
      warn(`the keys of ${topic} are read as bytes (${describeError(error)}); choose their format with --key-format`);
      return decoderOf("raw");
    }
  }

  /** Whether `spool` writes bytes, and the shapes describe nothing. */
  get isRaw(): boolean {
    return this.format === "raw" || this.format === "text" || this.format === "binary";
  }

  /** Returns a promise only if the record names a new schema, and undefined for a null. */
  decode(record: IncomingRecord): Decoded | Promise<Decoded | undefined> | undefined {
    const { part } = this.shapes;
    const bytes = record[part];
    if (bytes === null) return undefined;
    switch (this.format) {
      case "structured":
        return isFramed(record, part) ? this.schemas.decode(bytes, record) : parseJsonBytes(bytes);
      case "schema":
        return this.schemas.decode(bytes, record);
      case "debezium":
      case "connect":
        return this.connect!.decode(bytes, record);
      case "json":
        return parseJsonBytes(bytes);
      case "integer":
        return { datum: integerOf(bytes) };
      case "text":
        if (!isUtf8(bytes)) throw new ValueError("it is not UTF-8 text");
        return { datum: bytes };
      case "raw":
      case "binary":
        return { datum: bytes };
    }
  }

  /** Adds a decoded part to the shapes, and returns its member of a spooled line: `k` for a key, `v` for an object, or else `w`. */
  spool({ datum, json, isRepaired }: Decoded): string {
    if (isRepaired) this.repairedCount++;
    const { shapes } = this;
    const other = shapes.part === "key" ? "k" : "w";
    if (this.isRaw) {
      const bytes = datum as Uint8Array;
      if (this.format === "raw") shapes.isText &&= isUtf8(bytes) && !bytes.includes(0);
      return `,"${other}":${blobJson(bytes)}`;
    }
    const shape = shapes.of(isPlainObject(datum));
    const isRounded = shape.observe(datum);
    return `,"${shape === shapes.objects ? "v" : other}":${json === undefined || isRounded ? wireJson(datum) : json}`;
  }

  /** Declares the latest schema, for a topic without records. */
  declareLatest(): Promise<void> {
    return (this.connect ?? this.schemas).declareLatest();
  }
}

function isFramed(record: IncomingRecord, part: Part): boolean {
  const bytes = record[part]!;
  const place = { isKey: part === "key", headers: record.headers };
  // Schema ids begin at 1. An id of 0 is more likely the start of a small 64-bit integer.
  return namesSchema(bytes, place) && (readFrame(bytes, place).schemaId.id ?? 1) > 0;
}

function isJsonContainer(bytes: Uint8Array): boolean {
  try {
    const { datum } = parseJsonBytes(bytes);
    return isPlainObject(datum) || Array.isArray(datum);
  } catch {
    return false;
  }
}

/** Reads an integer as Kafka's IntegerSerializer and LongSerializer write it. */
function integerOf(bytes: Uint8Array): number | bigint {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (bytes.length === 4) return view.getInt32(0);
  if (bytes.length === 8) return int64(view.getBigInt64(0));
  throw new ValueError(`an integer has 4 or 8 bytes, not ${bytes.length}`);
}
