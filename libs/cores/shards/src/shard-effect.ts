import type { KafkaErrorCode } from "@moldau/base";
import type { CallId } from "./shard-machine";

/** What the driver has to do, in this order. At most one claim, read or append is in progress. */
export type ShardEffect<Reply, Entry, Event> =
  /** Claim the partition at its leader, then call `onClaimed`. */
  | { readonly do: "claim" }
  /** Read entries from `offset` up to `endOffset` (exclusive), then call `onEntries`. */
  | { readonly do: "read"; readonly offset: number; readonly endOffset: number }
  /** The log is replayed; requests are served from now on. */
  | { readonly do: "open" }
  /** Append as one batch, then call `onAppended`, `onRefused` or `onUnknownOutcome`. */
  | { readonly do: "append"; readonly entries: readonly Entry[] }
  | { readonly do: "reply"; readonly call: CallId; readonly reply: Reply }
  /** The call was not decided: the client has to retry, perhaps at another coordinator. */
  | { readonly do: "refuse"; readonly call: CallId; readonly error: KafkaErrorCode }
  | { readonly do: "report"; readonly event: Event };
