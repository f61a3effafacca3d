// The commits of a run, which the writer and the model both derive from the seed. Keys are numbered in the order of their creation.
import { SeededRandom } from "@moldau/base";

export interface Workload {
  readonly seed: number;
  /** How many keys are created. */
  readonly keys: number;
}

export interface Commit {
  /** From 1. */
  readonly number: number;
  /** "churn" updates and deletes random keys, and "purge" deletes consecutive ones. */
  readonly kind: "insert" | "churn" | "purge";
  /** How many keys the earlier commits have created. */
  readonly created: number;
  readonly size: number;
}

export interface Change {
  readonly id: number;
  readonly isDeletion: boolean;
}

/** Their keys arrive in order, grouped by a foreign key, and at random, as in the stores of a join. */
export const STORES = ["ordered", "grouped", "random"] as const;
const KINDS = [
  "insert",
  "insert",
  "insert",
  "insert",
  "insert",
  "insert",
  "insert",
  "churn",
  "churn",
  "purge",
] as const;

export function commitsOf({ seed, keys }: Workload): Commit[] {
  const random = new SeededRandom(seed);
  const commits: Commit[] = [];
  for (let created = 0; created < keys;) {
    const kind = created === 0 ? "insert" : random.pick(KINDS);
    // Most commits fit SQLite's cache of pages. The others write to the file before their transaction ends.
    const size = 1 + random.below(random.chance(0.98) ? 256 : 1 + random.below(20_000));
    const sizeMax = kind === "insert" ? keys - created : created;
    const commit = { number: commits.length + 1, kind, created, size: Math.min(size, sizeMax) };
    commits.push(commit);
    if (kind === "insert") created += commit.size;
  }
  return commits;
}

export function changesOf({ seed }: Workload, { number, kind, created, size }: Commit): Change[] {
  const random = new SeededRandom(scramble(seed) ^ scramble(number));
  switch (kind) {
    case "insert":
      return Array.from({ length: size }, (_, i) => ({ id: created + i, isDeletion: false }));
    case "churn":
      return Array.from({ length: size }, () => ({ id: random.below(created), isDeletion: random.chance(0.3) }));
    case "purge": {
      const first = random.below(created - size + 1);
      return Array.from({ length: size }, (_, i) => ({ id: first + i, isDeletion: true }));
    }
  }
}

export function storeOf(id: number): (typeof STORES)[number] {
  return STORES[id % STORES.length]!;
}

export function keyOf(id: number): string {
  const prefixes = { ordered: 1e9 + id, grouped: scramble(id) % 100_000, random: scramble(id) };
  return `${prefixes[storeOf(id)]}/${id}`;
}

export function idOf(key: string): number {
  return Number(key.slice(key.indexOf("/") + 1));
}

/** A few values are larger than a page. */
export function valueOf(id: number, commit: number): string {
  const variant = scramble(id + commit);
  return `${id}@${commit}`.padEnd(variant % 2000 === 0 ? 9000 : variant % 100, ".");
}

function scramble(value: number): number {
  const product = Math.imul(value, 0x9e3779b1);
  return (product ^ (product >>> 15)) >>> 0;
}
