import { lookup, lookupService } from "node:dns/promises";
import { hostname } from "node:os";
import { within } from "@moldau/timers";

const LOOKUP_MS = 2_000;
let canonical: string | undefined;

/** The name under which other machines reach this one, for listeners that have no address of their own. */
export function ownHostName(): string {
  return canonical ?? hostname();
}

/** Looks up the canonical host name, which Kafka advertises by default. Source: InetAddress.getCanonicalHostName. */
export async function findHostName(): Promise<void> {
  const name = await within(
    LOOKUP_MS,
    lookUp().catch(() => undefined),
    undefined,
  );
  // A machine that calls itself localhost is reached by its own name at least within its network.
  if (name !== undefined && !/^(localhost(\..*)?|127\..*|::1)$/.test(name)) canonical = name;
}

async function lookUp(): Promise<string> {
  const { address } = await lookup(hostname());
  return (await lookupService(address, 0)).hostname;
}
