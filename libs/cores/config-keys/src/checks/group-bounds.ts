import type { Config, NumberKey } from "../config";
import type { GroupKey } from "../definitions/definitions";

/** A group's key, and the broker keys of its lowest and highest value. */
export type GroupBounds = readonly [key: GroupKey, minKey: NumberKey | undefined, maxKey: NumberKey];

/**
 * Why a changed key of a share group or streams group is out of bounds. Unlike in Kafka, a range applies only if the
 * node sets one of its two keys, because release 0.7 and earlier releases accept any value, and their backups must restore.
 */
export function boundsProblem(
  changed: ReadonlyMap<string, string>,
  bounds: readonly GroupBounds[],
  config: Pick<Config, "number" | "isSet">,
): string | undefined {
  for (const [key, minKey, maxKey] of bounds) {
    if (!changed.has(key) || ![minKey, maxKey].some((each) => each !== undefined && config.isSet(each))) continue;
    const lowest = minKey === undefined ? 0 : config.number(minKey);
    const highest = config.number(maxKey);
    const value = Number(changed.get(key));
    if (value < lowest || value > highest) return `${key} must be in the range ${lowest} to ${highest} inclusive.`;
  }
  return undefined;
}
