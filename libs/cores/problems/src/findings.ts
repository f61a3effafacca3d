import type { HealthCheckName, HealthFinding } from "@moldau/extensions";
import { CLUSTER_PROBLEMS } from "./declarations/cluster";
import { MIRROR_PROBLEMS } from "./declarations/mirrors";
import { PIPELINE_PROBLEMS } from "./declarations/pipeline";
import { STORAGE_PROBLEMS } from "./declarations/storage";
import type { HealthProblem } from "./kinds";
import type { FactsOf } from "./problem";
import { LIMIT_PROBLEMS } from "./declarations/limits";

export const HEALTH_PROBLEMS = {
  ...CLUSTER_PROBLEMS,
  ...STORAGE_PROBLEMS,
  ...PIPELINE_PROBLEMS,
  ...MIRROR_PROBLEMS,
  ...LIMIT_PROBLEMS,
};

type Problems = typeof HEALTH_PROBLEMS;
export type HealthProblemId = keyof Problems;

export type FindingFacts<Id extends HealthProblemId> = FactsOf<Problems[Id]["text"]> & {
  subject?: string;
  check?: HealthCheckName;
  isMild?: Problems[Id] extends { mildIf: string } ? boolean : never;
};

export function finding<Id extends HealthProblemId>(id: Id, facts: FindingFacts<Id>): HealthFinding {
  const { checks, level, isSelfContained, text }: HealthProblem = HEALTH_PROBLEMS[id];
  const { check = checks[0] ?? "processes", subject = "", isMild } = facts;
  const found = { check, level: isMild ? "warning" : level, subject, message: text(facts as never), id };
  return isSelfContained ? { ...found, isSelfContained } : found;
}

/** Returns one copy of a finding for each of the checks. */
export function findingsFor<Id extends HealthProblemId>(
  checks: readonly HealthCheckName[],
  id: Id,
  facts: FindingFacts<Id>,
): HealthFinding[] {
  return checks.map((check) => ({ ...finding(id, facts), check }));
}
