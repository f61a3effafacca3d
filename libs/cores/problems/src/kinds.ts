// The fields of a declaration, for each kind of problem.
import type { HealthCheckName, HealthFinding, MirrorNote } from "@moldau/extensions";
import type { Declaration, Text } from "./problem";

/** A problem that the health checks find. */
export interface HealthProblem extends Declaration {
  /** The checks that can report it. The first is the default. Empty if it can affect any check. */
  readonly checks: readonly HealthCheckName[];
  readonly level: HealthFinding["level"];
  /** Completes "It is only a warning if". The raising code then passes `isMild`. */
  readonly mildIf?: string;
  /** The message names its remedy, so `moldau doctor` does not add that of the check. */
  readonly isSelfContained?: true;
  readonly text: Text;
}

/** A problem that only `moldau doctor` finds. */
export interface DoctorProblem extends Declaration {
  readonly check: string;
  readonly level: "warning" | "error";
  /** This field has the same meaning as in a `HealthProblem`. */
  readonly mildIf?: string;
  readonly text: Text;
  /** The line that follows the message; empty if there is none. */
  readonly fix: Text;
}

/** Data was lost, skipped or falsified. The workload stores that until it is repaired or acknowledged. */
export interface IncidentProblem extends Omit<Declaration, "alerts"> {
  /** What reports it, for the manual. */
  readonly workload: string;
  /** What the key names after the id and a colon, such as `TABLE`. The raising code then passes `subject`. */
  readonly subject?: string;
  /** An acknowledged incident stays closed until its message changes, because each start finds the cause again. */
  readonly ifChanged?: true;
  readonly text: Text;
  /** The sentence that is stored with the message. */
  readonly repair: Text;
}

/** What a mirror, or its preview, cannot copy as it is. Notes of the level `info` are not problems, and are not declared. */
export interface NoteProblem extends Declaration, Pick<MirrorNote, "kind" | "affectsData" | "isPending"> {
  /** A `problem` prevents the mirror's creation, or its promotion. */
  readonly level: "warning" | "problem";
  readonly text: Text;
}

/** Why the balancer cannot do something, or not yet. */
export interface ObstacleProblem extends Declaration {
  /** `waiting` ends by itself, and `blocked` needs an operator. */
  readonly level: "waiting" | "blocked";
  readonly text: Text;
}
