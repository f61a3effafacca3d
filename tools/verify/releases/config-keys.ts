// Values that a release accepted for its configuration keys, at startup and at run time, must still be accepted.
import type { Comparison } from "./comparison";
import { load } from "./load";
import type { Tree } from "./releases";

interface Definition {
  readonly name: string;
  readonly type: string;
  readonly default: string | null;
  readonly mode: string;
  readonly min?: number;
  readonly max?: number;
  readonly allowed?: readonly string[];
}

type Definitions = ReadonlyMap<string, Definition>;
type Validate = (key: string, value: string) => string | undefined;
type Resource = "topic" | "broker" | "group" | "clientMetrics";

type ConfigPackage = { [R in Resource as `${R}ConfigDefinitions`]: Definitions } & {
  [R in Resource as `validate${Capitalize<R>}Config`]: Validate;
} & { loadConfig(sources: { overrides: Map<string, string> }): unknown };

const modes = ["read-only", "per-broker", "cluster-wide"];

export function compareConfigKeys(release: Tree, current: Tree): Comparison {
  const [before, now] = [release, current].map((tree) =>
    load<ConfigPackage>(tree, 'export * from "@moldau/config";'),
  ) as [ConfigPackage, ConfigPackage];
  const places: [string, Definitions, (config: ConfigPackage) => Validate][] = [
    ["topic", before.topicConfigDefinitions, (config) => config.validateTopicConfig],
    ["group", before.groupConfigDefinitions, (config) => config.validateGroupConfig],
    ["client metrics", before.clientMetricsConfigDefinitions, (config) => config.validateClientMetricsConfig],
    ["node", before.brokerConfigDefinitions, validateAtStartup],
  ];
  const breaks: string[] = [];
  let checked = 0;
  for (const [place, definitions, validatorOf] of places) {
    for (const definition of definitions.values()) {
      for (const value of samplesOf(definition)) {
        if (validatorOf(before)(definition.name, value) !== undefined) continue;
        checked++;
        const problem = validatorOf(now)(definition.name, value);
        if (problem !== undefined) breaks.push(`${place} ${definition.name}=${value}: ${problem.split("\n")[0]}`);
      }
    }
  }
  for (const { name, mode } of before.brokerConfigDefinitions.values()) {
    const modeNow = now.brokerConfigDefinitions.get(name)?.mode;
    if (modeNow === undefined) breaks.push(`node ${name}: the key is gone`);
    else if (modes.indexOf(modeNow) < modes.indexOf(mode)) breaks.push(`node ${name}: was ${mode}, is ${modeNow}`);
  }
  return { checked, breaks };
}

function validateAtStartup(config: ConfigPackage): Validate {
  return (key, value) => {
    try {
      config.loadConfig({ overrides: new Map([[key, value]]) });
      return undefined;
    } catch (error) {
      return (error as Error).message;
    }
  };
}

/** The default, the limits, and the values that people commonly try. */
function samplesOf({ type, default: byDefault, min, max, allowed = [] }: Definition): Set<string> {
  const common = type === "boolean" ? [true, false] : /^(short|int|long|double)$/.test(type) ? [-1, 0, 1, 1000] : [];
  const samples = [byDefault, min, max, ...allowed, ...common];
  return new Set(samples.filter((sample) => sample !== undefined && sample !== null).map(String));
}
