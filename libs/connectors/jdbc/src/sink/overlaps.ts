// A partition that the source has detached gets a topic of its own. If it is still attached in the copy, its rows remain rows of
// the partitioned table too, and that table's truncation deletes them.
import { BoundedMap } from "@moldau/base";
import type { Target } from "./target";

const TABLES_MAX = 10_000;

export interface Overlap {
  readonly table: string;
  readonly partition: string;
}

/** Finds the partitions that receive change events both directly and through their tables. */
export class Overlaps {
  /** The tables that have received change events, by OID. */
  private readonly tables = new BoundedMap<string, string>(TABLES_MAX);
  /** The partitions of each table that have received any, by OID, until they are reported. */
  private readonly partitions = new BoundedMap<string, Set<string>>(TABLES_MAX);

  /** Call it for a described table that receives change events. */
  async note(target: Target, name: string): Promise<Overlap[]> {
    const [own, ...ancestors] = target.table(name).ties.lineage ?? [];
    if (own === undefined) return [];
    this.tables.set(own, name);
    for (const oid of ancestors) this.partitions.set(oid, (this.partitions.get(oid) ?? new Set<string>()).add(name));
    const overlaps: Overlap[] = [];
    for (const oid of [own, ...ancestors]) {
      const table = this.tables.get(oid);
      if (table === undefined) continue;
      for (const partition of this.partitions.get(oid) ?? []) {
        // It may have been detached meanwhile.
        await target.table(partition).describe();
        if (target.table(partition).ties.lineage?.includes(oid)) overlaps.push({ table, partition });
      }
      this.partitions.delete(oid);
    }
    return overlaps;
  }
}
