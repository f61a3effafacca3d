import { CONNECTOR_INCIDENTS } from "./declarations/connector-incidents";
import { WORKLOAD_INCIDENTS } from "./declarations/workload-incidents";
import type { Declaration, FactsOf, Text } from "./problem";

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

export const INCIDENT_PROBLEMS = { ...CONNECTOR_INCIDENTS, ...WORKLOAD_INCIDENTS };

type Problems = typeof INCIDENT_PROBLEMS;
/** Workloads have stored these ids, so they never change. */
export type IncidentId = keyof Problems;

type Subject<Id extends IncidentId> = Problems[Id] extends { subject: string }
  ? { subject: string }
  : { subject?: never };

export interface RaisedIncident {
  key: string;
  message: string;
  repair: string;
  topics?: string[];
  ifChanged?: true;
}

/** `topics` are the outputs whose readers are affected. The default is all of them. */
export function incident<Id extends IncidentId>(
  id: Id,
  facts: FactsOf<Problems[Id]["text"]> &
    FactsOf<Problems[Id]["repair"]> &
    Subject<Id> & { topics?: string[] | undefined },
): RaisedIncident {
  const { text, repair, ifChanged }: IncidentProblem = INCIDENT_PROBLEMS[id];
  const raised = { key: incidentKeyOf(id, facts), message: text(facts as never), repair: repair(facts as never) };
  return Object.assign(raised, facts.topics && { topics: facts.topics }, ifChanged && { ifChanged });
}

export function incidentKeyOf<Id extends IncidentId>(id: Id, { subject }: Subject<Id>): string {
  return subject === undefined ? id : `${id}:${subject}`;
}

/** Undefined for the key of a custom connector or application, or of a later release. */
export function incidentIdOf(key: string): IncidentId | undefined {
  const [id = ""] = key.split(":", 1);
  return Object.hasOwn(INCIDENT_PROBLEMS, id) ? (id as IncidentId) : undefined;
}
