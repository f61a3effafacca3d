// Finds and corrects wrong entries of the leader epoch file during the check of a segment.
import { type BatchHeader, lastOffset } from "@moldau/record-batch";
import type { LeaderEpochs } from "../files/leader-epochs";
import type { OffsetRange } from "./damaged-part";

/**
 * Compares the leader epochs of a segment's batches with those of the log. Two batches in a row that agree with each other refute
 * the epoch file. A single batch is as likely to be corrupt itself.
 */
export class EpochWalk {
  readonly #contradictions: (OffsetRange & { epoch: number; batches: number })[] = [];
  #didContradict = false;

  constructor(private readonly epochs: LeaderEpochs) {}

  add(header: BatchHeader): void {
    const { baseOffset: from, partitionLeaderEpoch: epoch } = header;
    const run = this.#didContradict ? this.#contradictions.at(-1) : undefined;
    this.#didContradict = epoch >= 0 && epoch !== (this.epochs.epochForOffset(from) ?? epoch);
    if (!this.#didContradict) return;
    const to = lastOffset(header) + 1;
    if (run?.epoch === epoch && from >= run.to) Object.assign(run, { to, batches: run.batches + 1 });
    else this.#contradictions.push({ from, to, epoch, batches: 1 });
  }

  /** Returns whether the epochs of the log have changed. */
  correctEpochs(): boolean {
    const { epochs } = this;
    const before = epochs.entries;
    for (const { from, to, epoch, batches } of this.#contradictions) {
      // The entries cannot describe a log whose epochs decrease.
      const next = epochs.entries.find(({ startOffset }) => startOffset > from) ?? epochs.latest();
      if (batches > 1 && next && epoch <= next.epoch) epochs.include(epoch, from, to);
    }
    return epochs.entries !== before;
  }
}
