/**
 * Keeps the column types of a copy (a target table that mirrors a source table) equal to those of its source. The sink calls
 * this module in the order of the events, and the worker calls it with the source's catalog once the sink has caught up.
 *
 * A `SchemaRecord` in the target stores each table's last definition and its phase: `current`, `outdated` (a change of types
 * is pending, but the table takes writes) or `suspended` (the sink leaves out its writes). A table's *own* columns are those
 * that the source does not have. Their values are saved before a migration would lose them.
 */
import { errorKindOf, type Log } from "@moldau/connect";
import { displayName } from "../../database/database";
import { type Change, exampleOfDelete, fieldsWithParameters, type FieldValue, sourceTableOf } from "../changes";
import type { TargetTable } from "../target-table";
import { alterInPlace } from "./alteration";
import {
  describeRetypes,
  followsMigration,
  followsResync,
  isSameFamily,
  keepsValues,
  type Retype,
} from "./column-types";
import { columnSignatureOf, definitionOf, hasKey, keyNamesOf, signatureOf } from "./definitions";
import { saveOwnValues } from "./saved-rows";
import type { SchemaRecord, SchemaRecords } from "./schema-records";

/** The sink leaves a larger table to the worker, because all its other tables would wait for the rewrite. */
const ROWS_IN_STREAM_MAX = 200_000;

/** What a table needs for a definition. */
export interface Plan {
  readonly retypes: readonly Retype[];
  /** The record to store once the columns have their new types. */
  readonly done: SchemaRecord;
}

export interface Outcome extends Plan {
  readonly record: SchemaRecord;
  /** Why the columns were not altered. */
  readonly error?: Error;
  /** The table takes no writes until the values of its own columns can be saved. */
  readonly isBlocked?: boolean;
}

export class SchemaFollower {
  /** The definition of each table for which the sink need not query the target again. */
  private readonly followed = new Map<string, string>();
  /** The schema of each table's last delete event, and whether its deletes may be written. */
  private readonly deletes = new Map<string, { readonly signature: string; readonly isAdmitted: boolean }>();

  constructor(
    readonly records: SchemaRecords,
    private readonly log: Log,
    /** Throws if another cluster has taken the copy over. */
    private readonly checkWriter: () => Promise<void> | undefined,
  ) {}

  forget(): void {
    this.followed.clear();
  }

  /**
   * Adapts the table to the change's definition. Returns false if the sink must leave out the writes with that definition. The
   * sink calls it outside a transaction.
   */
  async admits(table: TargetTable, change: Change): Promise<boolean> {
    const definition = definitionOf(change);
    if (definition === undefined || this.followed.get(change.table) === definition) return true;
    const source = sourceTableOf(change)!;
    let record = await this.records.read(source);
    if (record?.definition !== definition)
      ({ record } = await this.records.inTurn(source, () => this.advance(table, change, { isInStream: true })));
    // The worker may have changed the table.
    else await table.describe();
    if (record.phase !== "suspended") this.followed.set(change.table, definition);
    return record.phase !== "suspended";
  }

  /**
   * A capture deletes the rows of a former key before it writes them again, and these events already have the new definition.
   * False if the sink must leave out the deletes, because it cannot save the values in the table's own columns.
   */
  async admitsDeletes(table: TargetTable, changes: readonly Change[]): Promise<boolean> {
    const last = this.deletes.get(displayName(table.name));
    const deletions = changes.filter(({ kind, event, valueSchema }) => kind === "delete" && event && valueSchema);
    const deletion = deletions.find(({ hasFormerKey }) => hasFormerKey) ?? deletions.at(-1);
    if (deletion === undefined) return last?.isAdmitted ?? true;
    const signature = `${signatureOf(deletion.valueSchema!)} ${deletion.hasFormerKey ? keyNamesOf(deletion.keys) : ""}`;
    if (last?.isAdmitted && last.signature === signature) return true;
    const isAdmitted = await this.records.inTurn(sourceTableOf(deletion)!, () => this.saveBefore(table, deletion));
    this.deletes.set(displayName(table.name), { signature, isAdmitted });
    return isAdmitted;
  }

  private async saveBefore(table: TargetTable, deletion: Change): Promise<boolean> {
    const { records, log } = this;
    const example = exampleOfDelete(deletion);
    const source = sourceTableOf(example)!;
    const known = await records.read(source);
    if (known === undefined || known.definition === definitionOf(example)) return true;
    // The first write with the present key has saved the values.
    if (deletion.hasFormerKey && !hasKey(known.definition, deletion.keys)) return true;
    await this.checkWriter();
    await table.describe();
    const { done } = await planOf(table, example, { known, log });
    try {
      await saveOwnValues(table, example, { known, done, records });
    } catch (error) {
      if (errorKindOf(error) !== "config") throw error;
      await records.write(source, { ...known, phase: "suspended", needsComparison: true });
      return false;
    }
    await records.write(source, { ...known, savedFor: done.definition });
    return true;
  }

  /** Adapts the table on behalf of the worker. It also attempts the changes that the sink has deferred. */
  follow(table: TargetTable, example: Change): Promise<Outcome> {
    return this.records.inTurn(sourceTableOf(example)!, () => this.advance(table, example, { isInStream: false }));
  }

  /**
   * Brings the table as close to the change's definition as it safely can, and stores the resulting phase. `isInStream` is set
   * for the sink, which defers slow changes to the worker.
   */
  private async advance(table: TargetTable, change: Change, { isInStream }: { isInStream: boolean }): Promise<Outcome> {
    const source = sourceTableOf(change)!;
    await this.checkWriter();
    await table.describe();
    const known = table.exists ? await this.records.read(source) : undefined;
    if (!table.exists) await table.adapt(change);
    const plan = await planOf(table, change, { known, log: this.log });
    const { retypes, done } = plan;
    // `unaltered` returns a record with the new definition and the former columns, for a table that has not been altered.
    const unaltered = (phase: SchemaRecord["phase"]): SchemaRecord => ({
      ...done,
      columns: known!.columns,
      phase,
      needsComparison: known!.needsComparison || phase === "suspended",
    });
    const deferred = () => unaltered(known!.phase !== "suspended" && keepsFamilies(retypes) ? "outdated" : "suspended");
    const storeOutcome = async (record: SchemaRecord, error?: Error): Promise<Outcome> => {
      await this.records.write(source, record);
      return { ...plan, record, error };
    };

    try {
      await saveOwnValues(table, change, { known, done, records: this.records });
    } catch (error) {
      if (errorKindOf(error) !== "config") throw error;
      // The record keeps the former definition, so the next attempt saves the values.
      const outcome = await storeOutcome({ ...known!, phase: "suspended", needsComparison: true }, error as Error);
      return { ...outcome, isBlocked: true };
    }
    if (isInStream && known?.phase === "suspended") return storeOutcome(deferred());
    if (retypes.length === 0) return storeOutcome(done);
    if (isInStream && (await isLarge(table))) return storeOutcome(deferred());
    // Only a rebuild can tell the rows of applications, whose values no comparison restores, from those of the source.
    if (await mayRound(table, retypes)) return storeOutcome(unaltered("suspended"));
    try {
      await alterInPlace(table, retypes);
    } catch (error) {
      const kind = errorKindOf(error);
      if (kind === undefined) throw error;
      if (kind === "retriable") return storeOutcome(deferred(), error as Error);
      return storeOutcome(unaltered(kind === "data" ? "suspended" : "outdated"), error as Error);
    }
    this.log.info(`${displayName(table.name)} has followed a migration, and changed ${describeRetypes(retypes)}.`);
    await table.describe();
    return storeOutcome(done);
  }
}

export function keepsFamilies(retypes: readonly Retype[]): boolean {
  return retypes.every(({ from, to }) => isSameFamily(from, to));
}

/**
 * Plans the changes of types, and creates the enums and labels that the definition needs. Without a stored record (`known`),
 * only a resync changes a type.
 */
export async function planOf(
  table: TargetTable,
  change: Change,
  { known, log, isResync = false }: { known: SchemaRecord | undefined; log: Log; isResync?: boolean },
): Promise<Plan> {
  const columns = new Map(known?.columns.map((column) => [column.name, column]));
  const retypes: Retype[] = [];
  for (const field of fieldsWithParameters(change)) {
    const { name } = field;
    const isKey = change.keys.some((key) => key.name === name);
    const signature = columnSignatureOf(field.schema!, { isKey });
    const [former, column] = [columns.get(name), table.columnOf(name)];
    if (former?.signature === signature && !isResync) continue;
    const mayHaveChanged = isResync || former !== undefined;
    const mayChange = column !== undefined && !column.isGenerated && mayHaveChanged;
    const wanted = await table.newTypeOf(field, change, { createsTypes: mayChange || column === undefined });
    columns.set(name, { name, signature, type: wanted });
    if (!mayChange) continue;
    const types = { present: column.definition!, wanted };
    const isMigrated = former !== undefined && followsMigration({ ...types, former: former.type });
    const isDue = isMigrated || (isResync && followsResync({ ...types, isExact: table.hasSourceTypes(change) }));
    if (isDue) retypes.push({ column: column.name, from: types.present, to: wanted });
    else await addLabels(table, field, log);
  }
  const needsComparison = retypes.length > 0 || (known?.needsComparison ?? false);
  return {
    retypes,
    done: { definition: definitionOf(change)!, columns: [...columns.values()], phase: "current", needsComparison },
  };
}

/** A label that the account may not add does no harm until a row has it. */
async function addLabels(table: TargetTable, field: FieldValue, log: Log): Promise<void> {
  await table.extendEnum(field).catch((error: Error) => {
    if (errorKindOf(error) === "retriable") throw error;
    log.warn(`The enum of ${displayName(table.name)}.${field.name} lacks labels of the source. ${error.message}`);
  });
}

async function mayRound({ database, quoted }: TargetTable, retypes: readonly Retype[]): Promise<boolean> {
  const hasValue = retypes
    .filter((each) => !keepsValues(each))
    .map(({ column }) => `${database.quote(column)} IS NOT NULL`);
  return (
    hasValue.length > 0 &&
    (await database.execute(`SELECT 1 FROM ${quoted} WHERE ${hasValue.join(" OR ")} LIMIT 1`)) > 0
  );
}

async function isLarge({ database, quoted }: TargetTable): Promise<boolean> {
  return (await database.execute(`SELECT 1 FROM ${quoted} LIMIT 1 OFFSET ${ROWS_IN_STREAM_MAX}`)) > 0;
}
