// What the model of views needs from the code under test.

export interface Table {
  readonly name: string;
  /** Definitions that both PostgreSQL and Moldau accept. */
  readonly columns: string;
  readonly key: readonly string[];
}

/** INSERT, UPDATE, DELETE or TRUNCATE. An UPDATE keeps the key. */
export interface Write {
  readonly table: Table;
  readonly sql: string;
}

/** Values as PostgreSQL prints them. */
export type TextRows = readonly (readonly (string | null)[])[];

export interface Observed {
  /** Each way to read a view: its topic, its store, and a driver that ignores notices. */
  readonly results: Readonly<Record<string, TextRows>>;
  /** Warnings, and entries of the processing log. */
  readonly reports: readonly string[];
}

/** What a reader has seen at one moment. */
export interface Sighting {
  /** One reader never sees an earlier commit after a later one. */
  readonly reader: string;
  /** By view, or by `countOf` a view for its number of rows. */
  readonly results: Readonly<Record<string, TextRows>>;
}

export const countOf = (view: string): string => `count(${view})`;

export interface Subject {
  /** The tables whose topics do not show the database's commits, because they have several partitions or no capture. */
  readonly unmarkedTables: ReadonlySet<string>;
  /** How long a result may take to become right. */
  readonly patienceMs: number;
  /** The tables exist in PostgreSQL, and have rows. */
  capture(tables: readonly Table[]): Promise<void>;
  create(name: string, select: string, partitions: number | undefined): Promise<void>;
  /** Computes the view again, while its readers and dependents remain. */
  replace(name: string, select: string): Promise<void>;
  /** One transaction. */
  write(writes: readonly Write[]): Promise<void>;
  /** Loses all local state, in the middle of the work. */
  crash(): Promise<void>;
  /** Moves these views to the shared graph, if they began with changelogs. The database is quiet, so no topic may change. */
  migrate?(names: readonly string[]): Promise<void>;
  observe(name: string): Promise<Observed>;
  /** All states that these views have had for their readers and in their topics, since they are in the shared graph. */
  sightings(names: readonly string[]): Promise<Sighting[]>;
  close(): Promise<void>;
}
