import type { Worker } from "node:worker_threads";
import { FileRange, type Piece } from "@moldau/base";
import { startThread, type ThreadProgram } from "@moldau/threads";
import type { CallOptions, ObjectEntry, ObjectStore, ReadOptions } from "../object-store";
import type { RequestListener, StoreRequest } from "../requests";
import type { S3Options } from "../s3/s3-options";
import { asBuffer, Channel, copyOf } from "./channel";

export interface ThreadSettings {
  /** A program that calls `serveStore`. */
  program: ThreadProgram;
  location: string;
  /** Without functions, which cannot be sent to a thread. */
  options: S3Options;
}

export interface ThreadedStore extends ObjectStore {
  /**
   * Works like `put`, but the thread also examines the body, for example to compute a checksum. Its program creates an
   * `Inspector` from the argument `inspection`, and the call returns that inspector's result. The thread reads a piece
   * that is a range of a file synchronously, so a range that is not in the page cache would stall all other calls.
   */
  putInspected<Result>(
    key: string,
    body: AsyncIterable<Piece>,
    options: CallOptions & { inspection: unknown },
  ): Promise<Result>;
  /** Starts the thread before the first call. @throws ObjectStoreError if a setting is invalid */
  open(): Promise<void>;
}

/**
 * A store whose HTTP, TLS, signatures and checksums run in a worker thread. If the thread ends, the running calls fail
 * as "unavailable", and the next call starts another one.
 */
export function threadedStore(settings: ThreadSettings, onRequest?: RequestListener): ThreadedStore {
  /** The bodies of the running uploads, from which the thread requests pieces. */
  const bodies = new Map<number, (memory: ArrayBuffer) => Promise<unknown>>();
  let thread: { worker: Worker; channel: Channel } | undefined;
  let lastId = 0;

  function channel(): Channel {
    if (thread && !thread.channel.hasEnded) return thread.channel;
    const worker = startThread(settings.program, { workerData: settings });
    const started = new Channel(worker, (method, [argument, memory]) => {
      // The thread makes two calls: "request" reports an HTTP request for the metrics, and "next" pulls a piece of a body.
      if (method === "request") return onRequest?.(argument as StoreRequest);
      // Without this error, the thread would complete a cancelled upload with a part of its body.
      return (
        bodies.get(argument as number)?.(memory as ArrayBuffer) ?? Promise.reject(new Error("the upload was cancelled"))
      );
    });
    worker.on("error", (error: Error) => started.end(`the thread for ${settings.location} failed: ${error.message}`));
    worker.on("exit", () => started.end(`the thread for ${settings.location} has ended`));
    // A broker that fails to start does not close its store, so the thread must not keep the process alive.
    worker.unref();
    thread = { worker, channel: started };
    return started;
  }

  async function putStream<Result>(
    key: string,
    body: AsyncIterable<Piece>,
    { inspection, signal }: CallOptions & { inspection?: unknown } = {},
  ): Promise<Result> {
    const id = ++lastId;
    const chunks = body[Symbol.asyncIterator]();
    let bodyFailure: unknown;
    bodies.set(id, async (memory) => {
      const next = await chunks.next().catch((error: unknown) => Promise.reject((bodyFailure = error)));
      return next.done ? undefined : inThreadMemory(next.value, memory);
    });
    try {
      return await channel().call("putStream", [key, id, inspection], signal);
    } catch (error) {
      throw bodyFailure ?? error;
    } finally {
      bodies.delete(id);
      // A body that is stalled must not delay the cancellation.
      chunks.return?.().catch(() => undefined);
    }
  }

  async function* stream<T>(method: string, key: string, { range, signal }: ReadOptions = {}): AsyncGenerator<T> {
    const id = ++lastId;
    const streamChannel = channel();
    try {
      await streamChannel.call(method, [key, range, id], signal);
      for (let item; (item = await streamChannel.call<T | undefined>("next", [id], signal));) yield item;
    } finally {
      streamChannel.call("end", [id]).catch(() => undefined);
    }
  }

  const close = () => void thread?.worker.terminate();
  return {
    location: settings.location,
    close,
    async open() {
      try {
        await channel().call("open", []);
      } catch (error) {
        close();
        throw error;
      }
    },
    putInspected: putStream,
    put: (key, body, options) =>
      Symbol.asyncIterator in body
        ? putStream(key, body, options)
        : channel().call("put", [key, copyOf(body)], options?.signal),
    // The caller gives `into` away, and gets it back as the memory of the result; see `GetOptions`.
    async get(key, { range, into, signal } = {}) {
      const bytes = await channel().call<Uint8Array | undefined>("get", [key, range, into], signal);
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

/** Copies bytes into the memory that the thread has sent. For a range, it only makes the memory large enough. */
function inThreadMemory(piece: Piece, offered: ArrayBuffer): { piece: Piece; memory: ArrayBuffer } {
  const memory =
    piece.length <= offered.byteLength ? offered : new ArrayBuffer(2 ** Math.ceil(Math.log2(piece.length)));
  if (piece instanceof FileRange) return { piece, memory };
  const copy = new Uint8Array(memory, 0, piece.length);
  copy.set(piece);
  return { piece: copy, memory };
}
