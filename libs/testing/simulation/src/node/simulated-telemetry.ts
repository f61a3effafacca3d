import { type Cell, type Logger, type Metrics, noTracing, type Telemetry } from "@moldau/telemetry";

/** A log message of a role. */
export interface LogLine {
  readonly level: string;
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
}

/** Passes log lines to `onLine`, including debug ones; `counters` gets the total of each counter. There are no traces. */
export function simulatedTelemetry(onLine: (line: LogLine) => void, counters = new Map<string, Cell>()): Telemetry {
  return { log: loggerTo(onLine, {}), metrics: unread(counters), tracing: noTracing };
}

/**
 * Discards all other metrics. Each process needs its own: roles remember their registered metrics by this object, so a shared one would
 * keep every simulated cluster in memory.
 */
function unread(counters: Map<string, Cell>): Metrics {
  return {
    counter(name) {
      const total = counters.get(name) ?? { value: 0 };
      counters.set(name, total);
      return { cell: () => total };
    },
    gauge: () => undefined,
    histogram: () => ({ of: () => ({ observe: () => undefined }) }),
    forget: () => undefined,
    read: () => [],
    render: () => Promise.resolve(""),
  };
}

function loggerTo(onLine: (line: LogLine) => void, bound: Record<string, unknown>): Logger {
  const level = (name: string) => (first: unknown, second?: unknown) => {
    const fields = typeof first === "object" && first !== null ? (first as Record<string, unknown>) : {};
    const message = typeof first === "string" ? first : typeof second === "string" ? second : "";
    onLine({ level: name, message, fields: { ...bound, ...fields } });
  };
  const logger = {
    level: "debug",
    trace: () => undefined,
    debug: level("debug"),
    info: level("info"),
    warn: level("warn"),
    error: level("error"),
    fatal: level("fatal"),
    child: (more: Record<string, unknown>) => loggerTo(onLine, { ...bound, ...more }),
    isLevelEnabled: () => true,
  };
  return logger as unknown as Logger;
}
