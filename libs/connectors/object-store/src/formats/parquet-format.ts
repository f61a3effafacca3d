import { brotliCompressSync, constants, gzipSync } from "node:zlib";
import { snappyCompressBlock, zstdCompress } from "@moldau/compression";
import { cachedBySchema, DataError, type Value } from "@moldau/connect";
import type * as Library from "hyparquet-writer" with { "resolution-mode": "import" };
import type { SinkConfig } from "../config";
import { parquetRule } from "./column-types";
import { type FileWriter, type Format, schemaRequired } from "./format";
import { type ParquetMapping, parquetOf } from "./parquet-schema";

/** Rows are JavaScript values until their row group is encoded, and take about ten times the space until then. */
const ROW_GROUP_MEMORY_BYTES = 16 << 20;
/** The metadata of a column in a row group, which is kept until the file ends. */
const COLUMN_CHUNK_BYTES = 1024;
const BROTLI_QUALITY = 4;

const CODECS = {
  none: { name: "UNCOMPRESSED", infix: "" },
  snappy: { name: "SNAPPY", infix: ".snappy" },
  gzip: { name: "GZIP", infix: ".gz" },
  brotli: { name: "BROTLI", infix: ".br" },
  zstd: { name: "ZSTD", infix: ".zstd" },
} as const;

const compressors = {
  SNAPPY: snappyCompressBlock,
  GZIP: (bytes: Uint8Array) => gzipSync(bytes),
  ZSTD: (bytes: Uint8Array) => zstdCompress(bytes),
  BROTLI: (bytes: Uint8Array) =>
    brotliCompressSync(bytes, { params: { [constants.BROTLI_PARAM_QUALITY]: BROTLI_QUALITY } }),
};

interface Row {
  readonly values: readonly unknown[];
  readonly memoryBytes: number;
}

export async function parquetFormat(config: SinkConfig): Promise<Format> {
  const { ByteWriter, ParquetWriter } = await import("hyparquet-writer");
  const { name: codec, infix } = CODECS[config["parquet.codec"]];
  const mappingOf = cachedBySchema(parquetOf);
  return {
    extension: `${infix}.parquet`,
    hasOneSchema: true,
    typeRule: parquetRule(config["variable.decimal.scale"]),
    open(schema) {
      if (!schema) throw new DataError(schemaRequired("Parquet"));
      const mapping = mappingOf(schema);
      const create = () =>
        new ParquetWriter({ writer: new ByteWriter(), schema: mapping.elements, codec, compressors });
      return new RowGroups(mapping, create);
    },
  };
}

class RowGroups implements FileWriter<Row> {
  private rows: (readonly unknown[])[] = [];
  private rowBytes = 0;
  private file: Library.ParquetWriter | undefined;
  private fileBytes = 0;

  constructor(
    private readonly mapping: ParquetMapping,
    private readonly create: () => Library.ParquetWriter,
  ) {}

  get memoryBytes(): number {
    return this.rowBytes + this.fileBytes;
  }

  encode(value: Value): Row {
    const meter = { bytes: 0 };
    return { values: this.mapping.rowOf(value, meter), memoryBytes: meter.bytes };
  }

  append({ values, memoryBytes }: Row): void {
    this.rows.push(values);
    this.rowBytes += memoryBytes;
    if (this.rowBytes >= ROW_GROUP_MEMORY_BYTES) this.endRowGroup();
  }

  async finish(): Promise<Uint8Array> {
    if (this.rows.length > 0) this.endRowGroup();
    await this.file!.finish();
    return this.file!.writer.getBytes();
  }

  private endRowGroup(): void {
    const { rows, mapping } = this;
    const file = (this.file ??= this.create());
    const columnData = mapping.columnNames.map((name, index) => ({ name, data: rows.map((row) => row[index]) }));
    // `write` returns a promise only for a writer that does I/O, and this one writes to memory.
    void file.write({ columnData, rowGroupSize: rows.length });
    this.rows = [];
    this.rowBytes = 0;
    this.fileBytes =
      file.writer.buffer.byteLength + file.row_groups.length * mapping.elements.length * COLUMN_CHUNK_BYTES;
  }
}
