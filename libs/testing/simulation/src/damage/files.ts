// Reads and damages the files of a simulated machine. No virtual time passes meanwhile.
import type { SeededRandom } from "@moldau/base";
import { type Disk, writeFile } from "@moldau/disk";
import type { MemoryDisk } from "@moldau/memory-disk";
import { crc32c, HEADER_BYTES, isControl, Layout, LOG_OVERHEAD_BYTES, readRecords } from "@moldau/record-batch";
import type { Damage } from "./damage-plan";
import { type Entry, idOf } from "./model";

/** The segments of a partition, and the entries and snapshots of the metadata log. */
const LOG_FILE = /\d\.(log|raftlog|checkpoint)$/;

/** A copy whose operations take no time. */
export function snapshotOf(disk: MemoryDisk): MemoryDisk {
  const copy = disk.copy("snapshot");
  copy.latency = () => Promise.resolve();
  return copy;
}

export function directoryOf(topic: string): string {
  return `/data/${topic}-0`;
}

async function filesIn(disk: Disk, directory: string, pattern = /./): Promise<string[]> {
  const entries = await disk.list(directory).catch(() => []);
  return entries.flatMap(({ name }) => (pattern.test(name) ? [`${directory}/${name}`] : [])).sort();
}

/** The batches with a correct checksum. After a corrupt one, it searches for the next. */
export function* intactBatches(bytes: Buffer): Generator<Buffer> {
  for (let at = 0; at + HEADER_BYTES <= bytes.length;) {
    const end = at + LOG_OVERHEAD_BYTES + bytes.readInt32BE(at + LOG_OVERHEAD_BYTES - 4);
    const isIntact =
      end >= at + HEADER_BYTES &&
      end <= bytes.length &&
      bytes[at + Layout.magic] === 2 &&
      crc32c(bytes, at + Layout.attributes, end) >>> 0 === bytes.readUInt32BE(at + Layout.crc);
    if (isIntact) yield bytes.subarray(at, end);
    at = isIntact ? end : at + 1;
  }
}

export function entriesOf(batch: Buffer): Entry[] {
  const text = (bytes: Uint8Array) => Buffer.from(bytes).toString("latin1");
  return [...readRecords(batch, 0)].map(({ offset, key, value }) => ({
    offset,
    key: text(key!),
    value: value && text(value),
  }));
}

function headerOf(batch: Buffer): string {
  return batch.toString("hex", 0, Layout.attributes);
}

/** The offsets of the intact records and markers of a replica, by id. `wrongHeaders` has the damage that no checksum shows. */
export async function intactRecords(
  snapshot: MemoryDisk,
  topic: string,
  wrongHeaders: ReadonlySet<string>,
): Promise<Map<string, number>> {
  const found = new Map<string, number>();
  for (const path of await filesIn(snapshot, directoryOf(topic), /^\d+\.log(\.swap)?$/)) {
    for (const batch of intactBatches(snapshot.contentOf(path))) {
      if (!wrongHeaders.has(headerOf(batch))) for (const [id, offset] of idsIn(batch)) found.set(id, offset);
    }
  }
  return found;
}

/** A batch that compaction has emptied counts too, because only it proves that its offsets have no records. */
export function idsIn(batch: Buffer): [id: string, offset: number][] {
  const isMarker = isControl(batch.readInt16BE(Layout.attributes));
  const baseOffset = Number(batch.readBigInt64BE(0));
  if (batch.length === HEADER_BYTES) return [[`empty batch at ${baseOffset}`, baseOffset]];
  return entriesOf(batch).flatMap((entry) => {
    const ids = isMarker ? [`marker at ${entry.offset}`] : idsOfRecord(entry);
    return ids.map((id): [string, number] => [id, entry.offset]);
  });
}

/** The id of an offset commit is its metadata. A coordinator's retry can append it twice, and a broker misses either record. */
function idsOfRecord(entry: Entry): string[] {
  const commit = /<\d+>/.exec(entry.value ?? "")?.[0];
  return commit === undefined || commit === entry.value ? [idOf(entry)] : [commit, `${commit} at ${entry.offset}`];
}

/** The segments with anything but intact batches. A log keeps no leader epochs below its start, so none is wrong there. */
export async function corruptSegments(
  snapshot: MemoryDisk,
  topic: string,
  wrongHeaders: ReadonlySet<string>,
  logStartOffset: number,
): Promise<string[]> {
  return (await filesIn(snapshot, directoryOf(topic), /^\d+\.log$/)).filter((path) => {
    const bytes = snapshot.contentOf(path);
    const intact = [...intactBatches(bytes)].filter(
      (batch) => !wrongHeaders.has(headerOf(batch)) || idsIn(batch).every(([, at]) => at < logStartOffset),
    );
    return intact.reduce((sum, { length }) => sum + length, 0) < bytes.length;
  });
}

/** Damages one log, also on a real disk. `older` is an earlier snapshot of the same disk. */
export async function damageDirectory(
  disk: Disk,
  directory: string,
  damage: Exclude<Damage, "new-disk" | "outdated-disk">,
  { older = disk, random, wrongHeaders }: { older?: Disk; random: SeededRandom; wrongHeaders?: Set<string> },
): Promise<void> {
  const files = await filesIn(disk, directory);
  const segments: string[] = [];
  for (const file of files) if (LOG_FILE.test(file) && (await disk.facts(file)).sizeBytes > 0) segments.push(file);
  if (segments.length === 0) return;
  const remove = (paths: string[]) => Promise.all(paths.map((path) => disk.unlink(path)));
  const keepsIndexes = random.chance(0.5);
  const stemOf = (path: string) => path.slice(0, path.lastIndexOf("."));
  const removeSegments = (paths: string[]) =>
    remove(keepsIndexes ? paths : files.filter((file) => paths.map(stemOf).includes(stemOf(file))));
  const at = random.below(segments.length);
  const path = segments[at]!;
  const bytes = Buffer.from(await disk.readFile(path));
  const batches = [...intactBatches(bytes)];
  const batch = batches.length > 0 ? random.pick(batches) : bytes;
  switch (damage) {
    case "emptied-directory":
      return void (await remove(files));
    case "removed-directory":
      await remove(files);
      return disk.removeDirectory(directory);
    case "outdated-directory":
      await remove(files);
      for (const file of await filesIn(older, directory)) await writeFile(disk, file, await older.readFile(file), true);
      return;
    case "lost-start":
      return void (await removeSegments(segments.slice(0, Math.max(1, at))));
    case "missing-segment":
      return void (await removeSegments([path]));
    case "lost-end": {
      await removeSegments(files.filter((file) => LOG_FILE.test(file) && file > path));
      const tornBytes = random.chance(0.5) ? 0 : random.below(batch.length);
      return writeFile(disk, path, bytes.subarray(0, batch.byteOffset - bytes.byteOffset + tornBytes), true);
    }
    case "side-file":
      return damageSideFile(disk, directory, random);
    case "corrupt-epoch":
      batch[LOG_OVERHEAD_BYTES + random.pick([0, 2, 3, 3])]! ^= 1 << random.below(8);
      wrongHeaders?.add(headerOf(batch));
      return writeFile(disk, path, bytes, true);
    case "corrupt-byte": {
      // The leader epoch's share goes to the length.
      const index = LOG_OVERHEAD_BYTES + random.below(batch.length - LOG_OVERHEAD_BYTES);
      batch[index < Layout.magic ? index - 4 : index]! ^= 1 << random.below(8);
      return writeFile(disk, path, bytes, true);
    }
  }
}

/** Deletes, empties or alters one file that describes the segments. */
export async function damageSideFile(disk: Disk, directory: string, random: SeededRandom): Promise<void> {
  const kind = random.pick([/^segment-inventory/, /^leader-epoch-checkpoint$/, /index$/, /\.(txnindex|snapshot)$/]);
  const files = await filesIn(disk, directory, kind);
  if (files.length === 0) return;
  const path = random.pick(files);
  const bytes = Buffer.from(await disk.readFile(path));
  if (bytes.length === 0 || random.chance(0.3)) return disk.unlink(path);
  bytes[random.below(bytes.length)]! ^= 1 << random.below(random.pick([3, 8]));
  await writeFile(disk, path, random.chance(0.2) ? Buffer.alloc(0) : bytes, true);
}

/** Gives the segments of a running broker the content that they have in `snapshot`. */
export async function overwriteSegments(disk: MemoryDisk, snapshot: MemoryDisk, directory: string): Promise<void> {
  for (const path of await filesIn(snapshot, directory, /^\d+\.log$/))
    snapshot.contentOf(path).copy(disk.contentOf(path));
}
