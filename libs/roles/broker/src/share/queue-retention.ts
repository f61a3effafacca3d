// Retention deletes no unfinished job of a queue. When records have expired, the leader first turns the waiting jobs among them into
// dead letters, and a later retention check deletes what the queue has finished by then. Followers adopt the leader's log start offset.
// A queue is a share group with a dead-letter topic, and its records are jobs. Clients declare queues as workload records in
// the metadata.
import { shareGroupConfigOf } from "@moldau/config";
import type { WorkloadRecord } from "@moldau/extensions";
import type { RoleContext } from "@moldau/host";
import { type MetadataImage, workloadOf, workloadsOf } from "@moldau/metadata";
import type { PartitionLog } from "@moldau/segment-store";
import { tenantOf } from "@moldau/tenants";
import type { BrokerCore } from "../broker-core";
import type { HostedPartition } from "../partitions/hosted-partition";
import { type DurableRecords, nowOf, sleep } from "./durable-records";
import { LedSharePartition } from "./led-share-partition";
import { reportLostJobs } from "./lost-jobs-incident";
import { readPage } from "./read-page";
import type { ShareHost } from "./share-host";
import type { SharePartitions } from "./share-partitions";

const PAGE_BYTES = 256 * 1024;
const POLL_MS = 20;

const declared = new WeakMap<MetadataImage, ReturnType<typeof workloadsOf>>();

/**
 * Returns the groups of the queues that read this topic. A queue works without its workload record, so
 * a group with the name of its topic also counts.
 */
export function queuesOf({ observer: { image }, config }: RoleContext<"broker">, topic: string): string[] {
  if (!declared.has(image))
    declared.set(
      image,
      workloadsOf(image).filter(({ kind }) => kind === "queue"),
    );
  const names = declared
    .get(image)!
    .filter((record) => record.inputs.includes(topic) && record.target !== "retired")
    .flatMap((record) => (readsOfferedTopic(image, record, topic) ? [] : record.name));
  if (workloadOf(image, { kind: "queue", name: topic }) === undefined) names.push(topic);
  return names.filter((name) => shareGroupConfigOf(image, config, name).deadLetters !== undefined);
}

/**
 * Whether a tenant's queue reads a topic outside the tenant's prefix. Such a queue must not delay the owner's retention,
 * which would fill the owner's disks.
 */
function readsOfferedTopic(image: MetadataImage, { name, owner }: WorkloadRecord, topic: string): boolean {
  const prefix = tenantOf(image, owner)?.prefix;
  return prefix !== undefined && name.startsWith(prefix) && !topic.startsWith(prefix);
}

/** One queue's limit on the retention of one partition, valid for one leader epoch. */
interface Hold {
  readonly leaderEpoch: number;
  /** The queue has durably finished all records below this offset. */
  finishedOffset: number;
  isAdvancing: boolean;
}

export class QueueRetention {
  /** The holds, by partition and group. */
  readonly #holds = new WeakMap<HostedPartition, Map<string, Hold>>();
  #isStopped = false;

  constructor(
    private readonly context: RoleContext<"broker">,
    private readonly core: BrokerCore,
    private readonly partitions: () => SharePartitions,
  ) {}

  /** How far retention may raise the start of a log that has expired up to `offset`. Starts the work that lets it go further. */
  limit(log: PartitionLog, offset: number): number {
    const groupIds = queuesOf(this.context, log.topic);
    if (groupIds.length === 0 || log.topicId === undefined) return offset;
    const hosted = this.core.partitions.get(log.topicId, log.partition);
    if (hosted?.log !== log || !hosted.replica.isLeader || this.#isStopped) return hosted?.log.logStartOffset ?? 0;
    return Math.min(offset, ...groupIds.map((groupId) => this.#limitOf(groupId, hosted, offset)));
  }

  stop(): void {
    this.#isStopped = true;
  }

  #limitOf(groupId: string, hosted: HostedPartition, offset: number): number {
    const led = this.partitions().open(groupId, hosted);
    if (!(led instanceof LedSharePartition)) return 0;
    const hold = this.#holdOf(led);
    // A reset of the group may have made records unfinished again.
    hold.finishedOffset = Math.min(hold.finishedOffset, led.records?.startOffset ?? Infinity);
    if (hold.finishedOffset < offset && !hold.isAdvancing) void this.#advance(hold, led, offset);
    return hold.finishedOffset;
  }

  #holdOf({ hosted, key: { groupId } }: LedSharePartition): Hold {
    const { leaderEpoch } = hosted.replica;
    const holds = this.#holds.get(hosted) ?? new Map<string, Hold>();
    if (holds.get(groupId)?.leaderEpoch !== leaderEpoch)
      this.#holds.set(hosted, holds.set(groupId, { leaderEpoch, finishedOffset: 0, isAdvancing: false }));
    return holds.get(groupId)!;
  }

  async #advance(hold: Hold, led: LedSharePartition, endOffset: number): Promise<void> {
    const { host } = this.partitions();
    hold.isAdvancing = true;
    try {
      await led.load();
      const { state } = led;
      if (state !== undefined) {
        await failExpired(host, led, state, endOffset);
        const { startOffset } = state.records;
        if (!state.isClosed && (await state.whenDurable()) === undefined) hold.finishedOffset = startOffset;
      } else if (led.isUninitialized) {
        // The group has no start offset here, so it holds nothing back.
        hold.finishedOffset = endOffset;
        // The group of a stopped queue may have been deleted on purpose.
        const record = workloadOf(this.context.observer.image, { kind: "queue", name: led.key.groupId });
        if (record?.target === "running" && led.config.autoOffsetReset.to === "earliest")
          void reportLostJobs(this.context, { groupId: led.key.groupId, topic: led.hosted.topic });
      }
    } catch (error) {
      host.log.error({ err: error, ...led.key }, "retention waits, because the expired jobs of a queue cannot be read");
    } finally {
      hold.isAdvancing = false;
    }
  }
}

/**
 * Turns the waiting jobs below `endOffset` into dead letters. It ends early if it cannot continue, as with a missing dead-letter
 * topic. The next retention check tries again.
 */
async function failExpired(
  host: ShareHost,
  led: LedSharePartition,
  state: DurableRecords,
  endOffset: number,
): Promise<void> {
  const { hosted, config } = led;
  const { records } = state;
  const { readCommitted, orderByKey: withKeys } = config;
  const { retentionMs } = hosted.settings.log;
  const expired = { endOffset, retentionMs: retentionMs < 0 ? Infinity : retentionMs };
  const mayContinue = () =>
    !state.isClosed && led.config === config && config.deadLetters !== undefined && led.deadLetterProblem === "";
  let offset = records.nextWaiting(0);
  while (offset < endOffset && mayContinue()) {
    const page = await readPage(hosted, {
      offset,
      maxBytes: PAGE_BYTES,
      readCommitted,
      withKeys,
      onMalformedDelay() {},
    });
    page?.release();
    if (page === undefined || !mayContinue()) return;
    const nextOffset = records.failExpired({ fromOffset: offset, ...expired }, page, nowOf(host));
    if (nextOffset === offset) return;
    const durable = state.whenDurable();
    led.serve();
    await durable;
    while (mayContinue() && (records.deadLetters(1)[0]?.offset ?? Infinity) < nextOffset) await sleep(host, POLL_MS);
    offset = nextOffset;
  }
}
