// All problems in one form, for `moldau explain` and the manual.
import { DOCTOR_PROBLEMS } from "./declarations/doctor";
import type { DoctorProblemId } from "./diagnoses";
import { HEALTH_PROBLEMS, type HealthProblemId } from "./findings";
import type { Declaration } from "./problem";

export type ProblemId = HealthProblemId | DoctorProblemId;

/** The output of `moldau explain --output json`, so it may only gain fields. */
export interface CatalogEntry {
  id: string;
  /** What reports the problem. */
  source: "health" | "doctor";
  level: string;
  /** The condition under which it is only a warning. */
  mildIf: string | null;
  /** The checks that report it. */
  checks: readonly string[];
  cause: string;
  remedy: string;
  alerts: readonly string[];
  /** The page of the manual, relative to the repository. */
  page: string | null;
}

type Entry = Declaration & { level: string; mildIf?: string; checks?: readonly string[]; check?: string };

function entriesOf(source: CatalogEntry["source"], problems: Readonly<Record<string, Entry>>): CatalogEntry[] {
  return Object.entries(problems).map(([id, problem]) => {
    const { level, mildIf = null, check, checks = check ? [check] : [], cause, remedy, alerts = [], page } = problem;
    return { id, source, level, mildIf, checks, cause, remedy, alerts, page: page ? `docs/${page}` : null };
  });
}

export function catalog(): CatalogEntry[] {
  return [...entriesOf("health", HEALTH_PROBLEMS), ...entriesOf("doctor", DOCTOR_PROBLEMS)];
}
