// All problems in one form, for `moldau explain` and the manual.
import { BALANCER_OBSTACLES } from "./declarations/balancer-obstacles";
import { DOCTOR_PROBLEMS } from "./declarations/doctor";
import { MIRROR_NOTES } from "./declarations/mirror-notes";
import { STREAMS_WARNINGS } from "./declarations/streams-warnings";
import { HEALTH_PROBLEMS } from "./findings";
import { INCIDENT_PROBLEMS } from "./incidents";
import type { Declaration } from "./problem";

/** The output of `moldau explain --json`, so it may only gain fields. */
export interface CatalogEntry {
  id: string;
  /** What reports the problem. */
  source: "health" | "doctor" | "incident" | "streams" | "mirror" | "balancer";
  level: string;
  /** The condition under which it is only a warning. */
  mildIf: string | null;
  /** The checks that report it. */
  checks: readonly string[];
  /** The kind of workload that reports an incident, and the form of its key. */
  workload: string | null;
  key: string | null;
  cause: string;
  remedy: string;
  alerts: readonly string[];
  /** The page of the manual, relative to the repository. */
  page: string | null;
}

type Entry = Declaration &
  Partial<Record<"level" | "mildIf" | "check" | "workload" | "subject", string>> & { checks?: readonly string[] };

export function catalog(): CatalogEntry[] {
  const { level, checks, alerts, page } = HEALTH_PROBLEMS["incident-open"];
  return [
    ...entriesOf("health", HEALTH_PROBLEMS),
    ...entriesOf("doctor", DOCTOR_PROBLEMS),
    ...entriesOf("incident", INCIDENT_PROBLEMS, { level, checks, alerts, page }),
    ...entriesOf("streams", STREAMS_WARNINGS),
    ...entriesOf("mirror", MIRROR_NOTES, { page: "operations/mirroring.md" }),
    ...entriesOf("balancer", BALANCER_OBSTACLES, { page: "operations/balancer.md" }),
  ];
}

function entriesOf(
  source: CatalogEntry["source"],
  problems: Readonly<Record<string, Entry>>,
  defaults: Partial<Entry> = {},
): CatalogEntry[] {
  return Object.entries(problems).map(([id, own]) => {
    const problem = { ...defaults, ...own };
    const {
      level = "warning",
      mildIf = null,
      check,
      checks = check ? [check] : [],
      workload = null,
      subject,
    } = problem;
    const { cause, remedy, alerts = [], page } = problem;
    const key = workload && (subject ? `${id}:${subject}` : id);
    return {
      id,
      source,
      level,
      mildIf,
      checks,
      workload,
      key,
      cause,
      remedy,
      alerts,
      page: page ? `docs/${page}` : null,
    };
  });
}
