import type { KafkaErrorCode } from "@moldau/base";
import type { SharePartitionKey, ShareSnapshot } from "./share-state-record";
import type { StateBatch } from "./state-batches";

/** The outcome for one partition, with the fields of Kafka's responses. */
export interface StateResult {
  readonly errorCode: KafkaErrorCode;
  readonly errorMessage?: string;
}

export type StateSummary = Pick<ShareSnapshot, "stateEpoch" | "leaderEpoch" | "startOffset" | "deliveryCompleteCount">;

/** An unclean election, after which the partition has continued at `offset`. */
export interface ShareRewind {
  readonly leaderEpoch: number;
  readonly atMs: number;
  readonly offset: number;
}

/** Requests to a shard of share state, and their replies. An epoch of -1 skips the check of that epoch. */
export interface ShareStateCalls {
  /**
   * Replaces the state by an empty one at `startOffset`. With `stateEpoch` -1, the shard chooses a new epoch.
   *
   * - With `keepExisting`, existing state is left alone, so that a repeated or late request is harmless.
   * - With `keepFinished`, the records from `startOffset` on keep their state, unless the start offset moves back.
   * - They also keep it in a reset with `stateEpoch` -1 that skips only the first unfinished record. An operator can
   *   thus skip one bad record without a second delivery of the finished ones after it.
   */
  initialize: {
    ask: {
      key: SharePartitionKey;
      stateEpoch: number;
      startOffset: number;
      keepExisting: boolean;
      keepFinished?: boolean;
    };
    reply: StateResult;
  };
  /**
   * Stores a newer leader epoch, which fences the writes of former leaders. With `pageOffset`, returns one page of the ranges
   * from that record offset on. `isPage` confirms it, because a leader of release 0.7 otherwise limits the size of the state.
   * If no leader has read the state since the election of one of the `rewinds`, the state is first truncated at that rewind's
   * offset.
   */
  read: {
    ask: { key: SharePartitionKey; leaderEpoch: number; pageOffset?: number; rewinds?: readonly ShareRewind[] };
    reply: StateResult &
      Partial<
        Pick<ShareSnapshot, "stateEpoch" | "startOffset" | "stateBatches"> & { isPage: boolean; hasMore: boolean }
      >;
  };
  write: { ask: { key: SharePartitionKey; stateBatches: readonly StateBatch[] } & StateSummary; reply: StateResult };
  delete: { ask: { key: SharePartitionKey }; reply: StateResult };
  /** A share-partition without state has start offset -1. */
  summarize: { ask: { key: SharePartitionKey }; reply: StateResult & Partial<StateSummary> };
  keys: { ask: object; reply: SharePartitionKey[] };
  /**
   * Writes a snapshot of each of these share-partitions, or a tombstone if its topic was deleted, so that older records
   * are no longer needed. Also keeps the highest state epoch, so call it even without keys.
   * Returns how many keys, from the first on, are complete. If the next key is written in part, the next call passes `fromOffset`.
   */
  rewrite: {
    ask: { keys: readonly SharePartitionKey[]; fromOffset?: number | undefined };
    reply: { count: number; fromOffset?: number };
  };
}

export type ShareStateRequest = {
  [K in keyof ShareStateCalls]: { readonly call: K } & ShareStateCalls[K]["ask"];
}[keyof ShareStateCalls];
export type ShareStateReply = ShareStateCalls[keyof ShareStateCalls]["reply"];

export type ShareStateEvent =
  /** The driver should rewrite all snapshots and then delete the log below them. */
  | { readonly event: "pruning is due" }
  /** The group had received the records from `from` up to `to`, which are lost. The driver should store an incident. */
  | { readonly event: "state was cut"; readonly key: SharePartitionKey; readonly from: number; readonly to: number };
