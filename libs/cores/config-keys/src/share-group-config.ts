import type { Config, NumberKey } from "./config";
import { validateValue } from "./definitions/definition";
import { groupConfigDefinitions, type GroupKey } from "./definitions/definitions";
import { readOffsetReset, type ShareOffsetReset } from "./definitions/offset-reset";

/** How the records of one share group are delivered: its own keys, or else this node's defaults. */
export interface ShareGroupConfig {
  readonly recordLockDurationMs: number;
  readonly deliveryCountLimit: number;
  readonly partitionMaxRecordLocks: number;
  readonly autoOffsetReset: ShareOffsetReset;
  readonly readCommitted: boolean;
  readonly renewAcknowledgeEnable: boolean;
  /** Undefined if the group has no dead-letter topic (KIP-1191). */
  readonly deadLetters: { readonly topic: string; readonly copyRecord: boolean } | undefined;
  /** The pause after attempt n is `min(maxMs, initialMs * factor ** (n - 1))`. Undefined: no pause. */
  readonly retryBackoff: { readonly initialMs: number; readonly factor: number; readonly maxMs: number } | undefined;
  /** 0: no delay. */
  readonly deliveryDelayMs: number;
  readonly orderByKey: boolean;
  readonly isPaused: boolean;
}

type Values = ReadonlyMap<string, string>;

/** Kafka's ConfigResource.Type of groups. */
const GROUP_RESOURCE = 32;
/** The protocol has 16 bits for a delivery count. */
const DELIVERY_COUNT_MAX = 32_767;
/** The most that Kafka allows. It bounds the memory and the stored state of a share-partition. */
const RECORD_LOCKS_MAX = 10_000;

/** A cache. Metadata images share a group's values until they change, and a node's defaults are read-only. */
const cache = new WeakMap<object, WeakMap<Values, ShareGroupConfig>>();

/**
 * Returns a share group's settings. It is cheap enough for each request, because the result is cached until the group's
 * configuration changes.
 */
export function shareGroupConfigOf(
  image: { configs(resourceType: number, name: string): Values },
  config: Pick<Config, "number">,
  groupId: string,
): ShareGroupConfig {
  const values = image.configs(GROUP_RESOURCE, groupId);
  let ofNode = cache.get(config);
  if (ofNode === undefined) {
    ofNode = new WeakMap();
    cache.set(config, ofNode);
  }
  let settings = ofNode.get(values);
  if (settings === undefined) {
    settings = read(values, config);
    ofNode.set(values, settings);
  }
  return settings;
}

function read(values: Values, config: Pick<Config, "number">): ShareGroupConfig {
  // A value that another release accepted, and this one cannot parse, counts as not set.
  const own = (key: GroupKey): string | undefined => {
    const value = values.get(key)?.trim();
    return value === undefined || validateValue(groupConfigDefinitions.get(key)!, value) ? undefined : value;
  };
  const text = (key: GroupKey): string => own(key) ?? groupConfigDefinitions.get(key)!.default!;
  const flag = (key: GroupKey<"boolean">): boolean => text(key).toLowerCase() === "true";
  const inherited = (nodeKey: NumberKey & `group.${GroupKey}`): number =>
    Number(own(nodeKey.replace("group.", "") as GroupKey) ?? config.number(nodeKey));
  const topic = text("errors.deadletterqueue.topic.name");
  const backoff = {
    initialMs: Number(text("moldau.share.retry.backoff.ms")),
    factor: Number(text("moldau.share.retry.backoff.factor")),
    maxMs: Number(text("moldau.share.retry.backoff.max.ms")),
  };
  return {
    recordLockDurationMs: inherited("group.share.record.lock.duration.ms"),
    deliveryCountLimit: flag("moldau.share.single.attempt")
      ? 1
      : Math.min(DELIVERY_COUNT_MAX, inherited("group.share.delivery.count.limit")),
    partitionMaxRecordLocks: Math.min(RECORD_LOCKS_MAX, inherited("group.share.partition.max.record.locks")),
    autoOffsetReset: readOffsetReset(text("share.auto.offset.reset"))!,
    readCommitted: text("share.isolation.level") === "read_committed",
    renewAcknowledgeEnable: flag("share.renew.acknowledge.enable"),
    deadLetters: topic === "" ? undefined : { topic, copyRecord: flag("errors.deadletterqueue.copy.record.enable") },
    retryBackoff: backoff.initialMs === 0 ? undefined : backoff,
    deliveryDelayMs: Number(text("moldau.share.delivery.delay.ms")),
    orderByKey: flag("moldau.share.order.by.key"),
    isPaused: flag("moldau.share.paused"),
  };
}
