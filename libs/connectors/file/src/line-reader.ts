// Reads the complete lines of a file that may still grow. Positions are in bytes.
import type { FileHandle } from "node:fs/promises";

export interface Line {
  /** The position after the line's terminator. */
  readonly end: number;
  readonly bytes: Buffer;
  /** Undefined if the line is too long, or not valid in the file's encoding. */
  readonly text: string | undefined;
}

export const LINE_BYTES_MAX = 16 << 20;
const CHUNK_BYTES = 256 << 10;

const ENCODINGS = [
  { name: "utf-8", mark: [0xef, 0xbb, 0xbf], newline: [10] },
  { name: "utf-16le", mark: [0xff, 0xfe], newline: [10, 0] },
  { name: "utf-16be", mark: [0xfe, 0xff], newline: [0, 10] },
];

export class LineReader {
  /** The start of a line whose terminator has not been read. */
  private rest = Buffer.alloc(0);
  private isTooLong = false;
  private encoding: { readonly decode: (bytes: Buffer) => string; readonly newline: Buffer } | undefined;

  constructor(
    private readonly file: FileHandle,
    /** Where the next read starts. */
    public position: number,
  ) {}

  get hasPartialLine(): boolean {
    return this.rest.length > 0 || this.isTooLong;
  }

  /** Undefined at the end of the file. */
  async read(): Promise<Line[] | undefined> {
    this.encoding ??= await this.detectEncoding();
    if (!this.encoding) return undefined;
    const { buffer, bytesRead } = await this.file.read(Buffer.allocUnsafe(CHUNK_BYTES), 0, CHUNK_BYTES, this.position);
    if (bytesRead === 0) return undefined;

    const data = Buffer.concat([this.rest, buffer.subarray(0, bytesRead)]);
    const base = this.position - this.rest.length;
    const { newline } = this.encoding;
    this.position += bytesRead;
    const lines: Line[] = [];
    let start = 0;
    for (let at = data.indexOf(newline); at >= 0; at = data.indexOf(newline, at + 1)) {
      // In UTF-16, the two bytes can also be the halves of neighbouring characters.
      if ((at - start) % newline.length !== 0) continue;
      const bytes = data.subarray(start, at);
      start = at + newline.length;
      lines.push({ end: base + start, bytes, text: this.textOf(bytes) });
      this.isTooLong = false;
    }
    this.rest = data.subarray(start);
    if (this.rest.length > LINE_BYTES_MAX) {
      this.isTooLong = true;
      this.rest = this.rest.subarray(this.rest.length - (this.rest.length % newline.length));
    }
    return lines;
  }

  private textOf(bytes: Buffer): string | undefined {
    if (this.isTooLong) return undefined;
    try {
      const text = this.encoding!.decode(bytes);
      return text.endsWith("\r") ? text.slice(0, -1) : text;
    } catch {
      return undefined;
    }
  }

  /** Undefined while the file could still be the start of a byte order mark. */
  private async detectEncoding(): Promise<LineReader["encoding"]> {
    const { buffer, bytesRead } = await this.file.read(Buffer.alloc(3), 0, 3, 0);
    const marked = ENCODINGS.find(({ mark }) => mark.every((byte, i) => i >= bytesRead || buffer[i] === byte));
    if (marked && bytesRead < marked.mark.length) return undefined;
    this.position = Math.max(this.position, marked?.mark.length ?? 0);
    const { name, newline } = marked ?? ENCODINGS[0]!;
    const decoder = new TextDecoder(name, { fatal: true, ignoreBOM: true });
    return { decode: (bytes) => decoder.decode(bytes), newline: Buffer.from(newline) };
  }
}
