import type { KeyDeclarations } from "./definition";

/** The interval for clients whose subscriptions do not set one. */
export const CLIENT_METRICS_INTERVAL_MS = 300_000;

/** Keys of a client metrics subscription. Source: ClientMetricsConfigs (KIP-714). */
export const clientMetricsRows = {
  "interval.ms": {
    type: "int",
    default: CLIENT_METRICS_INTERVAL_MS,
    documentation: "How often the clients push their metrics.",
    min: 100,
    max: 3_600_000,
  },
  match: {
    type: "list",
    default: [],
    documentation:
      "Which clients push metrics: name=pattern items, separated by commas, that must all match; empty for all clients.",
  },
  metrics: {
    type: "list",
    default: [],
    documentation: "Which metrics the clients push: prefixes of their names, separated by commas; * for all of them.",
  },
} as const satisfies KeyDeclarations;
