// The requests that read and change workload records. Each function returns the fields of a DescribeCluster response.
import { KafkaError } from "@moldau/base";
import { guardingGroupOf, type WorkloadChange } from "@moldau/extensions";
import { auditedNames, storeWorkloadChanges } from "@moldau/host";
import { ConfigResourceType, isDeletedQueue, workloadAfter, workloadOf, workloadsOf } from "@moldau/metadata";
import { jsonTag, SERVICE_REPORT_TAG, WORKLOADS_TAG } from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { changesOfReport } from "@moldau/health";
import type { Gateway } from "../gateway";
import { REPORT_BYTES_MAX } from "../pipeline/service-reports";
import { CLUSTER_DENIED, GROUP, mayUseCluster } from "../requests/authorization";
import type { Call } from "../requests/call";
import { type May, permissionsOf, permittedDeclaration, permittedIncident, permittedReport } from "./permitted";
import { isServiceReport, isWorkloadChange, isWorkloadQuery } from "./request-rules";
import { visibleWorkloads } from "./visible-workloads";

const { NONE, INVALID_REQUEST, GROUP_AUTHORIZATION_FAILED, POLICY_VIOLATION } = KafkaError;
const { READ, ALTER } = AclOperation;
const OF_ADMINISTRATORS: ReadonlySet<WorkloadChange["action"]> = new Set(["retire", "remove", "end", "copy"]);
const AUDITED: ReadonlySet<WorkloadChange["action"]> = new Set([...OF_ADMINISTRATORS, "acknowledge", "resolve"]);
const MALFORMED = {
  errorCode: INVALID_REQUEST,
  errorMessage: `The request is malformed, or has more than ${REPORT_BYTES_MAX} bytes.`,
};

export async function handleServiceReport({ requester }: Call, gateway: Gateway, request: unknown) {
  if (!isServiceReport(request)) return MALFORMED;
  const may = permissionsOf(requester, gateway.access);
  if (!may(READ, GROUP, request.groupId)) {
    const errorMessage = "A service needs the Read permission on its group to report its state.";
    return { errorCode: GROUP_AUTHORIZATION_FAILED, errorMessage };
  }
  const report = permittedReport(request, may);
  if (!gateway.pipeline.services.receive(report, gateway.clock.monotonicMs()))
    return { errorCode: POLICY_VIOLATION, errorMessage: "The gateway has no room for more service reports." };
  const changes = changesOfReport(report, gateway.image).filter((each) => report.isStopped || hasEffect(each, gateway));
  // The next report repeats what could not be stored.
  const { errorCode, errorMessage } = await storeWorkloadChanges(gateway.context, requester.principal, changes);
  if (errorCode === POLICY_VIOLATION) gateway.pipeline.noteUnstored(errorMessage);
  return { unknownTags: [jsonTag(SERVICE_REPORT_TAG, true)] };
}

export async function handleWorkloadRequest(call: Call, gateway: Gateway, request: unknown) {
  const may = permissionsOf(call.requester, gateway.access);
  if (isWorkloadQuery(request)) {
    const records = workloadsOf(gateway.image).filter((record) => !isDeletedQueue(gateway.image, record));
    return { unknownTags: [jsonTag(WORKLOADS_TAG, visibleWorkloads(records, may, request))] };
  }
  if (!isWorkloadChange(request)) return MALFORMED;
  const denial = denialOf(call, gateway, request);
  if (denial) return denial;
  const change = permittedChange(request, may, gateway);
  // This gateway's metadata may be stale, so it only skips the change that running workloads keep repeating.
  const isRedundant = change.action === "declare" && change.ifAbsent && !hasEffect(change, gateway);
  const { principal, host } = call.requester;
  const outcome = await storeWorkloadChanges(gateway.context, principal, isRedundant ? [] : [change]);
  if (outcome.errorCode === POLICY_VIOLATION) gateway.pipeline.noteUnstored(outcome.errorMessage);
  if (outcome.errorCode !== NONE) return outcome;
  if (AUDITED.has(change.action)) {
    const names = auditedNames([`${change.action} ${change.workload.kind} ${change.workload.name}`]);
    const clientId = call.clientId ?? "";
    gateway.context.audit?.write({ event: "change", principal, host, clientId, api: "Workload", ...names });
  }
  return { unknownTags: [jsonTag(WORKLOADS_TAG, true)] };
}

function denialOf(call: Call, gateway: Gateway, { action, workload }: WorkloadChange) {
  const needsAdministrator = OF_ADMINISTRATORS.has(action);
  if (mayUseCluster(call, gateway, ALTER, { quiet: !needsAdministrator })) return undefined;
  if (needsAdministrator)
    return { errorCode: CLUSTER_DENIED, errorMessage: "This needs the Alter permission on the cluster." };
  const group = guardingGroupOf(workload);
  if (gateway.access.allows(call.requester, READ, GROUP, group)) return undefined;
  return {
    errorCode: GROUP_AUTHORIZATION_FAILED,
    errorMessage: `This needs the Read permission on the group ${group}.`,
  };
}

function permittedChange(change: WorkloadChange, may: May, { image }: Gateway): WorkloadChange {
  if (change.action === "open-incident")
    return Object.assign({}, change, { incident: permittedIncident(change.incident, may) });
  if (change.action !== "declare") return change;
  const { kind, name } = change.workload;
  const declaration = permittedDeclaration(change.declaration, may);
  // Brokers write the dead letters, so a worker neither knows their topic nor needs a permission on it.
  const deadLetters = image.configs(ConfigResourceType.GROUP, name).get("errors.deadletterqueue.topic.name");
  if (kind === "queue" && deadLetters) declaration.outputs = [...new Set([...declaration.outputs, deadLetters])];
  return Object.assign({}, change, { declaration });
}

function hasEffect(change: WorkloadChange, { image }: Gateway): boolean {
  const before = workloadOf(image, change.workload);
  return workloadAfter(before, change, { principal: "", nowMs: 0 }) !== before;
}
