import { addTo, type Steps, DEFAULT_REPLICAS } from "@moldau/base";
import { describeTopic } from "@moldau/config-keys";
import type { PolicyViolation, TopicPolicy } from "@moldau/extensions";
import { ConfigResourceType, type MetadataImage, type TopicImage } from "@moldau/metadata";
import { type BrokenRule, brokenRules, type EffectiveTopic, type TopicShape } from "./rules";
import { policiesFor, policiesOf } from "./scope";
import { bindingPolicies, boundedConfigs, boundedSize, type TopicSize } from "./bounds";

type Values = ReadonlyMap<string, string>;

export interface NamePattern {
  /** The time of a match is at most proportional to this size times the length of the name. */
  readonly size: number;
  matches(name: string): boolean;
}

/** Returns why the pattern is invalid, as the end of a sentence. */
export type CompileNamePattern = (source: string) => NamePattern | string;

/** What policies need from the controller's process. */
export interface PolicyRules {
  readonly compile: CompileNamePattern;
  /** The controller's own configuration, by broker key. */
  readonly staticConfig: Values;
}

/**
 * Limits the time for which the names of one request delay other changes of the metadata. Unit: characters of names times
 * the sizes of their patterns.
 */
const PATTERN_WORK_MAX = 20_000_000;
const RULES_NAMED_MAX = 5;
const NO_VALUES: Values = new Map();

const compiled = new WeakMap<TopicPolicy, NamePattern | string>();

/**
 * Checks the changes of one request against the topic policies of an image, and collects the warnings. A policy restricts the
 * names, sizes and settings of topics, and either rejects a violation or only warns. The generator methods yield between slow
 * steps, so that the controller can do other work.
 */
export class PolicyCheck {
  /** The violations of policies that only warn, by the topic that has changed, or by "" for the cluster's defaults. */
  readonly warnings = new Map<string, PolicyViolation[]>();
  /** A sentence for each value that a policy has put in place of a default, by new topic. */
  readonly adjustments = new Map<string, string[]>();
  private patternWork = 0;
  private readonly defaults = new Map<Values, Values[]>();

  constructor(
    private readonly image: MetadataImage,
    private readonly rules: PolicyRules,
    private readonly policies: readonly TopicPolicy[] = [...policiesOf(image).values()],
  ) {}

  /** The size that a new topic gets in place of a default. */
  defaultSize(topic: string, rule: keyof TopicSize, former: number): number {
    const value = boundedSize(bindingPolicies(this.image, topic, this.policies), rule, former);
    const subject = rule === "partitions" ? "the number of partitions" : "the replication factor";
    if (value !== former) this.noteAdjustment(topic, `${subject} is ${value} instead of ${former}`);
    return value;
  }

  /** The configuration of a new topic, with a bound in place of each default and `adjustable` value that would be rejected. */
  withBounds(topic: string, configs: Values, adjustable: readonly string[] = []): Values {
    const policies = bindingPolicies(this.image, topic, this.policies);
    const bounded = boundedConfigs(policies, { configs, defaults: this.defaultsOf() }, adjustable);
    if (bounded.length === 0) return configs;
    for (const { key, value, former } of bounded) this.noteAdjustment(topic, `${key} is ${value} instead of ${former}`);
    return new Map([...configs, ...bounded.map(({ key, value }) => [key, value] as const)]);
  }

  private noteAdjustment(topic: string, text: string): void {
    addTo(this.adjustments, topic, `Because of a policy, ${text}.`);
  }

  /** Returns why a new topic is rejected. */
  *ofCreation(name: string, shape: TopicShape): Steps<string | undefined> {
    if (this.policies.length === 0) return undefined;
    if (this.patternWork > PATTERN_WORK_MAX)
      return "The request has too many topics for the name patterns of the policies. Create fewer topics at once.";
    return this.judge(name, yield* this.allViolations(name, shape));
  }

  /**
   * Returns why a change of a topic is rejected. A violation that does not become worse is accepted.
   * @param factors the former replication factors, if the change concerns only some partitions
   */
  ofChange(topic: TopicImage, change: Partial<TopicShape>, factors?: readonly number[]): string | undefined {
    if (this.policies.length === 0) return undefined;
    const before = this.effective(this.shapeOf(topic, factors ?? factorsOf(topic)));
    return this.judge(topic.name, this.worsened(topic.name, { before, after: { ...before, ...change } }));
  }

  /** Returns why new dynamic defaults of all brokers are rejected. They change each topic that lacks its own value. */
  *ofDefaults(dynamicDefault: Values): Steps<string | undefined> {
    if (this.policies.every(({ configs }) => configs === undefined)) return undefined;
    const [former, defaults] = [this.defaultsOf(), this.defaultsOf(dynamicDefault)];
    if ([...defaults].every(([key, value]) => former.get(key) === value)) return undefined;
    const warnings: PolicyViolation[] = [];
    for (const topic of this.image.topicsByName.values()) {
      yield;
      const before = this.effective(this.shapeOf(topic, []));
      for (const each of this.worsened(topic.name, { before, after: { ...before, defaults } })) {
        const message = `The new default applies to topic '${topic.name}'. ${each.message}`;
        if (!each.warnOnly) return message;
        if (warnings.length < RULES_NAMED_MAX) warnings.push({ ...each, message });
      }
    }
    return this.judge("", warnings);
  }

  /** The violations of an existing topic. */
  violationsOf(topic: TopicImage): Steps<PolicyViolation[]> {
    return this.allViolations(topic.name, this.shapeOf(topic, factorsOf(topic)));
  }

  private *allViolations(topic: string, shape: TopicShape): Steps<PolicyViolation[]> {
    const found: PolicyViolation[] = [];
    for (const { policy, name } of policiesFor(this.image, this.policies, topic)) {
      const broken = brokenRules(policy, this.effective(shape));
      if (policy.namePattern !== undefined) {
        yield;
        if (!this.matches(policy, name))
          broken.unshift({ rule: "name", text: `the name matches ${policy.namePattern}` });
      }
      for (const each of broken) found.push(violationOf(topic, policy, each));
    }
    return found;
  }

  /** The violations that a change introduces or makes worse. */
  private worsened(topic: string, { before, after }: Record<"before" | "after", EffectiveTopic>): PolicyViolation[] {
    return policiesFor(this.image, this.policies, topic).flatMap(({ policy }) =>
      brokenRules(policy, after, before).map((each) => violationOf(topic, policy, each)),
    );
  }

  /**
   * Returns the message that rejects the change. If all violations only warn, it stores them as warnings and returns undefined.
   */
  private judge(topic: string, violations: readonly PolicyViolation[]): string | undefined {
    const rejecting = violations.filter(({ warnOnly }) => !warnOnly).slice(0, RULES_NAMED_MAX);
    if (rejecting.length > 0) return rejecting.map(({ message }) => message).join(" ");
    if (violations.length === 0) return undefined;
    const byMessage = new Map([...(this.warnings.get(topic) ?? []), ...violations].map((each) => [each.message, each]));
    this.warnings.set(topic, [...byMessage.values()].slice(0, RULES_NAMED_MAX));
    return undefined;
  }

  private matches(policy: TopicPolicy, name: string): boolean {
    let pattern = compiled.get(policy);
    if (pattern === undefined) {
      pattern = this.rules.compile(policy.namePattern!);
      compiled.set(policy, pattern);
    }
    // Only a release with other limits can have stored an invalid pattern.
    if (typeof pattern === "string") return false;
    this.patternWork += pattern.size * name.length;
    return pattern.matches(name);
  }

  private shapeOf({ name, partitions }: TopicImage, replicationFactors: readonly number[]): TopicShape {
    const configs = this.image.configs(ConfigResourceType.TOPIC, name);
    return { partitions: partitions.length, replicationFactors, configs };
  }

  private effective(shape: TopicShape): EffectiveTopic {
    const factor = Math.min(DEFAULT_REPLICAS, ...shape.replicationFactors);
    return { defaults: this.defaultsOf(undefined, factor), ...shape };
  }

  /** The values of a topic without settings of its own, given the dynamic defaults of all brokers. */
  private defaultsOf(dynamicDefault = this.image.configs(ConfigResourceType.BROKER, ""), factor = 1): Values {
    const byFactor = this.defaults.get(dynamicDefault) ?? [];
    let defaults = byFactor[factor];
    if (defaults === undefined) {
      const entries = describeTopic(
        NO_VALUES,
        { dynamic: NO_VALUES, dynamicDefault, static: this.rules.staticConfig },
        factor,
      );
      defaults = new Map(entries.flatMap(({ name, value }) => (value === null ? [] : [[name, value] as const])));
      byFactor[factor] = defaults;
      this.defaults.set(dynamicDefault, byFactor);
    }
    return defaults;
  }
}

/** During a reassignment, the replicas that are being removed do not count. */
function factorsOf({ partitions }: TopicImage): number[] {
  return [...new Set(partitions.map(({ replicas, removing }) => replicas.length - removing.length))];
}

function violationOf(
  topic: string,
  { name, warnOnly = false }: TopicPolicy,
  { rule, text }: BrokenRule,
): PolicyViolation {
  return { topic, policy: name, rule, message: `Policy '${name}' requires that ${text}.`, warnOnly };
}
