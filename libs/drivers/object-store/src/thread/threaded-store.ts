import { join } from "node:path";
import { Worker } from "node:worker_threads";
import type { Body, CallOptions, ObjectEntry, ObjectStore, ReadOptions } from "../object-store";
import type { RequestListener, StoreRequest } from "../requests";
import type { S3Options } from "../s3/s3-options";
import { asBuffer, Channel, copyOf } from "./channel";

export interface ThreadSettings {
  location: string;
  /** Without functions, which cannot be sent to a thread. */
  options: S3Options;
}

/**
 * An S3 store whose HTTP, TLS, signatures and checksums run in a worker thread. If the thread ends, the running calls
 * fail as "unavailable", and the next call starts another one.
 */
export async function threadedStore(settings: ThreadSettings, onRequest?: RequestListener): Promise<ObjectStore> {
  /** The bodies of the running uploads, from which the thread requests chunks. */
  const bodies = new Map<number, () => Promise<Uint8Array | undefined>>();
  let thread: { worker: Worker; channel: Channel } | undefined;
  let lastId = 0;

  function channel(): Channel {
    if (thread && !thread.channel.hasEnded) return thread.channel;
    const worker = startWorker(settings);
    const started = new Channel(worker, (method, [argument]) => {
      if (method === "request") return onRequest?.(argument as StoreRequest);
      // Without this error, the thread would complete a cancelled upload with a part of its body.
      return bodies.get(argument as number)?.() ?? Promise.reject(new Error("the upload was cancelled"));
    });
    worker.on("error", (error: Error) => started.end(`the thread for ${settings.location} failed: ${error.message}`));
    worker.on("exit", () => started.end(`the thread for ${settings.location} has ended`));
    // A broker that fails to start does not close its store.
    worker.unref();
    thread = { worker, channel: started };
    return started;
  }

  async function put(key: string, body: Body, { signal }: CallOptions = {}): Promise<void> {
    if (!(Symbol.asyncIterator in body)) return channel().call("put", [key, copyOf(body)], signal);
    const id = ++lastId;
    const chunks = body[Symbol.asyncIterator]();
    let bodyFailure: unknown;
    bodies.set(id, async () => {
      const next = await chunks.next().catch((error: unknown) => Promise.reject((bodyFailure = error)));
      return next.done ? undefined : copyOf(next.value);
    });
    try {
      await channel().call("put", [key, id], signal);
    } catch (error) {
      throw bodyFailure ?? error;
    } finally {
      bodies.delete(id);
      // A body that is stalled must not delay the cancellation.
      chunks.return?.().catch(() => undefined);
    }
  }

  async function* stream<T>(method: string, key: string, { range, signal }: ReadOptions = {}): AsyncGenerator<T> {
    const [id, used] = [++lastId, channel()];
    try {
      await used.call(method, [key, range, id], signal);
      for (let item; (item = await used.call<T | undefined>("next", [id], signal));) yield item;
    } finally {
      used.call("end", [id]).catch(() => undefined);
    }
  }

  const close = () => void thread?.worker.terminate();
  await channel()
    .call("open", [])
    .catch((error: unknown) => {
      close();
      throw error;
    });
  return {
    location: settings.location,
    put,
    close,
    async get(key, { range, signal } = {}) {
      const bytes = await channel().call<Uint8Array | undefined>("get", [key, range], signal);
      return bytes && asBuffer(bytes);
    },
    async getVersioned(key, { signal } = {}) {
      const found = await channel().call<{ bytes: Buffer; version: string } | undefined>("getVersioned", [key], signal);
      return found && { bytes: asBuffer(found.bytes), version: found.version };
    },
    async *read(key, options) {
      for await (const chunk of stream<Uint8Array>("read", key, options)) yield asBuffer(chunk);
    },
    async *list(prefix, options) {
      for await (const entries of stream<ObjectEntry[]>("list", prefix, options)) yield* entries;
    },
    swap: (key, bytes, { expected, signal }) => channel().call("swap", [key, copyOf(bytes), expected], signal),
    delete: (key, { signal } = {}) => channel().call("delete", [key], signal),
    deleteMany: (keys, { signal } = {}) => channel().call("deleteMany", [...keys], signal),
  };
}

/** The thread's program is a bundle beside the broker's. Tests, which run from the sources, compile it as it loads. */
function startWorker(workerData: ThreadSettings): Worker {
  return __filename.endsWith(".ts")
    ? new Worker(join(__dirname, "main.ts"), {
        workerData,
        execArgv: ["--conditions=@moldau/source", "--require=tsx/cjs"],
      })
    : new Worker(join(__dirname, "object-store-thread.cjs"), { workerData, execArgv: [] });
}
