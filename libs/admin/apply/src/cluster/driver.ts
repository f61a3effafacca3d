import { hasCode } from "@moldau/base";
import type { Change, Observed, Ownership, Resource, ResourceName, ResourceType } from "../planner/resource";

/** Reads and writes the resources of one type. */
export interface Driver {
  list(): Promise<string[]>;
  /** Returns undefined if the resource does not exist. */
  read(name: string, declared?: Resource): Promise<Observed | undefined>;
  /** Reads all resources with one request, as `read` would return them. */
  readAll?(): Promise<Map<string, Observed>>;
  /** Rejects if the cluster would reject the change, once the earlier changes of the plan are made. Changes nothing. */
  check(change: Change, plan: readonly Change[]): Promise<void>;
  write(change: Change): Promise<void>;
}

/** The ownership records, by `keyOf`. */
export interface OwnershipStore {
  read(): Promise<Map<string, Ownership>>;
  write(key: string, record: Ownership | undefined): Promise<void>;
}

/** What planning and execution need from a cluster. */
export interface Target {
  readonly drivers: Readonly<Record<ResourceType, Driver>>;
  readonly ownerships: OwnershipStore;
  readonly timeoutMs: number;
}

/** Makes `catch` resolve with undefined for these error codes. */
export function ignoring(...codes: number[]): (error: unknown) => undefined {
  return (error) => {
    if (!hasCode(error, ...codes)) throw error;
  };
}

export function throwFirst(results: readonly { error: Error | null }[]): void {
  for (const { error } of results) if (error) throw error;
}

/** The new values, with null for a key that is reset. */
export function newValues({ differences }: Change): Record<string, string | null> {
  return Object.fromEntries(differences.map(({ key, to }) => [key, to ?? null]));
}

export function once<T>(load: () => T): () => T {
  let value: T | undefined;
  return () => (value ??= load());
}

export const REQUESTS_AT_ONCE = 16;

/**
 * Returns the function that reads each of these resources. The many resources of a type are taken from one listing. One that the
 * listing lacks is still read alone, because the cluster may spell its name differently, or permit only that request.
 */
export function readerFor(
  resources: readonly ResourceName[],
  drivers: Target["drivers"],
): (resource: ResourceName & { declared?: Resource }) => Promise<Observed | undefined> {
  const listings = new Map(
    [...Map.groupBy(resources, ({ type }) => type)]
      .filter(([, { length }]) => length > REQUESTS_AT_ONCE)
      .map(([type]) => [type, drivers[type].readAll?.().catch(() => undefined)]),
  );
  return async ({ type, name, declared }) =>
    (await listings.get(type))?.get(name) ?? drivers[type].read(name, declared);
}
