/**
 * The operations with which the Connect worker adapts the tables of a copy to the definitions in the source's catalog. Each
 * gets a sample record with the source table's current schema. `inspect` tells whether work is due, and `follow` alters the
 * table in place. If that is impossible, the sink's writes are *suspended*, and `rebuild` fills a new table and swaps it in. A
 * comparison with the source follows. The state of each table is a `SchemaRecord` in the target (see schema-records.ts).
 */
import { ConfigError, type CopySchemas, errorKindOf, type SinkContext, type SinkRecord } from "@moldau/connect";
import type { ConnectionContext } from "../../database/connect";
import { displayName, type TableName } from "../../database/database";
import { type Change, changeOf, sourceTableOf } from "../changes";
import type { SinkSettings } from "../config";
import type { Target } from "../target";
import type { TargetTable } from "../target-table";
import { withShortLockWaits } from "./alteration";
import { describeRetypes } from "./column-types";
import { definitionOf } from "./definitions";
import { beginRebuild } from "./rebuild";
import { noteSavedTable, notesInMemory, reportSaved, saveOwnValues } from "./saved-rows";
import { keepsFamilies, planOf } from "./schema-follower";
import type { SchemaRecord } from "./schema-records";

export function copySchemas(
  context: SinkContext<ConnectionContext["config"]>,
  settings: SinkSettings,
  target: Target,
): CopySchemas {
  const { schemas } = target;
  const { log } = context;
  const notes = schemas?.records ?? notesInMemory();

  /** Undefined if the record shows no definition, as after a converter without schemas. */
  function tableOfSample(record: SinkRecord) {
    const example = changeOf(record, settings, { matches: () => false });
    if (example === undefined || definitionOf(example) === undefined) return undefined;
    return { example, source: sourceTableOf(example)!, table: target.table(example.table) };
  }

  async function update(source: string, change: (known: SchemaRecord) => Partial<SchemaRecord>): Promise<void> {
    await schemas?.records.inTurn(source, async () => {
      const known = await schemas.records.read(source);
      if (known) await schemas.records.write(source, { ...known, ...change(known) });
    });
  }

  /** Only the catalog shows that a column is gone, because an event without it may be an old one that is repeated. Returns why one remains. */
  async function dropColumns(table: TargetTable, example: Change, known: SchemaRecord): Promise<string | undefined> {
    let obstacle: string | undefined;
    for (const { quoted: column } of table.droppedColumns(example, known)) {
      const statement = `ALTER TABLE ${table.quoted} DROP ${column}`;
      try {
        await withShortLockWaits(table.database, async () => void (await table.database.execute(statement)));
        log.info(statement);
      } catch (error) {
        if (errorKindOf(error) === "retriable") throw error;
        obstacle ??= `${displayName(table.name)} keeps the column ${column}, which the source has dropped. ${(error as Error).message}`;
      }
    }
    await table.describe();
    return obstacle;
  }

  /**
   * Turns a rejected change of the schema into a warning, because no row needs the table or the column yet. The first row that
   * does is rejected, and health reports that.
   */
  async function warnIfRejected<T>({ table }: Change, work: () => Promise<T>): Promise<T | undefined> {
    try {
      return await work();
    } catch (error) {
      if (errorKindOf(error) !== "config" && errorKindOf(error) !== "data") throw error;
      log.warn(`The table ${table} cannot get all columns of its source. ${(error as Error).message}`);
      return undefined;
    }
  }

  return {
    async inspect(record) {
      const opened = tableOfSample(record);
      if (!schemas || !opened) return "followed";
      const { example, source, table } = opened;
      const known = await schemas.records.read(source);
      if (known?.definition !== definitionOf(example)) return "new";
      await table.describe();
      const isDone = known!.phase === "current" && !known!.needsComparison;
      return isDone && table.fits(example) && table.droppedColumns(example, known).length === 0
        ? "followed"
        : "unfinished";
    },

    async follow(record) {
      const { example, source, table } = tableOfSample(record)!;
      const outcome = await warnIfRejected(example, () => schemas!.follow(table, example));
      if (outcome === undefined) return { needs: "nothing" };
      const { retypes, error, done } = outcome;
      if (errorKindOf(error) === "retriable") throw error!;
      if (outcome.isBlocked) return { needs: "nothing", obstacle: error!.message };
      await warnIfRejected(example, () => table.adapt(example));
      const remaining = await dropColumns(table, example, outcome.record);
      if (outcome.record.phase === "suspended") return { needs: "rebuild" };
      const needs = outcome.record.needsComparison ? "comparison" : "nothing";
      if (error === undefined) return { needs, ...(remaining && { obstacle: remaining }) };
      const obstacle = `${displayName(table.name)} cannot change ${describeRetypes(retypes)}. ${error.message}`;
      if (!keepsFamilies(retypes)) return { needs, obstacle };
      // The column keeps each value as it is or rejects it, so the copy cannot differ unnoticed.
      log.warn(obstacle);
      await update(source, (known) =>
        known.definition === done.definition ? { ...done, needsComparison: known.needsComparison } : {},
      );
      return { needs, ...(remaining && { obstacle: remaining }) };
    },

    async rebuild(record, { isRequested }) {
      const opened = tableOfSample(record);
      if (!opened || settings["insert.mode"] !== "upsert" || !opened.table.evolves)
        throw new ConfigError(
          "A resync needs events with schemas, and a sink with insert.mode=upsert and auto.evolve.",
        );
      const { example, source, table } = opened;
      await table.adapt(example);
      const known = await schemas?.records.read(source);
      const { retypes, done } = await planOf(table, example, { known, log, isResync: isRequested });
      await schemas?.records.inTurn(source, () =>
        saveOwnValues(table, example, { known, done, records: schemas.records }),
      );
      const aroundSwap = async (swap: () => Promise<void>, saved: TableName): Promise<void> => {
        await noteSavedTable(notes, source, saved);
        await swap();
        await update(source, ({ definition, phase }) =>
          definition === done.definition || definition === known?.definition
            ? { ...done, needsComparison: true }
            : { columns: done.columns, phase, needsComparison: true },
        );
        const changed = retypes.length > 0 ? `, and has changed ${describeRetypes(retypes)}` : "";
        log.info(`${displayName(table.name)} has been rebuilt${changed}.`);
      };
      const rebuild = await beginRebuild({ context, settings, target, example, retypes, aroundSwap });
      // The sink may be waiting at a row that only the new types hold.
      if (retypes.length > 0) await update(source, () => ({ phase: "suspended", needsComparison: true }));
      return rebuild;
    },

    async reportSaved(record, report) {
      const opened = tableOfSample(record);
      return !opened || reportSaved(opened.table, { notes, source: opened.source }, report);
    },

    resume: (source) => update(source, ({ phase }) => (phase === "suspended" ? { phase: "outdated" } : {})),

    async progressOf(source) {
      const known = await schemas?.records.read(source);
      const isUnderway = known?.phase === "suspended" || (known?.phase === "current" && known.needsComparison);
      return { isUnderway, version: JSON.stringify([isUnderway, known?.columns]) };
    },

    async beginComparison(source) {
      const before = JSON.stringify(await schemas?.records.read(source));
      return () =>
        update(source, (known) =>
          JSON.stringify(known) === before && known.phase !== "suspended" ? { needsComparison: false } : {},
        );
    },
  };
}
