import type { Culprit } from "../options";

export interface Crash {
  readonly reason: string;
  readonly uptimeMs: number;
  /** The persistent query that was on trial: the one that had been started last while queries started one at a time. */
  readonly trial: string | undefined;
  /** Whether a push or pull query was running, which may have been the cause. */
  readonly hadTransientQuery: boolean;
}

/** A process that has lived this long starts a new history. */
const STABLE_MS = 300_000;

/**
 * Finds the persistent query that crashes every new process. After the second crash in a row, the queries start one at
 * a time. A query is the culprit if the process crashes during its trial, or twice if other queries were running too.
 */
export class CrashHistory {
  /** Crashes in a row. */
  count = 0;
  private readonly suspects = new Set<string>();
  private culprit: Culprit | undefined;

  record({ reason, uptimeMs, trial, hadTransientQuery }: Crash): void {
    if (uptimeMs > STABLE_MS) {
      this.count = 0;
      this.suspects.clear();
    }
    this.count++;
    this.culprit = undefined;
    if (trial === undefined) return;
    if (hadTransientQuery && !this.suspects.has(trial)) return void this.suspects.add(trial);
    this.suspects.delete(trial);
    this.culprit = { queryId: trial, reason: `the SQL server stopped while it ran this query: ${reason}` };
  }

  /** How the next process starts its queries. A culprit is named once, so that a user can resume it. */
  nextProbation(): { culprit: Culprit | undefined } | undefined {
    const { culprit } = this;
    this.culprit = undefined;
    return this.count < 2 && culprit === undefined ? undefined : { culprit };
  }
}
