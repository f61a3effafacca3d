/**
 * An in-memory copy of a Kubernetes collection, like an informer of client-go: it lists the objects, and then watches them.
 * Its states are:
 *   listing -> watching   the list is complete
 *   watching -> watching  the server has ended the watch, which continues from the last version
 *   watching -> listing   the version is too old, or the connection has failed
 *   listing -> failed -> listing   after a growing pause; readers get the error instead of an outdated copy
 */
import { setTimeout as delay } from "node:timers/promises";
import { backoffMs, timerMs } from "@moldau/base";
import type { KubeObject } from "../core/objects";
import type { Collection, KubernetesApi } from "./api";

const BACKOFF = { firstMs: 500, maxMs: 30_000 };
/** A watch that the server ends at once is not reopened sooner than this. */
const WATCH_MS_MIN = 1_000;

export interface WatchOptions<T> {
  readonly api: Pick<KubernetesApi, "snapshot" | "watch">;
  /** Called before each list. */
  readonly collection: () => Collection | Promise<Collection>;
  /** Reduces an object to what is kept. */
  readonly trim?: (object: T) => T;
  readonly onChange?: (change: { before: T | undefined; after: T | undefined }) => void;
}

export class Watched<T extends KubeObject> {
  /** The objects, by namespace and name. */
  private readonly objects = new Map<string, Map<string, T>>();
  private listing: Promise<unknown> = Promise.resolve();
  private readonly stopped = new AbortController();

  constructor(private readonly options: WatchOptions<T>) {
    void this.run();
  }

  /** Returns a namespace's objects by name, after any list that is in progress. @throws the error of the last list */
  async in(namespace = ""): Promise<ReadonlyMap<string, T>> {
    await this.listing;
    return this.objects.get(namespace) ?? new Map();
  }

  stop(): void {
    this.stopped.abort();
  }

  private async run(): Promise<void> {
    const { signal } = this.stopped;
    for (let failures = 0; !signal.aborted;) {
      const listing = (this.listing = this.list());
      try {
        const listed = await listing;
        let { version } = listed;
        while (!signal.aborted) {
          const pause = delay(WATCH_MS_MIN, undefined, { ref: false });
          for await (const { type, object } of this.options.api.watch<T>(listed.collection, version, signal)) {
            version = object.metadata.resourceVersion;
            if (type !== "BOOKMARK") this.record(object, type === "DELETED");
            failures = 0;
          }
          await pause;
        }
      } catch {
        await delay(timerMs(backoffMs(BACKOFF, failures++, Math.random())));
      }
    }
  }

  private async list(): Promise<{ collection: Collection; version: string }> {
    const collection = await this.options.collection();
    const { items, version } = await this.options.api.snapshot<T>(collection);
    const keyOf = ({ metadata }: T) => `${metadata.namespace}/${metadata.name}`;
    const present = new Set(items.map(keyOf));
    for (const object of [...this.objects.values()].flatMap((each) => [...each.values()]))
      if (!present.has(keyOf(object))) this.record(object, true);
    for (const item of items) this.record(item, false);
    return { collection, version };
  }

  private record(object: T, isDeleted: boolean): void {
    const { namespace = "", name, resourceVersion } = object.metadata;
    const objects = this.objects.get(namespace) ?? new Map<string, T>();
    const before = objects.get(name);
    if (!isDeleted && before?.metadata.resourceVersion === resourceVersion) return;
    const after = isDeleted ? undefined : (this.options.trim?.(object) ?? object);
    if (after) objects.set(name, after);
    else objects.delete(name);
    if (objects.size > 0) this.objects.set(namespace, objects);
    else this.objects.delete(namespace);
    this.options.onChange?.({ before, after });
  }
}
