/**
 * Stores in the target how far each partition has been written, in the same transaction as its rows. With that, the sink skips
 * the events that it receives again after a restart. It matters only for a MySQL source with cascading foreign keys, where a
 * repeated insert could restore a row that a cascade has deleted (see repeats.ts).
 */
import { type Context, errorKindOf, reportIncident, type TopicPartition } from "@moldau/connect";
import { incident } from "@moldau/problems";
import { type ColumnType, type Database, quoteTable, type TableName } from "../../database/database";
import { type Change, partitionOf } from "../changes";
import type { Target } from "../target";
import type { Cascade } from "./foreign-keys";
import { advance, noProgress, type Progress, ROWS_MAX } from "./repeats";
import { mayUndoCascade, noteCascade, rewind } from "./rewinds";

const TABLE: TableName = { name: "moldau_progress" };
const TEXT: ColumnType = { kind: "string" };

type Owner = Pick<Context<unknown>, "connectorName" | "log">;

/** The changes that remain to be written. */
export interface NewChanges {
  readonly changes: readonly Change[];
  /** Returns the statement that stores the progress, which belongs in the transaction of the changes. */
  sqlOf?(this: void, cascades: ReadonlyMap<Change, Cascade>): string;
  onCommitted?(this: void): void;
}

/**
 * Rewinds the stored progress, because a change of offsets is meant to write records again. Without `partitions`, all are
 * reset.
 */
export async function rewindProgress(
  database: Database,
  owner: Owner,
  partitions?: readonly TopicPartition[],
): Promise<void> {
  if ((await database.describe(TABLE)).length === 0) return;
  const all = [...(await load(database, owner))];
  const isOfAll = partitions === undefined || all.length === 1;
  const moved = all.filter(([id]) => partitions?.some((each) => partitionOf(each) === id) ?? true);
  if (moved.length > 0)
    await database.execute(
      upsertOf(database, owner, new Map(moved.map(([id, each]) => [id, rewind(each, { isOfAll })]))),
    );
}

function ownRows(database: Database, { connectorName }: Owner): string {
  return `FROM ${quoteTable(database, TABLE)} WHERE connector = ${database.literal(connectorName, TEXT)}`;
}

async function load(database: Database, owner: Owner): Promise<Map<string, Progress>> {
  const rows = await database.rows(`SELECT source, progress ${ownRows(database, owner)}`);
  return new Map(rows.map(([id, json]) => [String(id), JSON.parse(json as string) as Progress]));
}

function upsertOf(database: Database, { connectorName }: Owner, all: ReadonlyMap<string, Progress>): string {
  const rows = [...all].map(
    ([id, progress]) =>
      `(${[connectorName, id, JSON.stringify(progress)].map((text) => database.literal(text, TEXT)).join(", ")})`,
  );
  return `INSERT INTO ${TABLE.name} VALUES ${rows.join(", ")} ${database.onConflict(["connector", "source"], ["progress"])}`;
}

export class ProgressTable {
  /**
   * Checks whether the table has rows of this connector. The records may not show that progress is kept, because a task may
   * start at a tombstone, which does not name its source database.
   */
  static async open(target: Target, owner: Owner): Promise<ProgressTable> {
    const [{ database }, table] = [target, new ProgressTable(target, owner)];
    if ((await database.describe(TABLE)).length === 0) return table;
    try {
      if ((await database.execute(`SELECT 1 ${ownRows(database, owner)}`)) > 0) table.exists = true;
    } catch (error) {
      // The table belongs to the account of another connector.
      if (errorKindOf(error) !== "config") throw error;
    }
    return table;
  }

  /** The progress that this task has committed, by partition. */
  private readonly known = new Map<string, Progress>();
  /** The stored progress of all partitions. It is loaded again whenever this task meets a new partition. */
  private stored = new Map<string, Progress>();
  private readonly reported = new Set<string>();
  private exists: boolean | undefined;
  private hasLogged = false;

  private constructor(
    private readonly target: Target,
    private readonly owner: Owner,
  ) {}

  get isInUse(): boolean {
    return this.exists === true;
  }

  /** Removes the changes that have already been written. Call it outside a transaction. */
  async withoutRepeats(all: readonly Change[]): Promise<NewChanges> {
    const { database } = this.target;
    if (all.length === 0 || !(this.exists ??= await this.create())) return { changes: all };
    if (this.known.size === 0 && (await this.wasEmptied(all)))
      await database.execute(`DELETE ${ownRows(database, this.owner)}`);
    if (all.some(({ position }) => !this.known.has(partitionOf(position))))
      this.stored = await load(database, this.owner);
    const next = new Map<string, Progress>();
    const changes: Change[] = [];
    for (const change of all) {
      const id = partitionOf(change.position);
      if (!next.has(id)) next.set(id, structuredClone(this.known.get(id) ?? this.stored.get(id) ?? noProgress()));
      if (!advance(next.get(id)!, change)) continue;
      changes.push(change);
      const others = () => [...this.stored].flatMap(([other, progress]) => (other === id ? [] : progress));
      if (mayUndoCascade(next.get(id)!, change, others)) this.reportRewind(change);
    }
    if (changes.length < all.length && !this.hasLogged) {
      this.hasLogged = true;
      this.owner.log.info(
        `Events that ${TABLE.name} lists as written are not written again. moldau connect offsets --reset clears that list.`,
      );
    }
    for (const progress of next.values())
      progress.rows = Object.fromEntries(Object.entries(progress.rows).slice(-ROWS_MAX));
    return {
      changes,
      sqlOf: (cascades) => {
        for (const [change, cascade] of cascades) noteCascade(next.get(partitionOf(change.position))!, change, cascade);
        return upsertOf(database, this.owner, next);
      },
      onCommitted: () => next.forEach((progress, id) => this.known.set(id, progress)),
    };
  }

  /**
   * Whether the tables are empty and are being filled from the start. A copy that is filled again from the start of a topic
   * needs every event, however its offsets were reset.
   */
  private async wasEmptied(changes: readonly Change[]): Promise<boolean> {
    const { target } = this;
    for (const name of new Set(changes.map(({ table }) => table))) {
      const table = await target.describedTable(name);
      if (table.exists && (await target.database.execute(`SELECT 1 FROM ${table.quoted} LIMIT 1`)) > 0) return false;
    }
    return changes.some(({ position, event }) => position.offset === 0 || event?.op === "r");
  }

  private reportRewind({ table }: Change): void {
    if (this.reported.has(table)) return;
    this.reported.add(table);
    reportIncident(this.owner.log, incident("rewound-cascade", { subject: table }));
  }

  private async create(): Promise<boolean> {
    const { database } = this.target;
    if ((await database.describe(TABLE)).length > 0) return true;
    const key = database.typeName(TEXT, [TEXT, TEXT]);
    const sql = `CREATE TABLE IF NOT EXISTS ${TABLE.name} (connector ${key}, source ${key}, progress ${database.typeName(TEXT)}, PRIMARY KEY (connector, source))`;
    try {
      await database.execute(sql);
      return true;
    } catch (error) {
      if (errorKindOf(error) !== "config") throw error;
      this.owner.log.warn(
        `A repeated event can restore a row that a cascade has deleted, until you run ${sql} and restart the connector. ${(error as Error).message}`,
      );
      return false;
    }
  }
}
