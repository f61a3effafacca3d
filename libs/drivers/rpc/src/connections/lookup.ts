import { lookup as systemLookup, type LookupAddress, type LookupOptions } from "node:dns";
import type { LookupFunction } from "node:net";
import { BoundedMap } from "@moldau/base";
import { within } from "@moldau/timers";

/** How long a name server may take before an earlier answer is used. Unit: ms. */
const LOOKUP_TIMEOUT_MS = 1000;
/** The most names that are remembered. A cluster needs as many as it has nodes. */
const NAMES_MAX = 10_000;

type SystemLookup = (
  host: string,
  options: LookupOptions & { all: true },
  done: (error: NodeJS.ErrnoException | null, addresses: LookupAddress[]) => void,
) => void;

/**
 * A `lookup` for `net.connect`. It resolves the name again for every connection, to find peers that have moved, and returns the
 * last known addresses while the name servers do not answer, so that running nodes find each other without them. Names that do
 * not exist (ENOTFOUND) are forgotten. Concurrent lookups of a name share one request: each takes one of libuv's threads until it
 * is answered. Lookups get at most half of those threads, so they cannot block files.
 */
export function createLookup(ask: SystemLookup = systemLookup): LookupFunction {
  const known = new BoundedMap<string, LookupAddress[]>(NAMES_MAX);
  const asking = new Map<string, Promise<LookupAddress[]>>();

  function askOnce(host: string): Promise<LookupAddress[]> {
    let question = asking.get(host);
    if (question === undefined) {
      question = new Promise<LookupAddress[]>((resolve, reject) => {
        ask(host, { all: true }, (error, addresses) => {
          asking.delete(host);
          if (error === null) {
            known.set(host, addresses);
            resolve(addresses);
            return;
          }
          if (error.code === "ENOTFOUND") known.delete(host);
          reject(error);
        });
      });
      asking.set(host, question);
    }
    return question;
  }

  async function addressesOf(host: string): Promise<LookupAddress[]> {
    const question = askOnce(host);
    if (!known.has(host)) return question;
    try {
      return (await within(LOOKUP_TIMEOUT_MS, question, undefined)) ?? known.get(host) ?? (await question);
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

/** The lookup of this process. */
export const lookup = createLookup();
