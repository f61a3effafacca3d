// The warnings of moldau/streams, by their codes. They are events, and each message describes its own occasion.
import type { IncidentId } from "../incidents";
import type { Declaration } from "../problem";

interface StreamsProblem extends Declaration {
  /** The incident that it opens, unless it is known to be lossless. */
  readonly incident?: IncidentId;
}

const RESET = "streams/running.md#resetting-an-application";

export const STREAMS_WARNINGS = {
  RETRY: {
    cause: "A request has failed, and is repeated.",
    remedy: "If it recurs, restore the cluster or the service that the message names.",
  },
  ROLLED_BACK: {
    cause: "Uncommitted work was discarded, and its input is processed again.",
    remedy: "If it recurs, correct the cause in the message.",
  },
  OFFSET_RESET: {
    incident: "lost-input",
    cause: "A committed offset no longer exists, so `offsetReset` applies, or an input was truncated below it.",
    remedy: "Raise the retention of the input and of the offsets. If records were skipped, reset the application.",
    page: RESET,
  },
  STATE_REBUILT: {
    cause: "Local state was discarded, and is restored from the changelog.",
    remedy: "Wait for the restoration. If it recurs, keep `stateDir` on a writable disk that outlasts restarts.",
  },
  STATE_LOST: {
    incident: "lost-state",
    cause: "A changelog was deleted or truncated, or a store without one is outdated.",
    remedy: "Reset the application.",
    page: RESET,
  },
  TOPICS: {
    cause: "A topic has changed, or an internal topic is unused or cannot be purged.",
    remedy: "Delete an unused topic, or correct the setting or permission that the message names.",
  },
  VERSION: {
    cause: "Other instances run another version of the topology, so this one has no tasks.",
    remedy: "Finish the deployment, so that all instances run one version.",
  },
  BLOCKED: {
    cause: "Synchronous work has outlasted a timeout, and is repeated with longer timeouts.",
    remedy: "Shorten the work, move it to an asynchronous operator, or raise the timeouts.",
  },
  NO_TRANSACTIONS: {
    cause: "With at-least-once, the cluster does not permit the transactions that keep changelogs consistent.",
    remedy:
      "Grant the application its transactional ids, or give the cluster enough brokers for a transaction coordinator.",
  },
  LATE_RECORD: {
    incident: "late-records",
    cause: "A record has come after its grace period.",
    remedy: "Lengthen the grace period, or keep such records with `lateRecordTopic`.",
    page: "streams/time.md",
  },
  UNMERGED_INPUT: {
    incident: "unmerged-input",
    cause: "A late record was dropped, and its topic has too many writers to be merged by time.",
    remedy: "Lengthen the grace period, and reset the application.",
    page: "streams/time.md#limits",
  },
  FUTURE_TIMESTAMP: {
    cause: "A timestamp is too far ahead to advance stream time.",
    remedy: "Correct the producer's clock, or the timestamp extractor.",
    page: "streams/time.md",
  },
  WAITING: {
    cause: "A task has waited a minute for an upstream task.",
    remedy: "Resume or repair the upstream task that the message names, or end the open transaction in its input.",
    page: "streams/time.md",
  },
  LISTENER: {
    cause: "A listener, a query or the `close` of a processor has thrown.",
    remedy: "Correct that function.",
  },
} as const satisfies Record<string, StreamsProblem>;
