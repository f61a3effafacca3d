import { NO_NODE } from "@moldau/base";
import { bucketClaimOf } from "@moldau/metadata";
import { encodeProgress, type EndSample, type PartitionProgress, progressPrefix, usefulSamples } from "@moldau/tiering";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { Partitions } from "../partitions/partitions";
import { withinExtended } from "./limits";
import type { SharedTiering } from "./shared";
import type { StopDeadline } from "./stop-deadline";

const INTERVAL_MS_MIN = 1000;

/**
 * Periodically writes a report to the bucket with the end offsets of the partitions that this broker leads, and how far each
 * is uploaded. A restore from the bucket uses it to tell which records were lost. A failed write only makes a restore more
 * cautious, so it is not retried.
 */
export class ProgressReports {
  readonly #shared: SharedTiering;
  readonly #partitions: Partitions;
  readonly #uploadedEndOf: (hosted: HostedPartition) => number;
  #samples = new Map<HostedPartition, EndSample[]>();
  readonly #tails = new WeakMap<HostedPartition, number | undefined>();
  #running: Promise<void> | undefined;
  #dueMs = 0;

  constructor(shared: SharedTiering, partitions: Partitions, uploadedEndOf: (hosted: HostedPartition) => number) {
    this.#shared = shared;
    this.#partitions = partitions;
    this.#uploadedEndOf = uploadedEndOf;
  }

  runIfDue(): void {
    const { clock, config, observer } = this.#shared.context;
    if (this.#running || !observer.caughtUp || clock.monotonicMs() < this.#dueMs) return;
    this.#dueMs = clock.monotonicMs() + Math.max(INTERVAL_MS_MIN, config.number("remote.log.manager.task.interval.ms"));
    this.#running = this.#write({ isFinal: false }).finally(() => (this.#running = undefined));
  }

  /** Notes the end of a partition's tail: the committed records after an open transaction, which a clean stop uploads separately. */
  noteTail(hosted: HostedPartition, endOffset: number | undefined): void {
    this.#tails.set(hosted, endOffset);
  }

  /** Call this when the logs no longer change. */
  async finish(deadline: StopDeadline): Promise<void> {
    const written = Promise.resolve(this.#running).then(() => this.#write({ isFinal: true }));
    const { uploadMs, lastUploadMs } = deadline.times;
    await withinExtended(uploadMs / 4, written, () => deadline.extensionMs(lastUploadMs + uploadMs / 4));
  }

  async #write({ isFinal }: { isFinal: boolean }): Promise<void> {
    const { context, store, signal } = this.#shared;
    const claim = bucketClaimOf(context.observer.image);
    if (!claim) return;
    const atMs = context.clock.nowMs();
    const bytes = encodeProgress({ atMs, isFinal, partitions: this.#sample(atMs) });
    const key = `${progressPrefix(claim.generation)}${context.nodeId}.json`;
    try {
      await this.#shared.requireOwnBucket();
      await store.call(signal, (objects, deadline) => objects.put(key, bytes, { signal: deadline.signal }));
    } catch (error) {
      // The uploads report a failing store.
      context.telemetry.log.debug(`cannot write ${key}: ${(error as Error).message}`);
    }
  }

  #sample(atMs: number): PartitionProgress[] {
    const { observer, nodeId } = this.#shared.context;
    const before = this.#samples;
    this.#samples = new Map();
    return [...this.#partitions.all()].flatMap((hosted) => {
      const { topicId, partition, log, replica } = hosted;
      const image = observer.image.partition(topicId, partition);
      if (!image || replica.state.role === "offline") return [];
      // The last replica to stop has already lost its leadership.
      const isLast = image.leader === NO_NODE && [...image.isr, ...image.elr].includes(nodeId);
      if (!replica.isLeader && !isLast) return [];
      const endOffset = log.logEndOffset;
      const samples = usefulSamples([...(before.get(hosted) ?? []), { endOffset, atMs }], this.#uploadedEndOf(hosted));
      this.#samples.set(hosted, samples);
      const files = log.files();
      const lastFile = files.findLast(({ sizeBytes }) => sizeBytes > 0) ?? files.at(-1)!;
      const lastOffset = replica.exportProducers().reduce((last, each) => Math.max(last, each.lastOffset), -1);
      return {
        topicId,
        partition,
        leaderEpoch: image.leaderEpoch,
        endOffset,
        uploadedOffset: this.#uploadedEndOf(hosted),
        tailOffset: this.#tails.get(hosted),
        dataEndOffset: lastOffset < 0 ? endOffset : lastOffset + 1,
        changedMs: endOffset === 0 ? 0 : Math.floor(lastFile.modifiedMs),
        earlier: samples.filter((sample) => sample.endOffset < endOffset),
      };
    });
  }
}
