import type { ControlMarker } from "@moldau/record-batch";
import type { ProducerSnapshotEntry } from "./producers";

/**
 * The producer id under which a producer snapshot stores the newest claim. The file format has no other place for the claim, and
 * a separate file would not be written atomically with the snapshot. No producer has this id, and Kafka's brokers forget such an
 * entry after producer.id.expiration.ms. The entry's last offset is the offset of the claim's marker, and its coordinator epoch
 * is the owner epoch.
 */
export const CLAIM_ENTRY_ID = -2;

type ClaimMarker = Extract<ControlMarker, { kind: "claim" }>;

/**
 * Decides which coordinator may write to a coordinator shard. The controller grants owner epochs. An owner claims the shard by
 * writing a control marker to its log, and each of its appends refers to that marker. One epoch can have several claims, for
 * example if a node has lost its memory while its earlier requests are still in the network. The last claim then applies.
 */
export class OwnerFence {
  /** The highest owner epochs that the controller has granted and that an owner has claimed; -1 if there is none. */
  #granted = -1;
  #claimed = -1;
  /** The offset of the last claim's marker, or -1 if this log has no claim. */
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
