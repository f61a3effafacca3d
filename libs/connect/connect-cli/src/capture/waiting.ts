// Waits until a change capture connector has read all tables of its database, and shows the progress.
import { CliError, type Session } from "@moldau/admin-kit";
import { connectorPath } from "@moldau/http-client";
import { optional } from "../requests";
import { causeOf, failureOf, printable, stateText, type Status, type TableStatus } from "../views";
import type { WorkerApi } from "../worker-api";
import { Progress } from "./progress";

const POLL_MS = 500;

export function note({ terminal }: Session, text: string): Promise<unknown> {
  return terminal.notes.write(`${printable(text)}\n`);
}

/** @throws CliError if the connector will make no progress */
export async function runningStatus(api: WorkerApi, name: string): Promise<Status> {
  const status = await optional(api.call<Status>("GET", `${connectorPath(name)}/status`));
  const failure = status && failureOf(status);
  if (failure)
    throw new CliError(`the connector ${name} has failed: ${causeOf(failure)} Fix that, and run this command again.`);
  if (status === undefined) throw new CliError(`the connector ${name} was deleted`);
  if (/PAUSED|STOPPED/.test(status.connector.state))
    throw new CliError(`the connector ${name} is not running; run moldau connect resume ${name}`);
  // The worker explains only a wait that needs an operator.
  const held = status.tasks.find(({ state, trace }) => state === "UNASSIGNED" && trace);
  if (held) throw new CliError(`the connector ${name} is not running: ${printable(held.trace!)}`);
  return status;
}

const isSettled = ({ state }: TableStatus): boolean => /IN_SYNC|STALE|SKIPPED/.test(state);

/** Shows the progress until no table of the source is being read or compared. The `others` must run too. */
export async function untilRead(
  { session, api }: { session: Session; api: WorkerApi },
  source: string,
  others: readonly string[] = [],
): Promise<Required<Pick<Status, "tables" | "table_count">>> {
  const progress = new Progress(session);
  try {
    for (;;) {
      // The pause comes first, because only the leading worker knows of a new connector at once.
      await session.terminal.sleep(POLL_MS, new AbortController().signal);
      for (const name of others) await runningStatus(api, name);
      const { tables, table_count = 0, tables_outdated } = await runningStatus(api, source);
      if (tables === undefined || tables_outdated) continue;
      if (tables.every(isSettled)) return { tables, table_count };
      await progress.showTables(
        tables.map((each) => ({ ...each, state: stateText(each.state), isDone: isSettled(each) })),
      );
    }
  } finally {
    progress.clear();
  }
}

/** Returns the names that match no table. A user may name a table without its schema. */
export function missingTables(wanted: readonly string[], tables: NonNullable<Status["tables"]>): string[] {
  const names = tables.flatMap(({ name, parents = [] }) => [name, ...parents]).map((name) => `.${name}`.toLowerCase());
  return wanted.filter((each) => !names.some((name) => name.endsWith(`.${each.toLowerCase()}`)));
}
