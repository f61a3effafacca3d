import type { Connection } from "../connection/connection";

/** Most migrations hold their lock only briefly, and waiting for them spares a comparison of the whole table. */
const FIRST_ATTEMPTS = 8;
const REST_MS = 1000;

/** Lets the stream of a capture pass a table that a migration has locked, without waiting again for each of its changes. */
export class LockedTables {
  /** The time of each table's next attempt, by OID. */
  private readonly dueMs = new Map<number, number>();

  isResting(oid: number): boolean {
    return performance.now() < (this.dueMs.get(oid) ?? 0);
  }

  /** Runs `work`, or returns undefined if the table is locked. */
  async attempt<T>(connection: Connection, oid: number, work: () => Promise<T>): Promise<T | undefined> {
    if (this.isResting(oid)) return undefined;
    for (let attempts = this.dueMs.delete(oid) ? 1 : FIRST_ATTEMPTS; attempts > 0; attempts--) {
      const result = await connection.unlessLocked(work);
      if (result !== undefined) return result;
    }
    this.dueMs.set(oid, performance.now() + REST_MS);
    return undefined;
  }
}
