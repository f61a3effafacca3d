/**
 * Reads the complete lines of a file that may still grow, or be overwritten. Positions are in bytes. A *sample* has the first
 * bytes of the file and the last bytes before a position, and its checksum shows whether the file is still the same. A
 * *bookmark* is the inode, a position and that checksum.
 */
import { type FileHandle, open } from "node:fs/promises";
import { crc32 } from "node:zlib";
import { type Bookmark, checksumOf, type Sample, SAMPLE_BYTES, sampleAt } from "./bookmark";
import { hasOpenWriter } from "./open-writers";

export interface Line {
  /** Where reading continues after a restart. */
  readonly bookmark: Bookmark;
  /** The position after the line and its terminator. */
  readonly end: number;
  readonly bytes: Buffer;
  /** Undefined if the line is too long, or not valid in the file's encoding. */
  readonly text: string | undefined;
  /** Set if the line was read before it had a line break: `whole` if it has not changed since. */
  readonly sent: "whole" | "part" | undefined;
}

export const LINE_BYTES_MAX = 16 << 20;
const CHUNK_BYTES = 256 << 10;
const OBSERVED_MS_MIN = 1_000;
const WRITER_TEST_MS = 5_000;

const ENCODINGS = [
  { name: "utf-8", mark: [0xef, 0xbb, 0xbf], lf: [10], cr: [13] },
  { name: "utf-16le", mark: [0xff, 0xfe], lf: [10, 0], cr: [13, 0] },
  { name: "utf-16be", mark: [0xfe, 0xff], lf: [0, 10], cr: [0, 13] },
];

export class LineReader {
  /** The start of a line whose terminator has not been read. */
  private rest = Buffer.alloc(0);
  private isTooLong = false;
  private encoding:
    | {
        readonly decode: (bytes: Buffer) => string | undefined;
        readonly lf: Buffer;
        readonly cr: Buffer;
        readonly markBytes: number;
      }
    | undefined;
  /** Where the next read starts. */
  private position: number;
  /** When the last read returned bytes. */
  activeMs = performance.now();
  /** When the last read reached the end of the file, or -Infinity if it did not. */
  endReachedMs = -Infinity;
  private writerTestDueMs = 0;

  private constructor(
    private readonly file: FileHandle,
    /** The position after the last complete line. */
    public bookmark: Bookmark,
    /** The sample at the start of `rest`. */
    private sample: Sample,
  ) {
    this.position = bookmark.position;
  }

  /** Returns undefined if the file does not exist, or ends before the position. */
  static async open(
    path: string,
    { position, sent }: Pick<Bookmark, "position" | "sent">,
  ): Promise<LineReader | undefined> {
    let file: FileHandle | undefined;
    try {
      file = await open(path, "r");
      const [{ ino, size }, sample] = [await file.stat({ bigint: true }), await sampleAt(file, position)];
      if (size >= position)
        return new LineReader(file, { inode: String(ino), position, checksum: checksumOf(sample), sent }, sample);
    } catch (error) {
      await file?.close();
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    }
    await file?.close();
    return undefined;
  }

  /**
   * Returns the last line, if it has no line break and has not been returned as it is. The bookmark stays at its start, because
   * the line may still grow.
   */
  takePartialLine(): Line | undefined {
    if (this.rest.length === 0 && !this.isTooLong) return undefined;
    const line = this.lineOf(this.rest, this.bookmark);
    if (line.sent === "whole") return undefined;
    this.bookmark = { ...this.bookmark, sent: crc32(line.text ?? line.bytes) };
    return { ...line, bookmark: this.bookmark, end: this.position };
  }

  /** Whether there is a last line without a line break that has not been returned, and that no writer can still complete. */
  async hasFinalLine(): Promise<boolean> {
    if (this.rest.length === 0 && !this.isTooLong) return false;
    if (performance.now() < this.writerTestDueMs || this.lineOf(this.rest, this.bookmark).sent === "whole")
      return false;
    if (await hasOpenWriter(this.file.fd)) {
      this.writerTestDueMs = performance.now() + WRITER_TEST_MS;
      return false;
    }
    // A writer may have completed the line just before it closed the file.
    return (await this.file.stat()).size === this.position;
  }

  /** How long the file has not changed. Its own time counts too, unless it is being written, because that clock can differ. */
  async quietMs(): Promise<number> {
    const observedMs = performance.now() - this.activeMs;
    return observedMs < OBSERVED_MS_MIN
      ? observedMs
      : Math.max(observedMs, Date.now() - (await this.file.stat()).mtimeMs);
  }

  async isDeleted(): Promise<boolean> {
    return (await this.file.stat()).nlink === 0;
  }

  close(): Promise<void> {
    return this.file.close();
  }

  /**
   * Returns the next lines, or undefined at the end of the file. "overwritten" means that the file no longer has the bytes that
   * were read.
   */
  async read(): Promise<Line[] | "overwritten" | undefined> {
    this.encoding ??= await this.detectEncoding();
    const { buffer, bytesRead } = await this.file.read(Buffer.allocUnsafe(CHUNK_BYTES), 0, CHUNK_BYTES, this.position);
    const { head, tail } = this.sample;
    // `data` begins with the tail of the sample, so that each line end has its preceding bytes. It starts at `dataOffset` in
    // the file.
    const data = Buffer.concat([tail, this.rest, buffer.subarray(0, bytesRead)]);
    const dataOffset = this.position - this.rest.length - tail.length;
    const sampleBefore = (end: number): Sample => ({
      head: dataOffset === 0 ? data.subarray(0, Math.min(end, SAMPLE_BYTES)) : head,
      tail: data.subarray(Math.max(0, end - SAMPLE_BYTES), end),
    });
    // The checksum is compared after the read, so that bytes of a new file are not mistaken for the rest of the old one.
    if (checksumOf(await sampleAt(this.file, this.position)) !== checksumOf(sampleBefore(this.position - dataOffset)))
      return "overwritten";
    if (bytesRead === 0 || !this.encoding) {
      this.endReachedMs = performance.now();
      return undefined;
    }

    const { lf, cr, markBytes } = this.encoding;
    this.position += bytesRead;
    this.activeMs = performance.now();
    this.endReachedMs = bytesRead < CHUNK_BYTES ? this.activeMs : -Infinity;
    const lines: Line[] = [];
    let start = Math.max(tail.length, markBytes - dataOffset);
    for (const { at, end } of lineBreaks(data, start, { lf, cr })) {
      const bookmark = {
        inode: this.bookmark.inode,
        position: dataOffset + end,
        checksum: checksumOf(sampleBefore(end)),
      };
      lines.push(this.lineOf(data.subarray(start, at), bookmark));
      this.bookmark = bookmark;
      start = end;
      this.isTooLong = false;
    }
    if (data.length - start > LINE_BYTES_MAX) {
      this.isTooLong = true;
      start = data.length - ((data.length - start) % lf.length);
    }
    this.rest = data.subarray(start);
    this.sample = sampleBefore(start);
    return lines;
  }

  /** Describes the line that starts at the current bookmark. */
  private lineOf(bytes: Buffer, bookmark: Bookmark): Line {
    const text = this.textOf(bytes);
    const { sent } = this.bookmark;
    const end = bookmark.position;
    if (sent === undefined) return { bookmark, end, bytes, text, sent };
    return { bookmark, end, bytes, text, sent: sent === crc32(text ?? bytes) ? "whole" : "part" };
  }

  private textOf(bytes: Buffer): string | undefined {
    if (this.isTooLong) return undefined;
    try {
      const text = this.encoding!.decode(bytes);
      return text?.endsWith("\r") ? text.slice(0, -1) : text;
    } catch {
      return undefined;
    }
  }

  /** Returns undefined while the file could still be the start of a byte order mark. */
  private async detectEncoding(): Promise<LineReader["encoding"]> {
    const { buffer, bytesRead } = await this.file.read(Buffer.alloc(3), 0, 3, 0);
    const marked = ENCODINGS.find(({ mark }) => mark.every((byte, i) => i >= bytesRead || buffer[i] === byte));
    if (marked && bytesRead < marked.mark.length) return undefined;
    const { name, lf, cr } = marked ?? ENCODINGS[0]!;
    const decoder = new TextDecoder(name, { fatal: true, ignoreBOM: true });
    // UTF-16 without a mark is valid UTF-8, in which every other byte is zero.
    const isUnmarked =
      !marked && bytesRead === 3 && (buffer[1] === 0 ? buffer[0]! > 0 : buffer[0] === 0 && buffer[2] === 0);
    return {
      decode: (bytes) => (isUnmarked ? undefined : decoder.decode(bytes)),
      lf: Buffer.from(lf),
      cr: Buffer.from(cr),
      markBytes: marked?.mark.length ?? 0,
    };
  }
}

/** Finds each LF, CR LF and CR, as Kafka's connector does. A CR at the end waits, because an LF may follow. */
function* lineBreaks(data: Buffer, start: number, { lf, cr }: Record<"lf" | "cr", Buffer>) {
  const find = (mark: Buffer, from: number): number => {
    let at = data.indexOf(mark, from);
    // In UTF-16, the two bytes can also be the halves of neighboring characters.
    while (at >= 0 && (at - start) % mark.length !== 0) at = data.indexOf(mark, at + 1);
    return at < 0 ? Infinity : at;
  };
  let [lfAt, crAt] = [find(lf, start), find(cr, start)];
  while (lfAt < Infinity || crAt + 2 * cr.length <= data.length) {
    const at = Math.min(lfAt, crAt);
    const end = (lfAt === crAt + cr.length ? lfAt : at) + lf.length;
    yield { at, end };
    if (lfAt < end) lfAt = find(lf, end);
    if (crAt < end) crAt = find(cr, end);
  }
}
