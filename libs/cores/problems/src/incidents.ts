import { CONNECTOR_INCIDENTS } from "./declarations/connector-incidents";
import { WORKLOAD_INCIDENTS } from "./declarations/workload-incidents";
import type { IncidentProblem } from "./kinds";
import type { FactsOf } from "./problem";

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

/** Builds an incident. `topics` are the outputs whose readers are affected; the default is all outputs. */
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

/** Returns undefined for the key of a custom connector or application, or of a later release. */
export function incidentIdOf(key: string): IncidentId | undefined {
  const [id = ""] = key.split(":", 1);
  return Object.hasOwn(INCIDENT_PROBLEMS, id) ? (id as IncidentId) : undefined;
}
