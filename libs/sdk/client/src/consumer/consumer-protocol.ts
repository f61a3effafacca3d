// What the members of a classic group send each other through the coordinator, which does not interpret it.
import {
  EMBEDDED_BUDGET,
  Reader,
  readConsumerProtocolAssignment,
  readConsumerProtocolSubscription,
  writeConsumerProtocolAssignment,
  writeConsumerProtocolSubscription,
  Writer,
} from "@moldau/protocol";
import { groupBy } from "../group-by";
import type { TopicPartition } from "../topic-partition";

/** Newest version that the codecs read; later versions only append fields. */
const NEWEST = 3;
/**
 * Written version. All clients read it, and later fields are of no use to a member that gives up all partitions before a
 * rebalance.
 */
const WRITTEN = 0;
/** With what a member owns, and since which generation. */
const WITH_OWNED = 2;

export interface TopicPartitions {
  topic: string;
  partitions: number[];
}

/** What a member keeps while the group rebalances, for cooperative assignors. */
export interface Owned {
  partitions: readonly TopicPartition[];
  generationId: number;
}

export function writeSubscription(topics: readonly string[], owned?: Owned): Uint8Array {
  const writer = new Writer();
  const version = owned === undefined ? WRITTEN : WITH_OWNED;
  const ownedPartitions = [...groupBy(owned?.partitions ?? [], ({ topic }) => topic)].map(([topic, list]) => {
    return { topic, partitions: list.map(({ partition }) => partition) };
  });
  writer.int16(version);
  const { generationId } = owned ?? {};
  writeConsumerProtocolSubscription(writer, { topics: [...topics].sort(), ownedPartitions, generationId }, version);
  return writer.toBytes();
}

/** A member's topics and what it owns. Throws ProtocolError for malformed bytes. */
export function readSubscription(bytes: Uint8Array): {
  topics: string[];
  owned: TopicPartition[];
  generationId: number;
} {
  const reader = new Reader(bytes, 0, EMBEDDED_BUDGET);
  const { topics, userData, ownedPartitions, generationId } = readConsumerProtocolSubscription(
    reader,
    Math.min(NEWEST, reader.int16()),
  );
  return {
    topics,
    owned: partitionsOf(ownedPartitions),
    generationId: generationId >= 0 ? generationId : inUserData(userData),
  };
}

/** Where Java's cooperative assignor had the generation before the subscription did. */
function inUserData(userData: Uint8Array | null): number {
  return userData?.length === 4 ? new DataView(userData.buffer, userData.byteOffset).getInt32(0) : -1;
}

export function partitionsOf(topics: readonly TopicPartitions[]): TopicPartition[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
}

export function writeAssignment(assignedPartitions: readonly TopicPartitions[]): Uint8Array {
  const writer = new Writer();
  writer.int16(WRITTEN);
  writeConsumerProtocolAssignment(writer, { assignedPartitions }, WRITTEN);
  return writer.toBytes();
}

/** The partitions assigned to a member; none for empty bytes. Throws ProtocolError. */
export function readAssignment(bytes: Uint8Array): TopicPartitions[] {
  if (bytes.length === 0) return [];
  const reader = new Reader(bytes, 0, EMBEDDED_BUDGET);
  return readConsumerProtocolAssignment(reader, Math.min(NEWEST, reader.int16())).assignedPartitions;
}
