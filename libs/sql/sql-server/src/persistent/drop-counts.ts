import type { LogEntry } from "@moldau/sql";

/** Why a persistent query has skipped a record, or has written an incomplete value. */
export type DropReason =
  | "undecodable"
  | "expression"
  | "suspect"
  | "unwritable"
  | "lost_input"
  | NonNullable<LogEntry["kind"]>;

/** A reason that has not occurred is absent. */
export type DropCounts = Readonly<Partial<Record<DropReason, number>>>;

const BY_STAGE = { deserialization: "undecodable", processing: "expression", serialization: "unwritable" } as const;

export function reasonOf({ stage, kind, isKept }: LogEntry): DropReason {
  return kind ?? (isKept ? "suspect" : BY_STAGE[stage]);
}

export function sumOfDrops(all: readonly DropCounts[]): DropCounts {
  const sums: Record<string, number> = {};
  for (const [reason, count] of all.flatMap((each) => Object.entries(each))) {
    sums[reason] = (sums[reason] ?? 0) + count;
  }
  return sums;
}
