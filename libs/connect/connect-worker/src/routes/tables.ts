/**
 * The routes for incremental snapshots and verifications, which Kafka does not have. A verification compares source tables
 * with their topics, or with their copies in a sink's database. `repairs` also corrects the differences, `copies` does so only
 * for tables that await a repair, and `resyncs` also adapts the column types. All four run in the background, and the client
 * polls `verifications/ID` for the result.
 */
import { randomUUID } from "node:crypto";
import type { ResolvedConfig, TableOutcome, VerifyRequest } from "@moldau/connect-tasks";
import { HttpError } from "@moldau/services-kit";
import { type Call, connectorOf, type WorkerRoute } from "../http/call";
import { settingsBody } from "../http/request-bodies";
import { rejectErrors, submit } from "../http/submitted-config";
import { configView } from "../http/views";

/** A running or finished verification. Each poll renews its lease. */
interface Run {
  readonly connector: string;
  readonly lease: NodeJS.Timeout;
  view:
    | { state: "RUNNING"; progress: string; finished?: number }
    | TableOutcome
    | { state: "COMPLETE"; tables: readonly TableOutcome[] };
}

const RUNNING_MAX = 2;
/** Each result lists up to 100 rows. */
const TABLES_MAX = 200;
/** A verification is canceled and forgotten when its state has not been requested for this long. */
const LEASE_MS = 60_000;

export function tableRoutes(): WorkerRoute[] {
  const runs = new Map<string, Run>();
  const path = "/connectors/:connector/verifications";
  return [
    { method: "POST", path: "/connectors/:connector/snapshot", needs: "alter", handle: snapshot },
    { method: "POST", path, needs: "alter", isReadOnly: true, handle: (call) => startVerification(call, runs) },
    {
      method: "POST",
      path: "/connectors/:connector/copies",
      needs: "alter",
      handle: (call) => startVerification(call, runs, { createsTable: true, repairs: "pending" }),
    },
    {
      method: "POST",
      path: "/connectors/:connector/repairs",
      needs: "alter",
      handle: (call) => startVerification(call, runs, { createsTable: true, repairs: "all" }),
    },
    {
      method: "POST",
      path: "/connectors/:connector/resyncs",
      needs: "alter",
      handle: (call) => startVerification(call, runs, { repairs: "all" }, "resync"),
    },
    { method: "GET", path: `${path}/:id`, needs: "alter", handle: (call) => showVerification(call, runs) },
  ];
}

async function snapshot(call: Call): Promise<unknown> {
  const { herder } = call;
  const { config } = connectorOf(call);
  const { tables, stop = false } = settingsBody(call.body);
  if (
    !Array.isArray(tables) ||
    tables.length === 0 ||
    !tables.every((each) => typeof each === "string") ||
    typeof stop !== "boolean"
  ) {
    throw new HttpError(400, 'The request must have the form {"tables": ["public.orders"], "stop": false}.');
  }
  await herder.runtime.snapshot(herder.resolve(config), { tables, stop });
  return { tables, stop };
}

/** Verifications run on the leader, where the requests to any worker find them. */
async function startVerification(
  call: Call,
  runs: Map<string, Run>,
  repairOptions: Pick<VerifyRequest, "createsTable" | "repairs"> = {},
  job: "verify" | "resync" = "verify",
): Promise<unknown> {
  const { name } = connectorOf(call);
  const { table, tables, sink: sinkName } = settingsBody(call.body);
  const subject = subjectOf({ table, tables });
  if (subject === undefined || (sinkName !== undefined && typeof sinkName !== "string")) {
    throw new HttpError(
      400,
      `The request must have the form {"table": "public.orders"}, or list up to ${TABLES_MAX} in "tables", and may name a connector in "sink".`,
    );
  }
  if (job === "resync" && !("table" in subject)) throw new HttpError(400, 'A resync needs one table in "table".');
  if (repairOptions.repairs === "all" && sinkName === undefined)
    throw new HttpError(400, 'A repair needs the connector of the copy in "sink". A snapshot repairs a topic.');
  await call.herder.leadership.confirm();
  const source = await usableConfig(call, name);
  const sink = sinkName === undefined ? undefined : await usableConfig(call, sinkName);
  if ([...runs.values()].filter(({ view }) => view.state === "RUNNING").length >= RUNNING_MAX) {
    throw new HttpError(
      429,
      `${RUNNING_MAX} verifications are running. Wait for one to end; an abandoned one ends within a minute.`,
    );
  }
  const id = randomUUID();
  const cancel = new AbortController();
  const lease = setTimeout(() => {
    runs.delete(id);
    cancel.abort();
  }, LEASE_MS).unref();
  const run: Run = { connector: name, lease, view: { state: "RUNNING", progress: "Connecting" } };
  runs.set(id, run);
  let finished: number | undefined;
  const onProgress = (progress: string, count = finished): void => {
    finished = count;
    run.view = { state: "RUNNING", progress, finished };
  };
  const { runtime } = call.herder;
  const request = { sink, ...repairOptions, signal: cancel.signal, onProgress };
  const outcome =
    "table" in subject
      ? runtime[job](source, { ...request, ...subject })
      : runtime.verifyTables(source, { ...request, ...subject }).then((results) => ({ tables: results }));
  outcome.then(
    (result) => (run.view = { state: "COMPLETE", ...result }),
    ({ message }: Error) => {
      run.view = { state: "FAILED", message };
      if (job === "resync" && "table" in subject) call.herder.repairs.schemas.review({ ...subject, sink: sinkName! });
    },
  );
  return { id, ...run.view };
}

function subjectOf({
  table,
  tables,
}: Record<"table" | "tables", unknown>): { table: string } | { tables: string[] } | undefined {
  if (typeof table === "string") return { table };
  const isList =
    Array.isArray(tables) && tables.length <= TABLES_MAX && tables.every((each) => typeof each === "string");
  return isList && table === undefined ? { tables } : undefined;
}

async function showVerification({ herder, params }: Call, runs: Map<string, Run>): Promise<unknown> {
  const run = runs.get(params.id!);
  if (run === undefined || run.connector !== params.connector) {
    await herder.leadership.confirm();
    throw new HttpError(404, "The verification has expired, or its worker is no longer the leader. Start it again.");
  }
  run.lease.refresh();
  return { id: params.id, ...run.view };
}

/** Returns the configuration for requests that use the connector's credentials for the caller. The checks are those of a dry run. */
export async function usableConfig(call: Call, connector: string): Promise<ResolvedConfig> {
  await call.permissions.require("alter", connector);
  const { config } = connectorOf({ ...call, params: { connector } });
  const { resolved, problems } = await submit(call, { ...(await configView(call.herder, config)), name: connector });
  rejectErrors(problems.map(({ message }) => message));
  return resolved;
}
