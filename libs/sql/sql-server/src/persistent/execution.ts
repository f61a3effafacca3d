import type { TaskStatus, TopologyStatus } from "@moldau/streams";

export interface ExecutionStatus extends Pick<TopologyStatus, "state" | "rate" | "lag" | "processed"> {
  /** Those on this server. */
  readonly tasks: readonly Pick<TaskStatus, "initialLag" | "hasUncommittedInitialInput">[];
}

/** A query that runs as a topology, or as a view of the shared graph. */
export interface Execution {
  /** The error of a service for which the query waits. */
  readonly outage: Error | undefined;
  pause(): void;
  resume(): void;
  status(): ExecutionStatus;
}
