import {
  KafkaJSAggregateError,
  KafkaJSAlterPartitionReassignmentsError,
  type PartitionReassignment,
  type ReassignmentAdmin,
} from "../api";
import { ensure } from "../arguments";
import { byTopic } from "../partitions";
import type { Session } from "../session";
import { protocolError } from "../translate-error";
import { ensureTopicList, useWithin } from "./requests";

export function reassignmentAdmin(session: Session): ReassignmentAdmin {
  return {
    async alterPartitionReassignments({ topics, timeout }) {
      ensureTopicList(topics);
      const changes = topics.flatMap(readChanges);
      const results = await useWithin(session, timeout, ({ admin }) => admin.reassignPartitions(changes));
      const errors = results.flatMap(({ topic, partition, error }) =>
        error ? new KafkaJSAlterPartitionReassignmentsError(protocolError(error), topic, partition) : [],
      );
      if (errors.length > 0) throw new KafkaJSAggregateError("Errors altering partition reassignments", errors);
    },

    async listPartitionReassignments({ topics, timeout }) {
      if (topics) ensureTopicList(topics);
      for (const { topic, partitions } of topics ?? []) {
        const invalid = `Invalid partition array: ${String(partitions)} for topic: ${topic}`;
        ensure(Array.isArray(partitions), invalid);
        ensure(partitions.every(isId), `${invalid}. The partition indices have to be a valid number greater than 0.`);
      }
      const all = await useWithin(session, timeout, ({ admin }) => admin.listReassignments());
      const wanted = all.filter(
        (at) =>
          topics?.some(({ topic, partitions }) => topic === at.topic && partitions.includes(at.partition)) ?? true,
      );
      // kafkajs declares `topic` and `partitionIndex`, but returns `name` and `partition`.
      const ongoing = byTopic(wanted, ({ partition, replicas, adding, removing }) => ({
        partition,
        partitionIndex: partition,
        replicas,
        addingReplicas: adding,
        removingReplicas: removing,
      }));
      return { topics: ongoing.map((each) => ({ name: each.topic, ...each })) };
    },
  };
}

function readChanges({ topic, partitionAssignment: given }: PartitionReassignment) {
  ensure(Array.isArray(given), `Invalid partitions array: ${String(given as unknown)} for topic: ${topic}`);
  return given.map(({ partition, replicas }) => {
    ensure(isId(partition), `Invalid partitions index: ${partition} for topic: ${topic}`);
    const invalid = `Invalid replica assignment: ${String(replicas)} for topic: ${topic} on partition: ${partition}`;
    ensure(Array.isArray(replicas), invalid);
    ensure(replicas.every(isId), `${invalid}. Replicas must be a non negative number`);
    return { topic, partition, replicas };
  });
}

function isId(value: number): boolean {
  return Number.isInteger(value) && value >= 0;
}
