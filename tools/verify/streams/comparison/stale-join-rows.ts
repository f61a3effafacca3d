// A row of an inner foreign-key join can leave its partner, and change again before the response. Java drops that response, and requests
// the next one only if there is a new partner, so the former result can stay forever. Moldau requests a response in any case.
import { key as foreignKeyOf } from "../scenario/functions";
import { APPLICATION_ID, type Result, type ResultRecord, type Scenario, type Step } from "../scenario/scenario";

const RESPOND_ALWAYS = "\x02";
const RESPOND_IF_PRESENT = "\x03";

export interface Retractions {
  /** Whether Java has kept a result whose row or partner does not exist. */
  readonly isJavaStale: boolean;
  /** Removes what the join and the steps after it have written since Moldau's additional request. */
  readonly omit: (result: Result) => Result;
}

/** Undefined unless Moldau has sent such a request, and its table equals Java's after every event, apart from stale rows of Java. */
export function findRetractions(java: Result, moldau: Result, { steps, events }: Scenario): Retractions | undefined {
  for (const join of steps) {
    const first = join.op === "foreignKeyJoin" && join.type === "inner" ? firstRequest(java, moldau, join) : undefined;
    if (first === undefined) continue;
    let isJavaStale = false;
    for (let event = first; event < (java.error?.event ?? events.length); event++) {
      const [theirs, left, right] = [join.id, ...join.inputs].map((id) => tableOf(java, id, event));
      const ours = tableOf(moldau, join.id, event);
      for (const key of new Set([...ours.keys(), ...theirs!.keys()])) {
        if (ours.get(key) === theirs!.get(key)) continue;
        const hasPartner = left!.has(key) && right!.has(foreignKeyOf(join.id, key, left!.get(key)!));
        if (ours.has(key) || hasPartner) return undefined;
        isJavaStale = true;
      }
    }
    const affected = new Set([join.id]);
    for (const { id, inputs } of steps) if (inputs.some((input) => affected.has(input))) affected.add(id);
    const omit = (result: Result): Result => {
      const topics = { ...result.topics };
      for (const [topic, records] of Object.entries(topics))
        if (affected.has(Number(/\d+/.exec(topic)))) topics[topic] = records.filter(([event]) => event < first);
      return { ...result, topics };
    };
    return { isJavaStale, omit };
  }
  return undefined;
}

/** The event of the first subscription that differs, if only its instruction does, and its row has left a partner before. */
function firstRequest(java: Result, moldau: Result, { id }: Step): number | undefined {
  const topic = `${APPLICATION_ID}-step${id}-subscription-registration-topic`;
  const [theirs = [], ours = []] = [java.topics[topic], moldau.topics[topic]];
  const index = theirs.findIndex((record, i) => record[3] !== ours[i]?.[3]);
  const value = theirs[index]?.[3];
  if (value?.[1] !== RESPOND_IF_PRESENT || ours[index]?.[3] !== value[0] + RESPOND_ALWAYS + value.slice(2))
    return undefined;
  const row = rowOf(theirs[index]!);
  const hasMoved = theirs.slice(0, index).some((record) => rowOf(record) === row && record[3]![1]! < RESPOND_ALWAYS);
  return hasMoved ? theirs[index]![0] : undefined;
}

/** What follows the version, the instruction and the optional hash. */
function rowOf([, , , value]: ResultRecord): string {
  return value!.slice(value! < "\x80" ? 18 : 2);
}

function tableOf({ topics }: Result, id: number, lastEvent: number): Map<string | null, string | null> {
  const textOf = (bytes: string | null) => bytes && Buffer.from(bytes, "latin1").toString();
  const records = (topics[`out-${id}`] ?? []).filter(([event]) => event <= lastEvent);
  const latest = new Map(records.map(([, , key, value]) => [textOf(key), textOf(value)]));
  return new Map([...latest].filter(([, value]) => value !== null));
}
