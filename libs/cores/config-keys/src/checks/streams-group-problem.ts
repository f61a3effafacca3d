import type { Config } from "../config";
import { boundsProblem, type GroupBounds } from "./group-bounds";

type Values = ReadonlyMap<string, string>;

const HEARTBEAT = "streams.heartbeat.interval.ms";
const SESSION = "streams.session.timeout.ms";
const bounds: readonly GroupBounds[] = [
  [HEARTBEAT, "group.streams.min.heartbeat.interval.ms", "group.streams.max.heartbeat.interval.ms"],
  [SESSION, "group.streams.min.session.timeout.ms", "group.streams.max.session.timeout.ms"],
  ["streams.num.standby.replicas", undefined, "group.streams.max.standby.replicas"],
];

/**
 * Why a group's streams keys are out of bounds or contradict each other; undefined if they may be set. Only changed keys
 * are checked, because a group may still have values from before the node had its bounds.
 * Source: GroupConfig.validateValues.
 */
export function streamsGroupProblem(
  { values, changed }: { values: Values; changed: Values },
  config: Pick<Config, "number" | "isSet">,
): string | undefined {
  const outOfBounds = boundsProblem(changed, bounds, config);
  if (outOfBounds !== undefined) return outOfBounds;
  const inForce = (key: typeof HEARTBEAT | typeof SESSION): number =>
    Number(values.get(key) ?? config.number(`group.${key}`));
  if ((changed.has(HEARTBEAT) || changed.has(SESSION)) && inForce(SESSION) <= inForce(HEARTBEAT)) {
    return `${SESSION} must be greater than ${HEARTBEAT}`;
  }
  return undefined;
}
