// Some faults need several rare choices at once, and any other migration of the table would hide them behind its own report.
// A focus fixes those choices, and leaves the rest of a short scenario to the seed.

export interface Focus {
  readonly isPostgres: boolean;
  readonly publication?: "all_tables" | "filtered";
  readonly isViaRoot?: boolean;
  /** Of all tables. The default is `plain`. */
  readonly trait?: string;
  /** Selects the types of columns and keys, by their SQL or their values. */
  readonly types?: RegExp;
  /** Selects the scenario's only migration, by its statements. */
  readonly migration?: RegExp;
  /** The connector has `capture=true`. Otherwise it has that in every fourth seed. */
  readonly isCapture?: boolean;
  /** The stream must have all changes. The default is true without a migration. */
  readonly needsNoRepair?: boolean;
  /** The migration comes before the task has stored the offset of a row. */
  readonly isEarly?: boolean;
}

const postgres = { isPostgres: true, publication: "all_tables" } as const;
const partitioned = { ...postgres, publication: "filtered", trait: "partitioned" } as const;

export const FOCUSES: Readonly<Record<string, Focus>> = {
  "deferrable-key": { ...postgres, trait: "deferrable" },
  "large-values": { ...postgres, types: /generate_series/ },
  "new-partition": { ...partitioned, migration: /^(?!.*DROP).*PARTITION OF/s, needsNoRepair: true },
  "attached-partition": { ...partitioned, isViaRoot: true, migration: /ghost.*ATTACH/s },
  "returned-partition": { ...partitioned, isViaRoot: true, migration: /DETACH/ },
  "brief-partition": { ...partitioned, isViaRoot: true, migration: /PARTITION OF.*DROP/s },
  rewrite: { ...postgres, publication: "filtered", migration: /USING secret/ },
  "dropped-default": { ...postgres, migration: /DEFAULT 5;.*INSERT/ },
  "new-default": { ...postgres, migration: /^[^;]* ADD [^;]*DEFAULT[^;]*;INSERT/ },
  "idle-table": { ...postgres, migration: /^[^;]* ADD [^;]*$/ },
  "early-migration": { ...postgres, isEarly: true, migration: /RENAME COLUMN id/ },
  "generated-columns": { ...postgres, isCapture: true, trait: "generated", types: /^numeric/ },
  "idle-mysql-table": { isPostgres: false, migration: /^[^;]* ADD [^;]*$/ },
  "timestamp-key": { isPostgres: false, types: /^timestamp/ },
  "virtual-columns": { isPostgres: false, trait: "generated virtual" },
};
