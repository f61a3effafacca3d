import { isMissing } from "@moldau/disk";
import type { RoleContext } from "@moldau/host";
import { listSetAside, type LogStore, type SetAsideFile } from "@moldau/segment-store";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { LossReports } from "./loss-reports";

/**
 * Truncates the logs of followers. After an unclean election, that can remove committed records. Such records are not
 * deleted, but set aside in files from which an operator can recover them until `moldau.set.aside.retention.ms` has passed.
 */
export class SetAsideFiles {
  readonly #files = new Set<SetAsideFile>();

  private constructor(
    private readonly context: RoleContext<"broker">,
    private readonly losses: LossReports,
  ) {}

  static async open(context: RoleContext<"broker">, store: LogStore, losses: LossReports): Promise<SetAsideFiles> {
    const opened = new SetAsideFiles(context, losses);
    for (const { path } of store.directories()) {
      // The store reports a directory that cannot be read.
      for (const file of await listSetAside(context.disk, path).catch(() => [])) opened.#files.add(file);
    }
    return opened;
  }

  /** Returns false if the disk is too full to finish. Call this only within `hosted.step`. */
  async truncate(hosted: HostedPartition, offset: number): Promise<boolean> {
    const { observer, nodeId } = this.context;
    // The high watermark of a replica outside the ISR may be outdated. Within the ISR, the leader has all committed records.
    const isInSync = observer.image.partition(hosted.topicId, hosted.partition)?.isr.includes(nodeId);
    const mayBeCommitted = !isInSync || offset < hosted.replica.highWatermark;
    await hosted.truncate(async (log) => {
      while (mayBeCommitted && log.logEndOffset > offset) {
        if (!log.hasSpaceFor("replica")) return;
        const file = await log.setAsideLastSegment(offset);
        if (file) this.#add(hosted, file);
      }
      await log.truncateTo(offset);
    });
    return hosted.log.logEndOffset <= offset;
  }

  #add({ name: partition }: HostedPartition, file: SetAsideFile): void {
    this.#files.add(file);
    const { log } = this.context.telemetry;
    const { path, from, to, committedTo } = file;
    // The file has the offsets [from, to), of which those below `committedTo` were committed.
    if (committedTo === from) log.info({ partition, from, to, path }, "unconfirmed records were set aside");
    else {
      const message = "committed records are lost: the elected leader does not have them; they were set aside";
      log.warn({ partition, from, to: committedTo, path }, message);
      void this.losses.report({ topicId: file.topicId, partition: file.partition, from, to: committedTo });
    }
  }

  /** The files that an administrator has not deleted. */
  async list(): Promise<(SetAsideFile & { expiresMs: number })[]> {
    for (const file of this.#files) {
      if (await this.context.disk.facts(file.path).then(() => false, isMissing)) this.#files.delete(file);
    }
    return [...this.#files].map((file) => ({ expiresMs: this.#expiryOf(file), ...file }));
  }

  async expire(): Promise<void> {
    const { clock, disk } = this.context;
    for (const file of this.#files) {
      if (this.#expiryOf(file) > clock.nowMs()) continue;
      this.#files.delete(file);
      await disk.unlink(file.path).catch((error: unknown) => {
        if (!isMissing(error)) throw error;
      });
    }
  }

  #expiryOf({ createdMs }: SetAsideFile): number {
    return createdMs + this.context.config.number("moldau.set.aside.retention.ms");
  }
}
