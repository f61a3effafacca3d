import { KafkaError } from "@moldau/base";
import {
  type PipelineDescription,
  type ServiceReport,
  type WorkloadChange,
  workloadIdOf,
  type WorkloadsDescription,
} from "@moldau/extensions";
import { jsonTag, PIPELINE_TAG, readJsonTag, SERVICE_REPORT_TAG, WORKLOADS_TAG } from "@moldau/protocol";
import { calls } from "../calls";
import { check, isClientError } from "../client-error";
import type { Cluster } from "../cluster";

export async function describePipeline(
  cluster: Cluster,
  { stages = false }: { stages?: boolean } = {},
): Promise<PipelineDescription | undefined> {
  const described = (await exchange(cluster, PIPELINE_TAG, { stages })) as PipelineDescription | undefined;
  return Array.isArray(described?.findings) ? described : undefined;
}

export async function reportService(cluster: Cluster, report: ServiceReport): Promise<boolean> {
  return (await exchange(cluster, SERVICE_REPORT_TAG, report)) === true;
}

export async function describeWorkloads(
  cluster: Cluster,
  { withIncidents }: { withIncidents?: boolean } = {},
): Promise<WorkloadsDescription | undefined> {
  const described = await exchange(cluster, WORKLOADS_TAG, { action: "describe", withIncidents });
  return (described ?? undefined) as WorkloadsDescription | undefined;
}

export async function changeWorkload(cluster: Cluster, change: WorkloadChange): Promise<boolean> {
  // The caller may pass a whole record as the id.
  const request = Object.assign({}, change, { workload: workloadIdOf(change.workload) });
  return (await exchange(cluster, WORKLOADS_TAG, request)) === true;
}

/** Undefined if the cluster does not know the tag. */
async function exchange(cluster: Cluster, tag: number, value: object): Promise<unknown> {
  try {
    return await cluster.retry(async () => {
      const response = await cluster.callAny(calls.describeCluster, { unknownTags: [jsonTag(tag, value)] });
      check("the cluster", response.errorCode, response.errorMessage);
      return readJsonTag(response.unknownTags, tag);
    });
  } catch (error) {
    if (isClientError(error, KafkaError.UNSUPPORTED_VERSION)) return undefined;
    throw error;
  }
}
