/** A plain number that hot paths add to (`cell.value += n`), at the cost of an addition. A scrape reads it. */
export interface Cell {
  value: number;
}

/** Label values in the order of the metric's label names, then the reading. */
export type GaugeReading = readonly [labels: readonly string[], value: number];

/** Metrics by their Prometheus name. Registering the same name again returns the same metric. */
export interface Metrics {
  /** A family of counters. `cell("orders")` is the counter with these label values, created on first use. */
  counter(name: string, help: string, labels?: readonly string[]): { cell(...labelValues: string[]): Cell };
  /** A gauge that is read at each scrape. Readings with the same labels, as of several nodes in a process, are added up unless `combine` is given. */
  gauge(
    name: string,
    help: string,
    labels: readonly string[],
    read: () => Iterable<GaugeReading>,
    combine?: (a: number, b: number) => number,
  ): void;
  /** A family of histograms in milliseconds (or bytes). `observe` increments one bucket. */
  histogram(
    name: string,
    help: string,
    labels?: readonly string[],
    buckets?: readonly number[],
  ): { of(...labelValues: string[]): { observe(value: number): void } };
  /** Removes the series with a label value from every family, for example those of a deleted topic. */
  forget(label: string, value: string): void;
  /**
   * The current values of one metric; none if it is not registered. A histogram gives the count of each bucket alone, with the bucket's upper
   * bound as a last label.
   */
  read(name: string): Iterable<GaugeReading>;
  /** The text for a Prometheus scrape. */
  render(): Promise<string>;
}

/** The owner's view of a set of metrics. */
export interface MetricsRegistry extends Metrics {
  /** A counter whose totals are kept elsewhere, and read at each scrape. */
  observedCounter(name: string, help: string, labels: readonly string[], read: () => Iterable<GaugeReading>): void;
  /** For each metric that exceeded its limit of series in the last scrape, the number of omitted series. */
  omittedSeries(): Iterable<GaugeReading>;
}
