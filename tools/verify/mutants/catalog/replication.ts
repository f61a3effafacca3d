import type { Mutant } from "../mutant";

const replica = "libs/cores/partition/src/partition-replica.ts";
const leader = "libs/cores/partition/src/leader-steps.ts";
const stream = "libs/cores/partition/src/follower-stream.ts";
const fromLeader = "libs/roles/broker/src/replication/stream/stream-from-leader.ts";
const common = { arena: "cluster", profile: "replication" } as const;

/** Faults in the replication stream. */
export const replicationMutants: readonly Mutant[] = [
  {
    ...common,
    name: "pushed-counts-as-acknowledged",
    file: stream,
    find: "this.#pushedEnd = range.endOffset;",
    replace: "this.#pushedEnd = this.follower.logEndOffset = range.endOffset;",
    also: [{ find: "logEndOffset >= this.follower.logEndOffset && ", replace: "" }],
    breaks: ["lost-write", "inconsistent-offsets", "sequence-refused"],
    why: "a batch that is pushed may never arrive",
  },
  {
    ...common,
    name: "join-skips-the-backlog",
    file: leader,
    find: "if (this.onFollowerFetch(fetch, nowMs) !== KafkaError.NONE) return undefined;",
    replace: "this.onFollowerFetch({ ...fetch, fetchOffset: this.log.readableEnd }, nowMs);",
    breaks: ["log-prefix", "lost-write"],
    direct: "a follower that joins before the end of the log gets the missing batches first",
    why: "batches that are appended between a follower's last fetch and its join would be missing in its log",
  },
  {
    ...common,
    name: "push-released-before-it-is-written",
    file: fromLeader,
    find: "if (written !== undefined) (writes ??= []).push(written);",
    replace: "",
    breaks: ["log-prefix", "lost-write"],
    why: "the log writes from the memory of the push, which the next push reuses",
  },
  {
    ...common,
    name: "dropped-partition-is-not-fetched",
    file: fromLeader,
    find: "if (followings.length > 0) this.#resumeFetching(followings);",
    replace: "",
    breaks: ["unseen-after-heal"],
    why: "a partition that has left the stream would not be replicated until its next election",
  },
  {
    ...common,
    name: "stream-outlives-leader-epoch",
    file: replica,
    find: 'this.nodeId) this.endStreams("leader-epoch-changed", nowMs);',
    replace: "this.nodeId) void 0;",
    breaks: ["lost-write", "log-prefix"],
    direct: "a stream ends with its leader epoch",
    why: "a former leader would push batches and high watermarks of a log that it has truncated",
  },
  {
    ...common,
    name: "stream-outlives-isr-membership",
    file: leader,
    find: 'this.endStreams("left-isr", nowMs, ({ follower }) => !isr.has(follower.replicaId));',
    replace: "",
    breaks: ["unseen-after-heal"],
    direct: "a stream ends when its follower leaves the ISR",
    why: "only a fetch makes a follower rejoin the ISR at once, and throttles apply to fetches only",
  },
  {
    ...common,
    name: "delayed-fetch-leaves-stream-open",
    file: leader,
    find: 'this.endStreams("follower-fetched", nowMs, (stream) => stream.follower === follower);',
    replace: "",
    breaks: ["unseen-after-heal"],
    direct: "a delayed fetch ends the stream",
    why: "a delayed fetch resets the follower's offset, and no acknowledgement of an idle partition would correct it",
  },
  {
    ...common,
    name: "diverged-follower-joins",
    file: leader,
    find: "if (divergence({ lastFetchedEpoch, fetchOffset }, join.epochEnd)) return undefined;",
    replace: "",
    breaks: ["log-prefix"],
    direct: "a follower with a diverged log cannot stream",
    why: "the follower would keep records that the leader does not have",
  },
  {
    ...common,
    name: "idle-follower-taken-for-laggard",
    file: stream,
    find: "    this.#creditIdleTime(nowMs);\n    this.#pushedEnd",
    replace: "    this.#pushedEnd",
    breaks: ["unseen-after-heal"],
    direct: "the first batch after a long pause does not shrink the ISR",
    why: "an idle partition sends no acknowledgements, so its follower would seem to have lagged all the time",
  },
  {
    ...common,
    name: "pipelined-follower-taken-for-laggard",
    file: "libs/cores/partition/src/follower-progress.ts",
    find: "if (progress.logEndOffset < follower.leaderEndAtLastFetch) return;",
    replace:
      "if (progress.logEndOffset < follower.leaderEndAtLastFetch) return void (follower.leaderEndAtLastFetch = leaderEnd);",
    breaks: ["unseen-after-heal"],
    direct: "a follower with batches in transit stays in the ISR",
    why: "under load, an acknowledgement never reaches the leader's end at the previous acknowledgement",
  },
];
