// What the contracts of sinks and sources share.
import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { errorKindOf } from "../errors";

export interface ContractRow {
  readonly id: number;
  readonly text: string;
}

export interface Contract {
  /** Makes the other system unavailable, and returns a function that restores it. Without it, there is no such check. */
  readonly outage?: (() => Promise<() => Promise<unknown>>) | undefined;
}

/** The checks of a contract, by name. Pass each to your test runner's `test`, and run them one at a time. */
export type ContractChecks = Record<string, () => Promise<void>>;

export const CONTRACT_TIMEOUT_MS = 120_000;
const RETRY_MS = 100;

export function contractRows(first: number, count: number): ContractRow[] {
  return Array.from({ length: count }, (_, index) => ({ id: first + index, text: `row "${first + index}" é` }));
}

/** It exceeds the usual limits of Kafka, and of many other systems. */
export function oversizedRow(id: number): ContractRow {
  return { id, text: "0123456789abcdef".repeat(1 << 17) };
}

/** Rows may be repeated, and in any order. */
export function assertRows(actual: readonly ContractRow[], expected: readonly ContractRow[]): void {
  const texts = new Map(expected.map(({ id, text }) => [id, text]));
  for (const { id, text } of actual)
    assert.ok(texts.get(id) === text, `The row ${id} is unexpected, or its text has changed.`);
  for (const { id } of expected)
    assert.ok(
      actual.some((row) => row.id === id),
      `The row ${id} is lost.`,
    );
}

export function assertOutage(error: unknown): void {
  const kind = errorKindOf(error);
  if (error instanceof assert.AssertionError) throw error;
  assert.ok(kind !== "data" && kind !== "config", `An outage was blamed on the ${kind}: ${(error as Error).message}`);
}

/** Repeats `work` as the worker would, while a system that was restored becomes ready. */
export async function recover(work: () => Promise<void>): Promise<void> {
  for (const endMs = Date.now() + CONTRACT_TIMEOUT_MS; ; await setTimeout(RETRY_MS)) {
    try {
      return await work();
    } catch (error) {
      assertOutage(error);
      if (Date.now() > endMs) throw error;
    }
  }
}
