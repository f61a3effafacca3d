/**
 * Follows a text file through log rotation. `readers` has the open files from old to new. The last is the configured one. The
 * others were rotated, and stay open for a while, because their writer may not have switched yet. The source offset has a
 * *bookmark* for each: its inode, the position, and a checksum of bytes before it, by which the file is recognized under
 * another name.
 */
import { stat } from "node:fs/promises";
import { type Context, type Position, reportIncident } from "@moldau/connect";
import { incident } from "@moldau/problems";
import { type Bookmark, bookmarksOf, offsetOf } from "./bookmark";
import { type Line, LineReader } from "./line-reader";
import { siblingsOf, successorsOf } from "./rotated-files";

/** One line with the offset after it. A step without a line only changes the offset. */
export interface Step {
  readonly line?: Line;
  readonly offset: Position;
}

interface Settings {
  readonly file: string;
  readonly "rotate.wait.ms": number;
  readonly "last.line.wait.ms": number;
}

/** A truncation this soon after the end was read has removed nothing that a reader could be expected to see. */
const CAUGHT_UP_MS = 2000;
const ROTATED_FILES_MAX = 16;

export class FollowedFiles {
  private readers: LineReader[] = [];
  /** Rotated files that were deleted and read to their end. A restart need not look for them. */
  private readonly deleted = new WeakSet<LineReader>();
  /** The stored offset names a file that is gone, so each restart would report that until the offset is replaced. */
  private isOffsetStale = false;

  constructor(private readonly context: Context<Settings>) {}

  /** Undefined until the file exists. */
  get current(): LineReader | undefined {
    return this.readers.at(-1);
  }

  /** Reopens the files of a stored offset. An offset without bookmarks, such as one that a user has set, has only a position. */
  async resume(offset: Position): Promise<void> {
    const bookmarks = bookmarksOf(offset);
    for (const bookmark of bookmarks) {
      const reader = await this.find(bookmark);
      if (reader) this.readers.push(reader);
      else this.reportGap(bookmark.position);
    }
    this.isOffsetStale = this.readers.length > 0 && this.readers.length < bookmarks.length;
    const position = Number(offset.position ?? 0);
    if (bookmarks.length > 0 || position === 0) return;
    const reader = await LineReader.open(await this.path(), { position });
    if (reader) this.readers.push(reader);
    else this.reportGap(position);
  }

  /** Returns undefined if nothing has happened. */
  async next(): Promise<Step[] | undefined> {
    if (this.isOffsetStale) {
      this.isOffsetStale = false;
      return [{ offset: this.offset() }];
    }
    for (const reader of this.readers) {
      const lines = await reader.read();
      if (lines === "overwritten") return this.replaceOverwritten(reader);
      if (lines) return lines.map((line) => ({ line, offset: this.offset(reader, line.bookmark) }));
      if (reader === this.current) break;
      if (this.isFinished(reader)) return this.finish(reader);
      if (this.deleted.has(reader) || !(await reader.isDeleted())) continue;
      this.deleted.add(reader);
      return [{ offset: this.offset() }];
    }
    if (await this.openNewer()) return [{ offset: this.offset() }];
    const { current, context } = this;
    if (!current || (await current.quietMs()) < context.config["last.line.wait.ms"]) return undefined;
    const line = (await current.hasFinalLine()) ? current.takePartialLine() : undefined;
    return line && [{ line, offset: this.offset() }];
  }

  async close(): Promise<void> {
    for (const reader of this.readers.splice(0)) await reader.close();
  }

  private path(): Promise<string> {
    return this.context.access.path(this.context.config.file);
  }

  private offset(reading?: LineReader, bookmark?: Bookmark): Position {
    const kept = this.readers.filter((each) => each === this.current || !this.deleted.has(each));
    if (kept.length === 0) return { position: 0 };
    return offsetOf(kept.map((each) => (each === reading ? bookmark! : each.bookmark)));
  }

  private has(inode: string): boolean {
    return this.readers.some(({ bookmark }) => bookmark.inode === inode);
  }

  /**
   * Opens the file that a bookmark belongs to. The file itself is preferred to a copy of it, which the rotation
   * `copytruncate` or an editor makes.
   */
  private async find(bookmark: Bookmark): Promise<LineReader | undefined> {
    const { config, access } = this.context;
    const siblings = (await siblingsOf(config.file, access)).filter(({ inode }) => !this.has(inode)).reverse();
    const renamed = siblings.filter(({ inode }) => inode === bookmark.inode);
    const copies = bookmark.position > 0 ? siblings : [];
    for (const { path } of [...renamed, { path: await this.path() }, ...copies]) {
      const reader = await LineReader.open(path, bookmark);
      const isSame =
        bookmark.position > 0
          ? reader?.bookmark.checksum === bookmark.checksum
          : reader?.bookmark.inode === bookmark.inode;
      if (isSame && !this.has(reader!.bookmark.inode)) return reader;
      await reader?.close();
    }
    return undefined;
  }

  /** Opens the file that now has the configured name, or one that was rotated before the task could see it. */
  private async openNewer(): Promise<boolean> {
    const { context, current } = this;
    const path = await this.path();
    const status = await stat(path, { bigint: true }).catch(() => undefined);
    if (current && (!status || this.has(String(status.ino)))) return false;
    const replacement = current && (await current.isDeleted()) && (await this.find(current.bookmark));
    if (replacement) {
      await this.readers.splice(-1, 1, replacement)[0]!.close();
      return true;
    }
    const rotatedSince =
      current && successorsOf(current.bookmark.inode, await siblingsOf(context.config.file, context.access));
    const reader = await LineReader.open(rotatedSince?.find(({ inode }) => !this.has(inode))?.path ?? path, {
      position: 0,
    });
    if (!reader) return false;
    if (current) current.activeMs = performance.now();
    this.readers.push(reader);
    return true;
  }

  private async replaceOverwritten(reader: LineReader): Promise<Step[]> {
    const { log, config } = this.context;
    const copy = await this.find(reader.bookmark);
    this.readers.splice(this.readers.indexOf(reader), 1, ...(copy ? [copy] : []));
    await reader.close();
    if (!copy) {
      if (performance.now() - reader.endReachedMs > CAUGHT_UP_MS) this.reportGap(reader.bookmark.position);
      else log.warn(`${config.file} was truncated or replaced. The task reads it from the start.`);
    }
    return [{ offset: this.offset() }];
  }

  /** While the new file is empty, the writer may still have the previous one open. */
  private isFinished(reader: LineReader): boolean {
    if (this.readers.length > ROTATED_FILES_MAX) return true;
    const hasWriterMoved = this.readers
      .slice(this.readers.indexOf(reader) + 1)
      .some(({ bookmark }) => bookmark.position > 0);
    return hasWriterMoved && performance.now() - reader.activeMs >= this.context.config["rotate.wait.ms"];
  }

  private async finish(reader: LineReader): Promise<Step[]> {
    this.readers = this.readers.filter((each) => each !== reader);
    await reader.close();
    return [{ line: reader.takePartialLine(), offset: this.offset() }];
  }

  private reportGap(position: number): void {
    const { log, config } = this.context;
    reportIncident(log, incident("replaced-file", { file: config.file, position }));
  }
}
