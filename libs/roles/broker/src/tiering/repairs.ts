// A partition's manifest lists its segments in the bucket of tiered storage, with its older entries in pages, and each segment
// has an index. A check examines a segment at one of three depths: `list` only finds its objects in the bucket's listing,
// `index` also reads its index, and `records` reads all of it. A loss is a segment with a missing or corrupt object.
import type { PartitionReader } from "@moldau/cluster-bucket";
import { type Loss, type Manifest, parseObjectName, relationTo, type RemoteSegment, summaryOf } from "@moldau/tiering";
import { Semaphore } from "@moldau/timers";
import type { LedPartition } from "./led-partition";
import { DamagedObject, repairCode } from "./partition-objects";
import { uploadSegment } from "./upload-segment";

/** What a check has seen of the partition. */
export interface Inventory {
  readonly manifest: Manifest;
  readonly segments: readonly RemoteSegment[];
  readonly keys: readonly string[];
}

/** A segment's position in its partition: `at` is its index in `segments`. */
interface Place {
  readonly manifest: Manifest;
  readonly segments: readonly RemoteSegment[];
  readonly at: number;
}

/** A partition with losses spends about 1% of its time on checking them again. */
const PAUSE_PER_CHECK = 100;
const REMEDY = "see moldau bucket repair --help";

/**
 * Finds a leader's damaged objects, and replaces them: a page or an index from the other objects, and a segment from the
 * local log. A replacement has the name and the content of the original, so it does no harm if its writer was deposed.
 */
export class Repairs {
  readonly #led: LedPartition;
  readonly #checks = new Semaphore(1);
  /** The names of objects that a read has found damaged. The next check reads them whole. */
  readonly #suspects = new Set<string>();
  /** The objects that the last check could not repair, by name. */
  #losses = new Map<string, Loss>();
  #problem: string | undefined;
  #pausedUntilMs = 0;

  constructor(led: LedPartition) {
    this.#led = led;
  }

  get problem(): string | undefined {
    return this.#problem;
  }

  /** Whether a check is due: a read has found damage, or lost objects may have been put back or have left the manifest. */
  get isDue(): boolean {
    if (this.#suspects.size > 0) return true;
    const { shared, writer } = this.#led;
    const isPauseOver = shared.context.clock.monotonicMs() >= this.#pausedUntilMs;
    return [...this.#losses.values()].some(({ segment }) => isPauseOver || segment.endOffset <= writer.logStartOffset);
  }

  /** Runs `read` again after repairing each damaged object that it meets. @throws DamagedObject if one stays damaged */
  async around<T>(read: () => Promise<T>): Promise<T> {
    for (const tried = new Set<string>(); ;) {
      try {
        return await read();
      } catch (error) {
        const name = error instanceof DamagedObject ? parseObjectName(error.key)?.name : undefined;
        if (name === undefined || tried.has(name)) throw error;
        // A recent check has already failed to repair this object.
        if (this.#losses.has(name) && !this.isDue) throw error;
        tried.add(name);
        await this.#repair(name).catch(() => Promise.reject(error as Error));
      }
    }
  }

  /** The offset up to which the bucket has the records in [from, to) intact, after any repairs. */
  async intactUpTo(
    { from, to }: { from: number; to: number },
    depthOf: (segment: RemoteSegment) => "list" | "index" | "records",
  ): Promise<number> {
    const { objects, writer, segments, shared } = this.#led;
    const manifest = await writer.read();
    for (let offset = Math.max(from, writer.logStartOffset); offset < Math.min(to, manifest.endOffset);) {
      const segment = await this.around(() => segments.segmentAt(manifest, offset));
      if (this.#losses.has(segment.name)) return offset;
      const reader = await objects.reader(shared.fetchQuota);
      await shared.chores.run(() => reader.list(segment.name));
      if (await this.#lossOf(reader, segment, depthOf(segment))) await this.#repair(segment.name);
      if (this.#losses.has(segment.name)) return offset;
      offset = segment.endOffset;
    }
    return to;
  }

  /** Compares the manifest with the list of objects. `readsLocal` also reads the segments that the local log could replace. */
  check({ readsLocal } = { readsLocal: false }): Promise<Inventory> {
    return this.#checks.run(() => this.#check(readsLocal));
  }

  /** Concurrent readers of one object share a check. */
  #repair(name: string): Promise<unknown> {
    this.#suspects.add(name);
    return this.#checks.run(async () => this.#suspects.has(name) && this.#check(false));
  }

  async #check(readsLocal: boolean): Promise<Inventory> {
    const { objects, writer, shared, hosted } = this.#led;
    const { clock, config } = shared.context;
    const beganMs = clock.monotonicMs();
    const suspects = new Set([...this.#suspects, ...this.#losses.keys()]);
    const manifest = await writer.confirmClaim();
    const reader = await objects.reader(shared.fetchQuota);
    const { segments, rebuilt } = await shared.chores.run(async () => {
      await reader.list();
      return (await repairCode()).segmentsOf(reader, manifest);
    });
    for (const page of rebuilt) shared.noteRepair(hosted.name, page);
    const losses = new Map<string, Loss>();
    let isConfirmed = false;
    for (const [at, segment] of segments.entries()) {
      const isRead = suspects.has(segment.name) || (readsLocal && segment.endOffset > hosted.log.logStartOffset);
      // A restore needs the last index, and only the local log can replace its outcomes of transactions.
      const unreadDepth = at === segments.length - 1 ? "index" : "list";
      const loss = await this.#lossOf(reader, segment, isRead ? "records" : unreadDepth);
      if (!loss || segment.endOffset <= writer.logStartOffset) continue;
      // A later leader may have deleted the segment.
      if (!isConfirmed) await writer.confirmClaim();
      isConfirmed = true;
      if (await this.#replace(reader, loss, { manifest, segments, at })) shared.noteRepair(hosted.name, loss);
      else losses.set(segment.name, loss);
    }
    for (const name of suspects) this.#suspects.delete(name);
    await this.#note(losses);
    const pauseMs = Math.max(
      PAUSE_PER_CHECK * (clock.monotonicMs() - beganMs),
      config.number("remote.log.manager.task.interval.ms"),
    );
    this.#pausedUntilMs = clock.monotonicMs() + pauseMs;
    return { manifest, segments, keys: [...reader.listing.keys()] };
  }

  #lossOf(
    reader: PartitionReader,
    segment: RemoteSegment,
    depth: "list" | "index" | "records",
  ): Promise<Loss | undefined> {
    const { verifications, chores } = this.#led.shared;
    const find = () => reader.lossOf(segment, depth);
    return depth === "list" ? find() : (depth === "records" ? verifications : chores).run(find);
  }

  async #note(losses: Map<string, Loss>): Promise<void> {
    const { objects, shared, hosted } = this.#led;
    this.#losses = losses;
    const first = summaryOf([...losses.values()]);
    const damage = first && (await objects.damaged({ key: first.key, defect: `${first.defect}; ${REMEDY}` }));
    this.#problem =
      damage && shared.report(damage, { doing: "find all segments in remote storage", partition: hosted.name });
  }

  /** Rebuilds a segment's index, or uploads the segment again from the local log. Returns false if neither is possible. */
  async #replace(reader: PartitionReader, { key, segment }: Loss, place: Place): Promise<boolean> {
    const { hosted, shared } = this.#led;
    const { manifest } = place;
    const hasLocally = (from: number, to: number) =>
      this.#led.isLeading() &&
      relationTo(manifest, hosted.log) === "continues" &&
      hosted.log.logStartOffset <= from &&
      hosted.replica.lastStableOffset >= to;
    if (key === reader.keyOf(segment.name, "index")) {
      const { rebuildIndex } = await repairCode();
      // Compaction removes aborted transactions from the local log.
      const outcomesAt = async (offset: number) =>
        manifest.mode === "tiered" && hasLocally(offset, offset)
          ? hosted.log.abortedTransactions({ from: offset, to: offset + 1 })
          : undefined;
      if ((await shared.verifications.run(() => rebuildIndex(reader, { outcomesAt, ...place }))) === "rebuilt")
        return true;
    }
    const from = Math.max(segment.baseOffset, manifest.logStartOffset);
    // The caller replaces a copy as a whole.
    if (manifest.mode !== "tiered" || !hasLocally(from, segment.endOffset)) return false;
    await this.#uploadAgain(reader, from, place);
    return true;
  }

  async #uploadAgain(reader: PartitionReader, from: number, { manifest, segments, at }: Place): Promise<void> {
    const { hosted, objects, writer, shared } = this.#led;
    const { name, endOffset: to, sizeBytes } = segments[at]!;
    const previous = segments.slice(Math.max(0, at - 1), at);
    const index = previous[0] && (await reader.index(previous[0].name));
    const producers = index?.ok ? index.value.producers : [];
    const upload = { hosted, objects, name, from, to, producers, before: { ...manifest, segments: previous } };
    const { segment } = await shared.uploads.run(() => uploadSegment(shared, upload));
    shared.counters.of(hosted.topic).copiedBytes.value += segment.sizeBytes;
    if (segment.sizeBytes === sizeBytes) return;
    // DeleteRecords has removed the beginning, or the size was unknown. The next upload writes a page again.
    await writer.commit(async (current) => {
      const all: RemoteSegment[] = [];
      for await (const each of objects.segmentsOf(current)) all.push(each.name === name ? segment : each);
      return { ...current, pages: [], segments: all };
    });
  }
}
