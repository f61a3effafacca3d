import { KafkaError } from "@moldau/base";
import type { DecommissionRequest, RecordLoss } from "@moldau/extensions";
import type { KafkaAnswer, KafkaCall } from "@moldau/contracts";
import { ConfigResourceType } from "@moldau/metadata";
import {
  ApiKey,
  callTag,
  readListPartitionReassignmentsResponse,
  readResponseTag,
  writeListPartitionReassignmentsRequest,
  readAlterPartitionReassignmentsResponse,
  readCreateTopicsResponse,
  readElectLeadersResponse,
  Reader,
  writeAlterPartitionReassignmentsRequest,
  writeCreateTopicsRequest,
  writeDeleteTopicsRequest,
  writeElectLeadersRequest,
  writeIncrementalAlterConfigsRequest,
  Writer,
} from "@moldau/protocol";
import { Client, type ClientOptions, type TopicPartition } from "./client";

export interface WantedTopic {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: readonly (readonly [name: string, value: string])[];
}

/** A client's request as a gateway forwards it. */
export function kafkaCall(apiKey: number, apiVersion: number, body: Uint8Array): KafkaCall {
  return {
    apiKey,
    apiVersion,
    clientId: "simulation",
    principal: "User:ANONYMOUS",
    clientHost: "sim",
    listener: "PLAINTEXT",
    body,
    targetNodeId: -1,
    byDelegationToken: false,
  };
}

/** An administrator: creates topics, elects leaders, reassigns partitions. */
export class Admin {
  readonly client: Client;

  constructor(options: ClientOptions) {
    this.client = new Client(options);
  }

  /** Resolves when all topics exist. */
  async createTopics(topics: readonly WantedTopic[]): Promise<void> {
    const writer = new Writer();
    writeCreateTopicsRequest(
      writer,
      {
        topics: topics.map(({ name, partitions, replicationFactor, configs }) => ({
          name,
          numPartitions: partitions,
          replicationFactor,
          configs: configs.map(([key, value]) => ({ name: key, value })),
        })),
        timeoutMs: 5_000,
        validateOnly: false,
      },
      7,
    );
    for (;;) {
      const answer = await this.ask(kafkaCall(ApiKey.CreateTopics, 7, writer.toBytes()));
      if (answer !== undefined) {
        const { topics: results } = readCreateTopicsResponse(new Reader(answer.body), 7);
        const fine: readonly number[] = [KafkaError.NONE, KafkaError.TOPIC_ALREADY_EXISTS];
        if (results.every(({ errorCode }) => fine.includes(errorCode))) return;
      }
      await this.client.sleep(100);
    }
  }

  async configureTopic(topic: string, { name, value }: { name: string; value: string }): Promise<void> {
    const resource = {
      resourceType: ConfigResourceType.TOPIC,
      resourceName: topic,
      configs: [{ name, value, configOperation: 0 }],
    };
    const writer = new Writer();
    writeIncrementalAlterConfigsRequest(writer, { resources: [resource] }, 1);
    await this.ask(kafkaCall(ApiKey.IncrementalAlterConfigs, 1, writer.toBytes()));
  }

  async deleteTopic(name: string): Promise<void> {
    const writer = new Writer();
    writeDeleteTopicsRequest(writer, { topicNames: [name], timeoutMs: 5_000 }, 5);
    await this.ask(kafkaCall(ApiKey.DeleteTopics, 5, writer.toBytes()));
  }

  /** Election type 0: preferred leaders. */
  async electLeaders(): Promise<void> {
    const writer = new Writer();
    writeElectLeadersRequest(writer, { electionType: 0, topicPartitions: null, timeoutMs: 3_000 }, 2);
    const answer = await this.ask(kafkaCall(ApiKey.ElectLeaders, 2, writer.toBytes()));
    if (answer !== undefined) readElectLeadersResponse(new Reader(answer.body), 2);
  }

  async electUncleanly(topic: string, partition = 0): Promise<void> {
    const writer = new Writer();
    const topicPartitions = [{ topic, partitions: [partition] }];
    writeElectLeadersRequest(writer, { electionType: 1, topicPartitions, timeoutMs: 3_000 }, 2);
    await this.ask(kafkaCall(ApiKey.ElectLeaders, 2, writer.toBytes()));
  }

  /** Repeats the request until a controller responds. */
  async storedLosses(): Promise<RecordLoss[]> {
    const writer = new Writer();
    const request = { timeoutMs: 3_000, topics: [], unknownTags: [callTag("compareReplicas", [])] };
    writeListPartitionReassignmentsRequest(writer, request, 0);
    for (; ; await this.client.sleep(100)) {
      const answer = await this.ask(kafkaCall(ApiKey.ListPartitionReassignments, 0, writer.toBytes()));
      const response = answer && readListPartitionReassignmentsResponse(new Reader(answer.body), 0);
      const comparison = readResponseTag("compareReplicas", response?.unknownTags);
      if (comparison) return comparison.losses;
    }
  }

  async acknowledgeLosses(): Promise<void> {
    const writer = new Writer();
    const unknownTags = [callTag("acknowledgeLosses", [])];
    writeElectLeadersRequest(writer, { electionType: 0, topicPartitions: [], timeoutMs: 3_000, unknownTags }, 2);
    await this.ask(kafkaCall(ApiKey.ElectLeaders, 2, writer.toBytes()));
  }

  /** Moves a partition to `replicas`; null cancels. Returns whether the request was accepted. */
  async reassign({ topic, partition }: TopicPartition, replicas: readonly number[] | null): Promise<boolean> {
    const writer = new Writer();
    writeAlterPartitionReassignmentsRequest(
      writer,
      {
        timeoutMs: 3_000,
        topics: [
          {
            name: topic,
            partitions: [{ partitionIndex: partition, replicas: replicas === null ? null : [...replicas] }],
          },
        ],
      },
      0,
    );
    const answer = await this.ask(kafkaCall(ApiKey.AlterPartitionReassignments, 0, writer.toBytes()));
    if (answer === undefined) return false;
    const reply = readAlterPartitionReassignmentsResponse(new Reader(answer.body), 0);
    return reply.errorCode === KafkaError.NONE && reply.responses[0]?.partitions[0]?.errorCode === KafkaError.NONE;
  }

  async decommission(request: DecommissionRequest): Promise<void> {
    const writer = new Writer();
    writeAlterPartitionReassignmentsRequest(writer, { topics: [], unknownTags: [callTag("decommission", request)] }, 0);
    await this.ask(kafkaCall(ApiKey.AlterPartitionReassignments, 0, writer.toBytes()));
  }

  /** Undefined if the active controller did not answer. */
  async ask(call: KafkaCall): Promise<KafkaAnswer | undefined> {
    try {
      const answer = await this.client.peers.controller().handle(call, this.client.call(4_000));
      return answer.errorCode === undefined || answer.errorCode === KafkaError.NONE ? answer : undefined;
    } catch {
      return undefined;
    }
  }
}
