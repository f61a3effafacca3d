import type { LoadSample, NodeRow } from "@moldau/console-api";
import { validateInput } from "@moldau/services-kit";
import { stringEnum, Type } from "@moldau/validation";
import { nonNegative, text } from "../input";
import type { ClusterReports } from "../cluster-reports";
import { pageOf, type Readers } from "./page";
import { textsOf } from "./row-texts";

/**
 * Newer load samples are omitted, because their sum is too low until all processes have reported. Reports may be three seconds
 * old.
 */
const SETTLE_MS = 4_000;

const loadInput = Type.Object({ node: Type.Optional(nonNegative) });
const nodesInput = Type.Object({ role: Type.Optional(stringEnum(["broker", "gateway"])), node: Type.Optional(text) });

export const clusterReads: Readers<"load" | "object-store" | "nodes"> = {
  async load(input, ctx) {
    const { node } = validateInput(loadInput, input);
    const cluster = await ctx.clusterReports();
    // Throughput is counted at the brokers, so that no byte counts twice. A node without a broker shows its clients' traffic
    // instead.
    const lacksBroker = (await cluster.nodes()).some(
      ({ nodeId, roles }) => nodeId === node && !roles.includes("broker"),
    );
    const reports = (await cluster.reports("load")).filter(
      ({ nodeIds }) => node === undefined || nodeIds.includes(node),
    );
    const steps = new Map<number, LoadSample>();
    for (const own of reports.flatMap(({ load }) => load)) {
      const { bytesIn, bytesOut } = (lacksBroker && own.clients) || own;
      const sample = { ...own, bytesIn, bytesOut };
      const sum = steps.get(sample.atMs);
      steps.set(sample.atMs, sum === undefined ? sample : combined(sum, sample));
    }
    return [...steps.values()].filter(({ atMs }) => atMs < Date.now() - SETTLE_MS).sort((a, b) => a.atMs - b.atMs);
  },

  "object-store": async (_, ctx) => (await ctx.clusterReports()).objectStore(),

  async nodes(input, ctx) {
    const { role, node } = validateInput(nodesInput, input);
    const rows = (await nodeRows(await ctx.clusterReports()))
      .filter(({ roles }) => role === undefined || roles.includes(role))
      .filter(({ nodeId }) => node === undefined || node === String(nodeId));
    return pageOf(input, rows, textsOf.nodes);
  },
};

/** Combines the samples of two processes: it adds their rates, and takes the higher latency and utilization. */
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
      clients: node.roles.includes("gateway") ? load.at(-1)?.clients : undefined,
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
