import { join } from "node:path";
import { NO_NODE } from "@moldau/base";
import type { AbsentReplica } from "@moldau/contracts";
import { readText, replaceFile } from "@moldau/disk";
import type { RoleContext } from "@moldau/host";
import { absenceOf, partitionKey } from "@moldau/metadata";
import { Coalesced, type LogStore } from "@moldau/segment-store";
import type { HostedPartition } from "../partitions/hosted-partition";

const FILE = ".moldau_absent_replicas";

/** An upper bound on the committed records that the replica of a fenced broker can have. */
interface Bound extends AbsentReplica {
  /** The leader epoch in which the bound was noted, if it does not hold under later leaders. */
  readonly onlyInEpoch?: number;
}

/**
 * When all replicas of a partition have failed, the controller elects the most complete one, and waits for any absent
 * replica that may have more. This class spares it the wait for a broker that failed long before the others. A leader notes
 * its log's end when a follower's broker is fenced, because that follower has no committed record beyond it. The bounds are
 * saved in a file; if that is lost, the controller merely waits.
 *
 * A follower that has not fetched from this leader may share later records with the absent broker, and commit them as the
 * next leader. So until all other followers have fetched, a bound ends with the election of the next leader.
 */
export class AbsentReplicas {
  readonly #save = new Coalesced(() => this.#write());
  #isDirty = false;

  private constructor(
    private readonly context: RoleContext<"broker">,
    private readonly store: LogStore,
    /** The bounds, by `partitionKey`. */
    private readonly bounds: Map<string, Bound[]>,
  ) {}

  static async open(context: RoleContext<"broker">, store: LogStore): Promise<AbsentReplicas> {
    const bounds = await readText(context.disk, pathIn(store))
      .then(parse)
      .catch(() => new Map<string, Bound[]>());
    return new AbsentReplicas(context, store, bounds);
  }

  of(hosted: HostedPartition): Bound[] {
    const { leaderId, leaderEpoch } = hosted.replica;
    // The loss of a leader also begins an epoch, in which nothing is committed.
    const lastLedEpoch = leaderId === NO_NODE ? leaderEpoch - 1 : leaderEpoch;
    const bounds = this.bounds.get(partitionKey(hosted)) ?? [];
    return bounds.filter(({ onlyInEpoch }) => onlyInEpoch === undefined || onlyInEpoch === lastLedEpoch);
  }

  /**
   * Call this when the partition or the brokers have changed. Call it with `reader` after a follower's first fetch, and before a fenced
   * follower receives records.
   */
  note(hosted: HostedPartition, reader = -1): void {
    const { replica, log } = hosted;
    const { observer, nodeId } = this.context;
    // A replica that has not applied the newest metadata yet may have been replaced by the absent one.
    if (
      !replica.isLeader ||
      observer.image.partition(hosted.topicId, hosted.partition)?.leaderEpoch !== replica.leaderEpoch
    )
      return;
    for (const brokerId of replica.replicas) {
      // `absence` identifies one period for which the broker is fenced. It is undefined for a broker that is not.
      const absence = absenceOf(observer.image, brokerId);
      if (absence === undefined || brokerId === nodeId) continue;
      const bounds = this.of(hosted);
      const before = bounds.find((each) => each.brokerId === brokerId && each.absence === absence);
      // The absent replica grows only by its own fetches.
      const offset = before && brokerId !== reader ? Math.min(before.offset, log.logEndOffset) : log.logEndOffset;
      const haveOthersFetched = replica.replicas.every(
        (id) => id === nodeId || id === brokerId || replica.hasFetched(id),
      );
      const becomesLasting = before?.onlyInEpoch !== undefined && haveOthersFetched;
      if (before?.offset === offset && !becomesLasting) continue;
      const onlyInEpoch = haveOthersFetched ? undefined : replica.leaderEpoch;
      const bound = { brokerId, absence, offset, epoch: log.epochForOffset(offset - 1) ?? -1, onlyInEpoch };
      this.bounds.set(partitionKey(hosted), [...bounds.filter((each) => each.brokerId !== brokerId), bound]);
      if (!this.#isDirty) void this.#save.run();
      this.#isDirty = true;
    }
  }

  stop(): Promise<void> {
    return this.#save.idle();
  }

  async #write(): Promise<void> {
    const { disk, observer, telemetry } = this.context;
    // The partitions of one metadata update share a write.
    await Promise.resolve();
    this.#isDirty = false;
    for (const [key, some] of this.bounds) {
      if (some.every(({ brokerId, absence }) => absence !== absenceOf(observer.image, brokerId)))
        this.bounds.delete(key);
    }
    const text = JSON.stringify({ version: 0, bounds: [...this.bounds] });
    await replaceFile(disk, pathIn(this.store), text).catch((error: unknown) =>
      telemetry.log.debug({ err: error }, `cannot write ${FILE}`),
    );
  }
}

function pathIn(store: LogStore): string {
  const all = store.directories();
  return join((all.find(({ offline }) => !offline) ?? all[0]!).path, FILE);
}

/** Throws if the text is damaged. */
function parse(text: string): Map<string, Bound[]> {
  const { version, bounds } = JSON.parse(text) as { version: number; bounds: [string, Bound[]][] };
  const isValid = ({ brokerId, absence, epoch, offset }: AbsentReplica) =>
    typeof absence === "string" && [brokerId, epoch, offset].every(Number.isSafeInteger);
  return new Map(version === 0 ? bounds.map(([key, some]) => [key, some.filter(isValid)]) : []);
}
