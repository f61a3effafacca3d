// Moldau's own features, which Apache Kafka does not have. This release tests none of them, but release 0.7 does: its nodes
// reject users, tiered storage, mirrors, tenants and the deduplication of jobs at level 0, and its SQL servers then store
// statements in old formats. Every node therefore reports level 1 as supported, and the active controller finalizes it.
import type { MetadataImage } from "./image";
import { type MetadataRecord, record } from "./records";

export const OWN_FEATURES: readonly string[] = [
  "moldau.security.version",
  "moldau.tiering.version",
  "moldau.mirror.version",
  "moldau.tenant.version",
  "moldau.queue.version",
];

/** The levels that a node reports when it registers. Without them, a controller of 0.7 lowers the features, or rejects the node. */
export const REGISTERED_LEVELS = { shareVersion: 2, mirrorVersion: 1, tenantVersion: 1, queueVersion: 1 } as const;

export function isOwnFeature(name: string): boolean {
  return OWN_FEATURES.includes(name);
}

/** Raises the features that are still at level 0. That needs no check, because every node that may register supports level 1. */
export function ownFeatureRecords({ features }: Pick<MetadataImage, "features">): MetadataRecord[] {
  const lacking = OWN_FEATURES.filter((name) => !features.has(name));
  return lacking.map((name) => record("FeatureLevelRecord", { name, featureLevel: 1 }));
}
