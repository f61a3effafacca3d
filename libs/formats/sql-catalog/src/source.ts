// Streams and tables. These types are stored as JSON in the command topic, so they may only gain optional fields.
import type { Field, RowFormat, TimeDigits } from "@moldau/rows";

export interface Column extends Field {
  readonly role: "key" | "value" | "header";
  /** The argument of `HEADER('key')`. A header column without it holds all headers. */
  readonly headerKey?: string | undefined;
  /** The generated key of a view, which `*` leaves out where no key is needed. */
  readonly isHidden?: boolean | undefined;
  /** The name in a captured database, if it has capitals there. PostgreSQL's clients see it instead of the name in lower case. */
  readonly spelling?: string | undefined;
  /** Identifies the type in a capture's events from which the column was inferred, so that a migration is noticed. */
  readonly eventType?: string | undefined;
}

export interface DataFormat extends RowFormat {
  /** The schema that records are written with. Without it, a writer registers the schema of the columns. */
  readonly schemaId?: number | undefined;
}

export type KeyWindow =
  | { readonly type: "SESSION" }
  | { readonly type: "TUMBLING" | "HOPPING"; readonly sizeMs: number };

export interface TimestampColumn {
  readonly column: string;
  /** The pattern of a STRING column. */
  readonly format?: string | undefined;
}

/** A stream or a table over a topic. */
export interface Source {
  readonly name: string;
  readonly kind: "STREAM" | "TABLE";
  readonly topic: string;
  readonly partitions: number;
  readonly replicas: number;
  readonly columns: readonly Column[];
  readonly keyFormat: DataFormat;
  readonly valueFormat: DataFormat;
  readonly window?: KeyWindow | undefined;
  readonly timestamp?: TimestampColumn | undefined;
  /** The records come from Kafka Connect, with any converter. The formats are then only the defaults of derived sources. */
  readonly changeFormat?:
    | {
        readonly name: "DEBEZIUM" | "CONNECT";
        readonly timeDigits?: TimeDigits | undefined;
        /** The time of the newest record in a capture's table when the key was declared. Until then, it may have had other keys. */
        readonly keySinceMs?: number | undefined;
        /** The name of the database, if an event had it when the table was declared. */
        readonly database?: string | undefined;
        /** Microseconds do not fit a column of milliseconds, which otherwise cuts them. */
        readonly rejectsMicros?: true | undefined;
      }
    | undefined;
  /** Set if CREATE VIEW has defined the source. */
  readonly view?:
    | {
        /** A topic that the view has created is deleted with it. */
        readonly ownsTopic: boolean;
        /** Set with `isShared`. A view that an earlier release has stored with only this flag runs as a single task, with changelogs. */
        readonly followsCommits?: boolean | undefined;
        /** The view follows commits in the service's shared graph, which has no changelogs and computes it again after a restart. */
        readonly isShared?: true | undefined;
        /** How often the view was computed again. Its topic then has the rows of the earlier queries. */
        readonly generation?: number | undefined;
      }
    | undefined;
  /** Whether the source is read-only, as after CREATE SOURCE. */
  readonly readOnly: boolean;
  /** Set among the sources of a view that names the table only with FROM ONLY. */
  readonly isOnly?: true | undefined;
  /** Set among the sources of a view that names the table at least once with FROM ONLY. */
  readonly hasOnly?: true | undefined;
  /** The source was derived from a topic for one query, and is not in the catalog. */
  readonly isInferred?: boolean | undefined;
  /**
   * Set if a query has created the topic as its sink: the number of partitions among which our own serializer and partitioner have
   * spread the keys. Nothing is known about the place of a key in any other topic.
   */
  readonly keyPartitions?: number | undefined;
  readonly statement: string;
}
