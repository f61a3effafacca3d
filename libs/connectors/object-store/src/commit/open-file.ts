import { assert } from "@moldau/base";
import type { Schema, SinkRecord } from "@moldau/connect";
import type { Content } from "../formats/contents";
import type { FileWriter } from "../formats/format";
import { type Projection, projectionOf, unchanged } from "../formats/projection";
import type { FileStore } from "../stores/file-store";
import { OffsetRuns } from "./offset-runs";

/** The estimated memory of the objects that describe a file. */
const FILE_BYTES = 1024;
/** The estimated memory of a number in a growing array. */
const NUMBER_BYTES = 12;

interface Part {
  readonly content: Content;
  readonly schema: Schema | undefined;
  /** A part is open, then finished, then stored. */
  state: { readonly writer: FileWriter } | { readonly bytes: Uint8Array } | "stored";
}

/**
 * A file that is being built in memory. It has one *part* for each `Content` that is stored of the records: their values, and
 * optionally their keys and headers. Each part becomes an object in the store. The first record determines the schemas.
 */
export class OpenFile {
  readonly offsets = new OffsetRuns();
  private readonly parts: readonly Part[];

  /** @throws DataError */
  constructor(
    readonly folder: string,
    private readonly contents: readonly Content[],
    first: SinkRecord,
  ) {
    this.parts = contents.map((content) => {
      const schema = content.schemaOf(first);
      return { content, schema, state: { writer: content.format.open(schema) } };
    });
  }

  get memoryBytes(): number {
    let bytes = 2 * this.folder.length + NUMBER_BYTES * this.offsets.pairs.length;
    for (const part of this.parts) bytes += FILE_BYTES + writerOf(part).memoryBytes;
    return bytes;
  }

  /** The suffix of the part that is stored last. If that part exists, all do. */
  get lastSuffix(): string {
    return this.contents.at(-1)!.suffix;
  }

  /**
   * Converts a record for `append`, and changes nothing. Returns undefined if the record needs another file.
   * @throws DataError
   */
  encode(record: SinkRecord, contents: readonly Content[]): unknown[] | undefined {
    if (contents !== this.contents) return undefined;
    const rows: unknown[] = [];
    for (const part of this.parts) {
      const { content } = part;
      const own = content.schemaOf(record);
      const acceptsAny = !content.format.hasOneSchema && content.compatibility === "NONE";
      const project: Projection | undefined = acceptsAny
        ? unchanged
        : projectionOf({ record: own, file: part.schema }, content.compatibility);
      if (!project) return undefined;
      rows.push(writerOf(part).encode(project(content.valueOf(record)), acceptsAny ? own : part.schema));
    }
    return rows;
  }

  append(offset: number, rows: readonly unknown[]): void {
    this.offsets.add(offset);
    this.parts.forEach((part, index) => writerOf(part).append(rows[index]));
  }

  /** After a failure, another call stores what is left. */
  async store(store: FileStore, name: string): Promise<void> {
    for (const part of this.parts) {
      if (part.state === "stored") continue;
      if ("writer" in part.state) part.state = { bytes: await part.state.writer.finish() };
      await store.put(`${this.folder}/${name}${part.content.suffix}`, part.state.bytes);
      part.state = "stored";
    }
  }
}

/** Finds a file for the record among the open files of its folder, which are ordered from new to old. @throws DataError */
export function receiverAmong(files: readonly OpenFile[], record: SinkRecord, contents: readonly Content[]) {
  for (const file of files) {
    const rows = file.encode(record, contents);
    if (rows) return { file, rows };
  }
  return undefined;
}

function writerOf({ state }: Part): FileWriter {
  assert(state !== "stored" && "writer" in state, "the file is finished");
  return state.writer;
}
