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
  /** By OID, the tables that have received change events. */
  private readonly tables = new BoundedMap<string, string>(TABLES_MAX);
  /** By OID, the last of its partitions that has received any. */
  private readonly partitions = new BoundedMap<string, string>(TABLES_MAX);

  /** Call it for a described table that receives change events. */
  async note(target: Target, name: string): Promise<Overlap | undefined> {
    const [own, ...ancestors] = target.table(name).ties.lineage ?? [];
    if (own === undefined) return undefined;
    this.tables.set(own, name);
    for (const oid of ancestors) this.partitions.set(oid, name);
    const oid = [own, ...ancestors].find((each) => this.tables.has(each) && this.partitions.has(each));
    if (oid === undefined) return undefined;
    const overlap = { table: this.tables.get(oid)!, partition: this.partitions.get(oid)! };
    this.partitions.delete(oid);
    // It may have been detached meanwhile.
    const partition = target.table(overlap.partition);
    await partition.describe();
    return partition.ties.lineage?.includes(oid) ? overlap : undefined;
  }
}
