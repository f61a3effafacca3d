import { OWN_FEATURES } from "./own-features";

/** Level 1 enables share groups (KIP-932), and level 2 their dead-letter topics (KIP-1191). */
export const SHARE_FEATURE = "share.version";

/** The levels of a feature that this build supports, and the level that a new cluster starts with. */
export interface FeatureRange {
  readonly min: number;
  readonly max: number;
  readonly initial: number;
}

/** Level 1 enables streams groups (KIP-1071). */
export const STREAMS_FEATURE = "streams.version";

/**
 * The features that ApiVersions lists and UpdateFeatures accepts. Raise a maximum only when the behaviour of that level is
 * implemented: Java producers, for example, switch to transactions v2 as soon as transaction.version 2 is finalized.
 * metadata.version stays at 4.0: no other feature depends on a later level, and the later ones promise cordoned log
 * directories and ACLs for address ranges.
 * Source: Kafka's MetadataVersion (25 is 4.0-IV3), KIP-584, KIP-848, KIP-890, KIP-853, KIP-966.
 */
export const clusterFeatures: ReadonlyMap<string, FeatureRange> = new Map([
  ["metadata.version", { min: 7, max: 25, initial: 25 }],
  ["kraft.version", { min: 0, max: 1, initial: 0 }],
  ["group.version", { min: 0, max: 1, initial: 1 }],
  ["transaction.version", { min: 0, max: 2, initial: 2 }],
  ["eligible.leader.replicas.version", { min: 0, max: 1, initial: 1 }],
  [SHARE_FEATURE, { min: 0, max: 2, initial: 2 }],
  [STREAMS_FEATURE, { min: 0, max: 1, initial: 1 }],
  ...OWN_FEATURES.map((name) => [name, { min: 0, max: 1, initial: 1 }] as const),
]);
