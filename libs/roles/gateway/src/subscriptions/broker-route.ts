import type { NodeId } from "@moldau/base";
import type { Route, WantedPartition } from "@moldau/fetch";
import type { RoleContext } from "@moldau/host";
import type { MetadataImage } from "@moldau/metadata";
import { type Consumer, rackWithoutNodes, routeRead } from "../routing/read-routes";

const mayReadAll = (): boolean => true;

/** What a fetch was routed by. If any of it changes, the connection's next fetch is routed again. */
interface RouteTerms {
  readonly nodeId: NodeId;
  readonly image: MetadataImage;
  readonly consumer: Consumer;
  readonly isolationLevel: number;
  readonly isEncrypted: boolean;
}

/** The cache's view of the metadata, for a fetch whose partitions all go to one broker. */
export class BrokerRoute implements Route {
  readonly nodeId: NodeId;
  readonly isLocal: boolean;
  readonly rackId: string;
  readonly isolation: Route["isolation"];
  readonly isEncrypted: boolean;

  constructor(
    private readonly context: RoleContext<"gateway">,
    private readonly terms: RouteTerms,
  ) {
    this.nodeId = terms.nodeId;
    this.isLocal = terms.nodeId === context.nodeId;
    this.rackId = subscribedRack(terms);
    this.isolation = terms.isolationLevel === 1 ? "committed" : "uncommitted";
    this.isEncrypted = terms.isEncrypted;
  }

  /** Whether a further request of the connection has the same terms. */
  suits({ rackId, usesTopicIds }: Consumer, isolationLevel: number): boolean {
    const { terms } = this;
    return (
      terms.isolationLevel === isolationLevel &&
      terms.consumer.rackId === rackId &&
      terms.consumer.usesTopicIds === usesTopicIds
    );
  }

  isCurrent(): boolean {
    return this.terms.image === this.context.observer.image;
  }

  topicIdOf({ topicId, topicName }: Pick<WantedPartition, "topicId" | "topicName">): string {
    const { image, consumer } = this.terms;
    return consumer.usesTopicIds ? topicId : (image.topicsByName.get(topicName)?.id ?? "");
  }

  includes(wanted: WantedPartition, topicId: string): boolean {
    const { image, consumer } = this.terms;
    // A session may have resolved the topic's id before the topic was known.
    const isNamed = image.topicsById.get(topicId)?.name === wanted.topicName;
    return isNamed && routeRead(image, wanted, consumer, mayReadAll).nodeId === this.nodeId;
  }

  leaderEpochOf(topicId: string, partition: number): number {
    return this.terms.image.partition(topicId, partition)?.leaderEpoch ?? -1;
  }

  partitionCountOf(topicId: string): number {
    return this.terms.image.topicsById.get(topicId)?.partitions.length ?? 1;
  }
}

/**
 * Returns the rack whose subscription a consumer uses. Each rack has its own subscription, because a leader may serve a
 * partition to one rack and send another to a follower (KIP-392). Racks without nodes share one, since clients choose the
 * names.
 */
function subscribedRack({ consumer: { rackId }, image }: RouteTerms): string {
  if (rackId === "") return "";
  for (const { rack } of image.brokers.values()) if (rack === rackId) return rackId;
  return rackWithoutNodes;
}
