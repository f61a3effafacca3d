import { header, labelText, numberText } from "./exposition";
import type { Cell, GaugeReading } from "./metrics";

/** Labels whose values clients can choose freely. */
const CHOSEN_BY_CLIENTS: ReadonlySet<string> = new Set(["client_id", "request", "version"]);
/** The most series of a metric with such a label. Counters add the others up as `(other)`, gauges omit them. */
const CHOSEN_SERIES_MAX = 10_000;
/** The most series of the metrics of groups, which have a series for each partition that they read. */
const GROUP_SERIES_MAX = 100_000;
const OTHER = "(other)";

interface Series<T> {
  labels: readonly string[];
  value: T;
}

interface Buckets {
  counts: number[];
  sum: number;
}

/** All series of one metric name. Formats its lines in steps, so that other work can run in between. */
export interface Family {
  kind: "counter" | "gauge" | "histogram";
  labels: readonly string[];
  write(line: (text: string) => void): Iterable<void>;
  read(): Iterable<GaugeReading>;
  forget(label: number, value: string): void;
}

export class CounterFamily implements Family {
  readonly kind = "counter";
  private readonly series = new Map<string, Series<Cell>>();

  constructor(
    private readonly name: string,
    private readonly help: string,
    readonly labels: readonly string[],
  ) {}

  cell(...values: string[]): Cell {
    return seriesOf(this, this.name, this.series, values, () => ({ value: 0 }));
  }

  *read(): Generator<GaugeReading> {
    for (const { labels, value } of this.series.values()) yield [labels, value.value];
  }

  *write(line: (text: string) => void): Generator<void> {
    header(line, this.name, this.help, this.kind);
    for (const { labels, value } of this.series.values()) {
      line(`${this.name}${labelText(this.labels, labels)} ${numberText(value.value)}`);
      yield;
    }
  }

  forget(label: number, value: string): void {
    drop(this, this.series, label, value);
  }
}

/** A metric whose values are read at each scrape. */
export class ObservedFamily implements Family {
  readonly readers: (() => Iterable<GaugeReading>)[] = [];
  /** Readings above the limit in the last scrape. */
  omitted = 0;

  constructor(
    private readonly name: string,
    private readonly help: string,
    readonly labels: readonly string[],
    readonly kind: "gauge" | "counter",
    private readonly combine = (a: number, b: number) => a + b,
  ) {}

  *read(): Generator<GaugeReading> {
    for (const read of this.readers) yield* read();
  }

  *write(line: (text: string) => void): Generator<void> {
    header(line, this.name, this.help, this.kind);
    const sums = new Map<string, number>();
    const max = seriesMax(this.labels);
    let omitted = 0;
    for (const read of this.readers) {
      for (const [labels, value] of read()) {
        const key = labelText(this.labels, labels);
        const before = sums.get(key);
        if (sums.size >= max && before === undefined) omitted++;
        else sums.set(key, before === undefined ? value : this.combine(before, value));
        yield;
      }
    }
    this.omitted = omitted;
    for (const [key, value] of sums) {
      line(`${this.name}${key} ${numberText(value)}`);
      yield;
    }
  }

  forget(): void {
    // Readings are collected at each scrape, so there are none of removed objects.
  }
}

export class HistogramFamily implements Family {
  readonly kind = "histogram";
  private readonly series = new Map<string, Series<Histogram>>();

  constructor(
    private readonly name: string,
    private readonly help: string,
    readonly labels: readonly string[],
    private readonly bounds: readonly number[],
  ) {}

  of(...values: string[]): { observe(value: number): void } {
    return seriesOf(this, this.name, this.series, values, () => new Histogram(this.bounds));
  }

  *read(): Generator<GaugeReading> {
    for (const { labels, value } of this.series.values()) {
      for (const [i, count] of value.state.counts.entries())
        yield [[...labels, String(this.bounds[i] ?? Infinity)], count];
    }
  }

  *write(line: (text: string) => void): Generator<void> {
    header(line, this.name, this.help, this.kind);
    for (const { labels, value } of this.series.values()) {
      const names = [...this.labels, "le"];
      let total = 0;
      this.bounds.forEach((bound, i) => {
        total += value.state.counts[i]!;
        line(`${this.name}_bucket${labelText(names, [...labels, String(bound)])} ${total}`);
      });
      total += value.state.counts[this.bounds.length]!;
      const own = labelText(this.labels, labels);
      line(`${this.name}_bucket${labelText(names, [...labels, "+Inf"])} ${total}`);
      line(`${this.name}_sum${own} ${numberText(value.state.sum)}`);
      line(`${this.name}_count${own} ${total}`);
      yield;
    }
  }

  forget(label: number, value: string): void {
    drop(this, this.series, label, value);
  }
}

class Histogram {
  readonly state: Buckets;

  constructor(private readonly bounds: readonly number[]) {
    this.state = { counts: new Array<number>(bounds.length + 1).fill(0), sum: 0 };
  }

  observe(value: number): void {
    const { bounds, state } = this;
    let bucket = 0;
    while (bucket < bounds.length && value > bounds[bucket]!) bucket++;
    state.counts[bucket]!++;
    state.sum += value;
  }
}

/**
 * Finds or creates the series with these label values. Once the limit of series is reached, all new ones share the series
 * `(other)`.
 */
function seriesOf<T>(
  family: { labels: readonly string[] },
  name: string,
  series: Map<string, Series<T>>,
  values: readonly string[],
  make: () => T,
): T {
  if (values.length !== family.labels.length) {
    throw new Error(`metric ${name} has labels [${family.labels.join(", ")}], given ${values.length} values`);
  }
  const key = values.join("\u0000");
  let known = series.get(key);
  if (known) return known.value;
  if (series.size >= seriesMax(family.labels)) {
    const others = family.labels.map(() => OTHER);
    known = series.get(others.join("\u0000"));
    if (known) return known.value;
    series.set(others.join("\u0000"), (known = { labels: others, value: make() }));
  } else series.set(key, (known = { labels: values, value: make() }));
  return known.value;
}

function seriesMax(labels: readonly string[]): number {
  if (labels.includes("group") || labels.includes("consumergroup")) return GROUP_SERIES_MAX;
  return labels.some((label) => CHOSEN_BY_CLIENTS.has(label)) ? CHOSEN_SERIES_MAX : Infinity;
}

function drop<T>(family: Family, series: Map<string, Series<T>>, label: number, value: string): void {
  // Thousands of topics may be deleted at once, and the value of a single label is the key.
  if (family.labels.length === 1) series.delete(value);
  else for (const [key, { labels }] of series) if (labels[label] === value) series.delete(key);
}
