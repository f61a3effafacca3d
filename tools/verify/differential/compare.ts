// Compares answers field by field, and looks up explanations for differences.
import type { Exchange } from "./stage";

export interface Difference {
  readonly api: string;
  readonly version: number;
  readonly label: string;
  /** Path of the field, with the identity of list elements: `topics[orders].errorCode`. */
  readonly path: string;
  readonly apache: unknown;
  readonly moldau: unknown;
}

/** An expected difference. All given patterns must match. */
export interface Explanation {
  /** The API's name, or a regular expression for it. */
  readonly api: string;
  readonly label?: string;
  readonly path?: string;
  readonly versions?: readonly [number, number];
  /** The two values as JSON; "undefined" for a missing one. */
  readonly apache?: string;
  readonly moldau?: string;
  readonly reason: string;
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  value !== null && typeof value === "object" && !Array.isArray(value);

/** Fields that identify a list element. */
const identity = [
  "name",
  "topic",
  "topicName",
  "topicId",
  "groupId",
  "key",
  "apiKey",
  "transactionalId",
  "memberId",
  "feature",
  "resourceType",
  "resourceName",
  "partitionIndex",
  "partition",
  "partitionId",
  "index",
  "nodeId",
  "brokerId",
  "replicaId",
  "producerId",
];

/** Elements by identity, else by position, so that a missing one does not shift the others. */
function byIdentity(list: readonly unknown[]): Map<string, unknown> {
  const found = new Map<string, unknown>();
  list.forEach((element, i) => {
    const names = isObject(element)
      ? identity.filter((name) => element[name] !== undefined && element[name] !== "" && element[name] !== "<no id>")
      : [];
    const who = names.map((name) => String((element as Record<string, unknown>)[name])).join(" ") || String(i);
    let key = who;
    for (let n = 2; found.has(key); n++) key = `${who} #${n}`;
    found.set(key, element);
  });
  return found;
}

/** All fields that differ. */
export function differencesOf(
  apache: unknown,
  moldau: unknown,
  path = "",
): { path: string; apache: unknown; moldau: unknown }[] {
  if (Array.isArray(apache) && Array.isArray(moldau)) {
    const [theirs, ours] = [byIdentity(apache), byIdentity(moldau)];
    return [...new Set([...theirs.keys(), ...ours.keys()])].flatMap((who) =>
      differencesOf(theirs.get(who), ours.get(who), `${path}[${who}]`),
    );
  }
  if (isObject(apache) && isObject(moldau)) {
    const names = new Set([...Object.keys(apache), ...Object.keys(moldau)]);
    return [...names].flatMap((name) =>
      differencesOf(apache[name], moldau[name], path === "" ? name : `${path}.${name}`),
    );
  }
  return Object.is(apache, moldau) ? [] : [{ path, apache, moldau }];
}

const fits = (pattern: string | undefined, text: string) =>
  pattern === undefined || new RegExp(`^(?:${pattern})$`).test(text);

/** The first matching explanation. */
export function explanationOf(difference: Difference, explanations: readonly Explanation[]): Explanation | undefined {
  return explanations.find(
    ({ api, label, path, versions, apache, moldau }) =>
      fits(api, difference.api) &&
      fits(apache, String(JSON.stringify(difference.apache))) &&
      fits(moldau, String(JSON.stringify(difference.moldau))) &&
      fits(label, difference.label) &&
      fits(path, difference.path) &&
      (versions === undefined || (difference.version >= versions[0] && difference.version <= versions[1])),
  );
}

/**
 * Compares both records step by step. Scenarios send the same requests to both clusters, so a step that only one has is a bug of
 * the scenario.
 */
export function compare(
  apache: readonly Exchange[],
  moldau: readonly Exchange[],
): { exchange: Exchange; differences: Difference[] }[] {
  return Array.from({ length: Math.max(apache.length, moldau.length) }, (_, i) => {
    const [theirs, ours] = [apache[i], moldau[i]];
    const exchange = (theirs ?? ours)!;
    const { api, version, label } = exchange;
    if (theirs?.label !== ours?.label || theirs?.api !== ours?.api || theirs?.version !== ours?.version) {
      return {
        exchange,
        differences: [{ api, version, label, path: "(asked)", apache: theirs?.label, moldau: ours?.label }],
      };
    }
    return {
      exchange,
      differences: differencesOf(theirs!.answer, ours!.answer).map((each) => ({ api, version, label, ...each })),
    };
  });
}

/** The positions of the exchanges that differ without an explanation. */
export function unexplained(
  apache: readonly Exchange[],
  moldau: readonly Exchange[],
  explanations: readonly Explanation[],
): number[] {
  return compare(apache, moldau).flatMap(({ differences }, i) =>
    differences.some((each) => !explanationOf(each, explanations)) ? [i] : [],
  );
}

/** Apache Kafka's first responses, with those of its second run where only they match Moldau's. */
export function withMatching(
  { first, second, ours }: Record<"first" | "second" | "ours", readonly Exchange[]>,
  explanations: readonly Explanation[],
): Exchange[] {
  const [before, after] = [first, second].map((theirs) => new Set(unexplained(theirs, ours, explanations)));
  return first.map((exchange, i) => (before!.has(i) && !after!.has(i) ? (second[i] ?? exchange) : exchange));
}
