import type { ControlMarker } from "@moldau/record-batch";
import type { ProducerSnapshotEntry } from "./producers";

/**
 * The producer id under which a snapshot stores the newest claim, since the file format has no other place for it, and a file of
 * its own would not be of the same moment as the snapshot. No producer has this id, and Kafka's brokers forget such an entry
 * after producer.id.expiration.ms. Its last offset is the marker's, its coordinator epoch the owner's.
 */
export const CLAIM_ENTRY_ID = -2;

type ClaimMarker = Extract<ControlMarker, { kind: "claim" }>;

/**
 * Decides who may write to a coordinator shard. The controller grants owner epochs. An owner's claim is a marker in the log, and
 * its appends refer to that marker. If there are several owners with one epoch (a node that lost its memory, and its earlier
 * requests in the network), the last claim applies.
 */
export class OwnerFence {
  #granted = -1;
  #claimed = -1;
  /** -1: there is no claim in this log. */
  #claimOffset = -1;
  #claimTimestamp = -1;

  grant(ownerEpoch: number): void {
    if (ownerEpoch > this.#granted) this.#granted = ownerEpoch;
  }

  /** A claim begins, and older epochs are rejected from now on. Returns false if the claim itself is too old. */
  claim(ownerEpoch: number): boolean {
    if (ownerEpoch < Math.max(this.#claimed, this.#granted)) return false;
    this.#claimed = ownerEpoch;
    return true;
  }

  /** Notes that the marker of a claim is in the log. */
  note(marker: ClaimMarker, { offset, timestamp }: { offset: number; timestamp: number }): void {
    if (marker.ownerEpoch < this.#claimed) return;
    this.#claimed = marker.ownerEpoch;
    this.#claimOffset = offset;
    this.#claimTimestamp = timestamp;
  }

  /** Why an owner's append is rejected; undefined if it is accepted. A claim's own marker refers to no earlier one. */
  refusal(append: { ownerEpoch: number; claimOffset: number; isClaim: boolean }): string | undefined {
    const { ownerEpoch, claimOffset, isClaim } = append;
    const newest = Math.max(this.#claimed, this.#granted);
    if (ownerEpoch < newest) return `owner epoch ${ownerEpoch} is fenced by ${newest}`;
    if (isClaim || claimOffset === this.#claimOffset) return undefined;
    return this.#claimOffset < 0
      ? `owner epoch ${ownerEpoch} has not claimed this shard`
      : `the claim at offset ${claimOffset} is fenced by the one at ${this.#claimOffset}`;
  }

  /** The entry for a snapshot; undefined without a claim. */
  export(): ProducerSnapshotEntry | undefined {
    if (this.#claimOffset < 0) return undefined;
    return {
      producerId: CLAIM_ENTRY_ID,
      producerEpoch: -1,
      lastSequence: -1,
      lastOffset: this.#claimOffset,
      offsetDelta: 0,
      timestamp: this.#claimTimestamp,
      coordinatorEpoch: this.#claimed,
      currentTxnFirstOffset: -1,
    };
  }

  /** Restores the state of a snapshot. Later claims follow through `note`. */
  import(entry: ProducerSnapshotEntry | undefined): void {
    this.#claimed = entry?.coordinatorEpoch ?? -1;
    this.#claimOffset = entry?.lastOffset ?? -1;
    this.#claimTimestamp = entry?.timestamp ?? -1;
  }
}
