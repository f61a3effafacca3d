import { KafkaError, type NodeId } from "@moldau/base";
import {
  ApiKey,
  readInitProducerIdResponse,
  readMetadataResponse,
  writeInitProducerIdRequest,
  writeMetadataRequest,
} from "@moldau/protocol";
import type { KafkaPorts } from "../network/kafka-ports";
import type { Client } from "./client";
import { KafkaChannel } from "./kafka-channel";

const metadata = { apiKey: ApiKey.Metadata, version: 12, write: writeMetadataRequest, read: readMetadataResponse };
const initProducerId = {
  apiKey: ApiKey.InitProducerId,
  version: 4,
  write: writeInitProducerIdRequest,
  read: readInitProducerIdResponse,
};

export interface Bootstrap {
  readonly ports: KafkaPorts;
  readonly bootstrapPorts: readonly number[];
}

/** A Kafka client's view of the cluster: the last Metadata response for one topic, however stale, and its connections. */
export class KafkaCluster {
  readonly #channels = new Map<number, KafkaChannel>();
  /** Separate from the channels for records, where Metadata would interrupt the pipeline. */
  readonly #bootstrap: readonly KafkaChannel[];
  #portOfBroker = new Map<NodeId, number>();
  #leaderOfPartition = new Map<number, NodeId>();

  constructor(
    private readonly client: Client,
    private readonly topic: string,
    private readonly around: Bootstrap,
  ) {
    this.#bootstrap = around.bootstrapPorts.map((port) => new KafkaChannel(client, around.ports, port));
  }

  /** -1 if the metadata name no leader. */
  leaderIdOf(partition: number): NodeId {
    return this.#leaderOfPartition.get(partition) ?? -1;
  }

  /** The connection to the partition's leader; undefined if the metadata name none. */
  leaderOf(partition: number): KafkaChannel | undefined {
    const port = this.#portOfBroker.get(this.leaderIdOf(partition));
    if (port === undefined) return undefined;
    if (!this.#channels.has(port)) this.#channels.set(port, new KafkaChannel(this.client, this.around.ports, port));
    return this.#channels.get(port);
  }

  /** Asks one gateway. Its metadata may be older than those that the client has. */
  async refresh(): Promise<void> {
    const request = { topics: [{ name: this.topic }], allowAutoTopicCreation: false };
    const response = await this.#anyGateway().send(metadata, request);
    if (response === undefined) return;
    this.#portOfBroker = new Map(response.brokers.map(({ nodeId, port }) => [nodeId, port]));
    const partitions = response.topics[0]?.partitions ?? [];
    this.#leaderOfPartition = new Map(partitions.map(({ partitionIndex, leaderId }) => [partitionIndex, leaderId]));
  }

  /** Undefined if the gateway has none to give at the moment. */
  async newProducerId(): Promise<number | undefined> {
    const request = { transactionalId: null, transactionTimeoutMs: -1, producerId: -1, producerEpoch: -1 };
    const response = await this.#anyGateway().send(initProducerId, request);
    return response?.errorCode === KafkaError.NONE ? response.producerId : undefined;
  }

  #anyGateway(): KafkaChannel {
    return this.client.options.random.pick(this.#bootstrap);
  }
}
