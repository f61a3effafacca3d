import type { HealthCheckName, HealthFinding, PipelineStage, WorkloadId } from "@moldau/extensions";

/** The resource whose permissions decide who sees a stage. */
export type StageGuard =
  /** `group` is the group of the service that runs a query. It shows which tenant owns the query, whose topics may belong to another tenant. */
  | { type: "topics"; names: readonly string[]; group?: string }
  | { type: "group"; name: string }
  /** A connector has the permissions of the topic `GROUP.CONNECTOR`, as in Connect's API. */
  | { type: "connector"; name: string }
  | { type: "cluster"; orPrincipal?: string };

/** A node of the pipeline graph, such as a topic, a client, a group or a service, before it is filtered for a caller. */
export interface Stage {
  readonly view: PipelineStage;
  readonly guard: StageGuard;
  /** The health check that covers the stage. */
  check?: HealthCheckName;
  /** Set if `view.problem` is a finding of that check. */
  finding?: HealthFinding | undefined;
  /** An error message, which may quote a record. */
  cause?: string | undefined;
  /** The group of the service, if the stage is a service, a query or a connector. */
  serviceGroup?: string;
  workload?: WorkloadId;
  /** Whether the stage uses more topics than its view lists. The ACLs of the listed ones then do not show who may read `cause`. */
  isPartial?: boolean | undefined;
  /** The client ids under which the stage produces and fetches. */
  clientIds: string[];
}

export function newStage(kind: PipelineStage["kind"], name: string, guard: StageGuard): Stage {
  const view: PipelineStage = {
    id: `${kind}:${name}`,
    kind,
    name,
    detail: "",
    state: "ok",
    problem: null,
    rate: null,
    lagSeconds: null,
    errors: null,
    reads: [],
    writes: [],
    internalTopics: [],
    internalGroups: [],
  };
  return { view, guard, clientIds: [] };
}

/**
 * Sets a stage's state. A string only explains the state in the pipeline's graph, whereas a finding also reaches the health
 * checks.
 */
export function mark(stage: Stage, state: PipelineStage["state"], problem: HealthFinding | string): void {
  const isText = typeof problem === "string";
  stage.view.state = state;
  stage.view.problem = isText ? problem : problem.message;
  stage.finding = isText ? undefined : { ...problem, check: stage.check ?? problem.check, subject: stage.view.name };
}

export function sumOf<T>(items: readonly T[], valueOf: (item: T) => number): number {
  return items.reduce((sum, item) => sum + valueOf(item), 0);
}
