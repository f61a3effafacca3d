import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { type Config, type ConfigProposal, isSecretKey } from "@moldau/config";
import type { ProcessReport } from "@moldau/console-api";
import type { NodeDefinition, ProposedConfig } from "@moldau/contracts";
import { clusterFeatures } from "@moldau/metadata";
import type { Service } from "@moldau/rpc";
import { type FinishedSpan, type Loggers, logLevels, ROOT_LOGGER, type SpanQuery } from "@moldau/telemetry";

/**
 * Serves what only the process itself knows: its static configuration, the features of its release, its last spans, its load, and its loggers, whose levels can be set until
 * it ends.
 * Source: kafka.server.ConfigAdminManager, RuntimeLoggerManager (KIP-412).
 */
export function nodeService(
  config: Pick<Config, "given">,
  loggers: Loggers,
  spans: (query: SpanQuery) => Promise<FinishedSpan[]>,
  report: (part: string, deposit?: string) => Promise<ProcessReport>,
  validate?: (proposal: ConfigProposal) => Promise<string | undefined>,
): Service<typeof NodeDefinition> {
  return {
    traces: async (query) => ({ spans: JSON.stringify(await spans(query)) }),
    report: async ({ part, deposit }) => ({ report: JSON.stringify(await report(part, deposit)) }),
    describe: async ({ proposed }) => ({
      problem: proposed && (await validate?.(proposalOf(proposed))),
      given: [...config.given()].map(([key, value]) => ({ key, value: isSecretKey(key) ? undefined : value })),
      loggers: loggers.levels().map(([name, level]) => ({ name, level })),
      features: [...clusterFeatures].map(([name, { max }]) => ({ name, maxLevel: max })),
    }),
    alterLoggers({ changes, validateOnly }) {
      for (const { name, level } of changes) {
        const problem = problemWith(loggers, name, level);
        if (problem) return Promise.resolve(problem);
      }
      if (!validateOnly) for (const { name, level } of changes) loggers.set(name, level);
      return Promise.resolve({ errorCode: KafkaError.NONE, errorMessage: "" });
    },
  };
}

function proposalOf({ isDefault, values, changed }: ProposedConfig): ConfigProposal {
  return {
    layer: isDefault ? "clusterDefault" : "own",
    values: new Map(values.map(({ key, value }) => [key, value ?? ""])),
    changed: new Set(changed),
  };
}

function problemWith(
  loggers: Loggers,
  name: string,
  level: string | undefined,
): { errorCode: KafkaErrorCode; errorMessage: string } | undefined {
  const { INVALID_CONFIG, INVALID_REQUEST } = KafkaError;
  if (!loggers.has(name)) return { errorCode: INVALID_CONFIG, errorMessage: `Logger ${name} does not exist!` };
  if (level === undefined) {
    if (name !== ROOT_LOGGER) return undefined;
    return { errorCode: INVALID_REQUEST, errorMessage: "Removing the log level of the root logger is not allowed" };
  }
  if (logLevels.includes(level.toUpperCase())) return undefined;
  return {
    errorCode: INVALID_CONFIG,
    errorMessage: `Cannot set the log level of ${name} to ${level} as it is not a supported log level. Valid log levels are ${[...logLevels].sort().join(", ")}`,
  };
}
