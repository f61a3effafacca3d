import type { NodeId, Uuid } from "@moldau/base";
import type { Call } from "../requests/call";

/** A partition that a session fetches from. */
export interface SessionPartition {
  /** `partitionKey` of the two following fields. */
  readonly key: string;
  readonly topicId: Uuid;
  readonly partition: number;
  /** The leader has not seen a fetch of this session for the partition yet. */
  isNew: boolean;
  /** The next response lists the partition even without records: it was just added, or it had an error. */
  mustRespond: boolean;
}

/** What a session needs of the connection that has opened it. */
export type SessionConnection = Pick<Call, "client" | "channel">;

/** A member's share session with one broker (KIP-932): its epoch, its partitions, and whether it holds records. */
export class ShareSession {
  /** The epoch of the next request. */
  epoch = 1;
  readonly partitions = new Map<string, SessionPartition>();
  requestsInProgress = 0;
  hasEnded = false;
  /** When the session has noticed that its connection is to be closed. Unit: monotonic ms. */
  leavingSinceMs: number | undefined;
  /** The latest time at which the locks expire, for each partition with acquired records. Unit: monotonic ms. */
  readonly #heldUntilMs = new Map<string, number>();

  constructor(
    readonly id: { readonly key: string; readonly groupId: string; readonly memberId: string; readonly holder: string },
    /** The broker of the session. At a bootstrap port it is the leader of the first partition, and undefined until then. */
    public brokerId: NodeId | undefined,
    public connection: SessionConnection,
  ) {}

  /** Whether closing the connection now could repeat a job. */
  isNeeded(nowMs: number): boolean {
    return this.requestsInProgress > 0 || this.holdsRecords(nowMs);
  }

  holdsRecords(nowMs: number): boolean {
    for (const untilMs of this.#heldUntilMs.values()) if (untilMs > nowMs) return true;
    return false;
  }

  /** `untilMs` is undefined if the session holds no record of the partition. */
  noteHeld(key: string, untilMs: number | undefined): void {
    if (untilMs === undefined) this.#heldUntilMs.delete(key);
    else this.#heldUntilMs.set(key, untilMs);
  }

  /** Source: ShareRequestMetadata.nextEpoch. */
  advance(): void {
    this.epoch = this.epoch === 0x7fff_ffff ? 1 : this.epoch + 1;
  }
}
