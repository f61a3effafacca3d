import { isUtf8 } from "node:buffer";
import type { IncomingRecord } from "@moldau/client";
import type { Shown, WantedFormat } from "@moldau/console-api";
import { namesSchema, printJson, readRecord, type RegistryClient, SchemaRegistryError } from "@moldau/serdes";

/** A key or value that was decoded with its schema. */
export type Decoded = Pick<Shown, "format" | "text" | "schemaId"> | { problem: string };

export type DecodedRecord = Partial<Record<"key" | "value", Decoded>>;

const formats: Readonly<Record<string, Shown["format"]>> = { AVRO: "avro", PROTOBUF: "protobuf", JSON: "json" };
const PREFIX_BYTES = 5;
const FAILURES_MAX = 20;
const PREFIXES_MAX = 1_000;

/** Decodes the keys, or the values, of one search. */
export class Decoder {
  /**
   * The failed lookups, by the data's first bytes. Any binary data, such as a numeric key, may begin like a schema id, and must
   * not cost a request for each record.
   */
  private readonly failed = new Map<string, Decoded>();
  /** The first bytes of the data that has been decoded successfully. */
  private readonly accepted = new Set<string>();
  /** Set once the registry is unavailable, or too many lookups have failed. Only the `accepted` prefixes are decoded after that. */
  private givenUp: Decoded | undefined;

  constructor(
    private readonly registry: RegistryClient | undefined,
    private readonly part: "key" | "value",
  ) {}

  /** Returns undefined instead of a promise if the record names no schema. */
  decode(record: IncomingRecord): Promise<Decoded> | undefined {
    const bytes = record[this.part];
    const options = { topic: record.topic, isKey: this.part === "key", headers: record.headers, form: "json" } as const;
    return bytes !== null && namesSchema(bytes, options) ? this.bySchema(bytes, options) : undefined;
  }

  private async bySchema(bytes: Uint8Array, options: Parameters<typeof readRecord>[2]): Promise<Decoded> {
    if (this.registry === undefined) return { problem: "moldau.console.schema.registry.url is not set" };
    const prefix = bufferOf(bytes).toString("hex", 0, PREFIX_BYTES);
    const failure = this.accepted.has(prefix) ? undefined : (this.failed.get(prefix) ?? this.givenUp);
    if (failure !== undefined) return failure;
    try {
      const { value, id, schemaType } = await readRecord(this.registry, bytes, options);
      if (this.accepted.size < PREFIXES_MAX) this.accepted.add(prefix);
      return { format: formats[schemaType] ?? "json", text: printJson(value), schemaId: id };
    } catch (error) {
      const failed = { problem: (error as Error).message };
      if (error instanceof SchemaRegistryError) {
        this.failed.set(prefix, failed);
        if (error.retriable || this.failed.size >= FAILURES_MAX) this.givenUp = failed;
      }
      return failed;
    }
  }
}

/** The text that a search matches against. */
export function searchedText(bytes: Uint8Array | null, decoded?: Decoded): string {
  if (decoded !== undefined && "text" in decoded) return decoded.text;
  return bytes === null ? "" : bufferOf(bytes).toString();
}

/** Prepares bytes for display as decoded data, JSON, text or hexadecimal, with at most `lengthMax` characters. */
export function show(
  data: Uint8Array | null,
  { lengthMax, format = "auto", decoded }: { lengthMax: number; format?: WantedFormat; decoded?: Decoded },
): Shown {
  if (data === null) return { format: "null", text: "", bytes: 0, isCut: false };
  const buffer = bufferOf(data);
  const bytes = buffer.length;
  if (decoded !== undefined && "text" in decoded) {
    // The text is copied, because a slice keeps the whole string in memory.
    const text = Buffer.from(decoded.text.slice(0, lengthMax)).toString();
    return { ...decoded, text, bytes, isCut: decoded.text.length > lengthMax };
  }
  const text = buffer.toString("utf8", 0, lengthMax);
  const isText = format === "auto" ? !isBinary(buffer, text) : format === "text";
  if (!isText)
    return {
      ...decoded,
      format: "hex",
      text: buffer.toString("hex", 0, lengthMax >> 1),
      bytes,
      isCut: 2 * bytes > lengthMax,
    };
  const isJson = format === "auto" && /^\s*[[{]/.test(text) && parses(buffer.toString());
  return { ...decoded, format: isJson ? "json" : "text", text, bytes, isCut: bytes > lengthMax };
}

/** Whether data is shown as hexadecimal. `text` is the part of it that would otherwise be shown. */
export function isBinary(data: Buffer, text = data.toString()): boolean {
  // Tabs, line ends and the escape character count as text, because they occur in logs.
  return !isUtf8(data) || /[\0-\x08\x0e-\x1a]/.test(text);
}

const ENVELOPE = { start: '{"schema":{', payload: '},"payload":' };

/** Returns only the payload of a record from Connect's JSON converter, whose long schema would otherwise fill the row of a list. */
export function withoutConnectSchema(data: Uint8Array | null): Uint8Array | null {
  const buffer = data && bufferOf(data);
  if (buffer?.toString("latin1", 0, ENVELOPE.start.length) !== ENVELOPE.start) return data;
  const at = buffer.indexOf(ENVELOPE.payload);
  const payload = buffer.subarray(at + ENVELOPE.payload.length, -1);
  // Other JSON may begin in the same way, and have further fields.
  return at >= 0 && parses(payload.toString()) ? payload : data;
}

export function parses(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
