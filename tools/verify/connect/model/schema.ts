// What a seed knows of its tables. The rows are only in the database, which is the model.
import { createHash } from "node:crypto";

export class Dice {
  private draws = 0;

  constructor(private readonly seed: number) {}

  below(limit: number): number {
    return (
      createHash("md5")
        .update(`${this.seed} ${this.draws++}`)
        .digest()
        .readUInt32LE() % limit
    );
  }

  oneIn(count: number): boolean {
    return this.below(count) === 0;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)]!;
  }
}

/** The SQL of a type, and of some of its values. */
export type ColumnType = readonly [sql: string, ...values: string[]];

/** As a real value, it must reach the copy. */
export const PLACEHOLDER = "'__debezium_unavailable_value'";

export interface Column {
  name: string;
  type: ColumnType;
  /** Such as NOT NULL or a default. */
  options: string;
  /** The copy starts without it, so the sink has to add it. */
  isAdded?: boolean;
}

/** Besides its columns, each table has the integers `n` and `secret`. */
export interface Table {
  name: string;
  /** An integer, and the first column of the key. */
  id: string;
  /** The type of the key's second column, `k`. */
  secondKey: ColumnType | undefined;
  readonly columns: Column[];
  /** One of the dialect's. */
  readonly trait: string;
  /** A migration may have changed its rows without events, so the connector may say that its copy is outdated. */
  mayBeStale: boolean;
  wasTruncated?: boolean;
}

export type Row = Record<string, string | null>;
export type Config = Record<string, string | number | boolean>;

/** A connection of the application. A statement fails if it waits a second for a lock. */
export interface Session {
  query(sql: string): Promise<unknown>;
  close(): Promise<void>;
}

/** The ways in which a database loses its last commits. */
export const LOSSES = ["failover", "point-in-time restore", "restored disk"] as const;
export type Loss = (typeof LOSSES)[number];

/** A running server with the databases `shop` and `copy`. */
export interface Dialect {
  readonly isPostgres: boolean;
  readonly namespace: string;
  /** Its account has the least privileges that the manual names for a capture. */
  readonly sourceConfig: Config;
  /** The keys with which earlier releases keep every value. */
  readonly exactKeys: Config;
  /** The account for what needs more: a publication of all tables, or MySQL's global lock. */
  readonly administrator: Config;
  readonly sinkConfig: Config;
  readonly traits: readonly string[];
  /** `added` are the types for which the sink creates a column with the same text. */
  readonly types: Readonly<Record<"all" | "key" | "added", readonly ColumnType[]>>;
  /** Types with values that Debezium does not keep exactly. */
  readonly exactTypes?: readonly ColumnType[];
  query(database: "shop" | "copy", sql: string): Promise<Row[]>;
  /** Runs statements in `shop` as the administrator. */
  administer(sql: string): Promise<unknown>;
  openSession(): Promise<Session>;
  /** Empties both databases. */
  reset(): Promise<void>;
  /** Ends the connections of the connector. */
  disconnect(): Promise<void>;
  /**
   * Runs `kept`, and returns the function that replaces the server with one that lacks all later commits. That ends the sessions
   * from `openSession`.
   */
  prepareLoss(loss: Loss, kept: () => Promise<void>): Promise<() => Promise<void>>;
  stop(): Promise<void>;
}

/** A copy that computed the generated columns itself would hide that the events lack them. */
export function createTable({ name, id, secondKey, columns, trait }: Table, { generates = true } = {}): string {
  const generated = (column: string, expression: string, kind: string): string =>
    generates ? `${column} GENERATED ALWAYS AS (${expression}) ${kind}` : column;
  const parts = [
    `${id} int NOT NULL${trait === "identity" ? " GENERATED ALWAYS AS IDENTITY" : ""}`,
    ...(secondKey ? [`k ${secondKey[0]} NOT NULL`] : []),
    "n int, secret int",
    ...(trait.startsWith("generated") ? [generated("twice int", "n * 2", "STORED")] : []),
    ...(trait === "generated virtual" ? [generated("half decimal(12,1)", "n / 2.0", "VIRTUAL")] : []),
    ...columns.map(definitionOf),
    `PRIMARY KEY (${id}${secondKey ? ", k" : ""}${trait === "generated key" ? ", twice" : ""})${trait === "deferrable" ? " DEFERRABLE" : ""}`,
  ];
  return `CREATE TABLE ${name} (${parts.join(", ")})`;
}

export function definitionOf({ name, type, options }: Column): string {
  return `${name} ${type[0]} ${options}`;
}
