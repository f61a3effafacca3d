// A topic policy restricts the size and the settings of topics. If a new topic leaves a value to the default, and a policy
// would reject that default, the topic gets the nearest allowed value instead. This file computes those values.

import type { PolicyConfigRule, TopicPolicy } from "@moldau/extensions";
import type { MetadataImage } from "@moldau/metadata";
import { breaksConfigRule, depthOf, effectiveValue, type EffectiveTopic, magnitudeOf } from "./rules";
import { policiesFor, policiesOf } from "./scope";

export interface BoundedValue {
  readonly key: string;
  readonly value: string;
  /** The value that the topic would have had. */
  readonly former: string;
}

export interface TopicSize {
  readonly partitions: number;
  readonly replicationFactor: number;
}

/** The policies that can reject a topic. */
export function bindingPolicies(
  image: Pick<MetadataImage, "configs">,
  topic: string,
  policies: readonly TopicPolicy[] = [...policiesOf(image).values()],
): TopicPolicy[] {
  return policiesFor(image, policies, topic).flatMap(({ policy }) => (policy.warnOnly ? [] : policy));
}

/** The nearest allowed size. If the policies contradict each other, the check of the topic rejects it. */
export function boundedSize(policies: readonly TopicPolicy[], rule: keyof TopicSize, size: number): number {
  return policies.reduce((bounded, { [rule]: range }) => {
    return Math.min(Math.max(bounded, range?.min ?? -Infinity), range?.max ?? Infinity);
  }, size);
}

/**
 * Returns the replacements for disallowed values. Keys that the topic sets explicitly are left alone, unless they are
 * `adjustable`. A key whose default comes from another key is handled after that one (`depthOf`), so that it sees the replaced
 * value.
 */
export function boundedConfigs(
  policies: readonly TopicPolicy[],
  { configs: named, defaults }: Pick<EffectiveTopic, "configs" | "defaults">,
  adjustable: readonly string[],
): BoundedValue[] {
  const configs = new Map(named);
  const keys = new Set(policies.flatMap((policy) => Object.keys(policy.configs ?? {})));
  const bounded: BoundedValue[] = [];
  for (const key of [...keys].sort((a, b) => depthOf(a) - depthOf(b))) {
    if (named.has(key) && !adjustable.includes(key)) continue;
    const former = effectiveValue({ configs, defaults }, key);
    const rules = policies.flatMap((policy) => policy.configs?.[key] ?? []);
    const value = former === undefined ? undefined : allowedValue(key, rules, former);
    if (former === undefined || value === undefined || value === former) continue;
    configs.set(key, value);
    bounded.push({ key, value, former });
  }
  return bounded;
}

/** The value itself, the nearest end of a range, or the first of a list. Undefined if none of them satisfies all rules. */
function allowedValue(key: string, rules: readonly PolicyConfigRule[], value: string): string | undefined {
  const isAbove = (bound: number | undefined) =>
    bound !== undefined && magnitudeOf(key, Number(value)) > magnitudeOf(key, bound);
  const candidates = rules.flatMap(({ min, max, values }) => values ?? String((isAbove(max) ? max : min) ?? value));
  return [value, ...candidates].find((each) =>
    rules.every((rule) => !breaksConfigRule(key, rule, { value: each, former: undefined })),
  );
}
