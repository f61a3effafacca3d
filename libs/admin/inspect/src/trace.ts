// Assembles the spans of several processes into traces, for `moldau trace`. It arranges them as a tree, corrects for the skew
// between the processes' clocks, and finds the slowest part. These are pure functions.
import { CLI, type Span } from "./span";
import { BETWEEN, withWaits } from "./trace-waits";

/** A span at its place in a trace. */
export interface Part extends Span {
  /** The node that did it, which may share its process with others. */
  node: number;
  /** Steps below the first span. */
  depth: number;
  /** The time in which none of the parts below it was under way. */
  selfMs: number;
}

export interface Trace {
  traceId: string;
  startMs: number;
  durationMs: number;
  /** The parts, in the order of a tree: each part is followed by those below it. */
  parts: Part[];
  /** The part of the cluster with the most time of its own. */
  slowest: Part;
}

/** Waiting for records that do not exist yet, or for the members of a group, says nothing about the cluster. */
const IDLE: ReadonlySet<string> = new Set(["wait for data", "rebalance wait"]);

/** Traces from the spans of all processes, in no particular order. */
export function tracesOf(spans: readonly Span[]): Trace[] {
  return [...byTraceId(spans)].map(([traceId, own]) => traceOf(traceId, withWaits(own)));
}

function byTraceId(spans: readonly Span[]): Map<string, Span[]> {
  const groups = new Map<string, Span[]>();
  // A process may have been reached at several addresses.
  for (const span of new Map(spans.map((each) => [each.spanId, each])).values()) {
    const group = groups.get(span.traceId);
    if (group === undefined) groups.set(span.traceId, [span]);
    else group.push(span);
  }
  return groups;
}

function traceOf(traceId: string, spans: readonly Span[]): Trace {
  const known = new Set(spans.map(({ spanId }) => spanId));
  const childrenByParent = new Map<string, Span[]>();
  for (const span of spans) {
    // A span whose parent is unknown, such as a span of the application's producer, becomes a root.
    const above = known.has(span.parentSpanId) ? span.parentSpanId : "";
    childrenByParent.set(above, [...(childrenByParent.get(above) ?? []), span]);
  }
  const parts: Part[] = [];
  const place = (span: Span, depth: number, shiftMs: number, above?: Part): void => {
    const startMs = span.startMs + shiftMs;
    const children = (childrenByParent.get(span.spanId) ?? []).sort((a, b) => a.startMs - b.startMs);
    const shifts = children.map((child) => shiftMs + skewOf(span, child));
    const busy = children.map((child, i): Interval => {
      const from = child.startMs + shifts[i]!;
      return [from, from + child.durationMs];
    });
    const selfMs = span.durationMs - covered(busy, [startMs, startMs + span.durationMs]);
    const inherited = above && !isElsewhere(above, span) ? above.node : span.nodeId;
    const node = Number(span.attributes["moldau.node.id"] ?? inherited);
    const part = { ...span, node, startMs, depth, selfMs };
    parts.push(part);
    children.forEach((child, i) => place(child, depth + 1, shifts[i]!, part));
  };
  for (const span of (childrenByParent.get("") ?? []).sort((a, b) => a.startMs - b.startMs)) place(span, 0, 0);
  const startMs = Math.min(...parts.map((part) => part.startMs));
  const endMs = Math.max(...parts.map((part) => part.startMs + part.durationMs));
  const blamed = parts.filter(({ name, service }) => !IDLE.has(name) && service !== CLI);
  // The pause of a gateway also lengthens the spans that it overlaps.
  const isBlocked = parts.some(({ attributes }) => attributes["moldau.cause"] === "blocked_gateway");
  const pause = isBlocked ? parts.find(({ name }) => name === "gateway blocked") : undefined;
  const slowest = pause ?? (blamed.length > 0 ? blamed : parts).reduce((a, b) => (b.selfMs > a.selfMs ? b : a));
  return { traceId, startMs, durationMs: endMs - startMs, parts, slowest };
}

/**
 * Returns how far to shift the server's span of a call to correct for clock skew. That span must lie within the client's span. If
 * it does not, it is centered there.
 */
function skewOf(call: Span, callee: Span): number {
  const slackMs = call.durationMs - callee.durationMs;
  const early = callee.startMs - call.startMs;
  // A record is delivered after it was sent.
  if (call.kind !== "client" || callee.kind === "consumer" || callee.service === BETWEEN || !isElsewhere(call, callee))
    return 0;
  if (slackMs < 0 || (early >= 0 && early <= slackMs)) return 0;
  return slackMs / 2 - early;
}

function isElsewhere(a: Span, b: Span): boolean {
  return a.service !== b.service || a.nodeId !== b.nodeId;
}

type Interval = [from: number, to: number];

/** How much of `whole` lies in at least one of the intervals. */
function covered(intervals: readonly Interval[], [from, to]: Interval): number {
  let sum = 0;
  let upTo = from;
  for (const [start, end] of [...intervals].sort((a, b) => a[0] - b[0])) {
    const begin = Math.max(start, upTo);
    const stop = Math.min(end, to);
    if (stop > begin) sum += stop - begin;
    upTo = Math.max(upTo, stop);
  }
  return sum;
}

/** The time that a trace took without waiting for records that did not exist yet, or for the members of a group. */
export function workMs({ parts, durationMs }: Trace): number {
  return durationMs - parts.reduce((sum, { name, durationMs: ms }) => (IDLE.has(name) ? sum + ms : sum), 0);
}

const SUBJECTS = {
  topic: "messaging.destination.name",
  query: "moldau.sql.query",
  connector: "moldau.connect.connector",
} as const;

export type TraceFilter = Partial<Record<keyof typeof SUBJECTS, string | undefined>>;

/** The topics, queries or connectors that a trace passes through. */
export function subjectsOf({ parts }: Trace, kind: keyof TraceFilter): string[] {
  const namesOf = kind === "topic" ? topicsOf : ({ attributes }: Part) => attributes[SUBJECTS[kind]]?.toString() ?? [];
  return [...new Set(parts.flatMap((part) => namesOf(part)))];
}

/** The span of a request for several topics lists them. */
export function topicsOf({ attributes }: Part): string[] {
  return (attributes[SUBJECTS.topic] ?? attributes["moldau.topics"])?.toString().split(",") ?? [];
}

/** Whether the trace passes through everything that the filter names. */
export function passesThrough(trace: Trace, { topic, query, connector }: TraceFilter): boolean {
  if (topic && !subjectsOf(trace, "topic").includes(topic)) return false;
  if (query && !subjectsOf(trace, "query").some((id) => id.toUpperCase() === query.toUpperCase())) return false;
  return !connector || subjectsOf(trace, "connector").includes(connector);
}

/** Whether the part is the time between two spans, such as a record's wait in a topic. */
export function isWait({ service }: Part): boolean {
  return service === BETWEEN;
}

/** What a part did, and which node it waited for. */
export function labelOf({ name, service, attributes }: Part): string {
  const owner = attributes[SUBJECTS.query] ?? attributes[SUBJECTS.connector];
  if (owner !== undefined) return `${name} (${owner})`;
  const topic = attributes[SUBJECTS.topic];
  if (topic !== undefined && name === "dead letter") return `${name} to ${topic}`;
  const group = attributes["messaging.consumer.group.name"];
  if (group !== undefined && name === "deliver") return `${name} to ${group}`;
  if (group !== undefined && service === BETWEEN) return `${name} for ${group}`;
  if ("http.route" in attributes)
    return name.replace("/v3/clusters/:cluster_id/", "/v3/…/").replace(":topic_name", (all) => String(topic ?? all));
  const peer = attributes["moldau.peer.node.id"];
  return peer === undefined ? name : `${name} ${peer}`;
}

/** `broker 1`. Where one process has three or four roles, it is `node 1`. */
export function placeOf({ service, node }: Part): string {
  const role = service.replace(/^moldau-/, "");
  return node < 0 ? role : `${role === "up" || role.split("-").length > 2 ? "node" : role} ${node}`;
}
