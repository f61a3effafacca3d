import { KafkaError, type NodeId } from "@moldau/base";
import type { KnownTransaction, OwnedShardRef, TransactionMarker } from "@moldau/contracts";
import type { HealthFinding } from "@moldau/extensions";
import type { RoleContext } from "@moldau/host";
import { GROUP_METADATA_TOPIC, isReadOnly, TRANSACTION_STATE_TOPIC } from "@moldau/metadata";
import { finding } from "@moldau/problems";
import type { BrokerCore } from "../broker-core";
import type { LossReports } from "../replication/loss-reports";
import { writeMarker } from "../requests/write-markers";
import type { HostedPartition } from "./hosted-partition";

const REVIEW_MS_MAX = 30_000;
const FINDINGS_MAX = 100;
const CALL_TIMEOUT_MS = 5_000;

interface OpenTransaction {
  readonly hosted: HostedPartition;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
}

interface Watched extends OpenTransaction {
  /** When a review first saw the transaction in this state (monotonic). */
  readonly sinceMs: number;
  isHanging: boolean;
}

/**
 * Finds and aborts the transactions that no coordinator will end, as when a power failure has kept their records but not the
 * coordinator's. KIP-890 prevents the other causes, and KIP-664 leaves this work to an operator.
 *
 * Each open transaction is watched. It counts as hanging if it has not changed between two reviews and no coordinator expects to
 * write its marker here. A hanging transaction is aborted once it has not changed for `transaction.max.timeout.ms`. A batch or
 * marker of its producer, or a new leader epoch, restarts the watch.
 *
 * Why no transaction is aborted that could still commit:
 * - A coordinator lists a partition from before its first batch until its marker is replicated. The transaction was open before the
 *   coordinators were asked and still is, so a coordinator that knew it would have listed it.
 * - Every shard must respond, from its owner in this broker's metadata. A shard that is loading, moving or offline decides nothing.
 * - A producer may add the partition after that response. Any batch that it then writes cancels the abort, since the last comparison and the
 *   append are one synchronous step. The marker keeps the producer's epoch, so a later transaction begins normally.
 * - The timeout covers producers that write before they add a partition, which `transaction.partition.verification.enable=false` allows.
 *
 * The marker of a commit may be what was lost, so each abort is stored as an incident.
 *
 * Only its owner writes to a partition of `__consumer_offsets`, so that coordinator makes the last comparison, and appends the marker.
 * The transactions of a mirrored topic belong to the coordinators of its source.
 */
export class HangingTransactions {
  readonly #timeoutMaxMs: number;
  #watched = new Map<string, Watched>();

  constructor(
    private readonly context: RoleContext<"broker">,
    private readonly core: BrokerCore,
    private readonly losses: LossReports,
  ) {
    this.#timeoutMaxMs = context.config.number("transaction.max.timeout.ms");
  }

  get reviewIntervalMs(): number {
    return Math.min(REVIEW_MS_MAX, this.#timeoutMaxMs);
  }

  async review(): Promise<void> {
    const nowMs = this.context.clock.monotonicMs();
    const before = this.#watched;
    this.#watched = new Map();
    for (const hosted of this.core.partitions.all()) {
      for (const [key, open] of openTransactionsOf(hosted))
        this.#watched.set(key, before.get(key) ?? { ...open, sinceMs: nowMs, isHanging: false });
    }
    const idle = [...this.#watched].filter(([key]) => before.has(key));
    if (idle.length === 0) return;
    const known = await this.#askCoordinators([...new Set(idle.map(([, { producerId }]) => producerId))]);
    if (known === undefined) return;
    const awaited = new Set(
      known.flatMap(({ producerId, partitions }) =>
        partitions.map((at) => `${producerId} ${at.topicId} ${at.partition}`),
      ),
    );
    for (const [key, watched] of idle) {
      const { hosted, producerId, sinceMs } = watched;
      watched.isHanging = !awaited.has(`${producerId} ${hosted.topicId} ${hosted.partition}`);
      const isDue = watched.isHanging && nowMs - sinceMs >= this.#timeoutMaxMs;
      if (isDue && openTransactionsOf(hosted).has(key)) void this.#abort(watched);
    }
  }

  findings(): HealthFinding[] {
    return [...this.#watched]
      .filter(([key, { hosted, isHanging }]) => isHanging && openTransactionsOf(hosted).has(key))
      .slice(0, FINDINGS_MAX)
      .map(([, { hosted, producerId, firstOffset }]) => {
        const { topic, partition } = hosted;
        return finding("transaction-hanging", {
          subject: topic,
          topic,
          partition,
          producerId,
          firstOffset,
          abortedAfterMs: this.#timeoutMaxMs,
        });
      });
  }

  /** Returns undefined unless every shard has responded. */
  async #askCoordinators(producerIds: number[]): Promise<KnownTransaction[] | undefined> {
    const { observer, peers, nodeId, telemetry } = this.context;
    const { image } = observer;
    const topic = image.topicsByName.get(TRANSACTION_STATE_TOPIC);
    if (topic === undefined) return [];
    const byOwner = new Map<NodeId, OwnedShardRef[]>();
    for (const partition of topic.partitions.keys()) {
      const { ownerId = -1, ownerEpoch = -1 } = image.shardOwner(topic.id, partition) ?? {};
      if (ownerId < 0) return undefined;
      byOwner.set(ownerId, [...(byOwner.get(ownerId) ?? []), { partition, ownerEpoch }]);
    }
    const call = { traceparent: "", deadlineMs: CALL_TIMEOUT_MS, callerNodeId: nodeId };
    try {
      const replies = await Promise.all(
        [...byOwner].map(async ([ownerId, shards]) =>
          peers.coordinator(ownerId).findTransactions({ producerIds, shards }, call),
        ),
      );
      const isComplete = replies.every(({ errorCode }) => errorCode === KafkaError.NONE);
      return isComplete ? replies.flatMap(({ transactions }) => transactions) : undefined;
    } catch (error) {
      telemetry.log.debug({ err: error }, "cannot ask the coordinators about open transactions");
      return undefined;
    }
  }

  /** After a failure, the transaction is still open at the next review. */
  async #abort(watched: Watched): Promise<void> {
    const { hosted, producerId, producerEpoch, coordinatorEpoch, firstOffset, lastOffset } = watched;
    const { topicId, partition } = hosted;
    // The epoch of the last coordinator neither is fenced nor fences the next one (KIP-664).
    const marker = {
      producerId,
      producerEpoch,
      coordinatorEpoch: Math.max(coordinatorEpoch, 0),
      commit: false,
      transactionVersion: 0,
      partitions: [{ topicId, partition }],
    };
    const errorCode =
      hosted.topic === GROUP_METADATA_TOPIC
        ? await this.#sendToOwner(hosted, marker)
        : (await writeMarker(this.core, hosted, marker, CALL_TIMEOUT_MS)).errorCode;
    // A marker that has timed out takes effect too, if it is in the log.
    const isOpen = [...hosted.replica.producers.export()].some(
      (each) => each.producerId === producerId && each.currentTxnFirstOffset === firstOffset,
    );
    if (isOpen || errorCode === KafkaError.INVALID_PRODUCER_EPOCH) return;
    this.context.telemetry.log.warn(
      { partition: hosted.name, producerId, producerEpoch, firstOffset, lastOffset },
      "aborted a transaction that no coordinator knows",
    );
    await this.losses.report({ topicId, partition, from: firstOffset, to: lastOffset + 1, isAborted: true });
  }

  async #sendToOwner({ topicId, partition }: HostedPartition, marker: TransactionMarker): Promise<number> {
    const { observer, peers, nodeId, telemetry } = this.context;
    const ownerId = observer.image.shardOwner(topicId, partition)?.ownerId ?? -1;
    if (ownerId < 0) return KafkaError.COORDINATOR_NOT_AVAILABLE;
    const request = { markers: [{ ...marker, idleMs: this.#timeoutMaxMs }], timeoutMs: CALL_TIMEOUT_MS };
    const call = { traceparent: "", deadlineMs: CALL_TIMEOUT_MS, callerNodeId: nodeId };
    try {
      return (await peers.coordinator(ownerId).writeMarkers(request, call)).markers[0]!.partitions[0]!.errorCode;
    } catch (error) {
      telemetry.log.debug({ err: error }, "cannot ask a coordinator to abort a transaction");
      return KafkaError.COORDINATOR_NOT_AVAILABLE;
    }
  }
}

/** The open transactions of a leader, by a key that changes with each batch or marker of their producer, and with the leader epoch. */
function openTransactionsOf(hosted: HostedPartition): Map<string, OpenTransaction> {
  const { replica, topicId, partition } = hosted;
  const open = new Map<string, OpenTransaction>();
  if (!replica.isLeader || replica.lastStableOffset >= replica.highWatermark) return open;
  if (hosted.isRemoved || isReadOnly(hosted.mirror?.topic)) return open;
  for (const { currentTxnFirstOffset: firstOffset, ...producer } of replica.producers.export()) {
    if (firstOffset < 0) continue;
    const { producerId, producerEpoch, lastOffset } = producer;
    const key = [topicId, partition, replica.leaderEpoch, producerId, producerEpoch, firstOffset, lastOffset].join();
    open.set(key, { ...producer, hosted, firstOffset });
  }
  return open;
}
