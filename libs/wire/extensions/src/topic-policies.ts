// Policies for topics, which replace Kafka's CreateTopicPolicy (KIP-108) and AlterConfigPolicy (KIP-133).

/** A range of allowed values. Both ends are included. */
export interface PolicyRange {
  readonly min?: number | undefined;
  readonly max?: number | undefined;
}

/** A range for a numeric key, or the allowed values. Where -1 means no limit, it is greater than every other number. */
export interface PolicyConfigRule extends PolicyRange {
  /** For a list such as `cleanup.policy`, the allowed items. */
  readonly values?: readonly string[] | undefined;
}

/** Without `prefix` and `tenant`, a policy applies to the whole cluster. A topic must satisfy all that apply to it. */
export interface TopicPolicy {
  readonly name: string;
  readonly prefix?: string | undefined;
  readonly tenant?: string | undefined;
  /** The topics that it does not apply to. `*` matches any text. */
  readonly except?: readonly string[] | undefined;
  /** A violation is reported, and the change is made. */
  readonly warnOnly?: boolean | undefined;
  /** A regular expression in RE2's syntax, which the whole name must match. */
  readonly namePattern?: string | undefined;
  readonly partitions?: PolicyRange | undefined;
  readonly replicationFactor?: PolicyRange | undefined;
  /** The rules, by topic key. A rule bounds the effective value, which may be a default. */
  readonly configs?: Readonly<Record<string, PolicyConfigRule>> | undefined;
}

export interface PolicyViolation {
  readonly topic: string;
  readonly policy: string;
  /** `name`, `partitions`, `replicationFactor` or a topic key. */
  readonly rule: string;
  /** The rule and the topic's value, as a sentence that does not name the topic. */
  readonly message: string;
  readonly warnOnly: boolean;
}

export type PolicyRequest =
  | { readonly action: "describe" }
  /** Any user of a tenant may request the policies that can apply to its topics, and the violations among those topics. */
  | { readonly action: "own" }
  /** Without a name, those of all policies. */
  | { readonly action: "violations"; readonly name?: string | undefined }
  /** Creates or replaces a policy. The response has the violations of the existing topics. */
  | { readonly action: "set"; readonly policy: TopicPolicy; readonly validateOnly?: boolean | undefined }
  | { readonly action: "delete"; readonly name: string; readonly validateOnly?: boolean | undefined };

export interface PolicyResponse {
  /** The policies that were described, checked or changed. */
  readonly policies: readonly TopicPolicy[];
  /** Only those of topics whose configuration the caller may describe. */
  readonly violations: readonly PolicyViolation[];
  /** The number of violations beyond the limit of a response. */
  readonly omitted: number;
}
