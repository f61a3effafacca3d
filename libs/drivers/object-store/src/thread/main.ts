/** The program of the thread behind `threadedStore`. */
import { parentPort, workerData } from "node:worker_threads";
import type { ByteRange, ObjectEntry } from "../object-store";
import { ObjectStoreError } from "../object-store-error";
import { openS3Store } from "../s3/s3-store";
import { Channel } from "./channel";
import type { ThreadSettings } from "./threaded-store";

const LISTED_AT_ONCE = 1000;

const { location, options } = workerData as ThreadSettings;
const channel = new Channel(parentPort!, handle);
const opening = openS3Store(location, { ...options, onRequest: (request) => void channel.call("request", [request]) });
// Each call reports the failure.
opening.catch(() => undefined);
/** The running lists and reads, by the caller's id. */
const streams = new Map<number, { items: AsyncIterator<unknown>; controller: AbortController }>();

async function handle(method: string, args: unknown[], signal: AbortSignal): Promise<unknown> {
  const store = await opening;
  const [key, argument, last] = args as [string, unknown, unknown];
  switch (method) {
    case "open":
      return undefined;
    case "get":
      return store.get(key, { range: argument as ByteRange | undefined, signal });
    case "getVersioned":
      return store.getVersioned(key, { signal });
    case "put":
      return store.put(key, typeof argument === "number" ? bodyOf(argument) : (argument as Uint8Array), { signal });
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
    case "next":
      return (await streams.get(args[0] as number)!.items.next()).value;
    case "end":
      streams.get(args[0] as number)?.controller.abort();
      return void streams.delete(args[0] as number);
    default:
      throw new ObjectStoreError("unsupported", `the store's thread has no method ${method}`);
  }
}

async function* bodyOf(id: number): AsyncGenerator<Uint8Array> {
  for (let chunk; (chunk = await channel.call<Uint8Array | undefined>("next", [id]));) yield chunk;
}

async function* inBatches(entries: AsyncIterable<ObjectEntry>): AsyncGenerator<ObjectEntry[]> {
  const batch: ObjectEntry[] = [];
  for await (const entry of entries) if (batch.push(entry) === LISTED_AT_ONCE) yield batch.splice(0);
  yield batch;
}
