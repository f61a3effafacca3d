import type { Assigner, Cluster, ConsumerConfig, ConsumerRunConfig } from "../api";
import type { Session } from "../session";

/** What lasts from a call of `run` until `stop`, through rebalances and restarts. */
export interface RunContext {
  readonly session: Session;
  readonly config: ConsumerConfig & { sessionTimeout: number; heartbeatInterval: number };
  readonly options: ConsumerRunConfig & { autoCommit: boolean };
  readonly cluster: Cluster;
  readonly assigners: readonly Assigner[];
  readonly topics: ReadonlyMap<string, Subscription>;
  /** Where partitions without a committed offset were first read, by `nameOf`. */
  readonly starts: Map<string, number>;
}

export interface Subscription {
  fromBeginning: boolean;
  /** The number of partitions at the time of the subscription. */
  partitionCount: number;
}
