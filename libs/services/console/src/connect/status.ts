import type { ConnectFigures, ConnectorRow } from "@moldau/console-api";
import { connectorPath } from "@moldau/http-client";
import { validateInput } from "@moldau/services-kit";
import { Type } from "@moldau/validation";
import { type Readers, sortedPageOf } from "../pages/page";
import { textsOf } from "../pages/row-texts";
import { troublesOf } from "../pipeline/stages";
import { ServiceError } from "../service-client";
import { connectorErrorOf, type Figures, type Overview, segment, type Status, type StatusEntry } from "./worker-api";

const TOPICS_MAX = 100;

const connectorInput = Type.Object({ name: segment });

export const connectorReads: Readers<"connectors" | "connector"> = {
  async connectors(input, ctx) {
    const all = await ctx.cache.get("connectors", () =>
      ctx.connect.json<Record<string, Overview>>("/connectors?expand=status&expand=info&expand=statistics"),
    );
    const troubles = await troublesOf(ctx, "connector");
    const rows = Object.values(all).map((each) => ({ ...rowOf(each), trouble: troubles.get(each.status.name) }));
    return sortedPageOf(input, rows, textsOf.connectors);
  },

  async connector(input, ctx) {
    const { connect } = ctx;
    const { name } = validateInput(connectorInput, input);
    const path = connectorPath(name);
    const info = await connect.json<Overview["info"]>(path);
    const [troubles, status, statistics, used] = await Promise.all([
      troublesOf(ctx, "connector"),
      connect.json<Status>(`${path}/status`),
      connect.json<Overview["statistics"]>(`${path}/statistics`).catch(absentOn(404)),
      // The worker may have topic tracking disabled.
      connect.json<Record<string, { topics: string[] }>>(`${path}/topics`).catch(absentOn(403)),
    ]);
    const figures = new Map(statistics?.tasks.map((task) => [task.id, task]));
    return {
      ...rowOf({ status, info, statistics }),
      trouble: troubles.get(name),
      canResume: ["PAUSED", "STOPPED"].includes(status.connector.state),
      trace: failureOf(status)?.trace ?? null,
      lastError: statistics?.last_error ? connectorErrorOf(statistics.last_error) : null,
      tasks: status.tasks.map(({ id, state, worker_id }) => ({
        id,
        state,
        worker: worker_id,
        ...figuresOf(figures.get(id)),
      })),
      topics: used?.[name]?.topics.slice(0, TOPICS_MAX) ?? [],
      tables: tablesOf(status),
      config: info.config,
    };
  },
};

function absentOn(status: number): (error: unknown) => undefined {
  return (error) => {
    if (error instanceof ServiceError && error.status === status) return undefined;
    throw error;
  };
}

function failureOf({ connector, tasks }: Status): StatusEntry | undefined {
  return [connector, ...tasks].find(({ state }) => state === "FAILED");
}

/** The worker keeps each table's last state, but a connector that does not run cannot know whether a table is still in sync. */
function tablesOf(status: Status): Status["tables"] {
  if ((failureOf(status) ?? status.connector).state === "RUNNING") return status.tables;
  return status.tables?.map((table) => (table.state === "IN_SYNC" ? { ...table, state: "NOT_FOLLOWED" } : table));
}

function rowOf({ status, info, statistics }: Overview): ConnectorRow {
  const failure = failureOf(status);
  return {
    name: status.name,
    type: status.type,
    className: info.config["connector.class"] ?? "",
    state: (failure ?? status.connector).state,
    cause: failure?.trace?.split("\n", 1)[0] ?? null,
    taskCount: status.tasks.length,
    runningTaskCount: status.tasks.filter(({ state }) => state === "RUNNING").length,
    ...figuresOf(statistics),
  };
}

function figuresOf(figures: Figures = {}): ConnectFigures {
  return {
    records: figures.records ?? null,
    recordsPerSecond: figures.records_per_second ?? null,
    lagSeconds: figures.lag_seconds ?? null,
    deadLetters: figures.dead_letters ?? null,
    restarts: figures.restarts ?? null,
  };
}
