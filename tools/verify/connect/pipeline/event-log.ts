import assert from "node:assert/strict";
import { type Account, textOf } from "./accounts";

export type Operation = "r" | "c" | "u" | "d";

/** Rebuilds the table from its events, and throws at the first event that is repeated, missing or out of order. */
export class EventLog {
  readonly rows = new Map<number, string>();
  readonly counts: Record<Operation, number> = { r: 0, c: 0, u: 0, d: 0 };
  private readonly versions = new Map<number, number | "deleted">();

  apply(operation: Operation, account: Account): void {
    const { id, version } = account;
    const known = this.versions.get(id);
    const follows = { r: known === undefined, c: known === undefined, u: known === version - 1, d: this.rows.has(id) };
    if (!follows[operation]) {
      assert.fail(`The event "${operation}" for row ${id} has version ${version}, but the row's state is ${known}.`);
    }
    this.counts[operation]++;
    this.versions.set(id, operation === "d" ? "deleted" : version);
    if (operation === "d") this.rows.delete(id);
    else this.rows.set(id, textOf(account));
  }
}
