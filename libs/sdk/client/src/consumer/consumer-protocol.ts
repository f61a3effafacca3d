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
import type { MemberAssignment, MemberSubscription } from "../api";
import type { TopicPartition } from "../topic-partition";

/** Newest version that the codecs read; later versions only append fields. */
const NEWEST = 3;
/**
 * Written version. All clients read it, and later fields are of no use to a member that gives up all partitions before a
 * rebalance.
 */
const WRITTEN = 0;
/** The version in which a subscription includes the member's partitions and their generation. */
const WITH_OWNED = 2;

export interface TopicPartitions {
  topic: string;
  partitions: number[];
}

/**
 * The metadata and assignments of groups with the protocol type "consumer". A program that uses `joinGroup` with them appears to tools
 * as a consumer group. The `read` functions throw for malformed bytes.
 */
export const consumerProtocol = {
  /** A member of a cooperative group passes `ownedPartitions` and `generationId`. */
  writeSubscription(subscription: Pick<MemberSubscription, "topics"> & Partial<MemberSubscription>): Uint8Array {
    const { topics, ownedPartitions, generationId, userData = null } = subscription;
    const writer = new Writer();
    const version = ownedPartitions === undefined ? WRITTEN : WITH_OWNED;
    writer.int16(version);
    writeConsumerProtocolSubscription(
      writer,
      { topics: [...topics].sort(), userData, ownedPartitions: byTopic(ownedPartitions ?? []), generationId },
      version,
    );
    return writer.toBytes();
  },

  readSubscription(bytes: Uint8Array): MemberSubscription {
    const reader = new Reader(bytes, 0, EMBEDDED_BUDGET);
    const { topics, userData, ownedPartitions, generationId } = readConsumerProtocolSubscription(
      reader,
      Math.min(NEWEST, reader.int16()),
    );
    return {
      topics,
      ownedPartitions: partitionsOf(ownedPartitions),
      generationId: generationId >= 0 ? generationId : generationInUserData(userData),
      userData,
    };
  },

  writeAssignment({ partitions, userData = null }: MemberAssignment): Uint8Array {
    const writer = new Writer();
    writer.int16(WRITTEN);
    writeConsumerProtocolAssignment(writer, { assignedPartitions: byTopic(partitions), userData }, WRITTEN);
    return writer.toBytes();
  },

  /** Empty bytes are an assignment without partitions. */
  readAssignment(bytes: Uint8Array): MemberAssignment {
    const { assignedPartitions, userData } = decodeAssignment(bytes);
    return { partitions: partitionsOf(assignedPartitions), userData };
  },
};

/** Reads the generation from the user data, where Java's cooperative assignor put it before subscriptions had that field. */
function generationInUserData(userData: Uint8Array | null): number {
  return userData?.length === 4 ? new DataView(userData.buffer, userData.byteOffset).getInt32(0) : -1;
}

export function partitionsOf(topics: readonly TopicPartitions[]): TopicPartition[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
}

function byTopic(partitions: readonly TopicPartition[]): TopicPartitions[] {
  return [...Map.groupBy(partitions, ({ topic }) => topic)].map(([topic, list]) => {
    return { topic, partitions: list.map(({ partition }) => partition) };
  });
}

/** The partitions assigned to a member; none for empty bytes. Throws ProtocolError. */
export function readAssignment(bytes: Uint8Array): TopicPartitions[] {
  return decodeAssignment(bytes).assignedPartitions;
}

function decodeAssignment(bytes: Uint8Array): { assignedPartitions: TopicPartitions[]; userData: Uint8Array | null } {
  if (bytes.length === 0) return { assignedPartitions: [], userData: null };
  const reader = new Reader(bytes, 0, EMBEDDED_BUDGET);
  return readConsumerProtocolAssignment(reader, Math.min(NEWEST, reader.int16()));
}
