// Adds to a trace the times in which a record only waited, in a topic or in a producer's buffer. No process records those, so
// they are derived from the gaps between the spans that write and read the record. The record's timestamp cannot be used,
// because it may be an event time. A step is one such write or read.
import { CLI, type Span } from "./span";

/** The service of the derived steps. */
export const BETWEEN = "waiting";

const TOPIC = "messaging.destination.name";
const GROUP = "messaging.consumer.group.name";
const WRITES = new Set(["kafka.Produce", "produce", "dead letter"]);
/** Shorter gaps are within the error of the clocks. */
const GAP_MS_MIN = 1;
/** Each step is compared with all earlier ones, and a client may use one trace for all its records. */
const STEPS_MAX = 500;
/** `write` is below `broker append`, `broker call` and the request. */
const WRITE_DEPTH = 3;

interface Step {
  readonly span: Span;
  readonly topics: Set<string>;
}

const endOf = ({ startMs, durationMs }: Span): number => startMs + durationMs;
const isWrite = ({ name }: Span): boolean => WRITES.has(name);
const isProcessing = ({ kind, name }: Span): boolean => kind === "consumer" && name !== "deliver";

/**
 * Adds a step for the gaps in one trace. `wait in TOPIC` lasts from a record's write until it is processed. `on the way to TOPIC`
 * precedes a write, and covers a producer's buffers and the applications whose spans are not known here.
 */
export function withWaits(recorded: readonly Span[]): Span[] {
  // A gateway's span for the wait ends at the delivery. The derived step also covers the time in the consumer's buffer.
  const spans = recorded.filter(({ name }) => !name.startsWith("wait in "));
  const byId = new Map(spans.map((span) => [span.spanId, span]));
  const steps = stepsOf(spans, byId).slice(0, STEPS_MAX);
  const waits = steps.flatMap((step, i): Span[] => {
    const { span, topics } = step;
    const startMs = gapStartOf(step, byId.get(span.parentSpanId), steps.slice(0, i));
    const durationMs = span.startMs - startMs;
    if (durationMs < GAP_MS_MIN) return [];
    const name = `${isWrite(span) ? "on the way to" : "wait in"} ${topics.size === 1 ? [...topics][0] : "a topic"}`;
    const { traceId, parentSpanId } = span;
    const place = { traceId, parentSpanId, spanId: `${span.spanId}-wait`, service: BETWEEN, nodeId: -1 };
    const group = span.name === "deliver" ? span.attributes[GROUP] : undefined;
    const attributes: Span["attributes"] = group === undefined ? {} : { [GROUP]: group };
    return [{ name, kind: "internal", startMs, durationMs, attributes, ...place }];
  });
  return [...spans, ...waits];
}

/** The writes and reads of records, in the order of their starts. */
function stepsOf(spans: readonly Span[], byId: ReadonlyMap<string, Span>): Step[] {
  const recordOf = ({ parentSpanId, attributes }: Span) => `${parentSpanId} ${attributes[TOPIC]}`;
  const processed = new Set(spans.filter(isProcessing).map(recordOf));
  // A delivery ends the wait only for a consumer that has no spans here, as `moldau trace` has.
  const isOnlyRead = (span: Span) =>
    span.name === "deliver" && !processed.has(recordOf(span)) && byId.get(span.parentSpanId)?.service !== CLI;
  const isStep = (span: Span) => isWrite(span) || isProcessing(span) || isOnlyRead(span);
  const steps = new Map(
    spans
      .filter((span) => span.parentSpanId !== "" && isStep(span))
      .map((span) => [span, { span, topics: new Set<string>() }]),
  );
  for (const span of spans) {
    const topic = span.attributes[TOPIC];
    // The topics of a request are in the broker's spans below it.
    let owner: Span | undefined = span;
    for (let depth = 0; span.name === "write" && owner && !isWrite(owner) && depth < WRITE_DEPTH; depth++)
      owner = byId.get(owner.parentSpanId);
    if (owner && topic !== undefined) steps.get(owner)?.topics.add(String(topic));
  }
  return [...steps.values()].sort((a, b) => a.span.startMs - b.span.startMs);
}

/** Returns when the gap before a step began, or Infinity if nothing is known to precede the step. */
function gapStartOf({ span, topics: [topic = ""] }: Step, parent: Span | undefined, earlier: readonly Step[]): number {
  // One consumer's wait does not depend on the others, and no write waits for its own consumer, whose clock may be behind.
  const causes = earlier.filter((step) => isWrite(step.span) || (isWrite(span) && !step.topics.has(topic)));
  const siblings = causes.filter((step) => step.span.parentSpanId === span.parentSpanId);
  const writesToSameTopic = isWrite(span) ? [] : siblings.filter(({ topics }) => topics.has(topic));
  const enclosing = parent ? [{ span: parent }, ...siblings] : causes;
  const before = writesToSameTopic.length > 0 ? writesToSameTopic : enclosing;
  return before.length === 0 ? Infinity : Math.max(...before.map((step) => endOf(step.span)));
}
