// Converts the text of a scrape to OpenTelemetry's data points, so that a push has exactly what a scrape has, with the same limits.
// Source: OpenTelemetry's "Prometheus and OpenMetrics Compatibility".

export interface HistogramValue {
  count: number;
  sum: number;
  /** `counts` are not cumulative, and have one more element than `boundaries`. */
  buckets: { boundaries: number[]; counts: number[] };
}

export interface ScrapedPoint {
  metric: { name: string; help: string; type: string };
  attributes: Record<string, string>;
  value: number | HistogramValue;
}

const COMMENT = /^# (HELP|TYPE) (\S+) ?(.*)$/s;
const SAMPLE = /^([\w:]+)(?:\{(.*)\})? (\S+)$/s;
const LABEL = /(\w+)="((?:[^"\\]|\\.)*)"/gs;

/** The text must be as this process writes it: the lines of a histogram's series are its buckets in order, its sum, and its count. */
export function* scrapedPoints(text: string): Generator<ScrapedPoint> {
  let metric = { name: "", help: "", type: "" };
  let histogram = emptyHistogram();
  for (const [line] of text.matchAll(/[^\n]+/g)) {
    const comment = COMMENT.exec(line);
    if (comment?.[1] === "HELP") metric = { name: comment[2]!, help: unescaped(comment[3]!), type: "" };
    else if (comment !== null) metric.type = comment[3]!;
    const sample = SAMPLE.exec(line);
    if (sample === null) continue;
    const [, name, labels = "", number] = sample;
    const value = numberOf(number!);
    const attributes = Object.fromEntries(labels.matchAll(LABEL).map(([, key, text]) => [key!, unescaped(text!)]));
    if (metric.type !== "histogram") yield { metric, attributes, value };
    else if (name!.endsWith("_sum")) histogram.sum = value;
    else if (name!.endsWith("_bucket")) {
      if (attributes.le !== "+Inf") histogram.buckets.boundaries.push(Number(attributes.le));
      histogram.buckets.counts.push(value - histogram.count);
      histogram.count = value;
    } else {
      yield { metric, attributes, value: histogram };
      histogram = emptyHistogram();
    }
  }
}

function emptyHistogram(): HistogramValue {
  return { count: 0, sum: 0, buckets: { boundaries: [], counts: [] } };
}

function numberOf(text: string): number {
  return Number(text.replace("Inf", "Infinity"));
}

function unescaped(text: string): string {
  return text.replace(/\\(.)/gs, (_, character: string) => (character === "n" ? "\n" : character));
}
