import { offAbort, onAbort, type SeededRandom } from "@moldau/base";
import { type Body, type CallOptions, type ObjectStore, ObjectStoreError } from "@moldau/object-store";
import { SIMULATION, type VirtualTime } from "../time/virtual-time";
import { WALL_START_MS } from "../time/virtual-globals";

export interface StoreConditions {
  readonly latencyMaxMs: number;
  /** The chance that a request fails in one of the ways of `Failure`. With 1, the store is down. */
  readonly failChance: number;
}

export const calmStore: StoreConditions = { latencyMaxMs: 4, failChance: 0 };

/**
 * - rejected: an error, and no effect.
 * - response-lost: an error, although the request took effect.
 * - late: no response. The request takes effect after its caller has given up.
 * - cut: a segment's bytes lose their end on the way, and the store reports success.
 */
type Failure = "rejected" | "response-lost" | "late" | "cut";

const FAILURES: readonly Failure[] = ["rejected", "response-lost", "late", "late", "cut"];

/** The time after which a broker gives up a request. */
export const STORE_TIMEOUT_MS = 400;

export interface StoredObject {
  readonly bytes: Buffer;
  readonly version: string;
  readonly modifiedMs: number;
  readonly isArchived?: boolean;
}

/** An object store in virtual time. A request takes effect at one instant, even if its caller has died by then. */
export class SimulatedStore {
  readonly objects = new Map<string, StoredObject>();
  conditions = calmStore;
  /** A lasting failure. */
  failure: "down" | "full" | "read-only" | "key-disabled" | undefined;
  /** Whether a full store has room again after the deletion of a segment. Otherwise other writers take that room. */
  freesSpace = false;
  /** Called before each change; `bytes` is undefined for a deletion. */
  onChange: (key: string, bytes: Buffer | undefined) => void = () => undefined;
  #writes = 0;

  constructor(
    private readonly time: VirtualTime,
    private readonly random: SeededRandom,
  ) {}

  /** `beforeSwap` runs in the caller's process, before the request is sent. */
  connect(beforeSwap?: (key: string, bytes: Buffer) => Promise<void>): ObjectStore {
    const get: ObjectStore["get"] = (key, { range, signal } = {}) =>
      this.#request({ signal }, (isCut) => {
        const { offset = 0, length = Infinity } = range ?? {};
        const bytes = this.#get(key)?.bytes.subarray(offset, offset + length);
        return bytes && Buffer.from(isCut && key.endsWith(".log") ? bytes.subarray(0, -1) : bytes);
      });
    const deleteMany: ObjectStore["deleteMany"] = (keys, options = {}) =>
      this.#request(options, () => keys.forEach((key) => this.#set(key, undefined)));
    const list = (prefix: string, options: CallOptions) =>
      this.#request(options, () => [...this.objects].filter(([key]) => key.startsWith(prefix)));
    return {
      location: "the simulated store",
      get,
      deleteMany,
      delete: (key, options) => deleteMany([key], options),
      getVersioned: (key, options = {}) => this.#request(options, () => this.#get(key)),
      async *read(key, options) {
        const bytes = await get(key, options);
        if (!bytes) throw new ObjectStoreError("missing", `the simulated store has no object ${key}`);
        yield bytes;
      },
      put: async (key, body, options = {}) => {
        const bytes = await bytesOf(body);
        await this.#request(options, (isCut) => {
          this.#set(key, isCut && key.startsWith("segments/") ? bytes.subarray(0, -1) : bytes);
        });
      },
      swap: async (key, body, { expected, signal }) => {
        const bytes = Buffer.from(body);
        await beforeSwap?.(key, bytes);
        return this.#request({ signal }, () => {
          if ((this.objects.get(key)?.version ?? null) !== expected) return undefined;
          this.#set(key, bytes);
          return this.objects.get(key)!.version;
        });
      },
      async *list(prefix, options = {}) {
        for (const [key, { bytes, modifiedMs, isArchived }] of await list(prefix, options)) {
          yield { key, sizeBytes: bytes.length, modifiedMs, isArchived };
        }
      },
      close() {},
    };
  }

  #get(key: string): StoredObject | undefined {
    const found = this.objects.get(key);
    if (found && this.failure === "key-disabled") throw new ObjectStoreError("rejected", "the store's key is disabled");
    if (found?.isArchived) throw new ObjectStoreError("denied", `${key} is archived`, { reason: "archived" });
    return found;
  }

  #set(key: string, bytes: Buffer | undefined): void {
    const { failure } = this;
    if (failure === "read-only" || (bytes && failure !== undefined)) {
      throw new ObjectStoreError("rejected", `the store is ${failure}`, {
        reason: failure === "full" ? failure : undefined,
      });
    }
    if (failure === "full" && this.freesSpace && key.endsWith(".log")) this.failure = undefined;
    this.set(key, bytes);
  }

  /** Changes an object at once. */
  set(key: string, bytes: Buffer | undefined): void {
    this.onChange(key, bytes);
    const modifiedMs = WALL_START_MS + this.time.nowMs;
    if (bytes) this.objects.set(key, { bytes, version: String(++this.#writes), modifiedMs });
    else this.objects.delete(key);
  }

  #request<T>({ signal }: CallOptions, effect: (isCut: boolean) => T): Promise<T> {
    const { time, random } = this;
    const { latencyMaxMs, failChance } = this.conditions;
    const failure =
      failChance === 1 || this.failure === "down"
        ? "rejected"
        : random.chance(failChance)
          ? random.pick(FAILURES)
          : undefined;
    const sendingMs = random.next() * latencyMaxMs + (failure === "late" ? STORE_TIMEOUT_MS + random.below(600) : 0);
    const totalMs = sendingMs + 0.1 + random.next() * latencyMaxMs;
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const abort = () => reject(signal!.reason as Error);
      if (signal) onAbort(signal, abort);
      let result: T;
      let rejection: ObjectStoreError | undefined;
      const apply = () => {
        try {
          result = effect(failure === "cut");
        } catch (error) {
          if (!(error instanceof ObjectStoreError)) throw error;
          rejection = error;
        }
      };
      if (failure !== "rejected") time.after(sendingMs, apply, SIMULATION);
      time.after(totalMs, () => {
        if (signal) offAbort(signal, abort);
        if (rejection) reject(rejection);
        else if (failure === undefined || failure === "cut") resolve(result);
        else reject(new ObjectStoreError("unavailable", `the simulated store failed (${failure})`));
      });
    });
  }
}

async function bytesOf(body: Body): Promise<Buffer> {
  if (!(Symbol.asyncIterator in body)) return Buffer.from(body);
  const chunks: Buffer[] = [];
  for await (const chunk of body) chunks.push(Buffer.from(chunk));
  return Buffer.concat(chunks);
}
