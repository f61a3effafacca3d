// Validates the JSON of service reports and of requests for workloads.
import { SERVICE_KINDS } from "../health-checks";
import type { ServiceReport } from "../pipeline";
import { WORKLOAD_LIMITS, type WorkloadChange } from "../workloads";

type Rule = (value: unknown) => boolean;

const text: Rule = (value) => typeof value === "string";
const optional =
  (rule: Rule): Rule =>
  (value) =>
    value === undefined || rule(value);
const listOf =
  (rule: Rule): Rule =>
  (value) =>
    Array.isArray(value) && value.every(rule);
const oneOf =
  (values: readonly unknown[]): Rule =>
  (value) =>
    values.includes(value);
/** Fields of later releases are accepted if they are flat: deep nesting would overflow the stack of `JSON.stringify`. */
const flat: Rule = (value) => [value].flat().every((each) => each === null || typeof each !== "object");
const fields =
  (rules: Record<string, Rule>): Rule =>
  (value) =>
    typeof value === "object" &&
    value !== null &&
    Object.entries(rules).every(([name, rule]) => rule((value as Record<string, unknown>)[name])) &&
    Object.entries(value).every(([name, each]) => Object.hasOwn(rules, name) || flat(each));
const anyOf =
  (...rules: Rule[]): Rule =>
  (value) =>
    rules.some((rule) => rule(value));
const flag = oneOf([undefined, true, false]);
const texts = listOf(text);
const details = {
  contents: optional(texts),
  replicationFactor: optional(Number.isInteger),
  isPartial: flag,
  isStandalone: flag,
  offsetsTarget: optional(text),
};

const workload = fields({
  name: text,
  detail: text,
  state: oneOf(["running", "paused", "unassigned", "retrying", "failed"]),
  error: optional(text),
  groupId: optional(text),
  clientId: optional(text),
  reads: texts,
  writes: texts,
  rate: Number.isFinite,
  lag: optional(Number.isFinite),
  lagSeconds: optional(Number.isFinite),
  errors: Number.isFinite,
  groups: optional(texts),
  stateTopics: optional(texts),
  ...details,
});

export const isServiceReport = fields({
  kind: oneOf(SERVICE_KINDS),
  groupId: text,
  instance: text,
  clientId: text,
  internalTopics: texts,
  isStopped: flag,
  isLeader: flag,
  groups: optional(texts),
  certificateDays: optional(listOf(Number.isFinite)),
  problem: optional(text),
  workloads: listOf(workload),
  ...details,
}) as (value: unknown) => value is ServiceReport;

const name: Rule = (value) => typeof value === "string" && value.length <= WORKLOAD_LIMITS.textLength;
const id = anyOf(
  fields({ kind: oneOf(["query", "connector"]), name, service: name }),
  fields({ kind: oneOf([...SERVICE_KINDS, "streams", "queue"]), name, service: oneOf([undefined]) }),
);
const declaration = { groups: texts, inputs: texts, outputs: texts, stateTopics: texts, ...details };
/** The range of `Date`. */
const time: Rule = (value) => typeof value === "number" && Math.abs(value) <= 8.64e15;
const incident = fields({
  key: name,
  message: text,
  repair: text,
  topics: optional(texts),
  atMs: time,
  causes: optional(listOf(Number.isInteger)),
});
const target = oneOf(["running", "stopped", "retired"]);
const change = (actions: WorkloadChange["action"][], rules: Record<string, Rule> = {}) =>
  fields({ action: oneOf(actions), workload: id, ...rules });

export const isWorkloadChange = anyOf(
  change(["declare"], {
    declaration: fields(declaration),
    target: oneOf([undefined, "running", "stopped"]),
    ifAbsent: flag,
  }),
  change(["open-incident"], { incident, ifChanged: flag }),
  change(["resolve", "acknowledge"], { key: optional(name) }),
  change(["stop", "retire", "remove"]),
  change(["end"], { deletedTopics: texts }),
  change(["copy"], { record: fields({ owner: text, target, incidents: listOf(incident), ...declaration }) }),
) as (value: unknown) => value is WorkloadChange;

export interface WorkloadQuery {
  action: "describe";
  withIncidents?: boolean | undefined;
}

export const isWorkloadQuery = fields({ action: oneOf(["describe"]), withIncidents: flag }) as (
  value: unknown,
) => value is WorkloadQuery;
