import type { Incident, WorkloadDeclaration, WorkloadId } from "@moldau/extensions";
import type { ClientOptions } from "./common";

export type {
  Incident,
  WorkloadChange,
  WorkloadDeclaration,
  WorkloadId,
  WorkloadRecord,
  WorkloadsDescription,
} from "@moldau/extensions";

export interface WorkloadReporterOptions {
  client: ClientOptions;
  workload: WorkloadId;
  /** Called once for each distinct reason why the cluster has rejected a change. */
  onProblem?: ((message: string) => void) | undefined;
}

/**
 * Keeps the record of one workload up to date, in the background. It repeats a change until the cluster has stored it,
 * and never throws. Apache Kafka stores no workload records, so report an incident in the program's log too.
 */
export interface WorkloadReporter {
  /** Declares that the workload should be running. With `ifAbsent`, it keeps the topics of an existing record. */
  declare(declaration: WorkloadDeclaration, options?: { ifAbsent?: boolean }): void;
  /** With `ifChanged`, an acknowledged incident stays closed if the message was reported before. */
  openIncident(
    incident: Pick<Incident, "key" | "message" | "repair" | "topics">,
    options?: { ifChanged?: boolean | undefined },
  ): void;
  /** Call it when the damage has been repaired. */
  resolveIncident(key: string): void;
  /** Waits a few seconds at most for unsent incidents. Call it before a commit that would hide their cause. */
  flush(): Promise<void>;
  /** Whether an incident has yet to reach the cluster. It is false if the cluster rejects incidents, or cannot store any. */
  readonly isBehind: boolean;
  /** After a clean stop, health checks do not expect the workload to run. */
  close(options: { isClean: boolean }): Promise<void>;
}
