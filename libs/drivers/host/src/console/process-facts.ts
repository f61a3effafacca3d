// What a process contributes to the health checks.
import type { NodeId } from "@moldau/base";
import type { Metrics } from "@moldau/telemetry";
import { type PipelineFacts, processFindings } from "@moldau/health";
import { type LoadHistory, RECENT_STEPS } from "./load-history";

interface Process {
  nodeId: NodeId;
  metrics: Pick<Metrics, "read">;
  history: LoadHistory;
  nowMs: number;
}

export function processFacts({ nodeId, metrics, history, nowMs }: Process): Partial<PipelineFacts> {
  const read = (name: string) =>
    [...metrics.read(name)].map(([[label = ""], value]): [string, number] => [label, value]);
  const certificates = [
    ...read("moldau_certificate_expiry_days").map(([name, days]) => ({
      holder: `listener ${name} of node ${nodeId}`,
      days,
    })),
    ...read("moldau_cluster_certificate_expires_seconds").map(([, seconds]) => ({
      holder: `node ${nodeId}`,
      days: (seconds - nowMs / 1000) / 86_400,
    })),
  ];
  const busyShares = history.samples.slice(-RECENT_STEPS).map(({ busy }) => busy);
  const findings = processFindings({
    nodeId,
    certificates,
    maxOf: (metric) => read(metric).reduce((highest, [, value]) => (value > highest ? value : highest), 0),
    hadUncleanElection: history.uncleanElections.recent().length > 0,
    busyShareMin: lowestOf(busyShares),
    failedShareMin: lowestOf(history.failedShares),
  });
  return {
    findings: [...findings],
    certificateDays: certificates.map(({ days }) => days),
    topicRates: history.recordRates(),
    lostJobs: history.lostJobs.recent(),
    failedJobs: [
      ...read("kafka_server_sharegroupmetrics_deadletterqueuerecordcount_total"),
      ...read("moldau_share_group_dropped_records_total"),
    ],
  };
}

function lowestOf(shares: readonly number[]): number {
  return shares.length < RECENT_STEPS ? 0 : Math.min(...shares);
}
