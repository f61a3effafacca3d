// What the tasks of one topology need from it and from the runtime.
import { setTimeout as delay } from "node:timers/promises";
import type { StateDirectory } from "@moldau/state-store";
import type { ByteStore, TopologyPlan } from "@moldau/topology";
import type { TopologyOptions } from "../api/options";
import type { StreamsCounters, StreamsWarning } from "../api/status";
import { isTransient } from "../errors";
import type { OffsetLookup } from "../reading/offset-lookup";
import type { SharedReader } from "../reading/shared-reader";
import type { OutputRules } from "../topics/output-rules";
import type { Topics } from "../topics/prepare-topics";
import type { Output } from "./output";

export interface TaskContext {
  readonly plan: TopologyPlan;
  readonly options: TopologyOptions;
  readonly topics: Topics;
  /** Of the sinks' topics, with the option `checksOutput`. */
  readonly outputRules: ReadonlyMap<string, OutputRules> | undefined;
  /** Undefined for a topology without stores. */
  readonly directory: StateDirectory | undefined;
  readonly offsets: OffsetLookup;
  readonly sources: SharedReader;
  readonly changelogs: SharedReader;
  readonly output: Output;
  readonly counters: StreamsCounters;
  globalStore(name: string): ByteStore;
  /** The processing loop should call the tasks again. */
  wake(): void;
  warn(code: StreamsWarning["code"], message: string): void;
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
