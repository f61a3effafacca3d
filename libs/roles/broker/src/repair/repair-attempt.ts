import { KafkaError, kafkaErrorName, type NodeId } from "@moldau/base";
import { type RoleContext, within } from "@moldau/host";
import { emptyBatchAt } from "@moldau/record-batch";
import { type OffsetRange, type PartitionLog, type RepairPiece, StorageError } from "@moldau/segment-store";
import type { HostedPartition } from "../partitions/hosted-partition";
import { lastResort, type OfferedPiece, offeredPiece } from "./choose-piece";
import { callOf, isRunning } from "./peer-calls";

const DOWNLOAD_BYTES = 1024 * 1024;
const DOWNLOAD_WAIT_MS = 5_000;

/** The source of one attempt to repair a log: the other replicas, and then the bucket of tiered storage. */
export class RepairAttempt {
  /** Brokers that have failed to respond. They are not asked again in this attempt. */
  readonly silent = new Set<NodeId>();
  hasAcceptedLoss = false;
  readonly #log: PartitionLog;

  constructor(
    private readonly context: RoleContext<"broker">,
    private readonly hosted: HostedPartition,
    private readonly peers: readonly NodeId[],
    private readonly signal: AbortSignal,
  ) {
    this.#log = hosted.log;
  }

  /**
   * Finds records for the start of a damaged range. The piece ends at its `to`. Its `records` are undefined if no copy was
   * found, and empty if those offsets have no records.
   */
  async pieceOf(range: OffsetRange): Promise<RepairPiece> {
    const piece = await this.#find(range);
    const { logEndOffset } = this.#log;
    if (piece.records?.length !== 0 || piece.to < logEndOffset) return piece;
    // Followers and consumers reach the end of a log only through a batch.
    const last = logEndOffset - 1;
    return { ...piece, records: emptyBatchAt(last, this.#log.epochForOffset(last) ?? -1) };
  }

  async #find(range: OffsetRange): Promise<RepairPiece> {
    const offers: RepairPiece[] = [];
    for (const peerId of this.peers) {
      const offer = await this.#ask(peerId, range);
      this.signal.throwIfAborted();
      if (offer?.isLastResort === false) return offer;
      if (offer) offers.push(offer);
      else this.silent.add(peerId);
    }
    const downloaded = await this.#download(range);
    if (downloaded) return downloaded;
    const { settings, partition } = this.hosted;
    const accepted = settings.acceptedLosses.filter((loss) => loss.partition === partition);
    const piece = lastResort(range, offers, { hasAllResponses: this.silent.size === 0, accepted });
    this.hasAcceptedLoss ||= piece.records?.length === 0;
    return piece;
  }

  async #ask(peerId: NodeId, range: OffsetRange): Promise<OfferedPiece | undefined> {
    const { context, hosted } = this;
    if (this.silent.has(peerId) || !isRunning(context, peerId)) return undefined;
    try {
      const request = { topicId: hosted.topicId, partition: hosted.partition, ...range };
      const reply = await context.peers.broker(peerId).readForRepair(request, callOf(context, this.signal));
      if (reply.errorCode !== KafkaError.NONE) throw new Error(kafkaErrorName(reply.errorCode));
      const { leaderEpochs, logEndOffset, purgedOffset, config } = this.#log;
      return offeredPiece(
        { epochs: leaderEpochs.entries, logEndOffset, purgedOffset, isCompacted: config.compact },
        range,
        reply,
      );
    } catch (error) {
      context.telemetry.log.debug({ err: error, partition: hosted.name, peerId }, "cannot read records for a repair");
      return undefined;
    }
  }

  /** Reads the range from tiered storage. Only a leader can, because followers do not know the bucket's content. */
  async #download({ from, to }: OffsetRange): Promise<RepairPiece | undefined> {
    const { remote } = this.hosted;
    if (!remote?.manifest || from >= remote.manifest.endOffset) return undefined;
    const wanted = { fetchOffset: from, upToOffset: to, maxBytes: DOWNLOAD_BYTES, atLeastOne: true };
    try {
      let found = remote.read(wanted, false);
      if ("read" in found && found.loading) {
        await within(DOWNLOAD_WAIT_MS, found.loading, undefined);
        found = remote.read(wanted, false);
      }
      if (!("read" in found)) return { to: Math.min(to, found.continuesAt), records: new Uint8Array(0) };
      const records = Buffer.concat(found.read.chunks);
      found.read.release();
      return records.length > 0 ? { to: found.read.nextOffset, records } : undefined;
    } catch (error) {
      // Tiered storage reports its own failures.
      if (error instanceof StorageError) return undefined;
      throw error;
    }
  }
}
