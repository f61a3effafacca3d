import { isDeepStrictEqual } from "node:util";
import { KafkaError, type NodeId, type Random } from "@moldau/base";
import {
  applyRecords,
  emptyImage,
  type MetadataImage,
  type MetadataRecord,
  readMetadataRecord,
  record,
  writeMetadataRecord,
} from "@moldau/metadata";
import type { CreateTopicsRequest } from "@moldau/protocol";
import type { CreateTopicsContext } from "../topics/create-topics";
import { createTopics } from "../topics/create-topics";
import { type AdmitPartitions, apiError, type Decision } from "../decision";
import { fenceNode, unfenceNode } from "../nodes/heartbeat";
import { assignShards, affectsShards } from "../nodes/shard-owners";
import type { ControlSettings } from "../configuration/settings";

/** A cluster without a quorum: decisions take effect immediately. */
export class World {
  image: MetadataImage = emptyImage();
  readonly settings: ControlSettings;
  /** The controller mutation quota. */
  admit: AdmitPartitions = () => true;
  private ids = 0;
  private seed = 12345;
  readonly random: Random = {
    next: () => (this.seed = (this.seed * 16_807) % 2_147_483_647) / 2_147_483_647,
  };

  constructor(
    topicDefaults: Record<string, string> = {},
    readonly shards = false,
  ) {
    this.settings = {
      defaultPartitions: 1,
      defaultReplicationFactor: 1,
      deleteTopicEnabled: true,
      sessionTimeoutMs: 9_000,
      topicDefaults: new Map(Object.entries(topicDefaults)),
      configRules: {
        validate: (_type, _name, values) =>
          values.has("bad") ? apiError(KafkaError.INVALID_CONFIG, "bad is bad") : undefined,
        isList: (_type, key) => key === "cleanup.policy",
        defaultOf: (_type, key) => (key === "cleanup.policy" ? "delete" : undefined),
      },
    };
  }

  /** Applies records, and with `shards` also assigns shard owners. */
  apply(records: readonly MetadataRecord[]): void {
    if (records.length === 0) return;
    const position = { offset: this.image.offset + 1, epoch: 1 };
    const next = applyRecords(this.image, records, position);
    // The active controller applies its own records, and the others read them from the log. The result must be the same.
    const read = records.map((each) => readMetadataRecord(writeMetadataRecord(each)));
    const { delta } = applyRecords(this.image, read, position);
    // Ten times as fast as Jest's own comparison.
    if (!isDeepStrictEqual(next.delta, delta)) expect(next.delta).toEqual(delta);
    this.image = next.image;
    if (this.shards && affectsShards(next.delta)) {
      this.image = applyRecords(this.image, assignShards(this.image), position).image;
    }
  }

  decide<R>(decision: Decision<R>): R {
    this.apply(decision.records);
    return decision.reply;
  }

  node(
    nodeId: NodeId,
    options: { rack?: string; roles?: string[]; host?: string; port?: number; logDirs?: string[] } = {},
  ): void {
    this.apply([
      record("RegisterBrokerRecord", {
        brokerId: nodeId,
        incarnationId: `${nodeId}A`.padStart(22, "A"),
        brokerEpoch: -1,
        endPoints:
          options.host === undefined
            ? []
            : [{ name: "RPC", host: options.host, port: options.port ?? 19092, securityProtocol: 0 }],
        rack: options.rack ?? null,
        fenced: true,
        inControlledShutdown: false,
        logDirs: options.logDirs ?? [],
      }),
      record("NodeRolesRecord", { nodeId, roles: options.roles ?? ["broker"] }),
    ]);
    this.unfence(nodeId);
  }

  fence(nodeId: NodeId): void {
    this.apply(fenceNode(this.image, this.settings, nodeId));
  }
  unfence(nodeId: NodeId): void {
    this.apply(unfenceNode(this.image, this.settings, nodeId));
  }

  get context(): CreateTopicsContext {
    const newUuid = () => `${++this.ids}A`.padStart(22, "T");
    return { image: this.image, settings: this.settings, random: this.random, newUuid, admit: this.admit };
  }

  /** Handles a CreateTopics request. */
  create(...topics: Partial<CreateTopicsRequest["topics"][number]>[]) {
    return this.decide(createTopics(this.context, createRequest(topics)));
  }

  /** `leader/isr/elr` of a partition. */
  partition(topic: string, partition = 0): string {
    const { leader, isr, elr } = this.image.topicsByName.get(topic)!.partitions[partition]!;
    return `${leader}/${isr.join()}/${elr.join()}`;
  }
}

export function createRequest(topics: Partial<CreateTopicsRequest["topics"][number]>[]): CreateTopicsRequest {
  return {
    topics: topics.map((each) => ({
      name: "t",
      numPartitions: each.assignments === undefined ? 1 : -1,
      replicationFactor: each.assignments === undefined ? 1 : -1,
      assignments: [],
      configs: [],
      ...each,
    })),
    timeoutMs: 1000,
    validateOnly: false,
  };
}

/** A manual assignment: one list of nodes for each partition. */
export const on = (...partitions: NodeId[][]) =>
  partitions.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }));
