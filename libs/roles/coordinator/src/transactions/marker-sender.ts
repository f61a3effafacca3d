import { assert, backoffMs, KafkaError, kafkaErrorName, type NodeId, offAbort, onAbort, type Uuid } from "@moldau/base";
import type { TransactionMarker, WriteMarkersReply, WriteMarkersRequest } from "@moldau/contracts";
import { GROUP_METADATA_TOPIC, type MetadataImage } from "@moldau/metadata";
import type { PeersOf } from "@moldau/rpc";
import type { Logger } from "@moldau/telemetry";
import type { ImageWatch } from "../image-watch";
import type { MarkerWrite } from "../shards/request-timing";

/** A transaction whose outcome is committed. Each of its partitions needs a marker. */
export interface DecidedTransaction {
  readonly transactionalId: string;
  readonly producerId: number;
  /** Epoch of the markers. */
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  readonly commit: boolean;
  readonly transactionVersion: number;
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
}

export interface MarkerSenderContext {
  readonly nodeId: NodeId;
  readonly peers: PeersOf<"coordinator">;
  image(): MetadataImage;
  readonly watch: ImageWatch;
  readonly log: Logger;
}

/** A marker for one partition that is not written yet. */
interface PendingMarker {
  readonly of: Job;
  readonly topic: string;
  readonly partition: number;
  attempts: number;
}

interface Job {
  readonly transaction: DecidedTransaction;
  /** The number of partitions whose marker is not settled yet. */
  left: number;
  /** Aborted when this node loses the shard; the next owner writes the markers. */
  readonly signal: AbortSignal;
  readonly done: () => void;
  /** The leader of each partition whose marker is not settled yet. */
  readonly nodes: Map<PendingMarker, NodeId>;
  readonly last: MarkerWrite;
}

/**
 * Markers for one node. Brokers write them into partitions that they lead; coordinators write them into the shards of groups that they
 * own, because a marker from another writer could precede offsets that the owner has decided but not appended yet.
 */
interface MarkerQueue {
  readonly nodeId: NodeId;
  readonly isCoordinator: boolean;
  waiting: PendingMarker[];
  underWay: boolean;
}

/** Limit per request. */
const MARKERS_PER_REQUEST = 1_000;
/** The maximum number of markers queued in one event-loop iteration. */
const ROUTED_PER_TURN = 5_000;
const WRITE_TIMEOUT_MS = 5_000;
const BACKOFF = { firstMs: 5, maxMs: 250 };
/** After this many attempts, a warning is logged. */
const ATTEMPTS_BEFORE_WARNING = 20;

/** Codes after which a partition needs no further marker: written, or a newer epoch of the producer or coordinator is there. */
const settled: ReadonlySet<number> = new Set([
  KafkaError.NONE,
  KafkaError.INVALID_PRODUCER_EPOCH,
  KafkaError.TRANSACTION_COORDINATOR_FENCED,
]);

/**
 * Writes the markers of decided transactions into all of their partitions, retrying until it succeeds. There is one request at a time
 * per node; markers that are added meanwhile are combined in the next. Partitions of deleted topics need none.
 * Source: Kafka's TransactionMarkerChannelManager.
 *
 * Each marker is in one place at a time:
 * - queued → sent: its node has no other request in progress.
 * - sent → pausing → queued: the request has failed, or its outcome is unknown. The marker is routed again with the
 *   latest metadata.
 * - sent → settled: it is written, or the partition has seen a later epoch.
 * - queued → settled: the topic was deleted.
 *
 * A transaction is complete only when all its markers are settled, so none is left open in a partition. Repeating a
 * marker is harmless while the transaction is not complete, because its producer cannot begin another one.
 */
export class MarkerSender {
  private readonly queues = new Map<string, MarkerQueue>();

  constructor(
    private readonly context: MarkerSenderContext,
    private readonly signal: AbortSignal,
  ) {}

  /**
   * Resolves when every partition has its marker, or when `signal` is aborted. Until then, `last` names a leader that has not
   * responded; afterwards it has the last reply.
   */
  async write(
    transaction: DecidedTransaction,
    signal: AbortSignal,
    last: MarkerWrite = { leaderId: undefined, phases: undefined },
  ): Promise<void> {
    const { partitions } = transaction;
    if (partitions.length === 0 || signal.aborted) return;
    const { promise: written, resolve: done } = Promise.withResolvers<void>();
    const job: Job = { transaction, left: partitions.length, signal, done, nodes: new Map(), last };
    onAbort(signal, done);
    for (const [at, { topic, partition }] of partitions.entries()) {
      if (at > 0 && at % ROUTED_PER_TURN === 0) await new Promise((resolve) => setImmediate(resolve));
      this.route({ of: job, topic, partition, attempts: 0 });
    }
    await written;
    offAbort(signal, done);
  }

  private route(marker: PendingMarker): void {
    if (this.isOver(marker)) return;
    const image = this.context.image();
    const topic = image.topicsByName.get(marker.topic);
    const state = topic?.partitions[marker.partition];
    if (topic === undefined || state === undefined) return this.settle(marker);
    const isCoordinator = marker.topic === GROUP_METADATA_TOPIC;
    const nodeId = isCoordinator ? (image.shardOwner(topic.id, marker.partition)?.ownerId ?? -1) : state.leader;
    if (nodeId < 0) return this.retryLater(marker, "the partition has no leader or owner");
    const key = `${isCoordinator ? "c" : "b"}${nodeId}`;
    let queue = this.queues.get(key);
    if (queue === undefined) {
      queue = { nodeId, isCoordinator, waiting: [], underWay: false };
      this.queues.set(key, queue);
    }
    queue.waiting.push(marker);
    if (!isCoordinator) marker.of.nodes.set(marker, (marker.of.last.leaderId = nodeId));
    if (!queue.underWay) {
      queue.underWay = true;
      // The request is deferred, so that it includes the markers that are added in the same event-loop iteration.
      queueMicrotask(() => void this.sendAll(key, queue));
    }
  }

  private async sendAll(key: string, queue: MarkerQueue): Promise<void> {
    while (queue.waiting.length > 0 && !this.signal.aborted) {
      const pending = queue.waiting.splice(0, MARKERS_PER_REQUEST).filter((marker) => !this.isOver(marker));
      if (pending.length > 0) await this.send(queue, pending);
    }
    assert(this.queues.get(key) === queue, "a node has two queues of markers");
    queue.underWay = false;
    this.queues.delete(key);
  }

  private async send(queue: MarkerQueue, pending: readonly PendingMarker[]): Promise<void> {
    const { peers, nodeId } = this.context;
    const byJob = new Map<Job, { marker: PendingMarker; topicId: Uuid }[]>();
    for (const marker of pending) {
      const topicId = this.context.image().topicsByName.get(marker.topic)?.id;
      if (topicId === undefined) {
        this.settle(marker);
        continue;
      }
      const partitions = byJob.get(marker.of);
      if (partitions === undefined) byJob.set(marker.of, [{ marker, topicId }]);
      else partitions.push({ marker, topicId });
    }
    const sent = [...byJob];
    if (sent.length === 0) return;
    const request: WriteMarkersRequest = {
      timeoutMs: WRITE_TIMEOUT_MS,
      markers: sent.map(([{ transaction }, partitions]) => ({
        ...markerOf(transaction),
        partitions: partitions.map(({ marker: { partition }, topicId }) => ({ topicId, partition })),
      })),
    };
    const call = { traceparent: "", deadlineMs: WRITE_TIMEOUT_MS + 1_000, callerNodeId: nodeId, signal: this.signal };
    let reply: WriteMarkersReply;
    try {
      const at = queue.isCoordinator ? peers.coordinator(queue.nodeId) : peers.broker(queue.nodeId);
      reply = await at.writeMarkers(request, call);
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error);
      for (const [, partitions] of sent) for (const { marker } of partitions) this.retryLater(marker, why);
      return;
    }
    sent.forEach(([{ nodes, last }, partitions], job) => {
      partitions.forEach(({ marker }, index) => {
        const errorCode = reply.markers[job]?.partitions[index]?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR;
        if (settled.has(errorCode)) this.settle(marker);
        else this.retryLater(marker, kafkaErrorName(errorCode));
      });
      if (queue.isCoordinator) return;
      last.leaderId = nodes.values().next().value ?? queue.nodeId;
      last.phases = last.leaderId === queue.nodeId ? reply.phases : undefined;
    });
  }

  /** Retries after a pause, or earlier if the metadata changes. */
  private retryLater(marker: PendingMarker, why: string): void {
    const { watch, log } = this.context;
    const attempt = marker.attempts++;
    const { transactionalId, producerId, commit } = marker.of.transaction;
    const { topic, partition } = marker;
    log[attempt === ATTEMPTS_BEFORE_WARNING ? "warn" : "debug"](
      { transactionalId, producerId, commit, topic, partition, attempt },
      `a transaction marker is not written yet: ${why}`,
    );
    const pauseMs = backoffMs(BACKOFF, attempt, Math.random());
    void watch.sleep(pauseMs, this.signal).then(() => this.route(marker));
  }

  private settle(marker: PendingMarker): void {
    assert(marker.of.left > 0, "more markers are settled than the transaction has partitions");
    marker.of.nodes.delete(marker);
    if (--marker.of.left === 0) marker.of.done();
  }

  private isOver({ of: { signal } }: PendingMarker): boolean {
    return this.signal.aborted || signal.aborted;
  }
}

function markerOf(transaction: DecidedTransaction): Omit<TransactionMarker, "partitions"> {
  const { producerId, producerEpoch, coordinatorEpoch, commit, transactionVersion } = transaction;
  return { producerId, producerEpoch, coordinatorEpoch, commit, transactionVersion };
}
