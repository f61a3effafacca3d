// Compares the size and the configuration of a topic with the rules of one policy.
import { canonicalValue, splitList, topicConfigDefinitions } from "@moldau/config-keys";
import type { PolicyConfigRule, PolicyRange, TopicPolicy } from "@moldau/extensions";

type Values = ReadonlyMap<string, string>;

/** What policies bound, besides the name. */
export interface TopicShape {
  readonly partitions: number;
  /** The distinct replication factors of its partitions. */
  readonly replicationFactors: readonly number[];
  /** The topic's own values. */
  readonly configs: Values;
}

export interface EffectiveTopic extends TopicShape {
  /** The default values, by topic key. */
  readonly defaults: Values;
}

export interface BrokenRule {
  readonly rule: string;
  /** It follows the words "requires that". */
  readonly text: string;
}

/** The keys for which -1 means no limit. */
const UNLIMITED = /^(local\.)?retention\.(ms|bytes)$|^remote\.copy\.lag\./;

/** For each of these keys, `value` is a special value that means "the same as `key`". */
const FOLLOWS: Readonly<Record<string, { value: string; key: string }>> = {
  "local.retention.ms": { value: "-2", key: "retention.ms" },
  "local.retention.bytes": { value: "-2", key: "retention.bytes" },
  "remote.copy.lag.ms": { value: "-1", key: "local.retention.ms" },
  "remote.copy.lag.bytes": { value: "-1", key: "local.retention.bytes" },
};

/** The number of keys through which a key can inherit its value. */
export function depthOf(key: string): number {
  return FOLLOWS[key] === undefined ? 0 : 1 + depthOf(FOLLOWS[key].key);
}

/** The value for comparisons: -1 becomes Infinity for the keys where it means no limit. */
export function magnitudeOf(key: string, value: number): number {
  return value === -1 && UNLIMITED.test(key) ? Infinity : value;
}

/**
 * The value that applies to a topic: its own, the default, or that of the key it follows. Undefined if it has none, or the key
 * is unknown.
 */
export function effectiveValue(topic: Pick<EffectiveTopic, "configs" | "defaults">, key: string): string | undefined {
  const type = topicConfigDefinitions.get(key)?.type;
  const overriding = key === "segment.bytes" ? topic.configs.get("internal.segment.bytes") : undefined;
  const given = overriding ?? topic.configs.get(key) ?? topic.defaults.get(key);
  if (type === undefined || given === undefined) return undefined;
  const value = canonicalValue(type, given);
  return FOLLOWS[key]?.value === value ? effectiveValue(topic, FOLLOWS[key].key) : value;
}

/** The rules that `after` violates. With `before`, only those that it violates more than `before` does. */
export function brokenRules(policy: TopicPolicy, after: EffectiveTopic, before?: EffectiveTopic): BrokenRule[] {
  const broken: BrokenRule[] = [];
  const { partitions, replicationFactor, configs = {} } = policy;
  if (partitions && leavesRange(partitions, after.partitions, before && [before.partitions])) {
    const text = `the number of partitions is ${rangeText(partitions)}, but it is ${after.partitions}`;
    broken.push({ rule: "partitions", text });
  }
  const factor =
    replicationFactor &&
    after.replicationFactors.find((each) => leavesRange(replicationFactor, each, before?.replicationFactors));
  if (factor !== undefined) {
    const text = `the replication factor is ${rangeText(replicationFactor!)}, but it is ${factor}`;
    broken.push({ rule: "replicationFactor", text });
  }
  for (const [key, rule] of Object.entries(configs)) {
    const value = effectiveValue(after, key);
    if (value === undefined || !breaksConfigRule(key, rule, { value, former: before && effectiveValue(before, key) }))
      continue;
    const allowed = rule.values ? rule.values.map((each) => each || '""').join(" or ") : rangeText(rule);
    const isUnlimited = magnitudeOf(key, Number(value)) === Infinity;
    const shown = isUnlimited ? "-1 (unlimited)" : value || "empty";
    broken.push({
      rule: key,
      text: `${key} is ${allowed}, but it is ${shown}${after.configs.has(key) ? "" : " by default"}`,
    });
  }
  return broken;
}

/**
 * Whether the value is outside the range. The range is widened to include the values before the change, so an old violation may
 * stay.
 */
function leavesRange({ min, max }: PolicyRange, value: number, former: readonly number[] = []): boolean {
  return value < Math.min(min ?? -Infinity, ...former) || value > Math.max(max ?? Infinity, ...former);
}

/** Whether `value` violates the rule. `former` is the value before the change: whatever it allowed stays allowed. */
export function breaksConfigRule(
  key: string,
  { min, max, values }: PolicyConfigRule,
  { value, former }: { value: string; former: string | undefined },
): boolean {
  if (values === undefined) {
    const range = { min: min && magnitudeOf(key, min), max: max && magnitudeOf(key, max) };
    const formerly = former === undefined ? [] : [magnitudeOf(key, Number(former))];
    return leavesRange(range, magnitudeOf(key, Number(value)), formerly);
  }
  const { type } = topicConfigDefinitions.get(key)!;
  // An empty list is a value of its own: without a cleanup policy, a topic keeps everything.
  const itemsOf = (text: string) => (type === "list" && text !== "" ? splitList(text) : [text]);
  const allowed = [...values.map((each) => canonicalValue(type, each)), ...(former === undefined ? [] : [former])];
  const items = new Set(allowed.flatMap(itemsOf));
  return itemsOf(value).some((item) => !items.has(item));
}

function rangeText({ min, max }: PolicyRange): string {
  if (min === max) return String(min);
  if (min === undefined) return `at most ${max}`;
  return max === undefined ? `at least ${min}` : `from ${min} to ${max}`;
}
