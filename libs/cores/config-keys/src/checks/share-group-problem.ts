import { isTrue } from "@moldau/base";
import type { Config } from "../config";
import { groupConfigDefinitions } from "../definitions/definitions";
import { boundsProblem, type GroupBounds } from "./group-bounds";

type Values = ReadonlyMap<string, string>;

const bounds: readonly GroupBounds[] = [
  ["share.heartbeat.interval.ms", "group.share.min.heartbeat.interval.ms", "group.share.max.heartbeat.interval.ms"],
  ["share.session.timeout.ms", "group.share.min.session.timeout.ms", "group.share.max.session.timeout.ms"],
  [
    "share.record.lock.duration.ms",
    "group.share.min.record.lock.duration.ms",
    "group.share.max.record.lock.duration.ms",
  ],
  ["share.delivery.count.limit", "group.share.min.delivery.count.limit", "group.share.max.delivery.count.limit"],
  [
    "share.partition.max.record.locks",
    "group.share.min.partition.max.record.locks",
    "group.share.max.partition.max.record.locks",
  ],
];

/**
 * Returns why a group's share keys are out of bounds or contradict each other, or undefined if they may be set. Bounds apply
 * only to changed keys, because a group may still have values from before the node had its bounds. Source:
 * GroupConfig.validateValues.
 */
export function shareGroupProblem(
  { values, changed }: { values: Values; changed: Values },
  config: Pick<Config, "number" | "isSet">,
): string | undefined {
  const outOfBounds = boundsProblem(changed, bounds, config);
  if (outOfBounds !== undefined) return outOfBounds;
  const [heartbeat, session] = ["share.heartbeat.interval.ms", "share.session.timeout.ms"] as const;
  const inForce = (key: typeof heartbeat | typeof session): number =>
    Number(values.get(key) ?? config.number(`group.${key}`));
  if ((changed.has(heartbeat) || changed.has(session)) && inForce(session) <= inForce(heartbeat)) {
    return `${session} must be greater than ${heartbeat}`;
  }
  const backoffKey = "moldau.share.retry.backoff.ms";
  const backoffMaxKey = "moldau.share.retry.backoff.max.ms";
  const pauseMs = (key: string): number => Number(values.get(key) ?? groupConfigDefinitions.get(key)!.default);
  if (pauseMs(backoffKey) > pauseMs(backoffMaxKey))
    return `${backoffKey} must not be greater than ${backoffMaxKey} (${pauseMs(backoffMaxKey)})`;
  const limitKey = "share.delivery.count.limit";
  const singleAttemptKey = "moldau.share.single.attempt";
  if (changed.has(limitKey) && !changed.has(singleAttemptKey) && isTrue(values.get(singleAttemptKey))) {
    return `${limitKey} has no effect while ${singleAttemptKey} is true; set that to false too`;
  }
  const topicKey = "errors.deadletterqueue.topic.name";
  if (changed.get(topicKey)?.trim().startsWith("__")) return `${topicKey}: DLQ topic name must not start with '__'`;
  return undefined;
}
