import { topicNameProblem } from "@moldau/base";
import type { MirrorRequest } from "../mirrors";

/** What is wrong with a value; undefined if nothing is. */
type Check = (value: unknown) => string | undefined;
type Fields = Readonly<Record<string, Check>>;

/** A mirror with its options is one value in the metadata, which has at most 32,767 bytes. */
const LIST_BYTES_MAX = 4_000;
const QUIET_MS_MAX = 86_400_000;

const is =
  (what: string, test: (value: unknown) => boolean): Check =>
  (value) =>
    test(value) ? undefined : `must be ${what}`;
const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined ? undefined : check(value);
const nullable =
  (check: Check): Check =>
  (value) =>
    value === null ? undefined : check(value);
const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const isText = (value: unknown): value is string => typeof value === "string" && value !== "";

const flag = optional(is("true or false", (value) => typeof value === "boolean"));
const name = is(
  "1 to 100 letters, digits, dots, underscores or hyphens",
  (value) => isText(value) && /^[\w.-]{1,100}$/.test(value),
);
const topic = is("a topic's name", (value) => isText(value) && topicNameProblem(value) === undefined);
const texts = is("a list of strings that are not empty", (value) => Array.isArray(value) && value.every(isText));
/** Checks a list of strings and its size. A character outside printable ASCII counts as three bytes. */
const patterns: Check = (value) =>
  texts(value) ??
  (JSON.stringify(value).replace(/[^ -~]/g, "123").length > LIST_BYTES_MAX
    ? `has more than ${LIST_BYTES_MAX} bytes; use patterns with *, or several mirrors`
    : undefined);
const textMap = optional(
  is(
    "an object with strings",
    (value) => isObject(value) && Object.values(value).every((each) => typeof each === "string"),
  ),
);
const integer = (min: number, max: number) =>
  is(
    `an integer from ${min} to ${max}`,
    (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max,
  );

const object =
  (fields: Fields): Check =>
  (value) => {
    if (!isObject(value)) return "must be an object";
    const unknown = Object.keys(value).find((key) => !Object.hasOwn(fields, key));
    if (unknown !== undefined) return `has the field ${unknown.slice(0, 50)}, which this release does not know`;
    for (const [key, check] of Object.entries(fields)) {
      const problem = check(value[key]);
      if (problem !== undefined) return `has a field ${key} that ${problem}`;
    }
    return undefined;
  };

const source = object({
  bootstrap: (value) => patterns(value) ?? ((value as unknown[]).length === 0 ? "must have an address" : undefined),
  properties: textMap,
  files: textMap,
});
const options = optional(
  object({
    topics: optional(patterns),
    excludedTopics: optional(patterns),
    groups: optional(patterns),
    excludedGroups: optional(patterns),
    copiesAcls: flag,
    deletedTopics: optional(
      is("stop, keep or delete", (value) => value === "stop" || value === "keep" || value === "delete"),
    ),
    primaryWaits: flag,
    schemaTopic: optional(nullable(topic)),
    bytesPerSecondMax: optional(nullable(integer(1, Number.MAX_SAFE_INTEGER))),
  }),
);
const report = object({
  clusterId: is("a cluster's id", (value) => isText(value) && /^[!-~]{1,100}$/.test(value)),
  mirror: name,
  topicId: is("a topic's id", isText),
  state: is(
    "following, taken-over or deleted",
    (value) => value === "following" || value === "taken-over" || value === "deleted",
  ),
  primaryWaits: is("true or false", (value) => typeof value === "boolean"),
  confirms: optional(integer(0, Number.MAX_SAFE_INTEGER)),
});
const newMirror = { name, source, options, isFailback: flag, isStandby: flag };

const ACTIONS: Readonly<Record<MirrorRequest["action"], Fields>> = {
  describe: { name: optional(name), includesPartitions: flag },
  preview: newMirror,
  create: newMirror,
  update: { name, source: optional(source), options },
  pause: { name },
  resume: { name },
  cutover: { name },
  "cancel-cutover": { name },
  promote: { name, quietMs: optional(integer(0, QUIET_MS_MAX)), isForced: flag, topics: optional(patterns) },
  standby: { name },
  "hand-back": { name },
  check: {},
  report: { report },
  "forget-standby": { name: optional(name) },
  failover: { name, topics: optional(texts) },
  resync: { name, topic },
  delete: { name, deletesTopics: flag },
};

/** An administrator's request, or a sentence about what is wrong with it. The sentence contains none of its values. */
export function readMirrorRequest(value: unknown): MirrorRequest | string {
  const { action, ...rest } = isObject(value) ? value : {};
  if (typeof action !== "string" || !Object.hasOwn(ACTIONS, action))
    return `The request is too large, or has none of the actions ${Object.keys(ACTIONS).join(", ")}.`;
  // A check only looks its topic up, so an invalid name is an unknown one.
  if (action === "check") return value as MirrorRequest;
  const problem = object(ACTIONS[action as MirrorRequest["action"]])(rest);
  return problem === undefined ? (value as MirrorRequest) : `The request ${problem}.`;
}
