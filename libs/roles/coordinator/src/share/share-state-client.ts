import { KafkaError, type KafkaErrorCode, type NodeId, type Uuid } from "@moldau/base";
import { byShareStateOwner, type MetadataImage } from "@moldau/metadata";
import {
  ApiKey,
  Reader,
  readDeleteShareGroupStateResponse,
  readInitializeShareGroupStateResponse,
  readReadShareGroupStateSummaryResponse,
  writeDeleteShareGroupStateRequest,
  writeInitializeShareGroupStateRequest,
  writeReadShareGroupStateSummaryRequest,
  Writer,
} from "@moldau/protocol";
import { type PeersOf, PeerUnavailable } from "@moldau/rpc";
import { NODE_PRINCIPAL } from "@moldau/security";
import type { StateSummary } from "@moldau/share-state";
import type { ImageWatch } from "../image-watch";

export interface ShareStateClientContext {
  readonly nodeId: NodeId;
  readonly peers: PeersOf<"coordinator">;
  readonly watch: ImageWatch;
  image(): MetadataImage;
  monotonicMs(): number;
  /** How long a request is retried. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export interface TopicPartitionId {
  readonly topicId: Uuid;
  readonly partition: number;
}

export interface PartitionStart extends TopicPartitionId {
  readonly startOffset: number;
}

/** The outcome for one partition. */
export interface Outcome {
  readonly errorCode: number;
  readonly errorMessage?: string | null;
}

interface StateApi<P, R> {
  readonly apiKey: number;
  readonly apiVersion: number;
  write(
    writer: Writer,
    request: { groupId: string; topics: { topicId: Uuid; partitions: P[] }[] },
    version: number,
  ): void;
  read(reader: Reader, version: number): { results: { partitions: R[] }[] };
}

const PARTITIONS_PER_REQUEST = 1000;
const RETRY_MS = 50;

/** The shard is moving or loading, or its owner does not know a new topic yet. */
const retriable: ReadonlySet<number> = new Set([
  KafkaError.NOT_COORDINATOR,
  KafkaError.COORDINATOR_NOT_AVAILABLE,
  KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
  KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
]);

/**
 * The group coordinator's calls to the owners of share state, which may be this node or others. Each method returns
 * one outcome for each partition, in order. Source: DefaultStatePersister.
 */
export class ShareStateClient {
  constructor(private readonly context: ShareStateClientContext) {}

  /** Creates the state of partitions that have none. For start offset -1, the leader applies `share.auto.offset.reset`. */
  create(groupId: string, partitions: readonly PartitionStart[]): Promise<Outcome[]> {
    return this.initialize(groupId, partitions, { keepExisting: true });
  }

  /** Replaces the state, with a new state epoch. */
  reset(
    groupId: string,
    partitions: readonly PartitionStart[],
    options: { keepFinished: boolean },
  ): Promise<Outcome[]> {
    return this.initialize(groupId, partitions, options);
  }

  delete(groupId: string, partitions: readonly TopicPartitionId[]): Promise<Outcome[]> {
    return this.send(groupId, partitions, {
      apiKey: ApiKey.DeleteShareGroupState,
      apiVersion: 0,
      write: writeDeleteShareGroupStateRequest,
      read: readDeleteShareGroupStateResponse,
    });
  }

  summarize(groupId: string, partitions: readonly TopicPartitionId[]): Promise<(Outcome & Partial<StateSummary>)[]> {
    return this.send(groupId, partitions, {
      apiKey: ApiKey.ReadShareGroupStateSummary,
      apiVersion: 1,
      write: writeReadShareGroupStateSummaryRequest,
      read: readReadShareGroupStateSummaryResponse,
    });
  }

  private initialize(
    groupId: string,
    partitions: readonly PartitionStart[],
    options: { keepExisting?: boolean; keepFinished?: boolean },
  ): Promise<Outcome[]> {
    const withEpoch = partitions.map((each) => ({ ...each, stateEpoch: -1 }));
    return this.send(groupId, withEpoch, {
      apiKey: ApiKey.InitializeShareGroupState,
      apiVersion: 0,
      write: (writer, request, version) =>
        writeInitializeShareGroupStateRequest(writer, { ...request, ...options }, version),
      read: readInitializeShareGroupStateResponse,
    });
  }

  /** Sends each partition to the owner of its state, and repeats those with a retriable error until the timeout. */
  private async send<P extends TopicPartitionId, R extends Outcome>(
    groupId: string,
    partitions: readonly P[],
    api: StateApi<P, R>,
  ): Promise<(R | Outcome)[]> {
    const { image, monotonicMs, timeoutMs, watch, signal } = this.context;
    const outcomes = new Map<P, R | Outcome>();
    const deadlineMs = monotonicMs() + timeoutMs;
    for (let open = partitions; open.length > 0;) {
      const calls = [...byShareStateOwner(image(), groupId, open)].map(async ([ownerId, owned]) => {
        for (let from = 0; from < owned.length; from += PARTITIONS_PER_REQUEST) {
          const some = owned.slice(from, from + PARTITIONS_PER_REQUEST);
          const results = await this.call(ownerId, groupId, some, api);
          some.forEach((each, i) =>
            outcomes.set(each, typeof results === "number" ? { errorCode: results } : results[i]!),
          );
        }
      });
      await Promise.all(calls);
      open = open.filter(
        (each) => retriable.has(outcomes.get(each)!.errorCode) && image().topicsById.has(each.topicId),
      );
      if (open.length === 0 || monotonicMs() >= deadlineMs || signal.aborted) break;
      await watch.sleep(RETRY_MS, signal);
    }
    // To a client, NOT_COORDINATOR would be about the group's coordinator.
    return partitions.map((each) => {
      const outcome = outcomes.get(each)!;
      const hasMoved = outcome.errorCode === KafkaError.NOT_COORDINATOR;
      return hasMoved ? { errorCode: KafkaError.COORDINATOR_NOT_AVAILABLE } : outcome;
    });
  }

  private async call<P extends TopicPartitionId, R>(
    ownerId: NodeId,
    groupId: string,
    partitions: readonly P[],
    { apiKey, apiVersion, write, read }: StateApi<P, R>,
  ): Promise<R[] | KafkaErrorCode> {
    if (ownerId < 0) return KafkaError.COORDINATOR_NOT_AVAILABLE;
    const { peers, nodeId, timeoutMs } = this.context;
    const writer = new Writer();
    const topics = partitions.map((each) => ({ topicId: each.topicId, partitions: [each] }));
    write(writer, { groupId, topics }, apiVersion);
    const caller = { clientId: "moldau-coordinator", principal: NODE_PRINCIPAL, clientHost: "", listener: "" };
    try {
      const reply = await peers
        .coordinator(ownerId)
        .handle(
          { apiKey, apiVersion, body: writer.toBytes(), targetNodeId: -1, byDelegationToken: false, ...caller },
          { traceparent: "", deadlineMs: timeoutMs, callerNodeId: nodeId },
        );
      if (reply.errorCode) return reply.errorCode as KafkaErrorCode;
      return read(new Reader(reply.body), apiVersion).results.flatMap((topic) => topic.partitions);
    } catch (error) {
      if (error instanceof PeerUnavailable) return KafkaError.COORDINATOR_NOT_AVAILABLE;
      throw error;
    }
  }
}
