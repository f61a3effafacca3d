import { type Answered, Reply } from "./routes";

/** The metrics of one service, in Prometheus' format. Names get the service's prefix. */
export interface ServiceMetrics {
  /** For `createHandler`: feeds `PREFIX_requests_total` and `PREFIX_request_seconds`. */
  readonly onAnswered: (answered: Answered) => void;
  gauge(name: string, help: string, read: () => number): void;
  /** `read` returns the total so far. */
  counter(name: string, help: string, read: () => number): void;
  /** The answer to `GET /metrics`. */
  reply(): Promise<Reply>;
}

export async function createServiceMetrics(prefix: string): Promise<ServiceMetrics> {
  const { Counter, Gauge, Histogram, Registry } = await import("prom-client");
  const registry = new Registry();
  const named = (name: string, help: string) => ({ name: `${prefix}_${name}`, help, registers: [registry] });
  const requests = new Counter({
    labelNames: ["route", "status"],
    ...named("requests_total", "Completed HTTP requests."),
  });
  const durations = new Histogram({
    labelNames: ["route"],
    buckets: [0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 10],
    ...named("request_seconds", "Duration of HTTP requests."),
  });
  return {
    onAnswered({ route, status, seconds }) {
      // The pattern and not the path, so that callers cannot add series.
      const name = route === undefined ? "none" : `${route.method} ${route.path}`;
      requests.inc({ route: name, status });
      durations.observe({ route: name }, seconds);
    },
    gauge(name, help, read) {
      const gauge = new Gauge({ collect: (): void => gauge.set(read()), ...named(name, help) });
    },
    counter(name, help, read) {
      const collect = (): void => {
        counter.reset();
        counter.inc(read());
      };
      const counter = new Counter({ collect, ...named(name, help) });
    },
    reply: async () => new Reply(200, await registry.metrics(), { "content-type": registry.contentType }),
  };
}
