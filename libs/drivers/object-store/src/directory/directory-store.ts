import { createHash } from "node:crypto";
import { join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { DirectoryInUseError, type Disk, errnoOf, type HeldLock, nodeDisk } from "@moldau/disk";
import { Semaphore } from "@moldau/timers";
import { boundsOf, unlessAborted } from "../bodies";
import { checkKey, checkPrefix, isPortable, isStorable } from "../keys";
import {
  type CallOptions,
  GET_BYTES_MAX,
  type GetOptions,
  type ObjectEntry,
  type ObjectStore,
  type ReadOptions,
} from "../object-store";
import { isFailure, ObjectStoreError } from "../object-store-error";
import { DirectoryWriter, ifPresent, isTemporary } from "./directory-writer";

const CHUNK_BYTES = 1024 * 1024;
/** Holds the lock of conditional writes. It is not an object. */
const LOCK_FOLDER = ".swap-lock";
const LOCK_WAIT_MS = 30_000;
const LOCK_PAUSE_MS = 10;

/**
 * Returns an object store in a local directory. Each object is a file whose path is its key. Only the owner can read the
 * files, because Kafka's ACLs do not apply to them. With `isShared`, the files are meant for other programs: the umask
 * decides who can read them, names keep their case, and the names of temporary files start with a dot.
 *
 * `swap` is atomic only in relation to other calls of `swap`, in any process. `put` and `delete` take no lock, so they
 * must not run concurrently with a `swap` of the same key.
 */
export function directoryStore(location: string, disk: Disk = nodeDisk, { isShared = false } = {}): ObjectStore {
  const root = resolve(location);
  const writer = new DirectoryWriter(disk, root, isShared);
  // Both rules accept only names that every system can store. `isPortable` also demands lower case, so that two keys
  // cannot become one file on a file system that ignores case.
  const isAllowed = isShared ? isStorable : isPortable;
  const swaps = new Semaphore(1);

  function pathOf(key: string): string {
    checkKey(key);
    return join(root, key);
  }

  /**
   * Returns a key's path, and rejects a key that is not a safe file name. The check does not depend on this machine's
   * operating system, so that the directory can be copied to any other.
   */
  function writablePathOf(key: string): string {
    const path = pathOf(key);
    if (key.split("/").every((name) => isAllowed(name) && !isTemporary(name) && name !== LOCK_FOLDER)) return path;
    throw new ObjectStoreError(
      "settings",
      `${location}: the key ${key} is not a safe file name on every system; use short lower-case names that are not reserved`,
    );
  }

  function explained(error: unknown, { signal }: CallOptions): unknown {
    const code = errnoOf(error);
    if (signal?.aborted) return signal.reason;
    if (code === undefined) return error;
    const kind = ["EACCES", "EPERM", "EROFS"].includes(code) ? "denied" : "unavailable";
    const reason = ["ENOSPC", "EDQUOT"].includes(code) ? "full" : undefined;
    return new ObjectStoreError(kind, `${location}: ${(error as Error).message}`, { cause: error, reason });
  }

  /**
   * Runs a file operation, and explains its errors. A file operation cannot be interrupted, so a cancelled call returns
   * without waiting for it.
   */
  async function call<T>(options: CallOptions, work: () => Promise<T>): Promise<T> {
    try {
      options.signal?.throwIfAborted();
      return await unlessAborted(work(), options.signal);
    } catch (error) {
      throw explained(error, options);
    }
  }

  /** Reads an object in chunks. The chunks are consecutive views of `memory`, if that is given. */
  async function* read(key: string, options: ReadOptions = {}, memory?: Buffer): AsyncGenerator<Buffer> {
    const { start, end } = boundsOf(options.range);
    const missing = () => new ObjectStoreError("missing", `${location} has no object ${key}`);
    let descriptor: number | undefined;
    try {
      options.signal?.throwIfAborted();
      // The descriptor keeps this version of the file, even if the object is replaced.
      descriptor = await ifPresent(disk.open(pathOf(key), { readOnly: true }));
      if (descriptor === undefined) throw missing();
      for (let position = start; position < end; position += CHUNK_BYTES) {
        options.signal?.throwIfAborted();
        const length = Math.min(CHUNK_BYTES, end - position);
        const chunk = memory?.subarray(position - start, position - start + length) ?? Buffer.allocUnsafe(length);
        const count = await ifPresent(disk.read(descriptor, chunk, position));
        if (count === undefined) throw missing();
        if (count > 0) yield chunk.subarray(0, count);
        if (count < chunk.length) return;
      }
    } catch (error) {
      throw explained(error, options);
    } finally {
      if (descriptor !== undefined) await disk.close(descriptor);
    }
  }

  async function get(key: string, options: GetOptions): Promise<Buffer | undefined> {
    const { into, range } = options;
    const memory = into && (range?.length ?? Infinity) <= into.byteLength ? Buffer.from(into) : undefined;
    const chunks: Buffer[] = [];
    let sizeBytes = 0;
    try {
      for await (const chunk of read(key, options, memory)) {
        chunks.push(chunk);
        sizeBytes += chunk.length;
        if (sizeBytes > GET_BYTES_MAX)
          throw new ObjectStoreError("rejected", `${location}: ${key} is too large to load`);
      }
    } catch (error) {
      if (isFailure(error, "missing")) return undefined;
      throw error;
    }
    return memory?.subarray(0, sizeBytes) ?? Buffer.concat(chunks);
  }

  async function getVersioned(key: string, options: CallOptions) {
    const bytes = await get(key, options);
    return bytes && { bytes, version: versionOf(bytes) };
  }

  async function lock({ signal }: CallOptions): Promise<HeldLock> {
    const folder = join(root, LOCK_FOLDER);
    await writer.makeFolder(folder);
    for (const deadlineMs = performance.now() + LOCK_WAIT_MS; ; await delay(LOCK_PAUSE_MS, undefined, { signal })) {
      try {
        return await disk.lock(folder, "objects");
      } catch (error) {
        if (!(error instanceof DirectoryInUseError)) throw error;
        if (performance.now() < deadlineMs) continue;
        // `unsureOf` is the lock file of a process that may or may not be running.
        const remedy = error.unsureOf ? `; if that process has ended, remove ${error.unsureOf}` : "";
        throw new ObjectStoreError("unavailable", `${location} is locked by ${error.holder}${remedy}`);
      }
    }
  }

  async function replaceVersion(key: string, bytes: Uint8Array, expected: string, options: CallOptions) {
    const path = writablePathOf(key);
    return swaps.run(async () => {
      const held = await lock(options);
      try {
        if ((await getVersioned(key, options))?.version !== expected) return false;
        await writer.replace(path, bytes, options);
        return true;
      } finally {
        await held.release();
      }
    });
  }

  /** With `unfinished`, this includes the temporary files of running or interrupted writes. */
  async function* entriesIn(
    folder: string,
    prefix: string,
    options: CallOptions & { unfinished?: boolean },
  ): AsyncGenerator<ObjectEntry> {
    for (const { name, isDirectory } of (await call(options, () => ifPresent(disk.list(join(root, folder))))) ?? []) {
      const key = folder + name;
      if (!key.startsWith(prefix) || name === LOCK_FOLDER) continue;
      if (isTemporary(name) && !options.unfinished) continue;
      if (isDirectory) yield* entriesIn(`${key}/`, prefix, options);
      else {
        const facts = await call(options, () => ifPresent(disk.facts(join(root, key))));
        if (facts) yield { key, ...facts };
      }
    }
  }

  return {
    location,
    read,
    get: (key, options = {}) => call(options, () => get(key, options)),
    getVersioned: (key, options = {}) => call(options, () => getVersioned(key, options)),
    put: (key, body, options = {}) => call(options, () => writer.replace(writablePathOf(key), body, options)),
    swap: (key, bytes, { expected, ...options }) =>
      call(options, async () => {
        const isWritten = await (expected === null
          ? writer.create(writablePathOf(key), bytes, options)
          : replaceVersion(key, bytes, expected, options));
        return isWritten ? versionOf(bytes) : undefined;
      }),
    delete: (key, options = {}) => call(options, () => writer.remove(pathOf(key), options)),
    async deleteMany(keys, options = {}) {
      for (const key of keys) await call(options, () => writer.remove(pathOf(key), options));
    },
    async *list(prefix, options = {}) {
      checkPrefix(prefix);
      yield* entriesIn(prefix.slice(0, prefix.lastIndexOf("/") + 1), prefix, options);
    },
    close() {},
  };
}

/**
 * An object's version is the hash of its content. Size and modification time would miss a change within one tick of the file
 * system's clock.
 */
function versionOf(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex");
}
