import { dirname } from "node:path";
import { type Entry, MemoryDirectory } from "./memory-directory";
import {
  type DirectoryEntry,
  type Disk,
  type DiskSpace,
  FILE_SYSTEM_RULES,
  type FileFacts,
  type FileSystemRules,
  type HeldLock,
  isReservedOnWindows,
  type OperatingSystem,
} from "@moldau/disk";
import { MemoryFile } from "./memory-file";

const NAME_BYTES_MAX = 255;
const UNLIMITED_BYTES = 1024 ** 4;

export type DiskOperation = Exclude<keyof Disk, "rules">;

function fault(code: string, operation: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${operation} '${path}'`), { code });
}

/**
 * What remains of unsynced changes after a stop.
 * - "process": everything. The process was killed, the machine keeps running.
 * - "onlySynced": nothing, the worst case of a power cut.
 * - a source of random numbers: for each file its synced content, its last, or the last one truncated; for each directory its
 *   synced or its last names.
 * - with `keep`: each unsynced change survives with that probability, whole or torn, independently of earlier ones.
 */
export type Survival = "process" | "onlySynced" | (() => number) | { random: () => number; keep: number };

/**
 * A disk in memory that loses unsynced data in a crash, and fails on command. Like on a real disk, every operation takes a turn
 * of the event loop, so that operations interleave. For tests and the simulation.
 */
export class MemoryDisk implements Disk {
  /** Called before every operation; a returned errno makes it fail. */
  failing: (operation: DiskOperation, path: string) => string | undefined = () => undefined;
  /** Additional turns of the event loop that an operation takes. */
  delay: (operation: DiskOperation, path: string) => number = () => 0;
  /**
   * How long an operation takes. If the promise never resolves, the operation is never executed. Default: a turn of the event
   * loop.
   */
  latency: (operation: DiskOperation, path: string) => Promise<void> = () =>
    new Promise((resolve) => setImmediate(resolve));
  /** Whether `readNow` and `writeNow` succeed. By default every read and write is asynchronous. */
  isAtOnce: () => boolean = () => false;
  /** A write that would make all files larger than this fails with ENOSPC. */
  totalBytes = UNLIMITED_BYTES;
  /** Part of the boot id. Disks of different machines need different names, or their brokers count as sharing a kernel. */
  machine = "boot";
  #boots = 1;
  #copies = 0;
  readonly counts = new Map<DiskOperation, number>();
  readonly system: OperatingSystem;
  readonly rules: FileSystemRules;
  #root: MemoryDirectory;
  /** Without directory syncs: the directories whose names the next sync of a file makes durable. */
  readonly #changedDirectories = new Set<MemoryDirectory>();
  readonly #open = new Map<number, { path: string; file: MemoryFile }>();
  #nextDescriptor = 3;

  /** `system`: the operating system whose file system rules apply. Default: Linux. */
  constructor({ system = "linux" }: { system?: OperatingSystem } = {}) {
    this.system = system;
    this.rules = FILE_SYSTEM_RULES[system];
    this.#root = new MemoryDirectory(this.rules);
  }

  get openCount(): number {
    return this.#open.size;
  }

  /** Stops the process or the machine. Returns the disk as the next start finds it; this one fails with EIO from now on. */
  crash(survival: Survival): MemoryDisk {
    const next = new MemoryDisk({ system: this.system });
    next.totalBytes = this.totalBytes;
    next.#boots = survival === "process" ? this.#boots : this.#boots + 1;
    next.machine = this.machine;
    next.#copies = this.#copies;
    const survivors = new Map<MemoryFile, MemoryFile>();
    const survive = (file: MemoryFile): MemoryFile => {
      let survivor = survivors.get(file);
      if (survivor === undefined) survivors.set(file, (survivor = new MemoryFile(survivingContent(file, survival))));
      return survivor;
    };
    // NTFS has one journal for all directories.
    const keepsAllNames = this.rules.syncsDirectories ? undefined : keepsNames(survival);
    const visit = (directory: MemoryDirectory): MemoryDirectory => {
      const survivor = new MemoryDirectory(this.rules);
      for (const [name, entry] of (keepsAllNames ?? keepsNames(survival)) ? directory.now : directory.durable) {
        survivor.set(name, entry instanceof MemoryFile ? survive(entry) : visit(entry));
      }
      survivor.syncNames();
      return survivor;
    };
    next.#root = visit(this.#root);
    this.failing = () => "EIO";
    return next;
  }

  /** Copies the files as they are at this instant. A `snapshot` of the volume keeps their identities, unlike a `backup`. */
  copy(kind: "backup" | "snapshot"): MemoryDisk {
    const { failing } = this;
    const copy = this.crash("process");
    this.failing = failing;
    if (kind === "backup") copy.#copies++;
    return copy;
  }

  /** For tests that damage files. */
  contentOf(path: string): Buffer {
    return this.#file("readFile", path).content;
  }

  /** Sets a file's content, which counts as synced. */
  setContent(path: string, bytes: Uint8Array): void {
    const file = this.#file("readFile", path);
    file.resize(0);
    file.write([bytes], 0);
    file.synced(file.unsyncedCount);
  }

  /** Creates an empty file with its directories, all of which count as synced. */
  touch(path: string): void {
    let directory = this.#root;
    const names = path.split("/").filter((name) => name !== "");
    for (const [at, name] of names.entries()) {
      const isLast = at === names.length - 1;
      if (directory.get(name) === undefined)
        directory.set(name, isLast ? new MemoryFile() : new MemoryDirectory(this.rules));
      directory.syncNames();
      if (!isLast) directory = directory.get(name) as MemoryDirectory;
    }
  }

  async open(path: string, options?: { create?: boolean }): Promise<number> {
    await this.#before("open", path);
    let entry = this.#directory("open", dirname(path)).get(nameOf(path));
    if (entry === undefined && options?.create) {
      entry = new MemoryFile();
      this.#add("open", path, entry);
    }
    if (entry === undefined) throw fault("ENOENT", "open", path);
    if (!(entry instanceof MemoryFile)) throw fault("EISDIR", "open", path);
    const descriptor = this.#nextDescriptor++;
    this.#open.set(descriptor, { path, file: entry });
    return descriptor;
  }

  async close(descriptor: number): Promise<void> {
    if (!this.#open.delete(descriptor)) throw fault("EBADF", "close", String(descriptor));
  }

  async read(descriptor: number, into: Uint8Array, position: number): Promise<number> {
    return copyOut((await this.#descriptor("read", descriptor)).file, into, position);
  }

  readNow(descriptor: number, into: Uint8Array, position: number): number | undefined {
    return this.isAtOnce() ? copyOut(this.#now("readNow", descriptor), into, position) : undefined;
  }

  isCached(descriptor: number): boolean {
    return this.isAtOnce() && this.#open.has(descriptor);
  }

  async write(descriptor: number, parts: readonly Uint8Array[], position: number): Promise<void> {
    this.#write((await this.#descriptor("write", descriptor)).file, parts, position);
  }

  writeNow(descriptor: number, parts: readonly Uint8Array[], position: number): boolean {
    if (!this.isAtOnce()) return false;
    this.#write(this.#now("writeNow", descriptor), parts, position);
    return true;
  }

  async truncate(descriptor: number, sizeBytes: number): Promise<void> {
    (await this.#descriptor("truncate", descriptor)).file.resize(sizeBytes);
  }

  async sync(descriptor: number): Promise<void> {
    // A sync need not include writes that begin while it runs.
    const asked = this.#open.get(descriptor)?.file.unsyncedCount ?? 0;
    (await this.#descriptor("sync", descriptor)).file.synced(asked);
    for (const directory of this.#changedDirectories) directory.syncNames();
    this.#changedDirectories.clear();
  }

  async syncDirectory(path: string): Promise<void> {
    await this.#before("syncDirectory", path);
    const directory = this.#directory("syncDirectory", path);
    if (this.rules.syncsDirectories) directory.syncNames();
  }

  async facts(path: string): Promise<FileFacts> {
    await this.#before("facts", path);
    return { sizeBytes: this.#file("facts", path).size, modifiedMs: 0, identity: String(this.#copies) };
  }

  async list(path: string): Promise<DirectoryEntry[]> {
    await this.#before("list", path);
    return [...this.#directory("list", path).now].map(([name, entry]) => ({
      name,
      isDirectory: entry instanceof MemoryDirectory,
    }));
  }

  async readFile(path: string): Promise<Uint8Array> {
    await this.#before("readFile", path);
    return Buffer.from(this.#file("readFile", path).content);
  }

  async makeDirectory(path: string): Promise<boolean> {
    await this.#before("makeDirectory", path);
    if (this.#find(path) instanceof MemoryDirectory) return false;
    if (this.#find(dirname(path)) === undefined) await this.makeDirectory(dirname(path));
    if (this.#find(path) !== undefined) return false;
    this.#add("makeDirectory", path, new MemoryDirectory(this.rules));
    return true;
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#before("rename", from);
    const entry = this.#directory("rename", dirname(from)).get(nameOf(from));
    if (entry === undefined) throw fault("ENOENT", "rename", from);
    const replaced = this.#directory("rename", dirname(to)).get(nameOf(to));
    this.#rejectIfOpen("rename", from, entry);
    if (replaced !== undefined && replaced !== entry) {
      this.#rejectIfOpen("rename", to, replaced);
      if (replaced instanceof MemoryDirectory && replaced.now.size > 0) throw fault("ENOTEMPTY", "rename", to);
    }
    this.#checkName("rename", to);
    this.#remove("rename", from);
    this.#add("rename", to, entry);
  }

  async link(existing: string, path: string): Promise<void> {
    await this.#before("link", path);
    const file = this.#file("link", existing);
    if (this.#find(path) !== undefined) throw fault("EEXIST", "link", path);
    this.#add("link", path, file);
  }

  async unlink(path: string): Promise<void> {
    await this.#before("unlink", path);
    this.#rejectIfOpen("unlink", path, this.#file("unlink", path));
    this.#remove("unlink", path);
  }

  async removeDirectory(path: string): Promise<void> {
    await this.#before("removeDirectory", path);
    if (this.#directory("removeDirectory", path).now.size > 0) throw fault("ENOTEMPTY", "rmdir", path);
    this.#remove("removeDirectory", path);
  }

  async space(path: string): Promise<DiskSpace> {
    await this.#before("space", path);
    return { totalBytes: this.totalBytes, usableBytes: Math.max(0, this.totalBytes - this.#root.sizeBytes) };
  }

  bootId(): Promise<string> {
    return Promise.resolve(`${this.machine} ${this.#boots}`);
  }

  /** Always succeeds: a disk in memory belongs to one process. */
  async lock(directory: string): Promise<HeldLock> {
    await this.#before("lock", directory);
    return { release: () => Promise.resolve() };
  }

  #write(file: MemoryFile, parts: readonly Uint8Array[], position: number): void {
    if (this.totalBytes < UNLIMITED_BYTES) {
      const growth = parts.reduce((end, part) => end + part.length, position) - file.size;
      if (growth > 0 && this.#root.sizeBytes + growth > this.totalBytes) throw fault("ENOSPC", "write", "");
    }
    file.write(parts, position);
  }

  /** The file of a synchronous operation. */
  #now(operation: DiskOperation, descriptor: number): MemoryFile {
    const open = this.#open.get(descriptor);
    if (!open) throw fault("EBADF", operation, String(descriptor));
    this.counts.set(operation, (this.counts.get(operation) ?? 0) + 1);
    this.#failIfAsked(operation, open.path);
    return open.file;
  }

  async #before(operation: DiskOperation, path: string): Promise<void> {
    this.counts.set(operation, (this.counts.get(operation) ?? 0) + 1);
    for (let turns = this.delay(operation, path); turns >= 0; turns--) await this.latency(operation, path);
    this.#failIfAsked(operation, path);
  }

  #failIfAsked(operation: DiskOperation, path: string): void {
    const code = this.failing(operation, path);
    if (code !== undefined) throw fault(code, operation, path);
  }

  async #descriptor(operation: DiskOperation, descriptor: number): Promise<{ path: string; file: MemoryFile }> {
    const open = this.#open.get(descriptor);
    if (!open) throw fault("EBADF", operation, String(descriptor));
    await this.#before(operation, open.path);
    return open;
  }

  #find(path: string): Entry | undefined {
    let entry: Entry | undefined = this.#root;
    for (const name of path.split("/")) {
      if (name === "") continue;
      entry = entry instanceof MemoryDirectory ? entry.get(name) : undefined;
    }
    return entry;
  }

  #directory(operation: string, path: string): MemoryDirectory {
    const entry = this.#find(path);
    if (entry === undefined) throw fault("ENOENT", operation, path);
    if (!(entry instanceof MemoryDirectory)) throw fault("ENOTDIR", operation, path);
    return entry;
  }

  #add(operation: string, path: string, entry: Entry): void {
    const directory = this.#directory(operation, dirname(path));
    this.#checkName(operation, path);
    directory.set(nameOf(path), entry);
    if (!this.rules.syncsDirectories) this.#changedDirectories.add(directory);
  }

  #remove(operation: string, path: string): void {
    const directory = this.#directory(operation, dirname(path));
    directory.delete(nameOf(path));
    if (!this.rules.syncsDirectories) this.#changedDirectories.add(directory);
  }

  #checkName(operation: string, path: string): void {
    const name = nameOf(path);
    if (Buffer.byteLength(name) > NAME_BYTES_MAX) throw fault("ENAMETOOLONG", operation, path);
    if (this.rules.reservesNames && isReservedOnWindows(name)) throw fault("EINVAL", operation, path);
  }

  #rejectIfOpen(operation: string, path: string, entry: Entry): void {
    if (!this.rules.locksOpenFiles) return;
    for (const { file } of this.#open.values()) {
      if (file === entry || (entry instanceof MemoryDirectory && entry.contains(file)))
        throw fault("EPERM", operation, path);
    }
  }

  #file(operation: string, path: string): MemoryFile {
    const entry = this.#find(path);
    if (entry === undefined) throw fault("ENOENT", operation, path);
    if (!(entry instanceof MemoryFile)) throw fault("EISDIR", operation, path);
    return entry;
  }
}

function copyOut(file: MemoryFile, into: Uint8Array, position: number): number {
  const part = file.content.subarray(position, position + into.length);
  into.set(part);
  return part.length;
}

function keepsNames(survival: Survival): boolean {
  if (survival === "process") return true;
  if (survival === "onlySynced") return false;
  return typeof survival === "function" ? survival() < 0.5 : survival.random() < survival.keep;
}

function survivingContent(file: MemoryFile, survival: Survival): Buffer {
  if (survival === "process") return file.content;
  const durable = file.durable();
  if (survival === "onlySynced") return durable;
  if (typeof survival === "object") {
    const { random, keep } = survival;
    return file.surviving(
      () => random() < keep,
      () => (random() < 0.5 ? 1 : random()),
    );
  }
  const dice = survival();
  if (dice < 0.3) return durable;
  const { content } = file;
  if (dice < 0.5 || content.length <= durable.length) return content;
  // Data that were appended since the last sync are torn, or partly missing and read as zeros.
  const cut = durable.length + Math.floor(survival() * (content.length - durable.length));
  const bytes = Buffer.from(content.subarray(0, survival() < 0.5 ? cut : content.length));
  bytes.fill(0, cut);
  return bytes;
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}
