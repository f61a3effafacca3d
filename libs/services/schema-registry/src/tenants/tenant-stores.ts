import { timerMs } from "@moldau/base";
import { HttpError } from "@moldau/services-kit";
import type { RegistryStore } from "../store";
import { TenantStore } from "./tenant-store";

const SWEEP_MS = 1_000;
/** A store is closed after this time without a request, or, if it is a member of the tenant's group, without a change. */
const IDLE_MS = 300_000;
/** An overfull store is not read again for this long, so that a tenant cannot keep the node reading. */
const OVERFULL_MS = 60_000;

interface Entry {
  readonly prefix: string;
  readonly opening: Promise<TenantStore>;
  readonly openedMs: number;
  store?: TenantStore;
  usedMs: number;
  requests: number;
}

/** The stores that one request uses. They stay open until `release`. */
export interface Lease {
  /** The store of the tenant with this prefix, with all acknowledged changes. */
  storeOf(prefix: string): Promise<TenantStore>;
  release(): void;
}

/** The tenants' stores that this node has in memory. Each is loaded by the first request that needs it. */
export class TenantStores {
  /** By prefix, least recently used first. */
  private readonly entries = new Map<string, Entry>();
  /** The stores that are closing, by prefix. A successor has the same static membership, so it waits until its predecessor has left the group. */
  private readonly closing = new Map<string, Promise<unknown>>();
  private readonly sweeping = setInterval(() => this.sweep(), timerMs(SWEEP_MS)).unref();
  private isClosed = false;

  constructor(private readonly cluster: RegistryStore) {}

  get count(): number {
    return this.entries.size;
  }

  get bytes(): number {
    return [...this.entries.values()].reduce((sum, { store }) => sum + (store?.bytes ?? 0), 0);
  }

  lease(): Lease {
    const held: Entry[] = [];
    const stores = new Map<string, Promise<TenantStore>>();
    let isReleased = false;
    const hold = (entry: Entry): void => {
      if (isReleased) throw new Error("the request has ended");
      entry.requests++;
      held.push(entry);
    };
    return {
      storeOf: (prefix) => stores.get(prefix) ?? stores.set(prefix, this.current(prefix, hold)).get(prefix)!,
      release: () => {
        isReleased = true;
        for (const entry of held.splice(0)) entry.requests--;
        this.sweep();
      },
    };
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearInterval(this.sweeping);
    for (const entry of this.entries.values()) this.unload(entry);
    await Promise.all(this.closing.values());
  }

  private async current(prefix: string, hold: (entry: Entry) => void): Promise<TenantStore> {
    for (;;) {
      if (this.isClosed) throw new HttpError(503, "this node is stopping");
      const entry = this.entries.get(prefix) ?? this.newEntry(prefix);
      hold(entry);
      entry.usedMs = performance.now();
      this.entries.delete(prefix);
      this.entries.set(prefix, entry);
      const store = (entry.store = await entry.opening);
      if (store.failure === undefined && (await store.isCurrent())) return store.refresh().then(() => store);
      this.unload(entry);
    }
  }

  private newEntry(prefix: string): Entry {
    const opening = Promise.resolve(this.closing.get(prefix)).then(() => TenantStore.open(this.cluster, prefix));
    const nowMs = performance.now();
    return { prefix, opening, openedMs: nowMs, usedMs: nowMs, requests: 0 };
  }

  private sweep(): void {
    const { loadedTenantBytesMax, loadedTenantsMax } = this.cluster.settings;
    let { bytes } = this;
    for (const entry of this.entries.values()) {
      const isBeyondLimits = bytes > loadedTenantBytesMax || this.count > loadedTenantsMax;
      const isEvictable = entry.requests === 0 && (isBeyondLimits || isExpired(entry));
      if (!isEvictable && !this.mustLeaveGroup(entry)) continue;
      bytes -= entry.store?.bytes ?? 0;
      this.unload(entry);
    }
  }

  /** The new leader of the cluster's registry cannot write while this node leads the tenant's group. */
  private mustLeaveGroup({ store }: Entry): boolean {
    const { leader, url } = this.cluster.election;
    return store?.changedMs !== undefined && leader !== undefined && leader !== url;
  }

  private unload(entry: Entry): void {
    const { prefix } = entry;
    if (this.entries.get(prefix) !== entry) return;
    this.entries.delete(prefix);
    const closed: Promise<unknown> = entry.opening
      .then((store) => store.close())
      .catch(({ message }: Error) =>
        this.cluster.settings.log("warn", `${prefix}*: cannot close the store: ${message}`),
      )
      .finally(() => this.closing.get(prefix) === closed && this.closing.delete(prefix));
    this.closing.set(prefix, closed);
  }
}

function isExpired({ store, openedMs, usedMs }: Entry): boolean {
  const nowMs = performance.now();
  if (store?.isOverfull) return nowMs - openedMs > OVERFULL_MS;
  return store?.failure !== undefined || nowMs - (store?.changedMs ?? usedMs) > IDLE_MS;
}
