import { SizedCache } from "@moldau/base";
import { CodecError } from "@moldau/schema-codecs";
import { SchemaRegistryError } from "./registry-error";

/** How long a failure is cached, so that a topic full of records with an unknown id does not cause a request for each. */
const FAILURE_TTL_MS = 1000;
const ENTRY_BYTES = 1024;
const SCHEMA_NOT_FOUND = 40403;

interface Entry {
  answer: Promise<unknown>;
  expiresMs: number;
}

export interface Lookup<T> {
  ask(): Promise<T>;
  sizeOf(answer: T): number;
  /** By default, a result is kept forever. */
  ttlMs?: number;
}

/**
 * Caches the results of registry lookups. Callers with the same key share one request, and an expired result is still used
 * while the registry is unavailable.
 */
export class LookupCache {
  private readonly entries: SizedCache<string, Entry>;

  constructor(bytesMax: number) {
    this.entries = new SizedCache(bytesMax);
  }

  get<T>(key: string, { ask, sizeOf, ttlMs = Infinity }: Lookup<T>): Promise<T> {
    const known = this.entries.get(key);
    if (known && (known.expiresMs === Infinity || performance.now() < known.expiresMs))
      return known.answer as Promise<T>;
    const answer = ask().catch((error: unknown) => {
      if (!known || !(error instanceof SchemaRegistryError && error.retriable)) throw error;
      return (known.answer as Promise<T>).catch(() => Promise.reject(error));
    });
    const entry = { answer, expiresMs: Infinity };
    this.entries.set(key, entry, ENTRY_BYTES + key.length);
    answer
      .then((value) => {
        entry.expiresMs = performance.now() + ttlMs;
        this.entries.set(key, entry, ENTRY_BYTES + key.length + sizeOf(value));
      })
      .catch((error: unknown) => {
        // An invalid or unknown schema would be requested again for each record that names it, so that failure is cached.
        const isBadSchema = error instanceof CodecError || (error as SchemaRegistryError).code === SCHEMA_NOT_FOUND;
        if (isBadSchema) entry.expiresMs = performance.now() + FAILURE_TTL_MS;
        else this.entries.delete(key);
      });
    return answer;
  }
}
