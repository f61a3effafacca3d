/** The broker's connection to the object store: opened on first use, checked before the first write, with deadlines. */
import { join } from "node:path";
import { offAbort, onAbort, timerMs } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import type { CallOptions, ObjectStore, ObjectStoreError, RequestListener } from "@moldau/object-store";

export interface OpenedStore {
  readonly objects: ObjectStore;
  enforcesConditions(options: CallOptions): Promise<boolean>;
}

export type StoreOpener = (context: RoleContext<"broker">, onRequest: RequestListener) => Promise<OpenedStore>;

/** A broker without tiered storage never loads the driver. */
export const openConfiguredStore: StoreOpener = async ({ config }, onRequest) => {
  if (!config.boolean("remote.log.storage.system.enable")) {
    throw new Error("this broker has no remote storage; set remote.log.storage.system.enable=true and restart it");
  }
  const { openRemoteStorage, enforcesConditions } = await import("@moldau/object-store");
  const threadProgram = { bundle: "object-store-thread", source: join(__dirname, "store-thread.ts") };
  const objects = await openRemoteStorage(config, { onRequest, threadProgram });
  return { objects, enforcesConditions: (options) => enforcesConditions(objects, options) };
};

/** The store did not respond in time. */
export class StoreTimeout extends Error {
  readonly kind = "unavailable";
}

/** Whether the failure may pass without an operator's help. */
export function isUnavailable(error: unknown): boolean {
  return (error as Partial<ObjectStoreError>).kind === "unavailable";
}

export function isFull(error: unknown): boolean {
  return (error as Partial<ObjectStoreError>).reason === "full";
}

/** The store works, but cannot fence a former leader. */
export class UnsafeStore extends Error {}

/** A call's deadline, which an upload suspends while it prepares its next bytes. */
export interface Deadline {
  readonly signal: AbortSignal;
  suspend(): void;
  restart(): void;
}

export class Store {
  /** Counts the calls that have succeeded, and the parts of long calls. */
  responses = 0;
  readonly #open: () => Promise<OpenedStore>;
  readonly #timeoutMs: number;
  /** Why the store must not be used at the moment. */
  readonly #objection: (() => string | undefined) | undefined;
  #opening: Promise<OpenedStore> | undefined;
  #checking: Promise<void> | undefined;

  constructor(open: () => Promise<OpenedStore>, timeoutMs: number, objection?: () => string | undefined) {
    this.#objection = objection;
    this.#open = open;
    this.#timeoutMs = timeoutMs;
  }

  /** Runs a call that fails if it makes no progress for the timeout, or when `signal` is aborted. */
  async call<T>(signal: AbortSignal, work: (objects: ObjectStore, deadline: Deadline) => Promise<T>): Promise<T> {
    // A broker that has stopped must not open the store again.
    signal.throwIfAborted();
    const objection = this.#objection?.();
    if (objection !== undefined) throw new Error(objection);
    const { objects } = await this.#opened();
    signal.throwIfAborted();
    const controller = new AbortController();
    const abort = () => controller.abort(signal.reason);
    const expire = () =>
      controller.abort(new StoreTimeout(`${objects.location} did not respond within ${this.#timeoutMs} ms`));
    let timer: NodeJS.Timeout | undefined;
    const suspend = () => clearTimeout(timer);
    const restart = () => {
      suspend();
      timer = setTimeout(expire, timerMs(this.#timeoutMs)).unref();
    };
    const advance = () => {
      this.responses++;
      restart();
    };
    restart();
    onAbort(signal, abort);
    try {
      const result = await work(objects, { signal: controller.signal, suspend, restart: advance });
      this.responses++;
      return result;
    } finally {
      suspend();
      offAbort(signal, abort);
    }
  }

  /** Resolves once the store has shown that it enforces conditional writes, on which fencing depends. */
  checked(signal: AbortSignal): Promise<void> {
    return (this.#checking ??= this.#check(signal).catch((error: unknown) => {
      this.#checking = undefined;
      throw error;
    }));
  }

  async close(): Promise<void> {
    const opened = await this.#opening?.catch(() => undefined);
    opened?.objects.close();
  }

  #opened(): Promise<OpenedStore> {
    return (this.#opening ??= this.#open().catch((error: unknown) => {
      if (isUnavailable(error)) this.#opening = undefined;
      throw error;
    }));
  }

  #check(signal: AbortSignal): Promise<void> {
    return this.call(signal, async ({ location }, deadline) => {
      if (await (await this.#opening!).enforcesConditions({ signal: deadline.signal })) return;
      throw new UnsafeStore(
        `${location} does not enforce conditional writes (If-Match and If-None-Match), without which a former leader could damage a partition; ` +
          "use a store that does, such as Amazon S3, MinIO or SeaweedFS",
      );
    });
  }
}
