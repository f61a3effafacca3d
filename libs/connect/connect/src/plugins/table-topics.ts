// What the worker does for change capture, whose topics must equal their tables. The connector reads the database, and the worker the topics.
import type { SourceRecord } from "../data/record";
import type { Struct, Value } from "../data/value";

/** What the worker reads from the connector before and after each batch. Tables have their qualified names. */
export interface CapturedTables {
  /** The topic of each table that has events. It is the same object until that changes. */
  topics(): ReadonlyMap<string, string>;
  /** The tables whose topics do not currently match them, each with the cause. Undefined if no commit can be marked yet. */
  stale(): ReadonlyMap<string, string> | undefined;
  /** The tables that inherit directly from a table. The database includes their rows in its queries, but its topic lacks them. */
  heirs?(): ReadonlyMap<string, readonly string[]>;
  /** The tables whose topics have the rows of their partitions. */
  partitioned?(): readonly string[];
  /** Reports that the table's topic may lack records. `cause` is a sentence without its period. */
  suspect(table: string, cause: string): void;
  /** A row of the table could not be written, and was skipped. `message` may quote it. */
  noteBadRow(table: string, message: string): void;
}

/**
 * How a topic differed from its table. To repair it, write `outdatedKeys`, then the table's rows that `includes` accepts,
 * and then `surplusRows`. Both read the topic, so call them between transactions, and follow each batch with a checkpoint.
 */
export interface TopicDifference {
  readonly isEqual: boolean;
  /** The key has other columns than in earlier records. All rows must be written, also if the repair is interrupted. */
  readonly hasNewKey: boolean;
  /** Readers may have rows that the table lacks, and that `surplusRows` does not remove. This sentence gives the reason. */
  readonly remainingRows?: string | undefined;
  /** If present, no row with another key differs. */
  readonly keys?: readonly Struct[] | undefined;
  /** The `carried` fields of the rows that an action may have changed, if the extent is one of references. Absent if they are unknown. */
  readonly referring?: readonly Struct[] | undefined;
  /** It may also accept a row that did not differ. */
  includes(row: SourceRecord): Promise<boolean>;
  outdatedKeys(): AsyncIterable<SourceRecord[]>;
  surplusRows(): AsyncIterable<SourceRecord[]>;
}

/** The rows whose `fields` have one of these tuples of integers, texts or bytes. */
export interface Reference {
  readonly fields: readonly string[];
  readonly values: readonly (readonly Value[])[];
}

/** The most that can have changed in a table without events. With an extent, the whole table need not be compared. */
export type Extent =
  | { readonly kind: "new-columns" }
  | { readonly kind: "references"; readonly references: readonly Reference[]; readonly carried: readonly string[] };

export interface TableTopics {
  /** Only a capture has it. From now on, the worker creates the topics, watches them, and marks the commits. */
  watch?(tables: CapturedTables): void;
  /**
   * The task must continue yielding offsets meanwhile. With `includesAll`, and if the comparison of a capture fails, every row
   * counts as different. With `isUnlikely`, rows whose events have expired are not a difference by themselves. It rejects if the
   * topic cannot be repaired.
   */
  compare(
    table: string,
    options: {
      readonly includesAll: boolean;
      readonly isUnlikely?: boolean | undefined;
      /** The topic lacks rows on purpose, so only those that it has, or has had, can differ. */
      readonly isPartial?: boolean | undefined;
      /** The topics of the other tables, before the transforms. */
      readonly otherTopics?: readonly string[] | undefined;
      readonly extent?: Extent | undefined;
    },
  ): Promise<TopicDifference>;
}
