import { type Clock, KafkaError, type NodeId, type Random } from "@moldau/base";
import type { KafkaCall } from "@moldau/contracts";
import type { Caller } from "@moldau/groups";
import type { MetadataImage } from "@moldau/metadata";
import { Reader, Writer } from "@moldau/protocol";
import type { PeersOf } from "@moldau/rpc";
import { type Access, AclOperation, AclResourceType, BITS_NOT_REQUESTED, type Requester } from "@moldau/security";
import type { ClusterTopics } from "../groups/cluster-topics";
import type { Matcher } from "../expressions/matcher";
import type { GroupShards } from "../groups/group-kind";
import type { ShareCoordinator } from "../share/share-coordinator";
import type { TransactionCoordinator } from "../transactions/transaction-coordinator";
import type { RebalanceHistory } from "../groups/rebalance-history";
import type { Admission } from "../limits/admission";

/** Dependencies of the handlers. */
export interface ApiContext {
  /** Shards of groups. */
  readonly shards: GroupShards;
  /** The topics that groups see. */
  readonly topics: Pick<ClusterTopics, "expressionKnown" | "heardFrom">;
  readonly matcher: Pick<Matcher, "ask">;
  readonly rebalances: RebalanceHistory;
  readonly transactions: TransactionCoordinator;
  readonly share: ShareCoordinator;
  readonly admission: Admission;
  /** `offsets.topic.num.partitions`: the number of shards of groups, as long as their topic does not exist. */
  readonly groupShards: number;
  readonly clock: Pick<Clock, "monotonicMs">;
  /** The source of randomness for member ids. */
  readonly random: Random;
  /** The authorizer. */
  readonly access: Access;
  readonly peers: PeersOf<"coordinator">;
  readonly nodeId: NodeId;
  image(): MetadataImage;
  /** Whether `group.version` and the configured protocols allow the consumer protocol (KIP-848). */
  servesConsumerGroups(): boolean;
  /** A message for the client if `streams.version` or the configured protocols exclude streams groups (KIP-1071). */
  whyNoStreamsGroups(): string | undefined;
  /** `transaction.partition.verification.enable`. */
  verifiesTransactions(): boolean;
}

/**
 * Handles a client's request, and encodes the response in the request's version. Rejects only if `signal` is aborted or the
 * request is malformed.
 */
export type ApiHandler = (call: KafkaCall, context: ApiContext, signal: AbortSignal | undefined) => Promise<Uint8Array>;

export function decode<T>(call: KafkaCall, read: (reader: Reader, version: number) => T): T {
  return read(new Reader(call.body), call.apiVersion);
}

export function encode<M>(
  call: KafkaCall,
  write: (writer: Writer, message: M, version: number) => void,
  message: NoInfer<M>,
): Uint8Array {
  const writer = new Writer();
  write(writer, message, call.apiVersion);
  return writer.toBytes();
}

/** Limit of a string in a record. A byte of the request that is not valid UTF-8 takes three bytes there. */
const STRING_BYTES_MAX = 32_767;
/** Limit in characters, because client ids are part of records and of member ids. */
const CLIENT_ID_MAX = 10_000;

export function fitsRecord(text: string): boolean {
  return text.length * 3 <= STRING_BYTES_MAX || Buffer.byteLength(text) <= STRING_BYTES_MAX;
}

export function callerOf(call: KafkaCall): Caller {
  const { apiVersion, clientHost } = call;
  const clientId = call.clientId.slice(0, CLIENT_ID_MAX);
  // The format of Java's InetAddress without a name, which tools display.
  return {
    apiVersion,
    clientId,
    clientHost: clientHost.startsWith("/") ? clientHost : `/${clientHost}`,
    tenant: call.confinement?.tenant,
  };
}

/** Returns the identity against which a request is authorized. */
export function requesterOf({ principal, clientHost, confinement }: KafkaCall): Requester {
  return { principal, host: clientHost, tenant: confinement?.tenant };
}

/** Whether the client is authorized for `operation` on the group. */
export function mayUseGroup(
  call: KafkaCall,
  { access }: Pick<ApiContext, "access">,
  operation: AclOperation,
  groupId: string,
): boolean {
  return access.allows(requesterOf(call), operation, AclResourceType.GROUP, groupId);
}

/** Whether the client is authorized for `operation` on the transactional id. */
export function mayUseTransactionalId(
  call: KafkaCall,
  { access }: Pick<ApiContext, "access">,
  operation: AclOperation,
  transactionalId: string,
): boolean {
  return access.allows(requesterOf(call), operation, AclResourceType.TRANSACTIONAL_ID, transactionalId);
}

/**
 * Returns a function that checks whether the client is authorized for `operation` on a topic. Consecutive checks of the same
 * topic reuse the result.
 */
export function topicRights(
  call: KafkaCall,
  { access }: Pick<ApiContext, "access">,
  operation: AclOperation,
  options?: { quiet: boolean },
): (topic: string) => boolean {
  if (!access.isOn) return () => true;
  const requester = requesterOf(call);
  let last: string | undefined;
  let isAllowed = false;
  return (topic) => {
    if (topic !== last) isAllowed = access.allows(requester, operation, AclResourceType.TOPIC, topic, options);
    last = topic;
    return isAllowed;
  };
}

/** The operations on a group that the client may do, if it asked for them (KIP-430). */
export function groupOperations(
  call: KafkaCall,
  { access }: Pick<ApiContext, "access">,
  groupId: string,
  isAsked: boolean,
): number {
  return isAsked ? access.operationBits(requesterOf(call), AclResourceType.GROUP, groupId) : BITS_NOT_REQUESTED;
}

/** Offsets can only be committed for partitions that exist. */
export function partitionExists(image: MetadataImage, topic: string, partition: number): boolean {
  return image.topicsByName.get(topic)?.partitions[partition] !== undefined;
}

export const { READ, WRITE, DELETE, DESCRIBE } = AclOperation;
export const {
  NONE,
  UNKNOWN_TOPIC_ID,
  UNKNOWN_TOPIC_OR_PARTITION,
  TOPIC_AUTHORIZATION_FAILED,
  GROUP_AUTHORIZATION_FAILED,
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
} = KafkaError;
