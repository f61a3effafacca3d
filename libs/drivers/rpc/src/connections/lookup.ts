import { lookup as systemLookup, type LookupAddress, type LookupOptions } from "node:dns";
import type { LookupFunction } from "node:net";
import { BoundedMap } from "@moldau/base";
import { within } from "@moldau/timers";

/** How long a name server may take before an earlier result is used. Unit: ms. */
const LOOKUP_TIMEOUT_MS = 1000;
/** Compose and Kubernetes publish a node's name only while it runs, so a name may be missing during a start or restart. */
const REPORT_AFTER_MS = 30_000;
/** The most names that are remembered. A cluster needs as many as it has nodes. */
const NAMES_MAX = 10_000;

type SystemLookup = (
  host: string,
  options: LookupOptions & { all: true },
  done: (error: NodeJS.ErrnoException | null, addresses: LookupAddress[]) => void,
) => void;

/**
 * The resolver has returned only errors for a name for a while. It is reported once, until a lookup of that name succeeds again.
 * A slow lookup is no failure: its result also waits while this process is busy or paused.
 */
export interface LookupFailure {
  readonly host: string;
  /** The resolver's error code. */
  readonly reason: string;
  /** Connections continue with the addresses of an earlier lookup. */
  readonly usesKnownAddresses: boolean;
}

/**
 * A `lookup` for `net.connect`. It resolves the name again for every connection, to find peers that have moved, and returns the
 * last known addresses while the name servers do not respond, so that running nodes find each other without them. Names that do
 * not exist (ENOTFOUND) are forgotten. Concurrent lookups of a name share one request: each takes one of libuv's threads until it
 * is answered. Lookups get at most half of those threads, so they cannot block files.
 */
export function createLookup(
  ask: SystemLookup = systemLookup,
  onFailure: (failure: LookupFailure) => void = () => undefined,
): LookupFunction {
  const known = new BoundedMap<string, LookupAddress[]>(NAMES_MAX);
  const failing = new BoundedMap<string, { readonly sinceMs: number; isReported: boolean }>(NAMES_MAX);
  const asking = new Map<string, Promise<LookupAddress[]>>();
  /** The names with a lookup that has taken too long since their last successful one. */
  const overdue = new BoundedMap<string, true>(NAMES_MAX);

  function fail(host: string, reason: string): void {
    const nowMs = performance.now();
    const failure = failing.get(host) ?? { sinceMs: nowMs, isReported: false };
    failing.set(host, failure);
    if (failure.isReported || nowMs - failure.sinceMs < REPORT_AFTER_MS) return;
    failure.isReported = true;
    onFailure({ host, reason, usesKnownAddresses: known.has(host) });
  }

  function askOnce(host: string): Promise<LookupAddress[]> {
    let pendingLookup = asking.get(host);
    if (pendingLookup === undefined) {
      pendingLookup = new Promise<LookupAddress[]>((resolve, reject) => {
        ask(host, { all: true }, (error, addresses) => {
          asking.delete(host);
          if (error === null) {
            failing.delete(host);
            overdue.delete(host);
            known.set(host, addresses);
            resolve(addresses);
            return;
          }
          if (error.code === "ENOTFOUND") known.delete(host);
          fail(host, error.code ?? error.message);
          reject(error);
        });
      });
      asking.set(host, pendingLookup);
    }
    return pendingLookup;
  }

  async function addressesOf(host: string): Promise<LookupAddress[]> {
    // An election has no time to wait for a request that is already overdue.
    const timeoutMs = (overdue.has(host) || failing.has(host)) && asking.has(host) ? 0 : LOOKUP_TIMEOUT_MS;
    const pendingLookup = askOnce(host);
    try {
      const addresses = await within(timeoutMs, pendingLookup, undefined);
      if (addresses !== undefined) return addresses;
      overdue.set(host, true);
      return known.get(host) ?? (await pendingLookup);
    } catch (error) {
      const addresses = known.get(host);
      if (addresses === undefined) throw error;
      return addresses;
    }
  }

  return (host, options, done) => {
    addressesOf(host).then(
      (addresses) => {
        const { family } = options;
        const wanted = family === 4 || family === 6 ? addresses.filter((each) => each.family === family) : addresses;
        const [first] = wanted;
        if (options.all === true) done(null, wanted);
        else if (first !== undefined) done(null, first.address, first.family);
        else done(Object.assign(new Error(`${host} has no address of family ${family}`), { code: "ENOTFOUND" }), "");
      },
      (error: NodeJS.ErrnoException) => done(error, ""),
    );
  };
}

const listeners = new Set<(failure: LookupFailure) => void>();

/** The lookup of this process. */
export const lookup = createLookup(systemLookup, (failure) => listeners.forEach((listener) => listener(failure)));

/** Calls `listener` for the failures of this process's lookup. Returns a function that stops it. */
export function onLookupFailure(listener: (failure: LookupFailure) => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}
