import { isTrue, type Uuid } from "@moldau/base";
import { ConfigResourceType, type MetadataImage } from "@moldau/metadata";
import type { ApiError } from "../decision";

/** The part of the controller's configuration that decisions need. */
export interface ControlSettings {
  /** num.partitions */
  readonly defaultPartitions: number;
  /** default.replication.factor. Absent if it is not configured. */
  readonly defaultReplicationFactor?: number | undefined;
  /** The coordinators' internal topics whose replication factors are configured. */
  readonly fixedInternalTopics?: readonly string[];
  /** delete.topic.enable */
  readonly deleteTopicEnabled: boolean;
  /** How long a deleted topic stays in the bucket, unless a dynamic setting overrides it. Absent if it is not configured. */
  readonly deletedTopicRetentionMs?: number;
  /** broker.session.timeout.ms */
  readonly sessionTimeoutMs: number;
  /** moldau.election.witnesses, unless a dynamic setting overrides it. Absent if it is not configured. */
  readonly electionWitnesses?: number;
  /** The defaults for topics in this controller's own configuration, by topic key. */
  readonly topicDefaults: ReadonlyMap<string, string>;
  readonly configRules: ConfigRules;
}

/** The part of the definitions of configuration keys that decisions need. */
export interface ConfigRules {
  /**
   * The error in `values` as the complete dynamic configuration of the resource; undefined if it is valid. Values that are in `current`
   * are accepted, since an earlier version may have had other limits.
   */
  validate(
    resourceType: number,
    resourceName: string,
    values: ReadonlyMap<string, string>,
    current?: ReadonlyMap<string, string>,
  ): ApiError | undefined;
  /** Whether the value of a key is a list, which APPEND and SUBTRACT require. */
  isList(resourceType: number, key: string): boolean;
  defaultOf(resourceType: number, key: string): string | undefined;
}

/** Makes a random id. The caller provides it, since decisions have no source of randomness. */
export type NewUuid = () => Uuid;

/** The effective value of a topic's key: the topic's own, the dynamic one of the cluster, or the configured default. */
export function topicConfig(
  image: MetadataImage,
  settings: Pick<ControlSettings, "topicDefaults">,
  topic: string,
  key: string,
): string | undefined {
  return (
    image.configs(ConfigResourceType.TOPIC, topic).get(key) ??
    image.configs(ConfigResourceType.BROKER, "").get(key) ??
    settings.topicDefaults.get(key)
  );
}

/** The min.insync.replicas of a topic, if it is configured. The effective value depends on the replicas: see `effectiveMinIsr`. */
export function configuredMinIsr(
  image: MetadataImage,
  settings: Pick<ControlSettings, "topicDefaults">,
  topic: string,
): number | undefined {
  const configured = Number(topicConfig(image, settings, topic, "min.insync.replicas"));
  return Number.isInteger(configured) ? configured : undefined;
}

export function uncleanElectionEnabled(
  image: MetadataImage,
  settings: Pick<ControlSettings, "topicDefaults">,
  topic: string,
): boolean {
  // The value is stored as the client sent it: it may contain capital letters and spaces.
  return isTrue(topicConfig(image, settings, topic, "unclean.leader.election.enable"));
}

/**
 * How many witnesses (see `recover-leaders.ts`) end the wait for the other replicas of a partition. The number is infinite unless
 * an operator has accepted the risk.
 */
export function witnessesNeeded(image: MetadataImage, settings: Pick<ControlSettings, "electionWitnesses">): number {
  const dynamic = image.configs(ConfigResourceType.BROKER, "").get("moldau.election.witnesses");
  return dynamic === undefined ? (settings.electionWitnesses ?? Infinity) : Number(dynamic);
}

/** Whether partitions keep eligible leader replicas (KIP-966). */
export function elrEnabled(image: MetadataImage): boolean {
  return (image.features.get("eligible.leader.replicas.version") ?? 0) > 0;
}
