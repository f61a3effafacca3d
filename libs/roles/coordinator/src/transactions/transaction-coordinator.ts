import { setMaxListeners } from "node:events";
import { backoffMs, KafkaError, type NodeId } from "@moldau/base";
import type { ProducerIds } from "@moldau/host";
import { bucketClaimOf, type MetadataDelta, type MetadataImage } from "@moldau/metadata";
import type { PeersOf } from "@moldau/rpc";
import { type Logger, rateLimited } from "@moldau/telemetry";
import type { NeedsProducerId, TransactionCalls, TransactionConfig, TransactionEvent } from "@moldau/transactions";
import { ImageWatch } from "../image-watch";
import { AwaitedCommits } from "./awaited-commits";
import { logTransactionEvent } from "./log-transaction-event";
import { MarkerSender } from "./marker-sender";
import type { Answer, Refusal } from "../shards/owned-shard";
import type { MarkerWrite, RequestTiming } from "../shards/request-timing";
import { OwnedShards } from "../shards/owned-shards";
import type { ShardIdentity } from "../shards/shard-log";
import { transactionKind, type TransactionShards } from "./transaction-kind";

export interface TransactionCoordinatorContext {
  readonly nodeId: NodeId;
  readonly peers: PeersOf<"coordinator">;
  image(): MetadataImage;
  readonly log: Logger;
  readonly config: TransactionConfig;
  readonly producerIds: Pick<ProducerIds, "take">;
  readonly loadBytes: number;
  readonly appendTimeoutMs: number;
  nowMs(): number;
  monotonicMs(): number;
  /** A transaction is complete: its markers are written. */
  onCompleted(): void;
}

type EndTransaction = Extract<TransactionEvent, { event: "end transaction" }>;

/**
 * The transactions of the shards that this node owns. When a shard has decided an outcome, this class has the markers written and then
 * reports that to the shard.
 */
export class TransactionCoordinator {
  readonly shards: TransactionShards;
  readonly commits = new AwaitedCommits();
  private readonly watch = new ImageWatch();
  private readonly stopping = new AbortController();
  private readonly markers: MarkerSender;
  /** Transactions whose markers are being written. A shard that is loaded again reports them again. */
  private readonly ending = new Set<string>();
  private readonly timing: RequestTiming | undefined = undefined;

  constructor(private readonly context: TransactionCoordinatorContext) {
    // Every marker that waits for a retry listens.
    setMaxListeners(0, this.stopping.signal);
    this.markers = new MarkerSender({ ...context, watch: this.watch }, this.stopping.signal);
    this.shards = new OwnedShards(transactionKind(context.config), {
      ...context,
      onEvent: (event, shard, signal) => this.onEvent(event, shard, signal),
    });
  }

  /** Number of decided transactions whose markers are not all written. */
  get endingCount(): number {
    return this.ending.size;
  }

  onImage(delta: MetadataDelta, image: MetadataImage): void {
    this.shards.onImage(delta, image);
    this.watch.changed();
  }

  /** Returns a view for one request, as `OwnedShards.timedBy` does. */
  timedBy(timing: RequestTiming): this {
    return Object.assign(Object.create(this) as this, { shards: this.shards.timedBy(timing), timing });
  }

  /** Makes a call that may need a new producer id. Few do, so an id is taken only if the shard asks for it. */
  async askWithProducerId<K extends "initProducerId" | "endTxn">(
    transactionalId: string,
    call: K,
    ask: TransactionCalls[K]["ask"],
    signal: AbortSignal | undefined,
  ): Promise<Answer<Exclude<TransactionCalls[K]["reply"], NeedsProducerId>>> {
    let answer = await this.shards.ask(transactionalId, call, ask, signal);
    if ("reply" in answer && "needsProducerId" in answer.reply) {
      let newProducerId: number;
      try {
        newProducerId = await this.context.producerIds.take();
      } catch (error) {
        rateLimited(this.context.log).warn(
          { err: error, transactionalId },
          "no producer id: the controller did not allocate a block",
        );
        return { refused: KafkaError.COORDINATOR_NOT_AVAILABLE };
      }
      answer = await this.shards.ask(transactionalId, call, { ...ask, newProducerId }, signal);
    }
    return answer as { reply: Exclude<TransactionCalls[K]["reply"], NeedsProducerId> } | Refusal;
  }

  /**
   * Handles EndTxn. The response normally follows the decision. In a cluster with tiered storage, a commit also waits for
   * its markers, because a restore from the bucket has only those.
   */
  endTransaction(ask: TransactionCalls["endTxn"]["ask"], signal: AbortSignal | undefined) {
    const { transactionalId, committed } = ask.body;
    const decide = () => this.askWithProducerId(transactionalId, "endTxn", ask, signal);
    const awaitsMarkers = committed && bucketClaimOf(this.context.image()) !== undefined;
    if (!awaitsMarkers) return decide();
    return this.commits.commit(transactionalId, decide, () => {
      const startMs = this.context.monotonicMs();
      return (last) => this.timing?.addMarkers(this.context.monotonicMs() - startMs, last);
    });
  }

  stop(): void {
    this.stopping.abort();
    this.shards.stop();
  }

  private onEvent(event: TransactionEvent, shard: ShardIdentity, signal: AbortSignal): void {
    if (event.event === "transaction completed") this.context.onCompleted();
    if (event.event !== "end transaction") return logTransactionEvent(this.context.log, event);
    const key = keyOf(event, shard);
    if (this.ending.has(key)) return;
    this.ending.add(key);
    this.end(event, shard, signal)
      .catch((error: unknown) => {
        const { transactionalId, producerId, producerEpoch } = event;
        rateLimited(this.context.log).error(
          { err: error, transactionalId, producerId, producerEpoch },
          "the markers of a transaction could not be written",
        );
      })
      .finally(() => this.ending.delete(key));
  }

  private async end(event: EndTransaction, shard: ShardIdentity, signal: AbortSignal): Promise<void> {
    const { transactionalId, producerId, producerEpoch, decidedMs, partitions } = event;
    const each = partitions.flatMap(({ topic, partitions: numbers }) =>
      numbers.map((partition) => ({ topic, partition })),
    );
    const last: MarkerWrite = { leaderId: undefined, phases: undefined };
    const decided = { ...event, coordinatorEpoch: shard.ownerEpoch, partitions: each };
    const writing = this.markers.write(decided, signal, last);
    await this.commits.track(
      transactionalId,
      writing.then(() => !signal.aborted),
      last,
    );
    const ask = { transactionalId, producerId, producerEpoch, decidedMs, partitions };
    for (let attempt = 0; !signal.aborted; attempt++) {
      const answer = await this.shards.askPartition(shard.partition, "markersWritten", ask);
      if (!("refused" in answer)) return;
      // The shard is being loaded again. Afterwards it accepts the report; its repeated event is ignored meanwhile.
      await this.watch.sleep(backoffMs({ firstMs: 20, maxMs: 1_000 }, attempt, Math.random()), signal);
    }
  }
}

/** Identifies one end of a transaction; before transactions v2, successive transactions have the same epoch. */
export function keyOf(event: EndTransaction, { partition, ownerEpoch }: ShardIdentity): string {
  const { transactionalId, producerId, producerEpoch, decidedMs } = event;
  return [partition, ownerEpoch, producerId, producerEpoch, decidedMs, transactionalId].join();
}
