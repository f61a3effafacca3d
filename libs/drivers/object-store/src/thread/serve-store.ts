// The worker thread of a `threadedStore`. It opens the real store, and serves the main thread's calls through a `Channel`. A
// list or a read is a stream, whose items the main thread pulls with "next" until it sends "end". The body of an upload is
// pulled the other way.
import { readSync } from "node:fs";
import { parentPort, workerData } from "node:worker_threads";
import type { FileRange, Piece } from "@moldau/base";
import type { ByteRange, ObjectEntry } from "../object-store";
import { ObjectStoreError } from "../object-store-error";
import { openObjectStore } from "../open-object-store";
import { Channel, copyOf } from "./channel";
import type { ThreadSettings } from "./threaded-store";

const LISTED_AT_ONCE = 1000;

/** Sees the body of an upload in the store's thread. If `add` throws, the upload fails. */
export interface Inspector<Result> {
  /** The bytes are valid only during the call. */
  add(bytes: Uint8Array): void;
  finish(): Result;
}

/** Runs in the thread behind `threadedStore`. `inspect` receives the `inspection` of each `putInspected`. */
export function serveStore<Inspection>(inspect: (inspection: Inspection) => Inspector<unknown>): void {
  const { location, options } = workerData as ThreadSettings;
  const channel = new Channel(parentPort!, handle);
  const opening = openObjectStore(location, {
    ...options,
    onRequest: (request) => void channel.call("request", [request]),
  });
  // Each call reports the failure.
  opening.catch(() => undefined);
  /** The running lists and reads, by the caller's id. */
  const streams = new Map<number, { items: AsyncIterator<unknown>; controller: AbortController }>();

  async function handle(method: string, args: unknown[], signal: AbortSignal): Promise<unknown> {
    const store = await opening;
    // The arguments depend on the method: get(key, range, into), put(key, bytes), putStream(key, bodyId, inspection),
    // swap(key, bytes, expected), and list or read(key, range, streamId).
    const [key, argument, last] = args as [string, unknown, unknown];
    switch (method) {
      case "open":
        return undefined;
      case "get": {
        const into = last as ArrayBuffer | undefined;
        const bytes = await store.get(key, { range: argument as ByteRange | undefined, into, signal });
        return bytes && (bytes.buffer === into ? bytes : inOwnMemory(bytes));
      }
      case "getVersioned":
        return store.getVersioned(key, { signal });
      case "put":
        return store.put(key, argument as Uint8Array, { signal });
      case "putStream": {
        const inspector = last === undefined ? undefined : inspect(last as Inspection);
        await store.put(key, bodyOf(channel, argument as number, inspector), { signal });
        return inspector?.finish();
      }
      case "swap":
        return store.swap(key, argument as Uint8Array, { expected: last as string | null, signal });
      case "deleteMany":
        return store.deleteMany(args as string[], { signal });
      case "delete":
        return store.delete(key, { signal });
      case "list":
      case "read": {
        const controller = new AbortController();
        const call = { range: argument as ByteRange | undefined, signal: controller.signal };
        const items = method === "list" ? inBatches(store.list(key, call)) : store.read(key, call);
        return void streams.set(last as number, { items: items[Symbol.asyncIterator](), controller });
      }
      case "next": {
        const item: unknown = (await streams.get(args[0] as number)!.items.next()).value;
        return item instanceof Uint8Array ? inOwnMemory(item) : item;
      }
      case "end":
        streams.get(args[0] as number)?.controller.abort();
        return void streams.delete(args[0] as number);
      default:
        throw new ObjectStoreError("unsupported", `the store's thread has no method ${method}`);
    }
  }
}

/** All pieces use the same memory, which moves to the other thread with each request and returns with bytes in it. */
async function* bodyOf(channel: Channel, id: number, inspector?: Inspector<unknown>): AsyncGenerator<Uint8Array> {
  for (let memory = new ArrayBuffer(0); ;) {
    const next = await channel.call<{ piece: Piece; memory: ArrayBuffer } | undefined>("next", [id, memory]);
    if (!next) return;
    ({ memory } = next);
    const bytes = next.piece instanceof Uint8Array ? next.piece : readRange(next.piece, memory);
    inspector?.add(bytes);
    yield bytes;
  }
}

/** Reads a range synchronously. It is in the page cache, so the thread pool would cost more than the read. */
function readRange({ descriptor, position, length }: FileRange, memory: ArrayBuffer): Uint8Array {
  const bytes = new Uint8Array(memory, 0, length);
  if (readSync(descriptor, bytes, 0, length, position) === length) return bytes;
  throw new Error("the file was truncated during its upload");
}

/** Copies bytes that are only a part of their buffer, because a message passes the whole buffer to the other thread. */
function inOwnMemory(bytes: Uint8Array): Uint8Array {
  return bytes.byteLength === bytes.buffer.byteLength ? bytes : copyOf(bytes);
}

async function* inBatches(entries: AsyncIterable<ObjectEntry>): AsyncGenerator<ObjectEntry[]> {
  const batch: ObjectEntry[] = [];
  for await (const entry of entries) {
    batch.push(entry);
    if (batch.length === LISTED_AT_ONCE) yield batch.splice(0);
  }
  yield batch;
}
