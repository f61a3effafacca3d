import type { Config } from "../config";

type Values = ReadonlyMap<string, string>;

const HEARTBEAT = "streams.heartbeat.interval.ms";
const SESSION = "streams.session.timeout.ms";

/**
 * Why a group's streams keys are out of bounds or contradict each other; undefined if they may be set. Only changed keys
 * are checked, since earlier releases accepted any value. Source: GroupConfig.validateValues.
 */
export function streamsGroupProblem(
  { values, changed }: { values: Values; changed: Values },
  config: Pick<Config, "number">,
): string | undefined {
  const bounds = [
    [HEARTBEAT, config.number("group.streams.min.heartbeat.interval.ms"), config.number("group.streams.max.heartbeat.interval.ms")],
    [SESSION, config.number("group.streams.min.session.timeout.ms"), config.number("group.streams.max.session.timeout.ms")],
    ["streams.num.standby.replicas", 0, config.number("group.streams.max.standby.replicas")],
  ] as const;
  for (const [key, lowest, highest] of bounds) {
    const value = Number(changed.get(key));
    if (changed.has(key) && (value < lowest || value > highest)) {
      return `${key} must be in the range ${lowest} to ${highest} inclusive.`;
    }
  }
  const inForce = (key: string): number => Number(values.get(key) ?? config.number(`group.${key}`));
  if ((changed.has(HEARTBEAT) || changed.has(SESSION)) && inForce(SESSION) <= inForce(HEARTBEAT)) {
    return `${SESSION} must be greater than ${HEARTBEAT}`;
  }
  return undefined;
}
