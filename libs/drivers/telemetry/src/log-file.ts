import {
  closeSync,
  constants,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  renameSync,
  type Stats,
  statSync,
} from "node:fs";
import { dirname } from "node:path";
import { performance } from "node:perf_hooks";
import { logFileModeIn, makePrivate, PRIVATE_DIRECTORY_MODE } from "@moldau/disk";
import { LineWriter, type LossListener } from "./line-writer";

export interface LogFileOptions {
  path: string;
  /** At this size, the file is renamed to `path.1` and a new one begins; Infinity for never. */
  maxBytes: number;
  /** The number of files, with the current one; the oldest is removed. At least 1. */
  maxFiles: number;
}

/** How often to check before a line whether the path still refers to the open file. */
const PATH_CHECK_MS = 1_000;

/**
 * A log file with a limited size, which other users cannot read. It is created again after another program has renamed, removed or truncated it (logrotate).
 * Lines are written synchronously, so that a crash loses none; one that cannot be written is lost, never an error.
 */
export class LogFile {
  private readonly writer: LineWriter;
  private size = 0;
  private rotateAt: number;
  /** Devices and pipes have no size, and are not renamed. */
  private isRegular = false;
  private pathCheckedMs = -Infinity;
  /** Why the file could not be opened. */
  private problem = "";

  constructor(
    private readonly options: LogFileOptions,
    private readonly listener: LossListener,
  ) {
    this.rotateAt = options.maxBytes;
    this.writer = new LineWriter(listener);
    try {
      mkdirSync(dirname(options.path), { recursive: true, mode: PRIVATE_DIRECTORY_MODE });
    } catch {
      // The error shows when the file is opened.
    }
    this.checkPath();
    // Rotated files may be of a release that left them open to all users.
    for (let number = 1; statOrUndefined(`${options.path}.${number}`); number++)
      makePrivate(`${options.path}.${number}`);
  }

  /** Returns false if the line is certainly lost. */
  write(line: string): boolean {
    if (performance.now() - this.pathCheckedMs >= PATH_CHECK_MS) this.checkPath();
    const bytes = Buffer.byteLength(line);
    if (this.isRegular && this.size > 0 && this.size + bytes > this.rotateAt) this.rotate();
    if (this.writer.fd === undefined) {
      this.listener.lost(1, this.problem);
      return false;
    }
    this.size += bytes;
    return this.writer.write(line);
  }

  /** Opens the path again, for example because the file was renamed and is going to be compressed. */
  reopen(): void {
    if (this.writer.fd !== undefined) closeSync(this.writer.fd);
    this.writer.fd = undefined;
    const { path } = this.options;
    const { O_WRONLY, O_APPEND, O_CREAT, O_NONBLOCK, O_NOCTTY } = constants;
    const flags = O_WRONLY | O_APPEND | O_CREAT | O_NONBLOCK | O_NOCTTY;
    try {
      // Creates only the file's own directory: a missing one above it may be a volume that is not mounted.
      if (statOrUndefined(dirname(path)) === undefined) mkdirSync(dirname(path), PRIVATE_DIRECTORY_MODE);
      this.writer.fd = openSync(path, flags, logFileModeIn(dirname(path)));
      this.measure(fstatSync(this.writer.fd));
      makePrivate(path);
    } catch (error) {
      this.problem = (error as Error).message;
    }
  }

  private checkPath(): void {
    this.pathCheckedMs = performance.now();
    const named = statOrUndefined(this.options.path);
    const open = this.writer.fd === undefined ? undefined : fstatSync(this.writer.fd);
    if (named !== undefined && open !== undefined && named.ino === open.ino && named.dev === open.dev) {
      this.measure(open);
    } else this.reopen();
  }

  private measure(stats: Stats): void {
    this.isRegular = stats.isFile();
    this.size = stats.size;
    if (this.size < this.options.maxBytes) this.rotateAt = this.options.maxBytes;
  }

  /**
   * Starts a new file, and renames the older ones. If files cannot be renamed (a read-only directory, a file that is a
   * mount), a single file is used and truncated when it is full.
   */
  private rotate(): void {
    const { path, maxBytes, maxFiles } = this.options;
    try {
      for (let number = maxFiles - 1; number >= 1; number--) {
        const from = number === 1 ? path : `${path}.${number - 1}`;
        if (statOrUndefined(from) !== undefined) renameSync(from, `${path}.${number}`);
      }
      if (maxFiles > 1) return this.reopen();
    } catch {
      // Renaming has failed. The single file may grow to the size that all files together would have had.
      this.rotateAt += maxBytes;
      if (this.rotateAt <= maxBytes * maxFiles) return;
    }
    try {
      if (this.writer.fd !== undefined) ftruncateSync(this.writer.fd);
    } catch {
      // An append-only file can only grow.
      this.rotateAt = this.size + maxBytes;
      return;
    }
    this.size = 0;
    this.rotateAt = maxBytes;
  }
}

function statOrUndefined(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}
