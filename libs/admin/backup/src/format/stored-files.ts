import { foldCase } from "@moldau/disk";
import type { CallOptions, ObjectEntry, ObjectStore } from "@moldau/object-store";
import { BackupError } from "../backup-error";
import type { RecordFile } from "./snapshot";

export class DamagedFileError extends BackupError {
  constructor(
    path: string,
    readonly problem: string,
  ) {
    super(`${path} ${problem}; moldau backup verify lists all damage, and --snapshot chooses an earlier backup`);
  }
}

/**
 * The record files that a store has. Backup, verification and restore all find a snapshot's files here, so they agree on whether
 * it is complete.
 *
 * The backups of earlier releases have topic names unchanged in their paths. On macOS and Windows the files of `Orders` and
 * `orders` then share one folder, which is listed, and copied to other systems, with only one of the spellings. Paths are
 * therefore also matched without case. That cannot confuse two files, because a file's name contains its checksum.
 */
export class StoredFiles {
  private readonly byKey: ReadonlyMap<string, ObjectEntry>;
  private readonly byFoldedKey: ReadonlyMap<string, ObjectEntry>;

  private constructor(
    private readonly store: ObjectStore,
    private readonly entries: readonly ObjectEntry[],
  ) {
    this.byKey = new Map(entries.map((entry) => [entry.key, entry]));
    this.byFoldedKey = new Map(entries.map((entry) => [foldCase(entry.key), entry]));
  }

  static async list(store: ObjectStore, { signal }: CallOptions): Promise<StoredFiles> {
    const entries = [];
    for await (const entry of store.list("records/", { unfinished: true, signal })) entries.push(entry);
    return new StoredFiles(store, entries);
  }

  /** The damage that shows without reading the file. */
  damageOf(file: RecordFile): DamagedFileError | undefined {
    const entry = this.entryOf(file);
    if (entry?.sizeBytes === file.bytes) return undefined;
    return new DamagedFileError(file.path, entry ? "has the wrong size" : "is missing");
  }

  /** @throws DamagedFileError */
  async read(file: RecordFile, { signal }: CallOptions): Promise<Buffer> {
    const damage = this.damageOf(file);
    if (damage) throw damage;
    const range = { offset: 0, length: file.bytes };
    const bytes = await this.store.get(this.entryOf(file)!.key, { range, into: new ArrayBuffer(file.bytes), signal });
    if (bytes === undefined) throw new DamagedFileError(file.path, "is missing");
    return bytes;
  }

  except(paths: Iterable<string>): ObjectEntry[] {
    const excepted = new Set(Array.from(paths, foldCase));
    return this.entries.filter(({ key }) => !excepted.has(foldCase(key)));
  }

  private entryOf({ path }: RecordFile): ObjectEntry | undefined {
    return this.byKey.get(path) ?? this.byFoldedKey.get(foldCase(path));
  }
}
