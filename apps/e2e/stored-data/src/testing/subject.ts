import type { Cluster } from "./site";

/**
 * Compares what `observe` returns with what the release reported under that name, or records it if the release is running.
 * `observe` is called repeatedly, and must change nothing.
 */
export type Check = (name: string, observe: (reported?: unknown) => unknown) => Promise<void>;

/** One kind of stored data. */
export interface Subject {
  /** The first minor version that has it. */
  readonly since: number;
  /** Creates the data. Only a recording calls this. */
  write(cluster: Cluster): Promise<void>;
  /** Checks all of the data, and changes none. */
  read(cluster: Cluster, check: Check): Promise<void>;
  /** Continues to work with the data, and checks the results. */
  resume?(cluster: Cluster, check: Check): Promise<void>;
}
