// A bookmark is a position in a file, with a checksum that recognizes the file under any name. An inode alone would not do,
// because it can be reused, and it survives a truncation.
import type { FileHandle } from "node:fs/promises";
import { crc32 } from "node:zlib";
import type { Position } from "@moldau/connect";

export interface Bookmark {
  readonly inode: string;
  readonly position: number;
  /** The checksum of the first bytes of the file, and of the last ones before the position. */
  readonly checksum: number;
  /** The checksum of the line at the position, if it was written as a record although it had no line break. */
  readonly sent?: number | undefined;
}

export interface Sample {
  readonly head: Buffer;
  readonly tail: Buffer;
}

export const SAMPLE_BYTES = 256;

export function checksumOf({ head, tail }: Sample): number {
  return crc32(tail, crc32(head));
}

/**
 * Reads the bytes at the start of the file and before `position`. The sample is shorter if the file ends before that
 * position.
 */
export async function sampleAt(file: FileHandle, position: number): Promise<Sample> {
  const length = Math.min(position, SAMPLE_BYTES);
  const read = async (start: number) => {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(SAMPLE_BYTES), 0, length, start);
    return buffer.subarray(0, bytesRead);
  };
  return { head: await read(0), tail: await read(position - length) };
}

/**
 * Converts bookmarks to a source offset. The last bookmark is that of the current file. `position` is all that Kafka's
 * connector reads.
 */
export function offsetOf(bookmarks: readonly Bookmark[]): Position {
  const files = bookmarks
    .map(
      ({ inode, position, checksum, sent }) =>
        `${inode}:${position}:${checksum}${sent === undefined ? "" : `+${sent}`}`,
    )
    .join();
  return { position: bookmarks.at(-1)!.position, __state: files };
}

/**
 * Returns the bookmarks in an offset. There are none if the offset has only a position, or if a user has changed the position.
 */
export function bookmarksOf({ position, __state: files }: Position): Bookmark[] {
  const bookmarks = [...String(files).matchAll(/(-?\d+):(\d+):(\d+)(?:\+(\d+))?/g)].map((parts) => ({
    inode: parts[1]!,
    position: Number(parts[2]),
    checksum: Number(parts[3]),
    sent: parts[4] === undefined ? undefined : Number(parts[4]),
  }));
  return bookmarks.at(-1)?.position === position ? bookmarks : [];
}
