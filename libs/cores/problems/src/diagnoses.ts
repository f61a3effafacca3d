import { DOCTOR_PROBLEMS } from "./declarations/doctor";
import type { DoctorProblem } from "./kinds";
import type { FactsOf } from "./problem";

/** A line of `moldau doctor`. */
export interface Diagnosis {
  check: string;
  /** `skipped`: the check was not possible, for the reason in `message`. */
  level: "ok" | "warning" | "error" | "skipped";
  message: string;
  fix?: string;
  /** The id for `moldau explain`. */
  id?: string | undefined;
}

type Problems = typeof DOCTOR_PROBLEMS;
export type DoctorProblemId = keyof Problems;

export function diagnosis<Id extends DoctorProblemId>(
  id: Id,
  facts: FactsOf<Problems[Id]["text"]> &
    FactsOf<Problems[Id]["fix"]> & { isMild?: Problems[Id] extends { mildIf: string } ? boolean : never },
): Diagnosis {
  const problem: DoctorProblem = DOCTOR_PROBLEMS[id];
  const message = problem.text(facts as never);
  const fix = problem.fix(facts as never);
  return { check: problem.check, level: facts.isMild ? "warning" : problem.level, message, ...(fix && { fix }), id };
}
