// What the tasks of one topology need from it and from the runtime.
import { setTimeout as delay } from "node:timers/promises";
import type { StateDirectory } from "@moldau/state-store";
import type { ByteStore, TopologyPlan } from "@moldau/topology";
import type { TopologyOptions } from "../api/options";
import type { StreamsCounters, StreamsWarning } from "../api/status";
import { asError, isTransient } from "../errors";
import type { OffsetLookup } from "../reading/offset-lookup";
import type { SharedReader } from "../reading/shared-reader";
import type { UntimelyRecords } from "../time/untimely-records";
import type { ProgressWatch } from "../time/progress-watch";
import type { KeyCheck } from "../topics/key-check";
import type { OutputChecks } from "../topics/output-checks";
import type { Topics } from "../topics/prepare-topics";
import type { InputStarts } from "./input-starts";
import type { Output } from "./output";
import type { SerdeOutages } from "./serde-outages";

export interface TaskContext {
  readonly plan: TopologyPlan;
  readonly options: TopologyOptions;
  /** The cluster's id as commits record it. */
  readonly clusterId: string;
  readonly topics: Topics;
  /** Set with the option `checksOutput`: a record that its topic would reject then fails like any other record. */
  readonly outputChecks: OutputChecks | undefined;
  /** How long each topic that a store is restored from keeps tombstones. */
  readonly tombstoneMs: ReadonlyMap<string, number>;
  readonly inputs: InputStarts;
  /** Undefined for a topology without stores. */
  readonly directory: StateDirectory | undefined;
  readonly offsets: OffsetLookup;
  readonly progress: ProgressWatch;
  readonly isPaused: () => boolean;
  readonly keyCheck: KeyCheck;
  readonly untimely: UntimelyRecords;
  /** The limit for each partition of an ordered repartition topic. */
  readonly mergedBytesMax: number;
  readonly sources: SharedReader;
  readonly changelogs: SharedReader;
  readonly output: Output;
  readonly outages: SerdeOutages;
  readonly counters: StreamsCounters;
  /** Resolves when no delayed result of a task's earlier owner can be written any more. */
  readonly fencePredecessors: () => Promise<void>;
  globalStore(name: string): ByteStore;
  hasGlobalState(): boolean;
  /** Makes the local readers of these repartition topics count their present records as initial input. */
  extendInitialInput(topics: readonly string[]): void;
  /** The processing loop should call the tasks again. */
  wake(): void;
  warn(code: StreamsWarning["code"], message: string, details?: Pick<StreamsWarning, "damagedPartition">): void;
}

const RETRY_MS = 1000;

/** Repeats `work` after transient errors, however long an outage lasts. Rejects when the signal is aborted. */
export async function outlastOutage<T>(
  work: () => Promise<T>,
  signal: AbortSignal,
  warn: TaskContext["warn"],
): Promise<T> {
  for (;;) {
    try {
      const result = await work();
      signal.throwIfAborted();
      return result;
    } catch (error) {
      if (signal.aborted || !isTransient(error)) throw error;
      warn("RETRY", `${error.message}. Retrying.`);
      await delay(RETRY_MS, undefined, { signal });
    }
  }
}

/** Calls `load` until it has nothing more to load, however long a registry is unavailable. Rejects when the signal is aborted. */
export async function loadSchemas(
  load: () => PromiseLike<unknown> | undefined,
  signal: AbortSignal,
  warn: TaskContext["warn"],
): Promise<void> {
  for (let loading = load(); loading !== undefined; loading = load()) {
    await loading.then(undefined, (error: unknown) => {
      warn("RETRY", `A schema of a store cannot be loaded: ${asError(error).message}. Retrying.`);
      return delay(RETRY_MS, undefined, { signal });
    });
    signal.throwIfAborted();
  }
}
