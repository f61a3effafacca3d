import type { MetadataImage } from "@moldau/metadata";
import { type Amounts, countByTenant, tenantsOf } from "@moldau/tenants";

/** An unchanged total can hide a change between tenants for this long. */
const RECOUNT_MS = 10_000;

/** The groups, or the transactional ids, of the shards that this node serves. */
export interface OwnedIds {
  count(): number;
  all(): Iterable<string>;
}

/** Counts ids by tenant, and reuses the result while their total is the same. */
export class IdCounts {
  #last: { total: number; tenants: object; atMs: number; byTenant: Amounts } | undefined;

  constructor(
    readonly ids: OwnedIds,
    private readonly monotonicMs: () => number,
  ) {}

  byTenant(image: MetadataImage): Amounts {
    const total = this.ids.count();
    const tenants = tenantsOf(image);
    const atMs = this.monotonicMs();
    const last = this.#last;
    if (last?.total === total && last.tenants === tenants && atMs - last.atMs < RECOUNT_MS) return last.byTenant;
    this.#last = { total, tenants, atMs, byTenant: countByTenant(image, this.ids.all()) };
    return this.#last.byTenant;
  }

  /** The result of the last count. */
  get recent(): Amounts {
    return this.#last?.byTenant ?? new Map();
  }

  /** How many ids belonged to no tenant at the last count. */
  get recentOutside(): number {
    return [...this.recent.values()].reduce((rest, count) => rest - count, this.#last?.total ?? 0);
  }
}
