// Brings the tables of a copy up to date after a migration of the source database. A copy is a change capture source and a JDBC
// sink that replicate a database. The sink follows the table definitions in its events by itself. This job handles tables
// without an event since their migration, and work that would hold up the sink's other tables: rebuilding a table, and
// comparing its rows.
//
// A table's example is a sample record with its current schema. Problems are stored in the cluster as incidents of the sink,
// and resolved when the table has followed.
import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import {
  ConfigError,
  type CopyRepair,
  type CopySchemas,
  DataError,
  errorKindOf,
  type Log,
  reportIncident,
} from "@moldau/connect";
import type { SinkRecord, TableReader } from "@moldau/connect";
import { incident, incidentKeyOf } from "@moldau/problems";
import type { Verification } from "../api";
import { type Connector, openConnector, readsTopic } from "../connector/connector";
import { messageOf, sentence } from "../connector/failures";
import { ensureStored, storeIncidents } from "../connector/incidents";
import { partitionsOf, rangesOf } from "../connector/topics";
import { openTable } from "../jobs/snapshot";
import type { InputOf } from "../messages";
import { checkSink, receivedBy } from "../verify/copies";
import { Readers } from "../verify/readers";
import { openRepair, verifyOrRepair } from "../verify/repair";
import { RepairRound } from "../verify/repair-round";
import { optionsOfJob, untilCaptured, untilWritten } from "../verify/verify";
import { rebuildTable } from "./rebuild";

/** A second round writes the rows that needed the unique values of others. */
const ROUNDS_MAX = 3;

/** Returns the tables that need another attempt. */
export async function followSchemas(source: Connector, input: InputOf<"followSchemas">): Promise<string[]> {
  const job = await SchemaJob.open(source, input);
  const unfinished = [] as string[];
  const outdated = new Map<string, OutdatedTable>();
  const attempt = (name: string, work: () => Promise<void>): Promise<void> =>
    work().catch((error: unknown) => {
      unfinished.push(name);
      source.scope.log.info(`The copy of ${name} has not followed its source's schema yet. ${messageOf(error)}`);
    });
  for (const name of input.gone) job.resolve(name);
  for (const name of input.tables)
    await attempt(name, async () => {
      const found = await job.inspect(name);
      if (found) outdated.set(name, found);
    });
  if (outdated.size > 0) await job.untilCaptured();
  for (const [name, found] of outdated) await attempt(name, () => job.follow(name, found));
  await job.flush();
  return unfinished;
}

/** Rebuilds the copy of one table with the types of a new copy, and then repairs it. Rows that only the copy has are saved and deleted. */
export async function resync(source: Connector, input: InputOf<"verify">): Promise<Verification> {
  const job = await SchemaJob.open(source, { ...input, sink: input.sink!, reported: new Map() });
  await job.resync(input.table).finally(() => job.flush());
  return verifyOrRepair(source, { ...input, repairs: "all", savesRows: true });
}

interface OutdatedTable {
  readonly example: SinkRecord;
  readonly isNew: boolean;
}

class SchemaJob {
  static async open(source: Connector, input: Omit<InputOf<"followSchemas">, "tables" | "gone">) {
    const sink = await openConnector(input.sink, source.scope);
    return new SchemaJob(source, {
      sink,
      repair: await openRepair(sink),
      directory: input.directory,
      reported: input.reported,
    });
  }

  /** A copy of the job's log, with the sink's incidents. The source uses the job's log, and must not open incidents for the sink. */
  private readonly log: Log;
  private readonly incidents;
  /** The reader of the first table. Its `sibling` method reads the definitions of all other tables. */
  private catalog: TableReader | undefined;
  /** The pending waits, by topic. The tables that share one wait for it once. */
  private readonly waits = new Map<string, Promise<void>>();

  private constructor(
    private readonly source: Connector,
    private readonly options: {
      readonly sink: Connector;
      readonly repair: CopyRepair;
      readonly directory: string;
      readonly reported: InputOf<"followSchemas">["reported"];
    },
  ) {
    this.log = { ...source.scope.log };
    this.incidents = storeIncidents(options.sink, this.log);
  }

  private get schemas(): CopySchemas {
    const { repair, sink } = this.options;
    if (repair.schemas === undefined) throw new ConfigError(`The connector ${sink.name} cannot rebuild its tables.`);
    return repair.schemas;
  }

  flush(): Promise<void> {
    return this.incidents.flush();
  }

  /** Returns undefined if the table needs nothing. */
  async inspect(name: string): Promise<OutdatedTable | undefined> {
    const example = await this.exampleOf(name);
    const state = example && this.options.repair.schemas ? await this.schemas.inspect(example) : "followed";
    // The sink saves rows before it records a definition, so this order misses none.
    if (example && this.options.repair.schemas && !(await this.reportSaved(name, example)))
      throw new Error("Its table is being swapped.");
    if (state !== "followed") return { example: example!, isNew: state === "new" };
    if (this.options.reported.has(name)) this.resolve(name);
    return undefined;
  }

  async untilCaptured(): Promise<void> {
    await untilCaptured(this.source, await this.catalog!.mark());
  }

  /** Alters the sink's table, and rebuilds or repairs it if that is not enough. Throws if the table needs another attempt. */
  async follow(name: string, { example, isNew }: OutdatedTable): Promise<void> {
    const { schemas } = this;
    if (isNew) await this.untilWritten(example.originalTopic);
    if (!isDeepStrictEqual((await this.exampleOf(name))?.valueSchema, example.valueSchema))
      throw new Error("It was altered again.");
    const { needs, obstacle: found } = await schemas.follow(example);
    await this.reportSaved(name, example);
    let obstacle = found;
    if (needs === "rebuild") {
      reportIncident(this.log, incident("rebuilding-copy", { subject: name }));
      await this.flush();
      obstacle = await this.rebuild(name, { isRequested: false });
    }
    if (obstacle) await this.reportObstacle(name, obstacle);
    if (needs !== "nothing")
      await this.compare(name).catch(async (error: unknown) => {
        // Other errors, such as a further migration, pass by themselves.
        if (!obstacle && isRejection(error)) await this.reportObstacle(name, sentence(messageOf(error)));
        throw error;
      });
    if (obstacle) throw new Error(obstacle);
    this.resolve(name);
  }

  async resync(name: string): Promise<void> {
    this.catalog = await openTable(this.source, name);
    checkSink(this.options.sink, this.source.transform(this.catalog.example!)!.topic);
    const obstacle = await this.rebuild(name, { isRequested: true });
    if (obstacle) throw new Error(`The copy of ${name} stays as it is. ${obstacle}`);
    await this.compare(name);
    this.resolve(name);
  }

  /** Returns undefined if the sink does not get the table's records. */
  private async exampleOf(name: string): Promise<SinkRecord | undefined> {
    const { source, options } = this;
    this.catalog ??= await openTable(source, name);
    const original = (await this.catalog.sibling?.(name))?.example;
    const transformed = original && source.transform(original);
    if (!transformed || !readsTopic(options.sink.common, transformed.topic)) return undefined;
    return (await receivedBy({ source, sink: options.sink }, [transformed]))[0];
  }

  private untilWritten(topic: string): Promise<void> {
    const { admin } = this.source;
    const wait = async () =>
      untilWritten(this.options.sink, await rangesOf(admin, await partitionsOf(admin, topic), "read_uncommitted"));
    if (!this.waits.has(topic)) this.waits.set(topic, wait());
    return this.waits.get(topic)!;
  }

  /** Returns the reason if the table cannot be rebuilt. */
  private async rebuild(name: string, { isRequested }: { isRequested: boolean }): Promise<string | undefined> {
    const { repair } = this.options;
    const options = { ...(await this.optionsOf(name)), schemas: this.schemas, isRequested };
    try {
      const { hasLateDeletes } = await rebuildTable(this.source, options);
      await this.reportSaved(name);
      if (!hasLateDeletes) return undefined;
      await repair.request(name);
      const error = "Rows were deleted while its table was being replaced.";
      reportIncident(this.log, incident("pending-repair", { subject: name, error }));
      return undefined;
    } catch (error) {
      if (!isRejection(error)) throw error;
      await this.schemas.resume(name);
      return `Its table cannot be rebuilt. ${sentence(messageOf(error))}`;
    } finally {
      await options.readers.close();
    }
  }

  /** Opens incidents for the rows that migrations have saved. Returns false if another session is swapping the table. */
  private async reportSaved(subject: string, known?: SinkRecord): Promise<boolean> {
    const example = known ?? (await this.exampleOf(subject));
    if (example === undefined) return true;
    return this.schemas.reportSaved(example, async (saved) => {
      if ("place" in saved)
        reportIncident(this.log, incident("removed-rows", { subject, ...saved, isMigration: true }));
      else reportIncident(this.log, incident("unconverted-rows", { subject, ...saved }));
      await ensureStored(this.incidents, `the rows of ${subject} in ${"place" in saved ? saved.place : saved.table}`);
    });
  }

  /**
   * Compares a table with its copy. It never deletes the rows that only the copy has, because a migration is no reason for
   * that.
   */
  private async compare(name: string): Promise<void> {
    const { repair } = this.options;
    const end = await this.schemas.beginComparison(name);
    const options = await this.optionsOf(name);
    try {
      for (let count = 1; ; count++) {
        const directory = await mkdtemp(join(options.directory, "round-"));
        const round = new RepairRound(this.source, { ...options, directory, repair, deletes: false, sparesDisk: true });
        await round.run().finally(() => rm(directory, { recursive: true }));
        if (round.obstacle === undefined) return await end();
        if (count === ROUNDS_MAX) throw new DataError(round.obstacle);
      }
    } finally {
      await options.readers.close();
    }
  }

  private async optionsOf(table: string) {
    const { sink, directory } = this.options;
    const readers = new Readers(this.source);
    // The job has waited for the capture, and a comparison waits again before it trusts a difference.
    readers.hasCaughtUp = true;
    const options = await optionsOfJob(this.source, { table, directory, sink: undefined }, sink, readers);
    return { ...options, sink, readers };
  }

  /** An open incident keeps its first message, so one with another reason is resolved first. */
  private async reportObstacle(subject: string, error: string): Promise<void> {
    const raised = incident("outdated-columns", { subject, source: this.source.name, error });
    const known = this.options.reported.get(subject) ?? [];
    if (known.length > 0 && !known.some((message) => raised.message.startsWith(message)))
      this.log.incidents!.resolve(raised.key);
    await this.flush();
    reportIncident(this.log, raised);
    this.log.incidents!.resolve(incidentKeyOf("rebuilding-copy", { subject }));
    await this.flush();
  }

  resolve(subject: string): void {
    for (const id of ["rebuilding-copy", "outdated-columns"] as const)
      this.log.incidents!.resolve(incidentKeyOf(id, { subject }));
  }
}

function isRejection(error: unknown): boolean {
  return errorKindOf(error) === "config" || errorKindOf(error) === "data";
}
