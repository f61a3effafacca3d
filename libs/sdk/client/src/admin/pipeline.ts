import { KafkaError } from "@moldau/base";
import {
  type CallName,
  type CallRequest,
  type CallResponse,
  type ClientList,
  type ClientQuery,
  type PipelineDescription,
  type ServiceReport,
  type WorkloadChange,
  workloadIdOf,
  type WorkloadsDescription,
} from "@moldau/extensions";
import { callTag, readResponseTag } from "@moldau/protocol";
import { calls } from "../calls";
import { check, isClientError } from "../client-error";
import type { Cluster } from "../cluster";

export function describePipeline(
  cluster: Cluster,
  { stages = false }: { stages?: boolean } = {},
): Promise<PipelineDescription | undefined> {
  return exchange(cluster, "pipeline", { stages });
}

export function listClients(cluster: Cluster, query: ClientQuery = {}): Promise<ClientList | undefined> {
  return exchange(cluster, "clients", query);
}

export async function reportService(cluster: Cluster, report: ServiceReport): Promise<boolean> {
  return (await exchange(cluster, "serviceReport", report)) === true;
}

export async function describeWorkloads(
  cluster: Cluster,
  { withIncidents }: { withIncidents?: boolean } = {},
): Promise<WorkloadsDescription | undefined> {
  const described = await exchange(cluster, "workloads", { action: "describe", withIncidents });
  return described === true ? undefined : described;
}

export async function changeWorkload(cluster: Cluster, change: WorkloadChange): Promise<boolean> {
  // The caller may pass a whole record as the id.
  const request = Object.assign({}, change, { workload: workloadIdOf(change.workload) });
  return (await exchange(cluster, "workloads", request)) === true;
}

/** Returns undefined if the cluster does not know the call. */
async function exchange<Name extends CallName>(
  cluster: Cluster,
  name: Name,
  request: CallRequest<Name>,
): Promise<CallResponse<Name> | undefined> {
  try {
    return await cluster.retry(async () => {
      const response = await cluster.callAny(calls.describeCluster, { unknownTags: [callTag(name, request)] });
      check("the cluster", response.errorCode, response.errorMessage);
      return readResponseTag(name, response.unknownTags);
    });
  } catch (error) {
    if (isClientError(error, KafkaError.UNSUPPORTED_VERSION)) return undefined;
    throw error;
  }
}
