import type { AsyncOptions } from "../operators/async";
import { type OptionNames, rejectUnknownOptions } from "../unknown-options";
import type * as O from "./options";

const named = { name: 1 } as const;
const grouped = { ...named, key: 1, value: 1 } as const;
const consumed = { ...grouped, timestamp: 1, offsetReset: 1 } as const;
const produced = { ...grouped, partitioner: 1 } as const;
const stored = { storage: 1, logging: 1 } as const;
const materialized = { ...grouped, ...stored, caching: 1, retentionMs: 1, historyRetentionMs: 1, stepName: 1 } as const;
const derived = { ...named, value: 1, store: 1 } as const;
const buffer = { ...named, ...stored, storeName: 1, recordsMax: 1, bytesMax: 1 } as const;

interface Kinds {
  named: O.Named;
  async: AsyncOptions;
  grouped: O.Grouped<never, never>;
  consumed: O.Consumed<never, never>;
  produced: O.Produced<never, never>;
  repartitioned: O.Repartitioned<never, never>;
  materialized: O.Materialized<never, never>;
  table: O.TableOptions<never, never>;
  globalTable: Pick<O.TableOptions<never, never>, "name" | "key" | "value" | "storage" | "stepName">;
  toTable: O.ToTableOptions<never, never>;
  derived: O.DerivedTableOptions<never, never>;
  foreignKeyJoined: O.ForeignKeyJoined<never, never>;
  streamJoined: O.StreamJoined<never, never, never>;
  joined: O.Joined<never, never>;
  emit: O.EmitOptions;
  suppressed: O.UntilTimeLimit & O.UntilWindowCloses;
  process: O.ProcessOptions<never, never>;
}

const names: { [Kind in keyof Kinds]: OptionNames<Kinds[Kind]> } = {
  named,
  async: { ...named, concurrency: 1, timeoutMs: 1, retries: 1, backoffMs: 1 },
  grouped,
  consumed,
  produced,
  repartitioned: { ...produced, partitions: 1 },
  materialized,
  table: { ...materialized, ...consumed, repartition: 1 },
  globalTable: { ...grouped, storage: 1, stepName: 1 },
  toTable: { ...materialized, repartitionName: 1 },
  derived,
  foreignKeyJoined: { ...derived, internalNames: 1 },
  streamJoined: { ...grouped, ...stored, window: 1, otherValue: 1, emitsUnmatchedAtOnce: 1, internalNames: 1 },
  joined: { ...grouped, graceMs: 1, repartitionName: 1 },
  emit: { emit: 1 },
  suppressed: { ...buffer, untilWindowCloses: 1, timeLimitMs: 1, whenFull: 1 },
  process: { ...grouped, stores: 1 },
};

/** Rejects the unknown options of a call, and those of its store. */
export function checkOptions(call: string, kind: keyof Kinds, options: unknown): void {
  rejectUnknownOptions(call, options, names[kind]);
  rejectUnknownOptions(`the store of ${call}`, (options as { store?: unknown } | undefined)?.store, materialized);
}
