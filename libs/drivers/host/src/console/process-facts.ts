// The health checks that only a process itself can run. They read the metrics of the matching alerts, with the same thresholds.
import type { NodeId } from "@moldau/base";
import { certificateFindings, type HealthFinding } from "@moldau/extensions";
import type { Metrics } from "@moldau/telemetry";
import { type LoadHistory, STEP_MS } from "./load-history";
import type { PipelineFacts } from "./pipeline-facts";

const METADATA_LAG_SECONDS_MAX = 300;
const BUSY = { share: 0.9, steps: 300_000 / STEP_MS };

interface Process {
  nodeId: NodeId;
  metrics: Pick<Metrics, "read">;
  history: LoadHistory;
  nowMs: number;
}

export function processFacts({ nodeId, metrics, history, nowMs }: Process): Partial<PipelineFacts> {
  const findings: HealthFinding[] = [];
  const add = (check: HealthFinding["check"], level: HealthFinding["level"], message: string) =>
    findings.push({ check, level, subject: String(nodeId), message });
  const read = (name: string) =>
    [...metrics.read(name)].map(([[label = ""], value]): [string, number] => [label, value]);
  const exceeds = (name: string, limit: number) => read(name).some(([, value]) => value > limit);

  const certificates = [
    ...read("moldau_certificate_expiry_days").map(([name, days]) => ({
      of: `listener ${name} of node ${nodeId}`,
      days,
    })),
    ...read("moldau_cluster_certificate_expires_seconds").map(([, seconds]) => ({
      of: `node ${nodeId}`,
      days: (seconds - nowMs / 1000) / 86_400,
    })),
  ];
  for (const { of, days } of certificates)
    findings.push(...certificateFindings(days, { holder: of, subject: String(nodeId) }));
  if (exceeds("moldau_remote_storage_fenced", 0))
    add("bucket", "degraded", "another cluster owns the bucket, so this cluster uploads nothing");
  else if (exceeds("moldau_remote_storage_metadata_lag_seconds", METADATA_LAG_SECONDS_MAX))
    add("bucket", "degraded", `controller ${nodeId} has not uploaded the metadata for more than 5 min`);
  if (history.uncleanElections.recent().length > 0)
    add("replication", "warning", "a replica that may lack records became leader in the last 15 min");
  if (history.samples.slice(-BUSY.steps).filter(({ busy }) => busy > BUSY.share).length === BUSY.steps)
    add("processes", "warning", `the event loop of node ${nodeId} has been more than 90 % busy for 5 min`);
  if (exceeds("moldau_metric_series_omitted", 0))
    add("processes", "warning", `node ${nodeId} omits series from its metrics, so alerts do not see them`);
  return {
    findings,
    certificateDays: certificates.map(({ days }) => days),
    topicRates: history.recordRates(),
    lostJobs: history.lostJobs.recent(),
    failedJobs: [
      ...read("kafka_server_sharegroupmetrics_deadletterqueuerecordcount_total"),
      ...read("moldau_share_group_dropped_records_total"),
    ],
  };
}
