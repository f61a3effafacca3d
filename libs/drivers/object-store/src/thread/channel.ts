import { types } from "node:util";
import type { MessagePort, Worker } from "node:worker_threads";
import { type FailureKind, type FailureReason, ObjectStoreError } from "../object-store-error";

type Message =
  | { type: "call"; id: number; method: string; args: unknown[] }
  | { type: "abort"; id: number }
  | { type: "result"; id: number; value: unknown }
  | { type: "failure"; id: number; kind: FailureKind; reason: FailureReason | undefined; message: string };

/**
 * Handles a call from the other thread. The buffer of returned bytes, or the `memory` field of a result, is transferred to that
 * thread.
 */
export type Handler = (method: string, args: unknown[], signal: AbortSignal) => unknown;

/** Calls in both directions between two threads. An argument that is an `ArrayBuffer` moves to the other thread. */
export class Channel {
  readonly #port: MessagePort | Worker;
  readonly #handler: Handler;
  readonly #waiting = new Map<number, { resolve(value: unknown): void; reject(error: unknown): void }>();
  readonly #running = new Map<number, AbortController>();
  #lastId = 0;
  #failure: ObjectStoreError | undefined;

  constructor(port: MessagePort | Worker, handler: Handler) {
    this.#port = port;
    this.#handler = handler;
    port.on("message", (message: Message) => this.#receive(message));
  }

  get hasEnded(): boolean {
    return this.#failure !== undefined;
  }

  async call<T>(method: string, args: unknown[], signal?: AbortSignal): Promise<T> {
    if (this.#failure) throw this.#failure;
    signal?.throwIfAborted();
    const id = ++this.#lastId;
    const abort = () => {
      this.#send({ type: "abort", id });
      this.#waiting.get(id)?.reject(signal!.reason);
    };
    signal?.addEventListener("abort", abort);
    try {
      return (await new Promise((resolve, reject) => {
        this.#waiting.set(id, { resolve, reject });
        this.#send({ type: "call", id, method, args }, args);
      })) as T;
    } finally {
      this.#waiting.delete(id);
      signal?.removeEventListener("abort", abort);
    }
  }

  /** Fails all calls, including later ones. */
  end(reason: string): void {
    this.#failure ??= new ObjectStoreError("unavailable", reason);
    for (const { reject } of this.#waiting.values()) reject(this.#failure);
  }

  #receive(message: Message): void {
    switch (message.type) {
      case "call":
        return void this.#run(message);
      case "abort":
        return this.#running.get(message.id)?.abort();
      case "result":
        return this.#waiting.get(message.id)?.resolve(message.value);
      case "failure":
        return this.#waiting
          .get(message.id)
          ?.reject(new ObjectStoreError(message.kind, message.message, { reason: message.reason }));
    }
  }

  async #run({ id, method, args }: Extract<Message, { type: "call" }>): Promise<void> {
    const controller = new AbortController();
    this.#running.set(id, controller);
    try {
      const value = await this.#handler(method, args, controller.signal);
      const memory = ArrayBuffer.isView(value) ? value.buffer : (value as { memory?: unknown } | undefined)?.memory;
      this.#send({ type: "result", id, value }, [memory]);
    } catch (error) {
      const kind = error instanceof ObjectStoreError ? error.kind : "rejected";
      const reason = error instanceof ObjectStoreError ? error.reason : undefined;
      this.#send({
        type: "failure",
        id,
        kind,
        reason,
        message: error instanceof Error ? error.message : String(error),
      });
    } finally {
      this.#running.delete(id);
    }
  }

  #send(message: Message, parts: unknown[] = []): void {
    this.#port.postMessage(message, parts.filter(types.isArrayBuffer));
  }
}

/** A copy in memory of its own. Sending a view would send all the memory behind it. */
export function copyOf(bytes: Uint8Array): Uint8Array {
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}

/** A `Buffer` arrives from another thread as a plain `Uint8Array`. */
export function asBuffer({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}
