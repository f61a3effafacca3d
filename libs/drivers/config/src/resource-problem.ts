// The checks of `@moldau/config-keys`, with the engine for the patterns of client metrics subscriptions.
import {
  checkResource,
  type ResourceProblem,
  validateSubscriptionConfig,
  type WantedConfig,
} from "@moldau/config-keys";
import { readClientMatch } from "./client-match";

function matchProblem(value: string): string | undefined {
  const match = readClientMatch(value);
  return typeof match === "string" ? match : undefined;
}

export function resourceProblem(
  wanted: WantedConfig,
  config: Parameters<typeof checkResource>[1],
): ResourceProblem | undefined {
  return checkResource(wanted, config, matchProblem);
}

export function validateClientMetricsConfig(name: string, value: string): string | undefined {
  return validateSubscriptionConfig(name, value, matchProblem);
}
