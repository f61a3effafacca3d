// The checks of what each process knows about itself. They read the metrics of the matching alerts, with the same thresholds.
import type { NodeId } from "@moldau/base";
import type { HealthFinding } from "@moldau/extensions";
import { finding } from "@moldau/problems";
import type { SettingDigest } from "./pipeline-facts";

const CERTIFICATE_DAYS_MIN = 14;
const METADATA_LAG_SECONDS_MAX = 300;
const BUSY_SHARE = 0.9;
const FAILED_SHARE = 0.05;

export interface ProcessState {
  nodeId: NodeId;
  /** `holder` completes the phrase "the certificate of …" in a message. */
  certificates: readonly { holder: string; days: number }[];
  /** The highest value of a metric; 0 if the process does not have it. */
  maxOf(metric: string): number;
  hadUncleanElection: boolean;
  /** The lowest utilization of the event loop in the last 5 minutes; 0 if the process is younger. */
  busyShareMin: number;
  /** The lowest share of errors among the results of Produce and Fetch requests in that time. */
  failedShareMin: number;
}

export function* processFindings(process: ProcessState): Generator<HealthFinding> {
  const { nodeId } = process;
  const node = { nodeId, subject: String(nodeId) };
  for (const certificate of process.certificates) yield* certificateFindings({ ...node, ...certificate });
  if (process.maxOf("moldau_remote_storage_fenced") > 0) yield finding("bucket-fenced", node);
  else if (process.maxOf("moldau_remote_storage_metadata_lag_seconds") > METADATA_LAG_SECONDS_MAX)
    yield finding("metadata-upload-behind", node);
  if (process.hadUncleanElection) yield finding("unclean-election", node);
  if (process.busyShareMin > BUSY_SHARE) yield finding("event-loop-busy", node);
  if (process.failedShareMin > FAILED_SHARE) yield finding("requests-failing", node);
  if (process.maxOf("moldau_metric_series_omitted") > 0) yield finding("series-omitted", node);
}

export function certificateFindings(certificate: { holder: string; subject: string; days: number }): HealthFinding[] {
  if (!(certificate.days < CERTIFICATE_DAYS_MIN)) return [];
  return [finding(certificate.days < 0 ? "certificate-expired" : "certificate-expiring", certificate)];
}

/**
 * Finds the settings whose values differ between nodes. Each digest is a tuple of a node id, a key and a hash of the value.
 * These are only warnings, because values differ during every rolling change.
 */
export function differingSettings(digests: readonly SettingDigest[]): HealthFinding[] {
  return [...new Set(digests.map(([, key]) => key))].flatMap((key) => {
    const nodes = new Map<string, NodeId[]>();
    const ofKey = digests.filter(([, digestKey]) => digestKey === key).sort(([a], [b]) => a - b);
    for (const [nodeId, , digest] of ofKey) nodes.set(digest, [...(nodes.get(digest) ?? []), nodeId]);
    return nodes.size < 2 ? [] : finding("settings-differ", { subject: key, groups: [...nodes.values()] });
  });
}
