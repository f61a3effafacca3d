import { writeSync } from "node:fs";
import { performance } from "node:perf_hooks";

/** Is notified about the lines of one output. */
export interface LossListener {
  /** Lines were dropped; `reason` is for people. */
  lost(lines: number, reason: string): void;
  /** All waiting lines are written. */
  written(): void;
}

/** How much may wait for a slow reader; above it the oldest lines are dropped. */
export const WAITING_BYTES_MAX = 1024 * 1024;

/** How often writing to a slow reader is tried again. A pipe holds 64 KB, so a reader that continues gets over 1 MB/s. */
const RETRY_MS = 50;

/** How long a process that ends waits for readers of the remaining lines. */
const EXIT_MS = 500;

/** The writers with waiting lines; they are flushed when the process ends. */
const writersWithBacklog = new Set<LineWriter>();
let watchesExit = false;

/**
 * Writes lines to a file descriptor without ever blocking. The descriptor belongs to a file, or has O_NONBLOCK. If a reader
 * stalls, up to `WAITING_BYTES_MAX` of lines wait, and then the oldest are dropped. Any other error (a full disk, a closed pipe)
 * loses the affected lines. Nothing is ever thrown.
 */
export class LineWriter {
  fd: number | undefined;
  private waiting: Buffer[] = [];
  private waitingBytes = 0;
  /**
   * Is set while the output ends in the middle of a line. With "waiting", the rest of that line is the first element of
   * `waiting`, and must not be dropped. With "dropped", the rest is lost, and a line break must precede the next line.
   */
  private partialLine: "waiting" | "dropped" | undefined;
  private retry: NodeJS.Timeout | undefined;

  /** `unblock` is called before each write, for a descriptor whose O_NONBLOCK other processes may remove. */
  constructor(
    private readonly listener: LossListener,
    private readonly unblock: () => void = () => undefined,
  ) {}

  /** Returns false if the line is certainly lost. */
  write(line: string): boolean {
    const bytes = Buffer.from(line);
    this.waiting.push(bytes);
    this.waitingBytes += bytes.length;
    if (this.retry === undefined) return this.drain();
    while (this.waitingBytes > WAITING_BYTES_MAX && this.waiting.length > 1) {
      const [dropped] = this.waiting.splice(this.partialLine === "waiting" ? 1 : 0, 1);
      this.waitingBytes -= dropped!.length;
      this.listener.lost(1, "their reader is stalled");
    }
    return true;
  }

  /** Writes synchronously until `untilMs` (`performance.now()`), blocking the process. Only for its end. */
  flush(untilMs: number): void {
    // Waiting on a value that nobody changes is a way to sleep synchronously.
    const nap = new Int32Array(new SharedArrayBuffer(4));
    while (this.waiting.length > 0) {
      this.drain();
      if (this.waiting.length === 0 || performance.now() >= untilMs) return;
      Atomics.wait(nap, 0, 0, 5);
    }
  }

  private drain(): boolean {
    clearTimeout(this.retry);
    this.retry = undefined;
    writersWithBacklog.delete(this);
    if (this.fd === undefined) return this.drop("there is no file");
    this.unblock();
    try {
      if (this.partialLine === "dropped") {
        if (writeSync(this.fd, "\n") !== 1) return this.tryLater();
        this.partialLine = undefined;
      }
      while (this.waiting.length > 0) {
        const first = this.waiting[0]!;
        const written = writeSync(this.fd, first);
        this.waitingBytes -= written;
        if (written === first.length) {
          this.waiting.shift();
          this.partialLine = undefined;
        } else {
          this.waiting[0] = first.subarray(written);
          if (written === 0) return this.tryLater();
          this.partialLine = "waiting";
        }
      }
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      return code === "EAGAIN" ? this.tryLater() : this.drop(message);
    }
    this.listener.written();
    return true;
  }

  private tryLater(): true {
    this.retry = setTimeout(() => this.drain(), RETRY_MS).unref();
    writersWithBacklog.add(this);
    if (!watchesExit) {
      watchesExit = true;
      process.on("exit", () => {
        const until = performance.now() + EXIT_MS;
        for (const writer of [...writersWithBacklog]) writer.flush(until);
      });
    }
    return true;
  }

  private drop(reason: string): false {
    const lines = this.waiting.length;
    if (this.partialLine !== undefined) this.partialLine = "dropped";
    this.waiting = [];
    this.waitingBytes = 0;
    this.listener.lost(lines, reason);
    return false;
  }
}
