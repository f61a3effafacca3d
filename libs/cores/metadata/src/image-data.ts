import type { NodeId, Uuid } from "@moldau/base";
import type { AclEntry, DelegationTokenImage, ScramCredentialImage } from "./accounts";
import type { ClientQuotaImage } from "./client-quotas";
import type {
  ConfigResource,
  MetadataImage,
  NodeRegistration,
  PartitionImage,
  ProducerIdsImage,
  ShardOwner,
  TopicImage,
} from "./image";

/** The parts of an image. The builder copies those that change and shares the others. */
export interface ImageParts {
  offset: number;
  epoch: number;
  clusterId: string;
  brokers: ReadonlyMap<NodeId, NodeRegistration>;
  topicsByName: ReadonlyMap<string, TopicImage>;
  topicsById: ReadonlyMap<Uuid, TopicImage>;
  /** The entries, by `configKey`. */
  configEntries: ReadonlyMap<string, ConfigEntry>;
  /** The owners, by topic id, then partition. */
  shardOwners: ReadonlyMap<Uuid, ReadonlyMap<number, ShardOwner>>;
  features: ReadonlyMap<string, number>;
  producerIds: ProducerIdsImage;
  /** The quotas, by `quotaEntityKey`. */
  clientQuotas: ReadonlyMap<string, ClientQuotaImage>;
  acls: ReadonlyMap<Uuid, AclEntry>;
  scramCredentials: ReadonlyMap<string, ReadonlyMap<number, ScramCredentialImage>>;
  delegationTokens: ReadonlyMap<string, DelegationTokenImage>;
}

export interface ConfigEntry {
  readonly resource: ConfigResource;
  readonly values: ReadonlyMap<string, string>;
}

export function configKey(resource: ConfigResource): string {
  return `${resource.type}:${resource.name}`;
}

const noValues: ReadonlyMap<string, string> = new Map();

/** The only implementation of MetadataImage. `parts` is only for this package. */
export class ImageData implements MetadataImage {
  constructor(readonly parts: Readonly<ImageParts>) {}

  get offset(): number {
    return this.parts.offset;
  }
  get epoch(): number {
    return this.parts.epoch;
  }
  get clusterId(): string {
    return this.parts.clusterId;
  }
  get brokers(): ReadonlyMap<NodeId, NodeRegistration> {
    return this.parts.brokers;
  }
  get topicsByName(): ReadonlyMap<string, TopicImage> {
    return this.parts.topicsByName;
  }
  get topicsById(): ReadonlyMap<Uuid, TopicImage> {
    return this.parts.topicsById;
  }
  get features(): ReadonlyMap<string, number> {
    return this.parts.features;
  }
  get producerIds(): ProducerIdsImage {
    return this.parts.producerIds;
  }
  get clientQuotas(): ReadonlyMap<string, ClientQuotaImage> {
    return this.parts.clientQuotas;
  }
  get acls(): ReadonlyMap<Uuid, AclEntry> {
    return this.parts.acls;
  }
  get scramCredentials(): ReadonlyMap<string, ReadonlyMap<number, ScramCredentialImage>> {
    return this.parts.scramCredentials;
  }
  get delegationTokens(): ReadonlyMap<string, DelegationTokenImage> {
    return this.parts.delegationTokens;
  }

  configs(resourceType: number, name: string): ReadonlyMap<string, string> {
    return this.parts.configEntries.get(configKey({ type: resourceType, name }))?.values ?? noValues;
  }

  *configuredResources(): Iterable<ConfigResource> {
    for (const entry of this.parts.configEntries.values()) yield entry.resource;
  }

  partition(topicId: Uuid, partition: number): PartitionImage | undefined {
    return this.parts.topicsById.get(topicId)?.partitions[partition];
  }

  shardOwner(topicId: Uuid, partition: number): ShardOwner | undefined {
    return this.parts.shardOwners.get(topicId)?.get(partition);
  }
}

const empty = new ImageData({
  offset: -1,
  epoch: 0,
  clusterId: "",
  brokers: new Map(),
  topicsByName: new Map(),
  topicsById: new Map(),
  configEntries: new Map(),
  shardOwners: new Map(),
  features: new Map(),
  producerIds: { nextProducerId: 0 },
  clientQuotas: new Map(),
  acls: new Map(),
  scramCredentials: new Map(),
  delegationTokens: new Map(),
});

/** The image before the first record. */
export function emptyImage(): MetadataImage {
  return empty;
}
