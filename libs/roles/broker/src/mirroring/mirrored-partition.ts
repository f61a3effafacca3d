import type { LettersOutcome, WaitingLetters } from "@moldau/contracts";
import type { MirroredTopic } from "@moldau/metadata";
import { SourceWatch } from "@moldau/mirror";
import type { PartitionReplica, Seal } from "@moldau/partition";
import type { BatchHeader } from "@moldau/record-batch";

/** What a replica knows about the mirror that its topic belongs to. */
export class MirroredPartition {
  /** The producers whose transactions this leader's seal has aborted. */
  abortedProducerIds: number[] = [];
  /** The header of the last batch that this leader has copied. */
  lastCopied: { header: BatchHeader; bytes: Uint8Array } | undefined;
  /** The dead letters that wait for the source, by id. `batch` is set until a gateway takes it. */
  readonly letters = new Map<number, { batch: Uint8Array | undefined; done(outcome: LettersOutcome): void }>();
  #watch: SourceWatch | undefined;

  constructor(public topic: MirroredTopic) {}

  /** Returns the leader's watch on the source. `nowMs` is monotonic. */
  watch(nowMs: number): SourceWatch {
    return (this.#watch ??= new SourceWatch(nowMs));
  }

  /** Returns the dead letters that no gateway has taken yet, and marks them as taken. */
  takeLetters(): WaitingLetters[] {
    return [...this.letters].flatMap(([id, waiting]) => {
      const { batch } = waiting;
      waiting.batch = undefined;
      return batch ? { id, batch } : [];
    });
  }

  /** Forgets what this replica has observed as the leader, because another leader may append batches that it does not examine. */
  forgetLeadership(): void {
    this.#watch = undefined;
    this.lastCopied = undefined;
  }
}

/**
 * Returns the seal of the topic's takeover, if it is completely written. A seal is the control records that separate the source's
 * records from this cluster's own.
 */
export function ownSeal(hosted: {
  replica: PartitionReplica;
  mirror: MirroredPartition | undefined;
}): Seal | undefined {
  const { seal } = hosted.replica;
  return seal !== undefined && seal.sealId === hosted.mirror?.topic.sealId && seal.lastOffset >= 0 ? seal : undefined;
}
