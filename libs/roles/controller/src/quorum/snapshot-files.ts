/**
 * Snapshots in files `<index, 20 digits>-<term, 10 digits>.checkpoint`. These are Kafka's names, but the format is different:
 *
 *   payload  configuration (raft's encoding)  length of the configuration (4)  length of the payload (8)  CRC-32 of all
 *   before it (4)  magic "MLSNAP01" (8)
 *
 * The lengths and the checksum are at the end, so that the chunks of a received snapshot can be written immediately. A complete snapshot
 * is renamed to its final name.
 */
import { basename, join } from "node:path";
import { crc32 } from "node:zlib";
import { type Disk, isMissing } from "@moldau/disk";
import { decodeConfiguration, encodeConfiguration, type SnapshotMetadata } from "@moldau/raft";
import { namesIn, type OnDamage, openEmpty, QuorumStorageError } from "./files";
import { readNumber, writeNumber } from "./frames";

const TRAILER = 24;
/** The positions of the fields within the trailer, which begins with the length of the configuration. */
const PAYLOAD_LENGTH_AT = 4;
const CRC_AT = 12;
const MAGIC_AT = 16;
const MAGIC = Buffer.from("MLSNAP01");
const namePattern = /^\d{20}-\d{10}\.checkpoint$/;
/** Left by Kafka's `kafka-storage format`, for the beginning of a cluster. No snapshot of a log is at this offset. */
const FORMATTED = "00000000000000000000-0000000000.checkpoint";
const partPattern = /\.checkpoint\.part$/;
/** The last snapshot and the one before, which another member may still be reading. */
const KEPT = 2;

export interface StoredSnapshot {
  readonly metadata: SnapshotMetadata;
  readonly bytes: Uint8Array;
}

function nameOf(snapshot: SnapshotMetadata): string {
  return `${String(snapshot.index).padStart(20, "0")}-${String(snapshot.term).padStart(10, "0")}.checkpoint`;
}

/** Whether a `.checkpoint` file has this format, and not Kafka's. */
export function isMoldauSnapshot(file: Buffer): boolean {
  return file.length >= TRAILER && file.subarray(file.length - MAGIC.length).equals(MAGIC);
}

/** Parses a snapshot file. The name contains the index and the term. @throws QuorumStorageError if it is damaged */
export function parseSnapshot(path: string, file: Buffer): StoredSnapshot {
  const name = basename(path);
  const trailer = file.length - TRAILER;
  const damaged = (what: string) => new QuorumStorageError(`${path}: ${what}`);
  if (trailer < 0 || !isMoldauSnapshot(file)) throw damaged("incomplete snapshot");
  if (crc32(file.subarray(0, trailer + CRC_AT)) !== file.readUInt32BE(trailer + CRC_AT))
    throw damaged("damaged snapshot");
  const configurationLength = file.readUInt32BE(trailer);
  const payloadLength = readNumber(file, trailer + PAYLOAD_LENGTH_AT);
  if (payloadLength === undefined || payloadLength + configurationLength !== trailer) throw damaged("wrong lengths");
  const configuration = decodeConfiguration(file.subarray(payloadLength, trailer));
  return {
    metadata: { index: Number(name.slice(0, 20)), term: Number(name.slice(21, 31)), configuration },
    bytes: file.subarray(0, payloadLength),
  };
}

export class SnapshotFiles {
  readonly #disk: Disk;
  readonly #directory: string;
  #incoming: { name: string; file: number; size: number; crc: number } | undefined;

  constructor(disk: Disk, directory: string) {
    this.#disk = disk;
    this.#directory = directory;
  }

  /** Reads the newest intact snapshot, and deletes incomplete ones. */
  async open(onDamage: OnDamage): Promise<StoredSnapshot | undefined> {
    for (const name of await namesIn(this.#disk, this.#directory, partPattern)) {
      await this.#disk.unlink(join(this.#directory, name));
    }
    for (const name of (await this.#names()).reverse()) {
      try {
        return await this.#read(name);
      } catch (error) {
        if (!(error instanceof QuorumStorageError)) throw error;
        const path = join(this.#directory, name);
        await onDamage(error.message, [path]);
        await this.#disk.unlink(path);
      }
    }
    return undefined;
  }

  async #names(): Promise<string[]> {
    return (await namesIn(this.#disk, this.#directory, namePattern)).filter((name) => name !== FORMATTED);
  }

  async #read(name: string): Promise<StoredSnapshot> {
    const path = join(this.#directory, name);
    return parseSnapshot(path, Buffer.from(await this.#disk.readFile(path)));
  }

  /** Reads a complete snapshot. */
  async read(snapshot: SnapshotMetadata): Promise<StoredSnapshot> {
    return this.#read(nameOf(snapshot));
  }

  /** Writes a snapshot. It is synced when this resolves. */
  async save(snapshot: SnapshotMetadata, bytes: Uint8Array): Promise<void> {
    const name = nameOf(snapshot);
    const part = join(this.#directory, `${name}.saved.checkpoint.part`);
    const file = await openEmpty(this.#disk, part);
    try {
      await this.#disk.write(file, [bytes, trailerOf(snapshot, bytes.length, crc32(bytes))], 0);
      await this.#disk.sync(file);
    } finally {
      await this.#disk.close(file);
    }
    await this.#complete(part, name);
  }

  /** Writes a chunk of a snapshot from the leader. Offset 0 starts a new snapshot, and `done` completes and syncs it. */
  async receive(chunk: {
    snapshot: SnapshotMetadata;
    offset: number;
    bytes: Uint8Array;
    done: boolean;
  }): Promise<void> {
    const name = nameOf(chunk.snapshot);
    const part = join(this.#directory, `${name}.received.checkpoint.part`);
    if (chunk.offset === 0) {
      await this.#dropIncoming();
      this.#incoming = { name, file: await openEmpty(this.#disk, part), size: 0, crc: 0 };
    }
    const incoming = this.#incoming;
    if (incoming?.name !== name || incoming.size !== chunk.offset) {
      throw new QuorumStorageError(
        `${part}: a chunk starts at ${chunk.offset}, but the file has ${incoming?.size ?? 0} bytes`,
      );
    }
    await this.#disk.write(incoming.file, [chunk.bytes], incoming.size);
    incoming.size += chunk.bytes.length;
    incoming.crc = crc32(chunk.bytes, incoming.crc);
    if (!chunk.done) return;
    await this.#disk.write(incoming.file, [trailerOf(chunk.snapshot, incoming.size, incoming.crc)], incoming.size);
    await this.#disk.sync(incoming.file);
    this.#incoming = undefined;
    await this.#disk.close(incoming.file);
    await this.#complete(part, name);
  }

  async #complete(part: string, name: string): Promise<void> {
    await this.#disk.rename(part, join(this.#directory, name));
    await this.#disk.syncDirectory(this.#directory);
    const names = await this.#names();
    for (const old of names.slice(0, -KEPT)) await this.#disk.unlink(join(this.#directory, old));
  }

  async #dropIncoming(): Promise<void> {
    const incoming = this.#incoming;
    this.#incoming = undefined;
    if (incoming !== undefined) await this.#disk.close(incoming.file);
  }

  /** Reads a chunk of a snapshot for another member; undefined if the snapshot has been deleted. */
  async readChunk(
    snapshot: SnapshotMetadata,
    offset: number,
    bytesMax: number,
  ): Promise<{ bytes: Uint8Array; done: boolean } | undefined> {
    const path = join(this.#directory, nameOf(snapshot));
    const file = await openIfThere(this.#disk, path);
    if (file === undefined) return undefined;
    try {
      const trailer = TRAILER + encodeConfiguration(snapshot.configuration).length;
      const { sizeBytes } = await this.#disk.facts(path);
      if (offset === 0) await this.#verify(path, file, sizeBytes);
      const payloadLength = sizeBytes - trailer;
      if (offset > payloadLength) return undefined;
      const bytes = Buffer.allocUnsafeSlow(Math.min(bytesMax, payloadLength - offset));
      const bytesRead = await this.#disk.read(file, bytes, offset);
      if (bytesRead < bytes.length) throw new QuorumStorageError(`${path}: ends at ${offset + bytesRead}`);
      return { bytes, done: offset + bytes.length === payloadLength };
    } finally {
      await this.#disk.close(file);
    }
  }

  /** The receiver of a snapshot computes a new checksum, so it would not notice damage. */
  async #verify(path: string, file: number, sizeBytes: number): Promise<void> {
    const bytes = Buffer.alloc(sizeBytes);
    await this.#disk.read(file, bytes, 0);
    try {
      parseSnapshot(path, bytes);
    } catch (error) {
      throw new QuorumStorageError(`${(error as Error).message}. Start this controller again to repair it.`);
    }
  }

  async close(): Promise<void> {
    await this.#dropIncoming();
  }
}

async function openIfThere(disk: Disk, path: string): Promise<number | undefined> {
  try {
    return await disk.open(path);
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error;
  }
}

function trailerOf(snapshot: SnapshotMetadata, payloadLength: number, payloadCrc: number): Buffer {
  const configuration = encodeConfiguration(snapshot.configuration);
  const end = Buffer.alloc(TRAILER);
  end.writeUInt32BE(configuration.length, 0);
  writeNumber(end, payloadLength, PAYLOAD_LENGTH_AT);
  end.writeUInt32BE(crc32(end.subarray(0, CRC_AT), crc32(configuration, payloadCrc)), CRC_AT);
  MAGIC.copy(end, MAGIC_AT);
  return Buffer.concat([configuration, end]);
}
