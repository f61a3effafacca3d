import { appendFileSync, closeSync, mkdirSync, openSync, statSync } from "node:fs";
import { join } from "node:path";
import type { ApiName } from "../api";

export type FaultEffect =
  | { readonly kind: "delay"; readonly delayMs: number }
  | { readonly kind: "fail"; readonly errorCode: number; readonly applied: boolean };

/** A fault of requests, as it is sent to every process that has a gateway. */
export interface FaultRule {
  readonly id: number;
  readonly api: ApiName;
  readonly clientId?: string | undefined;
  /** Undefined if there is no limit. */
  readonly count?: number | undefined;
  readonly effect: FaultEffect;
  /** Where the processes count the affected requests. */
  readonly directory: string;
}

const HITS_FILE = "hits";

/**
 * Counts the requests that a rule affects. Gateways in separate processes share the count through files, because asking
 * the test's process would stall them while the test blocks its event loop.
 */
export class HitCounter {
  #next = 0;

  constructor(private readonly rule: FaultRule) {}

  get isExhausted(): boolean {
    return this.#next >= (this.rule.count ?? Infinity);
  }

  /** Returns whether the rule affects one more request, and counts it. */
  take(): boolean {
    const { directory, count } = this.rule;
    mkdirSync(directory, { recursive: true });
    while (!this.isExhausted) {
      if (count !== undefined && !createExclusively(join(directory, String(this.#next++)))) continue;
      appendFileSync(join(directory, HITS_FILE), ".");
      return true;
    }
    return false;
  }
}

export function directoryOf(faultsDir: string, id: number): string {
  return join(faultsDir, String(id));
}

export function hitsOf(directory: string): number {
  return statSync(join(directory, HITS_FILE), { throwIfNoEntry: false })?.size ?? 0;
}

function createExclusively(file: string): boolean {
  try {
    closeSync(openSync(file, "wx"));
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}
