// The formats that write one record after the other, with a separator.
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { DataError, formatJson, type Schema, type Value } from "@moldau/connect";
import { JsonConverter } from "@moldau/connectors-converters";
import { jsonRule } from "@moldau/connectors-kit";
import type { SinkConfig } from "../config";
import { ByteBuffer } from "./byte-buffer";
import type { FileWriter, Format } from "./format";

const NEWLINE = Buffer.from("\n");
const NULL = Buffer.from("null");
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", f: "\f", 0: "\0" };

/** Whether these formats convert logical types. Their files have no schema, so a folder's earlier files do not decide. */
export function convertsLines(config: SinkConfig): boolean {
  const mode = config["logical.types"];
  return mode === undefined ? config["json.decimal.format"] === undefined : mode === "convert";
}

export function jsonFormat(config: SinkConfig): Format {
  if (convertsLines(config))
    return lineFormat(config, ".json", NEWLINE, (value, schema) => Buffer.from(formatJson(value, schema)));
  const decimalFormat = config["json.decimal.format"] ?? "BASE64";
  const converter = new JsonConverter({ part: "value", hasEnvelope: false, decimalFormat, replacesNull: false });
  return lineFormat(config, ".json", NEWLINE, (value, schema) => converter.serialize("", value, schema) ?? NULL);
}

export function stringFormat(config: SinkConfig): Format {
  return lineFormat(config, ".txt", NEWLINE, (value, schema) =>
    Buffer.from(typeof value === "string" ? value : formatJson(value, schema)),
  );
}

export function byteArrayFormat(config: SinkConfig): Format {
  // Values are trimmed, so a separator that is a real newline arrives as the empty string.
  const separator = (config["format.bytearray.separator"] || "\n").replace(/\\(u[\da-fA-F]{4}|.)/g, (_, code: string) =>
    code.length > 1 ? String.fromCharCode(parseInt(code.slice(1), 16)) : (ESCAPES[code] ?? code),
  );
  return lineFormat(config, config["format.bytearray.extension"], Buffer.from(separator), (value) => {
    if (ArrayBuffer.isView(value)) return value;
    if (value === null || typeof value === "string") return Buffer.from(value ?? "");
    throw new DataError("ByteArrayFormat needs bytes or strings. Use ByteArrayConverter, or another format.");
  });
}

function lineFormat(
  config: SinkConfig,
  extension: string,
  separator: Uint8Array,
  encode: (value: Value, schema: Schema | undefined) => Uint8Array,
): Format {
  const isCompressed = config["format.compression.type"] === "gzip";
  const level = config["format.compression.level"];
  return {
    extension: isCompressed ? `${extension}.gz` : extension,
    hasOneSchema: false,
    typeRule: jsonRule,
    open: () => new LineWriter(encode, separator, isCompressed ? level : undefined),
  };
}

class LineWriter implements FileWriter<Uint8Array> {
  private readonly content = new ByteBuffer();

  constructor(
    readonly encode: FileWriter<Uint8Array>["encode"],
    private readonly separator: Uint8Array,
    private readonly gzipLevel: number | undefined,
  ) {}

  get memoryBytes(): number {
    return this.content.capacity;
  }

  append(row: Uint8Array): void {
    this.content.append(row);
    this.content.append(this.separator);
  }

  /** Returns the file's content. The file is one gzip member, because some readers stop after the first. */
  async finish(): Promise<Uint8Array> {
    const bytes = this.content.take();
    return this.gzipLevel === undefined ? bytes : promisify(gzip)(bytes, { level: this.gzipLevel });
  }
}
