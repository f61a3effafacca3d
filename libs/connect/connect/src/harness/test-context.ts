import { resolve } from "node:path";
import type { ConfigDefinition, ConfigOf } from "../config/definition";
import { requireConfig } from "../config/parse-config";
import type { Access, PluginDescription, TaskContext } from "../plugins/context";

export interface HarnessOptions {
  /** The connector's configuration. Numbers and booleans are converted to text. */
  readonly config?: Readonly<Record<string, string | number | boolean>>;
  /** Works like `errors.tolerance=all`: rejected records are collected instead of failing the task. */
  readonly tolerateErrors?: boolean;
  /** By default, everything is allowed. */
  readonly access?: Access;
  readonly onLog?: (level: "debug" | "info" | "warn", message: string) => void;
}

export function propertiesOf(config: HarnessOptions["config"] = {}): Record<string, string> {
  return Object.fromEntries(Object.entries(config).map(([key, value]) => [key, String(value)]));
}

/** @throws ConfigError */
export function testContext<D extends ConfigDefinition>(
  plugin: PluginDescription<D>,
  { config, access, onLog }: HarnessOptions,
  signal: AbortSignal,
): TaskContext<ConfigOf<D>> {
  const properties = propertiesOf(config);
  return {
    connectorName: properties.name ?? "test",
    config: requireConfig(plugin, properties),
    properties,
    signal,
    log: {
      debug: (message) => onLog?.("debug", message),
      info: (message) => onLog?.("info", message),
      warn: (message) => onLog?.("warn", message),
    },
    access: access ?? { path: (path) => Promise.resolve(resolve(path)), address: () => undefined },
    taskId: 0,
    taskCount: 1,
  };
}
