// Memory is a process's anonymous memory. Its resident set would also count mapped files, such as its program, state files and
// Kafka's indexes. Those are page cache, which the kernel reclaims and which a process that reads its files does not show.
import { readFileSync } from "node:fs";

const SAMPLE_MS = 50;

/** Undefined after the end of the process, and on other systems than Linux. Source: proc_pid_status(5). */
function readAnonymousMb(pid: number): number | undefined {
  try {
    const match = /^RssAnon:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"));
    return match ? (Number(match[1]) * 1024) / 1e6 : undefined;
  } catch {
    return undefined;
  }
}

/** 0 if it cannot be read. Unit: MB (10^6 bytes). */
export function anonymousMb(pid: number): number {
  return readAnonymousMb(pid) ?? 0;
}

/** The highest `anonymousMb` of a process from now until `stop` or its end. Linux keeps no such peak, so it is sampled. */
export class PeakMemory {
  #peakMb = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(private readonly pid: number) {
    this.#timer = setInterval(() => this.#sample(), SAMPLE_MS).unref();
  }

  get mb(): number {
    if (this.#timer) this.#sample();
    return this.#peakMb;
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #sample(): void {
    const mb = readAnonymousMb(this.pid);
    if (mb === undefined) this.stop();
    else this.#peakMb = Math.max(this.#peakMb, mb);
  }
}
