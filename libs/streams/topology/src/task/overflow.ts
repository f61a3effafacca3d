// Holds the records for which the queue of an asynchronous step has no space. Other steps are synchronous, so one input record can
// pass any number of records to that step before a call has finished.
import type { Receiver } from "../graph/step";
import type { InputRecord, SpilledValues, TaskHost } from "../ports";
import { Fifo } from "./collections";
import { heapBytesOf } from "./heap-bytes";

const CHUNK_BYTES = 256 * 1024;
const RECORD_BYTES = 128;
/** Ends the walk through a cyclic value. */
const DEPTH_MAX = 32;

/** Where a record goes, and the state of the task when it came. */
export interface Route {
  readonly receiver: Receiver;
  readonly record: InputRecord | undefined;
  readonly streamTimeMs: number;
}

type Entry = [route: number, ...Parameters<Receiver>];

interface Chunk {
  readonly routes: Route[];
  entries: Entry[] | SpilledValues<Entry>;
  bytes: number;
}

/** Whether a structured clone of the value cannot be told from it. */
function isPlain(value: unknown, depth: number): boolean {
  if (typeof value !== "object" || value === null) return typeof value !== "function" && typeof value !== "symbol";
  if (ArrayBuffer.isView(value)) return true;
  if (depth === DEPTH_MAX) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Date.prototype) return true;
  const isCollection = prototype === Array.prototype || prototype === Map.prototype || prototype === Set.prototype;
  if (isCollection) return [...(value as Iterable<unknown>)].every((item) => isPlain(item, depth + 1));
  if (prototype !== Object.prototype) return false;
  return Reflect.ownKeys(value).every((name) => {
    const property = Object.getOwnPropertyDescriptor(value, name)!;
    return typeof name === "string" && property.enumerable && "value" in property && isPlain(property.value, depth + 1);
  });
}

/** A queue of records, most of which the host keeps outside the heap. Instances of classes stay, because they cannot be copied. */
export class Overflow {
  private readonly chunks = new Fifo<Chunk>();

  constructor(private readonly spill: TaskHost["spill"]) {}

  get isEmpty(): boolean {
    return this.chunks.length === 0;
  }

  push(route: Route, ...record: Parameters<Receiver>): void {
    if (this.isEmpty || this.last.bytes >= CHUNK_BYTES) this.chunks.push({ routes: [], entries: [], bytes: 0 });
    const chunk = this.last;
    const entries = chunk.entries as Entry[];
    const known = chunk.routes.findLastIndex(({ receiver }) => receiver === route.receiver);
    const { record: input, streamTimeMs } = chunk.routes[known] ?? {};
    const isKnown = input === route.record && streamTimeMs === route.streamTimeMs;
    entries.push([isKnown ? known : chunk.routes.push(route) - 1, ...record]);
    chunk.bytes += RECORD_BYTES + heapBytesOf(record[0]) + heapBytesOf(record[1]);
    if (chunk.bytes >= CHUNK_BYTES && this.spill && isPlain(entries, 0)) chunk.entries = this.spill(entries);
  }

  /** Removes some of the oldest records. */
  shift(receive: (route: Route, record: Parameters<Receiver>) => void): void {
    const { routes, entries } = this.chunks.shift()!;
    for (const [route, ...record] of Array.isArray(entries) ? entries : entries.take()) receive(routes[route]!, record);
  }

  clear(): void {
    for (let chunk = this.chunks.shift(); chunk; chunk = this.chunks.shift()) {
      if (!Array.isArray(chunk.entries)) chunk.entries.discard();
    }
  }

  private get last(): Chunk {
    return this.chunks.at(this.chunks.length - 1)!;
  }
}
