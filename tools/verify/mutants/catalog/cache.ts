import type { Mutant } from "../mutant";

const SUBSCRIPTION = "libs/roles/broker/src/subscriptions/gateway-subscription.ts";
const CACHE = "libs/cores/fetch/src/cache";
const inSimulation = { arena: "cluster", profile: "cache" } as const;
const breaks = ["stale-record", "stale-offsets", "skipped-record", "withheld-records"] as const;
const LEAVE = "if (wakeReaders) return this.#leave(subscribed.handle);";
const MAY_READ = "if (hosted.isBusy && !hosted.isMoving) return false;";

/** Each omits one invalidation of a gateway's cache, or one of the rules for a response from it. */
export const cacheMutants: readonly Mutant[] = [
  {
    name: "cache-survives-new-log-start",
    ...inSimulation,
    file: SUBSCRIPTION,
    find: LEAVE,
    replace: "if (wakeReaders && !this.#mayRead(subscribed)) return this.#leave(subscribed.handle);",
    breaks,
    why: "DeleteRecords and retention remove records without an append, which would report the new log start offset",
  },
  {
    name: "cache-survives-remote-retention",
    ...inSimulation,
    file: SUBSCRIPTION,
    find: "onTierChange: () => this.#noteChange(subscribed),",
    replace: "",
    breaks,
    why: "the log start offset of a tiered partition is in its manifest, and moves without a change of the replica",
  },
  {
    name: "cache-survives-compaction",
    ...inSimulation,
    file: "libs/drivers/segment-store/src/segment/segment-list.ts",
    find: "this.onReplacement?.();",
    replace: "if (sources.some(({ damage }) => damage.length > 0)) this.onReplacement?.();",
    breaks,
    why: "a gateway would serve the records that compaction has removed",
  },
  {
    name: "cache-survives-repair",
    ...inSimulation,
    file: "libs/drivers/segment-store/src/segment/segment-list.ts",
    find: "this.onReplacement?.();",
    replace: "if (sources.every(({ damage }) => damage.length === 0)) this.onReplacement?.();",
    breaks,
    why: "a repaired segment may lack records that it had before",
  },
  {
    name: "cache-survives-deleted-topic",
    ...inSimulation,
    file: SUBSCRIPTION,
    find: LEAVE,
    replace: "if (wakeReaders && !subscribed.hosted.isRemoved) return this.#leave(subscribed.handle);",
    also: [{ find: MAY_READ, replace: `if (hosted.isRemoved) return true;\n${MAY_READ}` }],
    breaks,
    why: "a gateway with outdated metadata would serve the old records under the name of the recreated topic",
  },
  {
    name: "cache-survives-lost-leadership",
    ...inSimulation,
    file: SUBSCRIPTION,
    find: LEAVE,
    replace: `if (subscribed.hosted.replica.state.role === "follower") return;\n${LEAVE}`,
    also: [{ find: MAY_READ, replace: `if (replica.state.role === "follower") return true;\n${MAY_READ}` }],
    breaks,
    why: "a gateway with outdated metadata would serve the former leader's offsets",
  },
  {
    name: "cache-survives-truncation",
    ...inSimulation,
    file: `${CACHE}/cached-partition.ts`,
    find: "this.ranges = new PartitionRanges(context.memory);",
    replace: `const { memory } = context;
      const last = ended.get(memory)?.get(subscribed.topicId);
      const isNewEpoch = last !== undefined && last.subscribed.leaderEpoch !== subscribed.leaderEpoch;
      this.ranges = isNewEpoch ? last.ranges : new PartitionRanges(memory);
      this.#ended = ended.set(memory, ended.get(memory) ?? new Map<string, CachedPartition>()).get(memory)!;`,
    also: [
      {
        find: "export class CachedPartition {",
        replace: `const ended = new WeakMap<object, Map<string, CachedPartition>>();
          export class CachedPartition { readonly #ended: Map<string, CachedPartition>;`,
      },
      {
        find: "this.ranges.clear();",
        replace: "if (this.highWatermark >= 0 && !this.ranges.isEmpty) this.#ended.set(this.subscribed.topicId, this);",
      },
    ],
    breaks,
    why: "after an unclean election, other records have the offsets of the truncated ones",
  },
  {
    name: "cache-serves-unconfirmed",
    ...inSimulation,
    file: `${CACHE}/cached-consumer.ts`,
    find: "subscription.confirmedMark >= wait.mark",
    replace: "subscription.confirmedMark >= 0",
    breaks,
    why: "a response would be older than its request",
  },
  {
    name: "cache-omits-aborted-transactions",
    ...inSimulation,
    file: `${CACHE}/cached-consumer.ts`,
    find: "result.aborted = abortedIn(slices);",
    replace: "abortedIn(slices);",
    breaks: ["aborted-read"],
    why: "a gateway's copy of the records needs their aborted transactions too",
  },
  {
    name: "cache-lists-ended-transactions",
    ...inSimulation,
    file: `${CACHE}/cached-range.ts`,
    find: "lastOffset: marker ?? Infinity",
    replace: "lastOffset: Math.max(marker ?? 0, Infinity)",
    breaks: ["aborted-read"],
    why: "a consumer that begins after the marker would skip the producer's next transaction",
  },
  {
    name: "cache-serves-unknown-outcomes",
    ...inSimulation,
    file: `${CACHE}/partition-ranges.ts`,
    find: "isTransactional(header.attributes))) aborted = undefined;",
    replace: "isTransactional(header.attributes))) aborted = NONE;",
    breaks: ["aborted-read"],
    why: "batches that were read above the last stable offset may have been aborted since",
  },
  {
    name: "cache-skips-gaps",
    ...inSimulation,
    file: `${CACHE}/partition-ranges.ts`,
    find: "range.fromOffset <= nextOffset &&",
    replace: "",
    breaks,
    why: "the leader has records between two ranges",
  },
];
