import type { HealthCheckName, HealthFinding, PipelineStage, WorkloadId } from "@moldau/extensions";

/** The resource whose permissions decide who sees a stage. */
export type StageGuard =
  /** `group`: of the service that runs a query. It tells whose query it is, which offered topics do not. */
  | { type: "topics"; names: readonly string[]; group?: string }
  | { type: "group"; name: string }
  /** A connector has the permissions of the topic `GROUP.CONNECTOR`, as in Connect's API. */
  | { type: "connector"; name: string }
  | { type: "cluster"; orPrincipal?: string };

/** A stage before it is filtered for a caller. */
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
  /** It uses more topics than its view has, so the ACLs of those do not show who may read `cause`. */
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

/** A text only explains the state in the pipeline's graph. A finding also reaches the health checks. */
export function mark(stage: Stage, state: PipelineStage["state"], problem: HealthFinding | string): void {
  const isText = typeof problem === "string";
  stage.view.state = state;
  stage.view.problem = isText ? problem : problem.message;
  stage.finding = isText ? undefined : { ...problem, check: stage.check ?? problem.check, subject: stage.view.name };
}

export function sumOf<T>(items: readonly T[], valueOf: (item: T) => number): number {
  return items.reduce((sum, item) => sum + valueOf(item), 0);
}
