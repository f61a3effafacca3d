import { backoffMs, type NodeId } from "@moldau/base";
import type { NodeRegistration, RoleContext } from "@moldau/host";
import { isReadOnly } from "@moldau/metadata";
import { CleaningAborted, type PartitionLog, StorageError } from "@moldau/segment-store";
import { Semaphore, sleep } from "@moldau/timers";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { Partitions } from "../partitions/partitions";
import { loadProducers } from "../partitions/producer-snapshots";
import type { SetAsideFiles } from "../replication/set-aside-files";
import { RepairAttempt } from "./repair-attempt";

const BACKOFF = { firstMs: 100, maxMs: 3_000 };
/** The delay after a repair has run out of disk space. It is long, because each attempt fills the disk again. */
const NO_SPACE_BACKOFF_MS = 30_000;
/** Each repair needs the disk space of one segment. */
const REPAIRS_AT_ONCE = 2;

interface Repair {
  done?: Promise<void>;
  /** Brokers that have the log, whether or not they are still replicas. */
  offered: Set<NodeId>;
  /** Set if the last attempt found no copy: the brokers that did not respond. */
  awaited: NodeId[] | undefined;
}

/**
 * Repairs this broker's damaged logs. A damaged replica gives up its leadership, but stays in the ISR: it still confirms new records,
 * and may have the only copy of a range that another replica needs. If all replicas are damaged, the leader repairs its log too.
 */
export class LogRepairs {
  repairedCount = 0;
  readonly #repairs = new Map<HostedPartition, Repair>();
  readonly #slots = new Semaphore(REPAIRS_AT_ONCE);
  readonly #stopping = new AbortController();

  constructor(
    private readonly context: RoleContext<"broker">,
    private readonly partitions: Partitions,
    private readonly registration: NodeRegistration,
    private readonly setAside: SetAsideFiles,
  ) {}

  /**
   * After a power failure, the only replica of a partition continues before the first write that was lost, as it does if nothing later
   * has reached the disk. The later records are set aside.
   */
  async endAtLostWrite(hosted: HostedPartition): Promise<void> {
    const { log, topicId, partition } = hosted;
    const isAlone = this.context.observer.image.partition(topicId, partition)?.replicas.length === 1;
    const lost = log.damagedRanges.find(({ from }) => from === log.firstLostWrite);
    if (isAlone && lost) await this.setAside.truncate(hosted, lost.from);
  }

  /**
   * Recovery cannot tell a corrupt epoch in the last batch from a new one, but current metadata can. Call this before the replica
   * leads, follows, or is compared with others. A mirror's batches have the epochs of its source.
   */
  checkEpochs(hosted: HostedPartition): void {
    const { observer, telemetry } = this.context;
    const leaderEpoch = observer.image.partition(hosted.topicId, hosted.partition)?.leaderEpoch ?? Infinity;
    const epoch = hosted.log.leaderEpochs.latest()?.epoch ?? -1;
    if (epoch <= leaderEpoch || isReadOnly(hosted.mirror?.topic)) return;
    hosted.step(async () => {
      if (hosted.log.leaderEpochs.latest()?.epoch !== epoch) return;
      const facts = { partition: hosted.name, epoch, leaderEpoch };
      if (await hosted.log.rejectEpochsAbove(leaderEpoch))
        telemetry.log.warn(facts, "a log had a corrupt leader epoch");
      else telemetry.log.warn(facts, "a log has a later leader epoch than its partition; the metadata may be outdated");
    });
  }

  /** Begins a repair if the log needs one. */
  note(hosted: HostedPartition): void {
    if (this.#repairs.has(hosted) || !this.#isDue(hosted)) return;
    const repair: Repair = { offered: new Set(), awaited: undefined };
    this.#repairs.set(hosted, repair);
    repair.done = this.#run(hosted, repair);
  }

  onDamaged(path: string): void {
    for (const hosted of this.partitions.all()) if (hosted.log.path === path) this.note(hosted);
  }

  offer({ topicId, partition }: PartitionLog, brokerId: NodeId): void {
    const hosted = this.partitions.get(topicId!, partition);
    if (hosted) this.#repairs.get(hosted)?.offered.add(brokerId);
  }

  damaged(): HostedPartition[] {
    return [...this.#repairs.keys()].filter(({ log }) => log.damagedRanges.length > 0);
  }

  /** Returns undefined if the log is intact. */
  stateOf(hosted: HostedPartition): "repairing" | "waiting" | "lost" | undefined {
    const repair = this.#repairs.get(hosted);
    if (!repair?.awaited) return repair && "repairing";
    return repair.awaited.length > 0 ? "waiting" : "lost";
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    for (const { done } of [...this.#repairs.values()]) await done;
  }

  #isDue({ isRemoved, log }: HostedPartition): boolean {
    return log.needsRepair && !isRemoved && !this.#stopping.signal.aborted;
  }

  async #run(hosted: HostedPartition, repair: Repair): Promise<void> {
    const { telemetry, random } = this.context;
    const { signal } = this.#stopping;
    this.partitions.demoted.add(hosted);
    this.registration.heartbeatNow();
    for (let attempt = 0; this.#isDue(hosted); attempt++) {
      try {
        await this.#slots.run(() => this.#attempt(hosted, repair));
      } catch (error) {
        const isExpected = signal.aborted || error instanceof CleaningAborted || error instanceof StorageError;
        telemetry.log[isExpected ? "debug" : "error"](
          { err: error, partition: hosted.name },
          "a repair was interrupted",
        );
        if (error instanceof CleaningAborted && !hosted.log.hasSpaceFor("client")) {
          telemetry.log.warn({ partition: hosted.name }, "the disk has no space to repair a log");
          await sleep(NO_SPACE_BACKOFF_MS, { signal, ref: false });
        }
      }
      if (this.#isDue(hosted)) await sleep(backoffMs(BACKOFF, attempt, random.next()), { signal, ref: false });
    }
    this.#repairs.delete(hosted);
    if (hosted.log.needsRepair) return;
    this.repairedCount++;
    this.partitions.demoted.delete(hosted);
    this.registration.heartbeatNow();
    telemetry.log.info({ partition: hosted.name }, "a damaged log is intact again");
  }

  async #attempt(hosted: HostedPartition, repair: Repair): Promise<void> {
    const { clock, nodeId, telemetry } = this.context;
    const { log, replica, name: partition } = hosted;
    if (!this.#isDue(hosted) || replica.state.role === "offline") return;
    const ranges = log.damagedRanges;
    const peers = [...new Set([...replica.replicas, ...repair.offered])].filter((id) => id !== nodeId);
    const attempt = new RepairAttempt(this.context, hosted, peers, this.#stopping.signal);
    await log.repair((range) => attempt.pieceOf(range));
    for (const brokerId of attempt.silent) repair.offered.delete(brokerId);
    if (log.damagedRanges.length > 0) {
      const awaited = [...attempt.silent];
      if (String(awaited) !== String(repair.awaited)) {
        const facts = { partition, ranges: log.damagedRanges, awaited };
        telemetry.log.warn(facts, "no reachable replica has the damaged records; see `moldau cluster health`");
      }
      repair.awaited = awaited;
      return;
    }
    repair.awaited = undefined;
    if (attempt.hasAcceptedLoss)
      telemetry.log.warn({ partition, ranges }, "readers now skip the records of which no copy exists");
    if (!log.hasIncompleteTransactions) return;
    await hosted.whileMoving(async () => {
      await hosted.log.rebuildTransactions();
      await loadProducers(hosted, clock.nowMs());
      hosted.settle();
    });
  }
}
