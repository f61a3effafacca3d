import { addTo, KafkaError, kafkaErrorName, type Uuid } from "@moldau/base";
import type { MirrorSource } from "@moldau/extensions";
import { type Admin, createProtocolClient, type ProtocolClient } from "@moldau/client";
import { MIRROR_CLIENT_ID } from "@moldau/host";
import { isOwnFeature } from "@moldau/metadata";
import type { MetadataResponse } from "@moldau/protocol";
import { calls } from "../calls";
import { MirrorError } from "../mirror-error";
import { connectionSettingsOf } from "./connection-settings";

export const SOURCE_TIMEOUT_MS = 10_000;

export interface TopicAtSource {
  readonly name: string;
  readonly topicId: Uuid;
  readonly errorCode: number;
  /** The state of each partition. Leader and epoch are -1 if they are unknown. */
  readonly partitions: readonly {
    readonly leaderId: number;
    readonly leaderEpoch: number;
    readonly replicas: number;
    readonly inSync: number;
  }[];
}

export interface SourcePartition {
  readonly topic: string;
  readonly partition: number;
}

/** The `[timestamp, isolationLevel]` with which ListOffsets returns each end of a log. */
const ENDS = { start: [-2, 0], end: [-1, 0], stable: [-1, 1] } as const;

/** The cluster that a mirror copies. */
export class Source {
  /** Empty until the first response, unless it is given. */
  clusterId: string;
  /** Whether the last request for metadata succeeded. */
  isReachable = true;
  readonly #topics = new Map<string, TopicAtSource>();
  #nodes = "";
  #isMoldau: boolean | undefined;

  private constructor(
    readonly client: ProtocolClient,
    clusterId: string,
    /** The name with which the mirror authenticates, if its settings have one. */
    readonly user: string | undefined,
  ) {
    this.clusterId = clusterId;
  }

  /** Creates the client without connecting. Later requests fail if the cluster does not have `clusterId`. */
  static async open(source: MirrorSource, clusterId = ""): Promise<Source> {
    const settings = await connectionSettingsOf(source);
    const { bootstrap } = source;
    const options = { ...settings, bootstrap, clientId: MIRROR_CLIENT_ID, timeoutMs: SOURCE_TIMEOUT_MS };
    const { sasl } = settings;
    const user = sasl && "username" in sasl && !sasl.delegationToken ? sasl.username : undefined;
    return new Source(createProtocolClient(options), clusterId, user);
  }

  get admin(): Admin {
    return this.client.admin;
  }

  /** Whether it is a Moldau cluster, and not Apache Kafka. */
  async isMoldau(): Promise<boolean> {
    return (this.#isMoldau ??= (await this.admin.features()).some(({ name }) => isOwnFeature(name)));
  }

  /** Returns the topic from the last response that named it. */
  topic(name: string): TopicAtSource | undefined {
    return this.#topics.get(name);
  }

  /** Requests the metadata of these topics, or of all. One attempt. */
  async refresh(names: readonly string[] | null): Promise<TopicAtSource[]> {
    const topics = names && [...new Set(names)].map((name) => ({ name }));
    let response: MetadataResponse;
    try {
      response = await this.client.requestAny(calls.metadata, { topics, allowAutoTopicCreation: false });
      this.#checkIdentity(response.clusterId ?? "");
      const nodes = JSON.stringify(response.brokers);
      if (nodes !== this.#nodes) await this.client.refreshNodes();
      this.#nodes = nodes;
      this.isReachable = true;
    } catch (error) {
      this.isReachable = false;
      throw error;
    }
    if (names === null) this.#topics.clear();
    return response.topics.map(({ name, topicId, errorCode, partitions }) => {
      const ordered = partitions
        .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
        .map(({ leaderId, leaderEpoch, replicaNodes, isrNodes }) => ({
          leaderId,
          leaderEpoch,
          replicas: replicaNodes.length,
          inSync: isrNodes.length,
        }));
      const topic = { name: name ?? "", topicId, errorCode, partitions: ordered };
      this.#topics.set(topic.name, topic);
      return topic;
    });
  }

  #checkIdentity(clusterId: string): void {
    this.clusterId ||= clusterId;
    if (clusterId === this.clusterId) return;
    this.#topics.clear();
    throw new MirrorError(
      `The source's addresses lead to cluster ${clusterId}, but the mirror copies ${this.clusterId}. Correct them with moldau mirror update.`,
    );
  }

  /**
   * The log start offsets, high watermarks or last stable offsets, from the leaders of the last `refresh`. A string is
   * the reason why an offset is unknown. One attempt.
   */
  async offsets(partitions: readonly SourcePartition[], end: keyof typeof ENDS): Promise<(number | string)[]> {
    const [timestamp, isolationLevel] = ENDS[end];
    const byLeader = new Map<number, Map<string, number[]>>();
    for (const { topic, partition } of partitions) {
      const leaderId = this.topic(topic)?.partitions[partition]?.leaderId ?? -1;
      if (leaderId < 0) continue;
      const topics = byLeader.get(leaderId) ?? new Map<string, number[]>();
      addTo(topics, topic, partition);
      byLeader.set(leaderId, topics);
    }
    const found = new Map<string, number | string>();
    const ask = async ([nodeId, asked]: [number, Map<string, number[]>]) => {
      const topics = [...asked].map(([name, indexes]) => {
        return { name, partitions: indexes.map((partitionIndex) => ({ partitionIndex, timestamp })) };
      });
      const target = { nodeId, connection: 0, timeoutMs: SOURCE_TIMEOUT_MS };
      const request = { replicaId: -1, isolationLevel, topics, timeoutMs: SOURCE_TIMEOUT_MS };
      for (const { name, partitions } of (await this.client.request(target, calls.listOffsets, request)).topics) {
        for (const { partitionIndex, errorCode, offset } of partitions) {
          found.set(`${name}-${partitionIndex}`, errorCode === KafkaError.NONE ? offset : kafkaErrorName(errorCode));
        }
      }
    };
    await Promise.allSettled([...byLeader].map(ask));
    return partitions.map(({ topic, partition }) => found.get(`${topic}-${partition}`) ?? "its leader is unavailable");
  }

  close(): Promise<void> {
    return this.client.close();
  }
}
