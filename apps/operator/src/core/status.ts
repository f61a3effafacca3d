// Computes the status conditions of a custom resource, such as a KafkaTopic, from the outcome of applying it. The condition
// DeletionAllowed shows that the cluster has recorded the user's consent to delete the data together with the resource.
import { type DocumentOutcome, UNSEEN_REASON } from "@moldau/apply";
import { CLUSTER_LABEL, type Condition, conditionOf, type CustomResource } from "./objects";

const MESSAGE_LENGTH_MAX = 2_000;

export interface Outcome extends DocumentOutcome {
  /** The resource was not applied at all, so a consent to deletion that the cluster has recorded earlier still counts. */
  readonly isUnapplied?: boolean;
}

export const unapplied = (problem: string): Outcome => ({
  isUnapplied: true,
  isPaused: false,
  allowsDeletion: false,
  problems: [problem],
  warnings: [],
});

const UNLABELLED = unapplied(
  `no cluster is selected; add the label ${CLUSTER_LABEL} with the name of the Helm release`,
);

/** The status of a resource that does not name this release. Another operator may manage it, so an existing status stays. */
export function foreignStatus(resource: CustomResource, now: string): CustomResource["status"] {
  const hasStatus = resource.status && conditionOf(resource, "Ready")?.reason !== UNSEEN_REASON;
  return hasStatus || resource.metadata.labels?.[CLUSTER_LABEL] ? undefined : changedStatus(resource, UNLABELLED, now);
}

/**
 * Returns the status to write, or undefined if the resource already has it. Argo CD's health checks for Strimzi read these
 * conditions.
 */
export function changedStatus(resource: CustomResource, outcome: Outcome, now: string): CustomResource["status"] {
  const consent = outcome.isUnapplied && conditionOf(resource, "DeletionAllowed");
  const conditions = [...conditionsOf(outcome), ...(consent ? [consent] : [])].map((condition) => {
    const former = conditionOf(resource, condition.type);
    const since = former?.status === condition.status ? former.lastTransitionTime : undefined;
    return { ...condition, lastTransitionTime: since ?? now };
  });
  const status = { observedGeneration: resource.metadata.generation, conditions };
  return textOf(status) === textOf(resource.status) ? undefined : status;
}

function conditionsOf({ problems, warnings, isPaused, allowsDeletion }: DocumentOutcome): Condition[] {
  const join = (lines: readonly string[]) => lines.toSorted().join("\n").slice(0, MESSAGE_LENGTH_MAX);
  if (isPaused) return [{ type: "ReconciliationPaused", status: "True" }];
  if (problems.length > 0) {
    const cause = { reason: "NotApplied", message: join(problems) };
    return [
      { type: "Ready", status: "False", ...cause },
      { type: "NotReady", status: "True", ...cause },
    ];
  }
  return [
    { type: "Ready", status: "True" },
    ...(allowsDeletion ? [{ type: "DeletionAllowed", status: "True" }] : []),
    ...(warnings.length > 0 ? [{ type: "Warning", status: "True", message: join(warnings) }] : []),
  ];
}

/** The parts of a status that decide whether it must be written again. */
function textOf({ observedGeneration, conditions = [] }: CustomResource["status"] = {}): string {
  return JSON.stringify([observedGeneration, conditions.map(({ type, status, message }) => [type, status, message])]);
}
