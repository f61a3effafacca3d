import type { ServiceTracing } from "@moldau/telemetry";

export type LogLevel = "debug" | "info" | "warn" | "error";

/** Where a service writes its log. The field `err` holds an error, and `traceparent` names a span. */
export type Log = (level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>) => void;

/** What a service gets from the process that runs it. */
export interface ServiceTelemetry {
  readonly log?: Log | undefined;
  readonly tracing?: ServiceTracing | undefined;
  /** Absent for a service that shares the process of a cluster, which loads it on its first use. */
  readonly standalone?: StandaloneHost | undefined;
}

export interface StandaloneHost {
  /** Returns the time until each certificate of the listeners expires. */
  certificateDays(): number[];
  /** Whether the service is being stopped because of an error. */
  hasFailed: boolean;
}
