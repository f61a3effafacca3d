// Compares a source's table with the table that a JDBC sink writes, and repairs the latter if a user has requested that, or if
// the sink lists it as pending because it had to leave out a change. The outcome is stored in the cluster as incidents of the
// sink.
//
// The table stays pending until a comparison finds nothing more to change, so a repair that is interrupted begins again.
import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import type { WorkloadReporter } from "@moldau/client";
import { ConfigError, type CopyRepair, type Log, reportIncident, type SinkConnector } from "@moldau/connect";
import { SOURCE_CONNECTOR_KEY } from "@moldau/extensions";
import { incident, incidentKeyOf } from "@moldau/problems";
import type { TableOutcome, Verification } from "../api";
import { type Connector, openConnector } from "../connector/connector";
import { failureOf, messageOf, sentence } from "../connector/failures";
import { ensureStored, storeIncidents } from "../connector/incidents";
import type { InputOf } from "../messages";
import { despiteMigration } from "../schema/during-migration";
import { writingClusterOf } from "../sink/writing-cluster";
import { Readers } from "./readers";
import { type Caution, RepairRound } from "./repair-round";
import { compare, type CompareOptions, optionsOfJob } from "./verify";

interface RepairOptions extends CompareOptions, Pick<Caution, "onSaving"> {
  readonly sink: Connector;
  readonly repair: CopyRepair;
  readonly isRequested: boolean;
  readonly savesRows: boolean;
}

/** A second round writes the rows that needed the unique values of others. Some rows never become equal. */
const REPAIRS_MAX = 3;
const COMPARISONS_MAX = 6;

interface Request extends Omit<InputOf<"verify">, "table"> {
  /** A requested repair saves the rows that it removes without a delete event, as an automatic one does. */
  readonly savesRows?: boolean;
}

export async function verifyOrRepair(
  source: Connector,
  input: Request & { readonly table: string },
): Promise<Verification> {
  return (await Verifier.open(source, input)).verify(input.table, input.directory);
}

/** Verifies several tables with one thread and one set of connections, which cost more than the comparison of a small table. */
export async function verifyTables(source: Connector, input: InputOf<"verifyTables">): Promise<TableOutcome[]> {
  const { scope } = source;
  const verifier = await Verifier.open(source, input);
  const outcomes: TableOutcome[] = [];
  for (const table of input.tables) {
    scope.emit({ type: "progress", text: `Opening ${table}`, finished: outcomes.length });
    const directory = await mkdtemp(join(input.directory, "table-"));
    try {
      outcomes.push({ state: "COMPLETE", ...(await verifier.verify(table, directory)) });
    } catch (error) {
      outcomes.push({ state: "FAILED", message: scope.redact(failureOf(error).message) });
    }
    await rm(directory, { recursive: true });
  }
  return outcomes;
}

class Verifier {
  static async open(source: Connector, request: Request): Promise<Verifier> {
    return new Verifier(source, request.sink && (await openConnector(request.sink, source.scope)), request);
  }

  private readonly readers: Readers;
  /** A copy of the job's log, with the sink's incidents. The source uses the job's log, and must not open incidents for the sink. */
  private readonly log: Log;
  private incidents: WorkloadReporter | undefined;
  private repair: CopyRepair | undefined;

  private constructor(
    private readonly source: Connector,
    private readonly sink: Connector | undefined,
    private readonly request: Request,
  ) {
    this.readers = new Readers(source);
    this.log = { ...source.scope.log };
  }

  async verify(table: string, directory: string): Promise<Verification> {
    const { source, sink, request, readers } = this;
    const open = () => optionsOfJob(source, { ...request, table, directory }, sink, readers);
    const repairsOwnSink = request.repairs && sink?.context.config[SOURCE_CONNECTOR_KEY] === source.name;
    try {
      const schemas = async () => (this.repair ??= await openRepair(sink!)).schemas;
      const repair = () =>
        this.repairWithIncidents(table, sink!, open).catch(async (error: unknown) => {
          await readers.close();
          throw error;
        });
      if (sink && (request.repairs === "all" || repairsOwnSink))
        return await despiteMigration(source, { table, schemas }, repair);
      return await compare(source, await open());
    } catch (error) {
      await readers.close();
      throw error;
    }
  }

  private async repairWithIncidents(table: string, sink: Connector, open: () => Promise<CompareOptions>) {
    const { source, log } = this;
    const isRequested = this.request.repairs === "all";
    const repair = (this.repair ??= await openRepair(sink));
    const incidents = (this.incidents ??= storeIncidents(sink, log));
    const facts = { subject: table, source: source.name, sink: sink.name };
    let hasSaved = false;
    const onSaving = async (place: string): Promise<void> => {
      if (!hasSaved) reportIncident(log, incident("removed-rows", { subject: table, place }));
      hasSaved = true;
      await ensureStored(incidents, `the extra rows of ${table}, so they stay for now`);
    };
    try {
      const options = {
        ...(await open()),
        sink,
        repair,
        isRequested,
        savesRows: this.request.savesRows ?? false,
        onSaving,
      };
      if (isRequested) await repair.request(table);
      const { result, wasPending } = await repairTable(source, options);
      log.incidents!.resolve(incidentKeyOf("pending-repair", facts));
      if (result.differences.length === 0) log.incidents!.resolve(incidentKeyOf("differing-copy", facts));
      else if (wasPending && !isRequested)
        reportIncident(log, incident("differing-copy", { ...facts, ...result.rows, note: result.note }));
      await incidents.flush();
      // The sink may have opened the incident again just before it was resolved.
      if ((await repair.pendingTables()).includes(table))
        throw new Error(`The sink has left out further changes of ${table}.`);
      return result;
    } catch (error) {
      // The error may have ended the connection, or left it in a transaction.
      this.repair = undefined;
      await repair.close();
      if ((await pendingRepairs(sink).catch((): string[] => [])).includes(table))
        reportIncident(log, incident("pending-repair", { ...facts, error: sentence(messageOf(error)) }));
      await incidents.flush();
      throw error;
    }
  }
}

export async function pendingRepairs(sink: Connector): Promise<string[]> {
  const repair = await openRepair(sink);
  return repair.pendingTables().finally(() => repair.close());
}

export async function openRepair({ name, plugin, context, scope }: Connector): Promise<CopyRepair> {
  const sink = plugin as SinkConnector;
  if (sink.openRepair === undefined) throw new ConfigError(`The connector ${name} is not a JDBC sink.`);
  return scope.own(
    await sink.openRepair({
      ...context,
      taskId: 0,
      taskCount: 1,
      isReplay: true,
      writingCluster: () => writingClusterOf(scope.worker),
      reject(_record, error) {
        throw error;
      },
    }),
  );
}

/**
 * Runs repair rounds while they find fewer rows each time, and ends with a comparison that changes nothing. `end` then clears
 * the table's pending state. It returns false if the sink has left out further changes meanwhile, and the loop continues.
 */
async function repairTable(source: Connector, options: RepairOptions) {
  const { name, sink, repair, isRequested, savesRows, onSaving } = options;
  const repaired = { written: 0, deleted: 0 };
  const rounds: RepairRound[] = [];
  for (let count = 0; count < COMPARISONS_MAX; count++) {
    const {
      isPending,
      isTakenOver = false,
      keepsExtraRowsBecause: reason,
      end,
    } = await repair.begin(name, { isRequested });
    const makesProgress = rounds.length < 2 || rounds.at(-1)!.found < rounds.at(-2)!.found;
    const directory = await mkdtemp(join(options.directory, "round-"));
    const roundOptions = {
      ...options,
      directory,
      sparesDisk: isPending && !isRequested,
      deletes: reason === undefined,
    };
    const caution = isRequested && !savesRows ? undefined : { removesForeignRows: isTakenOver || savesRows, onSaving };
    const needsRepair = isPending || isRequested;
    const mayRepair = makesProgress && rounds.length < REPAIRS_MAX;
    const round = needsRepair && mayRepair ? new RepairRound(source, { ...roundOptions, caution }) : undefined;
    const found = await (round?.run() ?? compare(source, roundOptions)).finally(() => {
      // The changes remain, also if this round or a later one fails.
      if (round && round.written + round.deleted > 0)
        source.scope.log[round.deleted > 0 ? "warn" : "info"](
          `A repair has changed the copy of ${name} in ${sink.name}: written=${round.written} deleted=${round.deleted}`,
        );
      return rm(directory, { recursive: true });
    });
    if (round && round.found > 0) {
      rounds.push(round);
      repaired.written += round.written;
      repaired.deleted += round.deleted;
      continue;
    }
    const obstacle = rounds.at(-1)?.obstacle;
    if (obstacle && found.rows.missing + found.rows.different > 0) throw new Error(obstacle);
    if (!(await end({ hasExtraRows: found.rows.extra > 0 }))) continue;
    if (!needsRepair) return { result: found, wasPending: false };
    const cause = (round ?? rounds.at(-1))?.keptBecause ?? reason;
    const note = cause && found.rows.extra > 0 ? `The extra rows are kept, because ${cause}.` : undefined;
    const result: Verification = { ...found, repaired, note };
    return { result, wasPending: isPending };
  }
  throw new Error(`The sink keeps leaving out changes of ${name}.`);
}
