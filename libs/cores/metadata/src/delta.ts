import type { NodeId, Uuid } from "@moldau/base";
import type { ConfigResource, MetadataImage } from "./image";

/** How one topic differs between two images. A topic that was deleted and created again with the same name is listed twice. */
export interface TopicDelta {
  readonly id: Uuid;
  readonly name: string;
  readonly kind: "created" | "changed" | "deleted";
  /** Ids of partitions that are new or changed; for a created or deleted topic, all of its partitions. */
  readonly partitions: ReadonlySet<number>;
}

/**
 * What changed between two images, so that a listener's work is proportional to the change and not to the cluster.
 * Read the values from `after`, or from `before` for what was deleted.
 */
export interface MetadataDelta {
  readonly before: MetadataImage;
  readonly after: MetadataImage;
  /** The changes of the topics, by topic id. */
  readonly topics: ReadonlyMap<Uuid, TopicDelta>;
  /** Nodes that registered, changed or were unregistered. */
  readonly nodes: ReadonlySet<NodeId>;
  /** Resources whose dynamic configuration changed. */
  readonly configs: readonly ConfigResource[];
  /** Coordinator shards whose owner or owner epoch changed, by topic id; those of deleted topics are not listed. */
  readonly shards: ReadonlyMap<Uuid, ReadonlySet<number>>;
  readonly featuresChanged: boolean;
  readonly producerIdsChanged: boolean;
  readonly clientQuotasChanged: boolean;
  readonly aclsChanged: boolean;
  readonly scramCredentialsChanged: boolean;
  readonly delegationTokensChanged: boolean;
}
