import { KafkaClientError } from "@moldau/client";
import type { Health, LoadSample, NodeRow } from "@moldau/console-api";
import { examineHealth } from "@moldau/inspect";
import { validateInput } from "@moldau/services-kit";
import { Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { nonNegative } from "../input";
import type { ClusterReports } from "../cluster-reports";
import { pageOf, type Readers } from "./page";

/** Until all processes have ended a step, its sum would be too low. Reports may be three seconds old. */
const SETTLE_MS = 4_000;
/** The threshold of the alert MoldauDiskAlmostFull. */
const FREE_SHARE_MIN = 0.15;

const loadInput = Type.Object({ node: Type.Optional(nonNegative) });

export const clusterReads: Readers<"health" | "load" | "object-store" | "nodes"> = {
  health: (_, ctx) =>
    ctx.cache
      .get("health", () => healthOf(ctx))
      .catch((error: unknown) => {
        if (!(error instanceof KafkaClientError && error.retriable)) throw error;
        return { status: "unhealthy", sentence: "The cluster does not respond to clients.", others: [error.message] };
      }),

  async load(input, ctx) {
    const { node } = validateInput(loadInput, input);
    const reports = (await (await ctx.clusterReports()).reports("load")).filter(
      ({ nodeIds }) => node === undefined || nodeIds.includes(node),
    );
    const steps = new Map<number, LoadSample>();
    for (const sample of reports.flatMap(({ load }) => load)) {
      const sum = steps.get(sample.atMs);
      steps.set(sample.atMs, sum === undefined ? sample : combined(sum, sample));
    }
    return [...steps.values()].filter(({ atMs }) => atMs < Date.now() - SETTLE_MS).sort((a, b) => a.atMs - b.atMs);
  },

  "object-store": async (_, ctx) => (await ctx.clusterReports()).objectStore(),

  nodes: async (input, ctx) =>
    pageOf(input, await nodeRows(await ctx.clusterReports()), ({ nodeId, roles, rack, state }) =>
      [nodeId, ...roles, rack, state].join(" "),
    ),
};

/** Rates add up; of times and shares the worst counts. */
function combined(a: LoadSample, b: LoadSample): LoadSample {
  return {
    atMs: a.atMs,
    bytesIn: a.bytesIn + b.bytesIn,
    bytesOut: a.bytesOut + b.bytesOut,
    requests: a.requests + b.requests,
    produceP99Ms: Math.max(a.produceP99Ms ?? 0, b.produceP99Ms ?? 0) || null,
    busy: Math.max(a.busy, b.busy),
  };
}

async function nodeRows(clusterReports: ClusterReports): Promise<NodeRow[]> {
  const [nodes, reports] = await Promise.all([clusterReports.nodes(), clusterReports.reports("load")]);
  return nodes.map((node) => {
    const report = reports.find(({ nodeIds }) => nodeIds.includes(node.nodeId));
    // Controllers send no heartbeats, so their report is the only sign that they are running.
    if (report === undefined)
      return { ...node, state: node.roles.join() === "controller" ? "silent" : node.state, process: null };
    const { version, uptimeSeconds, memoryBytes, disk, load } = report;
    return {
      ...node,
      process: {
        version,
        uptimeSeconds,
        memoryBytes,
        disk: node.roles.includes("broker") ? disk : null,
        busy: load.at(-1)?.busy ?? null,
      },
    };
  });
}

/** The verdict of `moldau cluster health`, plus problems that only the processes report. */
async function healthOf(ctx: UserContext): Promise<Health> {
  const [health, nodes] = await Promise.all([
    examineHealth(ctx.admin),
    ctx.clusterReportsIfAllowed().then((clusterReports) => clusterReports && nodeRows(clusterReports)),
  ]);
  const [worst, ...others] = [...health.problems, ...problemsOf(nodes ?? [])];
  if (worst !== undefined)
    return {
      status: health.status === "healthy" ? "degraded" : health.status,
      sentence: `${worst[0]!.toUpperCase()}${worst.slice(1)}.`,
      others,
    };
  const up = nodes?.filter(({ state }) => state === "up").length ?? health.nodes.length;
  const seen = nodes === undefined ? " that you may see" : "";
  const count = health.partitions.toLocaleString("en");
  const partitions =
    count === "0"
      ? `there are no topics${seen || " yet"}`
      : count === "1"
        ? `the one partition${seen} is in sync`
        : `all ${count} partitions${seen} are in sync`;
  return {
    status: "healthy",
    sentence: `${up === 1 ? "1 node is" : `${up} nodes are`} up, and ${partitions}.`,
    others,
  };
}

function* problemsOf(nodes: readonly NodeRow[]): Generator<string> {
  const full = nodes.filter(
    ({ process }) => process?.disk && process.disk.freeBytes < FREE_SHARE_MIN * process.disk.sizeBytes,
  );
  if (full.length > 0)
    yield `less than ${100 * FREE_SHARE_MIN} % of the disk is free on node ${full.map(({ nodeId }) => nodeId).join(", ")}`;
}
