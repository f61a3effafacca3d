// Buffers output records in memory and on disk. Steps are synchronous, so one input record can produce any number of records
// before the producer can send one.
import { closeSync, openSync, readSync, rmSync, writeSync } from "node:fs";
import { assert } from "@moldau/base";
import type { DeliveryListener } from "@moldau/client";
import type { OutputRecord } from "@moldau/topology";

const CHUNK_BYTES = 128 * 1024;
/** The fixed part of a record: its route index, partition, timestamp, number of headers, and the lengths of its key and value. */
const RECORD_BYTES = 28;

type Data = Uint8Array | string | null;

interface Chunk {
  /** Undefined while the chunk is in the file, at `position`. */
  bytes: Buffer | undefined;
  position: number;
  length: number;
  /** The destinations of the chunk's records. Each record begins with an index into this list. */
  readonly routes: { readonly topic: string; readonly listener: DeliveryListener }[];
}

/** A queue of copies of records. What exceeds its memory limit waits in a temporary file. */
export class RecordSpool {
  bytes = 0;
  private chunks: Chunk[] = [];
  private file: { readonly descriptor: number; size: number } | undefined;

  constructor(
    private readonly path: string,
    private readonly memoryBytesMax: number,
  ) {
    // A process that was killed may have left it.
    rmSync(path, { force: true });
  }

  enqueue({ topic, partition = -1, timestampMs, key, value, headers }: OutputRecord, listener: DeliveryListener): void {
    let size = RECORD_BYTES + sizeOf(key) + sizeOf(value);
    for (const header of headers) size += 8 + sizeOf(header.name) + sizeOf(header.value);
    const chunk = this.chunkFor(size);
    const bytes = chunk.bytes!;
    let route = chunk.routes.findLastIndex((each) => each.topic === topic && each.listener === listener);
    if (route < 0) route = chunk.routes.push({ topic, listener }) - 1;
    let at = bytes.writeInt32LE(route, chunk.length);
    at = bytes.writeInt32LE(partition, at);
    at = bytes.writeDoubleLE(timestampMs, at);
    at = writeData(bytes, writeData(bytes, at, key), value);
    at = bytes.writeInt32LE(headers.length, at);
    for (const header of headers) at = writeData(bytes, writeData(bytes, at, header.name), header.value);
    chunk.length = at;
    this.bytes += size;
  }

  /** Removes some of the oldest records. */
  shift(receive: (record: OutputRecord, listener: DeliveryListener) => void): void {
    const chunk = this.chunks.shift();
    assert(chunk !== undefined, "the spool is empty");
    const bytes = chunk.bytes ?? this.read(chunk);
    this.bytes -= chunk.length;
    if (this.chunks.length === 0) this.clear();
    let at = 0;
    const int = (): number => bytes.readInt32LE((at += 4) - 4);
    const data = (length = int()): Buffer | null => (length < 0 ? null : bytes.subarray(at, (at += length)));
    while (at < chunk.length) {
      const { topic, listener } = chunk.routes[int()]!;
      const partition = int();
      const timestampMs = bytes.readDoubleLE((at += 8) - 8);
      const key = data();
      const value = data();
      const headers = [];
      for (let count = int(); count > 0; count--) headers.push({ name: String(data()), value: data() });
      receive({ topic, partition: partition < 0 ? undefined : partition, timestampMs, key, value, headers }, listener);
    }
  }

  clear(): void {
    const { file } = this;
    this.chunks = [];
    this.bytes = 0;
    this.file = undefined;
    if (file === undefined) return;
    closeSync(file.descriptor);
    rmSync(this.path, { force: true, recursive: true, maxRetries: 5 });
  }

  private chunkFor(size: number): Chunk {
    const last = this.chunks.at(-1);
    if (last !== undefined && last.length + size <= last.bytes!.length) return last;
    const free = last !== undefined && this.bytes > this.memoryBytesMax ? this.moveToFile(last) : undefined;
    const bytes = free !== undefined && free.length >= size ? free : Buffer.allocUnsafe(Math.max(CHUNK_BYTES, size));
    const chunk = { bytes, position: 0, length: 0, routes: [] };
    this.chunks.push(chunk);
    return chunk;
  }

  /** Returns the memory that the chunk had. */
  private moveToFile(chunk: Chunk): Buffer {
    const file = (this.file ??= { descriptor: openSync(this.path, "w+", 0o600), size: 0 });
    const bytes = chunk.bytes!;
    for (let done = 0; done < chunk.length;) {
      done += writeSync(file.descriptor, bytes, done, chunk.length - done, file.size + done);
    }
    chunk.bytes = undefined;
    chunk.position = file.size;
    file.size += chunk.length;
    return bytes;
  }

  private read({ position, length }: Chunk): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    if (readSync(this.file!.descriptor, bytes, 0, length, position) === length) return bytes;
    throw new Error(`The file ${this.path} was truncated while it was in use. Start the application again.`);
  }
}

function sizeOf(data: Data): number {
  return data === null ? 0 : Buffer.byteLength(data);
}

function writeData(bytes: Buffer, at: number, data: Data): number {
  if (data === null) return bytes.writeInt32LE(-1, at);
  const length = typeof data === "string" ? bytes.write(data, at + 4) : data.byteLength;
  if (typeof data !== "string") {
    bytes.set(data instanceof Uint8Array ? data : bytesOfView(data), at + 4);
  }
  return bytes.writeInt32LE(length, at) + length;
}

/** Views any typed array as bytes. A serializer in plain JavaScript may return any of them. */
function bytesOfView({ buffer, byteOffset, byteLength }: ArrayBufferView): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}
