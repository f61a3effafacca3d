import { re2CompileCost } from "@moldau/base";
import type { Budget } from "@moldau/schema-language";
import { RE2JS, RE2JSException } from "re2js";

/** Checks the syntax only: JavaScript's engine backtracks, so it never runs a pattern. Java's additions count as valid. */
export function isPattern(pattern: string): boolean {
  const plain = pattern
    .replace(/\\[pPx]\{[\w=]{1,40}\}|[\u{10000}-\u{10ffff}]/gu, "\\w")
    .replace(/\(\?(?:>|[a-zA-Z-]{1,9}(?::|(?=\))))/g, "(?:")
    .replace(/([*+?}])\+/g, "$1");
  try {
    new RegExp(plain);
    return true;
  } catch {
    return false;
  }
}

/** Matches names of properties in linear time. */
export class Patterns {
  private readonly compiled = new Map<string, RE2JS | undefined>();

  constructor(private readonly budget: Budget) {}

  /** Returns undefined if only backtracking could tell: for lookarounds and backreferences. */
  matches(pattern: string, name: string): boolean | undefined {
    if (!this.compiled.has(pattern)) this.compiled.set(pattern, this.compile(pattern));
    const program = this.compiled.get(pattern);
    this.budget.spend(1 + ((program?.programSize() ?? 0) * name.length) / 10);
    return program?.matcher(name).find();
  }

  private compile(pattern: string): RE2JS | undefined {
    const { copies, wideRanges } = re2CompileCost(pattern);
    this.budget.spend(pattern.length * (100 + 5 * copies) + 50_000 * wideRanges);
    try {
      return RE2JS.compile(RE2JS.translateRegExp(pattern));
    } catch (error) {
      if (error instanceof RE2JSException) return undefined;
      throw error;
    }
  }
}
