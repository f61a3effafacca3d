// The last step of `moldau connect copy`: has the Connect worker compare each table of the source database with its copy. The
// worker gets many tables in one request, because starting a verification costs more than comparing a small table.
import { plural, type Session } from "@moldau/admin-kit";
import { isCapture } from "@moldau/extensions";
import { connectorPath } from "@moldau/http-client";
import { Progress } from "../capture/progress";
import { runningStatus } from "../capture/waiting";
import { type Outcome, runVerification, runVerifications } from "../requests";
import { droppedColumnsText, type Overview, type TableStatus, type Verification } from "../views";
import { ResponseError, type WorkerApi } from "../worker-api";
import type { Config } from "./plan";

interface Copy {
  readonly session: Session;
  readonly api: WorkerApi;
  readonly source: Config;
  readonly sink: Config;
  readonly repairs: boolean;
}

export interface TableResult {
  readonly name: string;
  readonly rows?: Verification["rows"];
  readonly repaired?: Verification["repaired"] | undefined;
  /** Absent if the copy equals the table. */
  readonly problem?: string | undefined;
}

/** `finished` counts the tables of the current request. */
type Show = (detail: string, finished?: number) => Promise<void>;

const TABLES_PER_REQUEST = 100;
const RETRY_MS = 2000;

export async function verifyAll(copy: Copy, statuses: readonly TableStatus[]): Promise<TableResult[]> {
  const progress = new Progress(copy.session);
  const names = statuses.flatMap(({ name, state }) => (state === "SKIPPED" ? [] : name));
  const outcomes = new Map<string, Outcome>();
  const show: Show = (detail, finished = 0) => {
    const done = outcomes.size + finished;
    return progress.show(`Verified ${done} of ${plural(names.length, "table")}. ${detail}`, done / names.length);
  };
  try {
    for (let at = 0; at < names.length; at += TABLES_PER_REQUEST) {
      const tables = names.slice(at, at + TABLES_PER_REQUEST);
      const together = tables.length > 1 ? await verifyTogether(copy, tables, show) : undefined;
      for (const [index, table] of tables.entries())
        outcomes.set(table, together?.[index] ?? (await verifyAlone(copy, table, show)));
    }
  } finally {
    progress.clear();
  }
  return statuses.map((status) => resultOf(copy, status, outcomes.get(status.name)));
}

/** Returns undefined if one table has ended the whole request, as by using too much memory. They are then verified one by one. */
async function verifyTogether(copy: Copy, tables: string[], show: Show): Promise<Outcome[] | undefined> {
  const start = () => runVerifications(copy, { ...verifierOf(copy), tables }, watcherOf(copy, show));
  const outcome = await whenAdmitted(copy.session, start, show);
  return outcome.state === "COMPLETE" ? outcome.tables : undefined;
}

function verifyAlone(copy: Copy, table: string, show: Show): Promise<Outcome> {
  const start = () => runVerification(copy, { ...verifierOf(copy), table }, watcherOf(copy, show));
  return whenAdmitted(copy.session, start, show);
}

function verifierOf({ source, sink, repairs }: Copy) {
  return { connector: source.name, route: repairs ? "repairs" : "copies", sink: sink.name } as const;
}

/** Returns a progress callback, which throws if one of the connectors has stopped. */
function watcherOf({ api, source, sink }: Copy, show: Show): Show {
  return async (progress, finished) => {
    for (const each of [source, sink]) await runningStatus(api, each.name);
    const written =
      progress.includes(sink.name) &&
      progress.startsWith("Waiting") &&
      (await api.call<Overview["statistics"]>("GET", `${connectorPath(sink.name)}/statistics`))?.records;
    await show(`${progress}${written ? `; it has written ${plural(written, "record")}` : ""}`, finished);
  };
}

function resultOf(
  { source, sink }: Copy,
  { name, state, detail }: TableStatus,
  outcome: Outcome | undefined,
): TableResult {
  if (outcome === undefined) return { name, problem: `not copied: ${detail}` };
  if (outcome.state === "FAILED") return { name, problem: `not verified: ${outcome.message}` };
  const { rows, differences, repaired, note: reason } = outcome;
  const problem = `${rows.different} different, ${rows.missing} missing, ${rows.extra} extra; see moldau connect verify ${source.name} ${name} --sink ${sink.name}`;
  if (differences.length > 0) return { name, rows, repaired, problem: reason ? `${problem}. ${reason}` : problem };
  const dropped = droppedColumnsText(outcome);
  if (dropped) return { name, rows, repaired, problem: dropped };
  // The comparison reads only this table's events, and does not see that those of another table replace them.
  return { name, rows, repaired, problem: state === "STALE" && isCapture(source) ? `stale: ${detail}` : undefined };
}

/**
 * Retries `start` after status 429. The worker runs few verifications at once, and one of an interrupted command lasts for
 * another minute.
 */
async function whenAdmitted<T>(session: Session, start: () => Promise<T>, show: Show): Promise<T> {
  for (;;) {
    try {
      return await start();
    } catch (error) {
      if (!(error instanceof ResponseError && error.status === 429)) throw error;
      await show("Waiting for other verifications to end");
      await session.terminal.sleep(RETRY_MS, new AbortController().signal);
    }
  }
}
